/** The exclusive end of the key range with this ASCII prefix. */
export function prefixRangeEnd(prefix: string): string {
  const last = prefix.length - 1;
  return prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
}
