/** Every frame carries store, process and configuration IDs, but a cluster uses few distinct ones over several days. */
const idsMax = 256;
const ids = new Map<string, string>();

/**
 * Interns a string. IDs are compared often and stored with every register, so sharing one instance saves time and
 * memory.
 */
export function intern(text: string): string {
  const known = ids.get(text);
  if (known !== undefined) return known;
  if (ids.size >= idsMax) ids.clear();
  ids.set(text, text);
  return text;
}
