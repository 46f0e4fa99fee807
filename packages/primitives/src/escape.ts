/** Control characters, line separators, and the characters that override the direction of text. */
const controls = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;

/**
 * Escapes the characters that could control a terminal or break a line. It uses the escapes of JSON, so JSON text keeps
 * its value.
 */
export function escapeControls(text: string): string {
  return text.replaceAll(controls, (character) => {
    const escaped = JSON.stringify(character).slice(1, -1);
    return escaped === character ? `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}` : escaped;
  });
}

/** Applies {@link escapeControls} to a text whose line feeds and tabs are its layout. */
export function escapeLines(text: string): string {
  return text.replaceAll(/[^\t\n]+/g, escapeControls);
}

/** Quotes a word of a suggested command for a POSIX shell. The result has no control characters. */
export function shellQuote(word: string): string {
  if (/^[\w./:@-][\w./:@,=+-]*$/.test(word)) return word;
  // A shell without $'…' must also see one word, so the quote is not written as \'.
  if (escapeControls(word) !== word)
    return `$'${escapeControls(word.replaceAll("\\", "\\\\").replaceAll("'", "\\047"))}'`;
  return `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
