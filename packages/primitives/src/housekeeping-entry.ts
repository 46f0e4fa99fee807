const housekeepingPattern =
  /^(\..+|lost\+found|~snapshot|#snapshot|#recycle|@eaDir|System Volume Information|\$RECYCLE\.BIN|Thumbs\.db|desktop\.ini)$/i;

/**
 * Whether file systems, file managers or Git put an entry of this name into a directory that its user regards as empty.
 * That includes every hidden entry, such as `.snapshot`, `.gitkeep` and `.DS_Store`.
 */
export function isHousekeepingEntry(name: string): boolean {
  return housekeepingPattern.test(name);
}
