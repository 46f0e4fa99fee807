/**
 * The size limit of a status message in its trailer, where percent-encoding triples most bytes that are not printable
 * ASCII.
 */
const encodedBytesMax = 1_900;
/** The maximum encoded size of one UTF-16 code unit. */
const encodedUnitMax = 9;

/** Truncates a string to at most `lengthMax` UTF-16 code units, without splitting a surrogate pair. */
export function cutText(text: string, lengthMax: number): string {
  return text.length <= lengthMax ? text : text.slice(0, lengthMax).replace(/[\ud800-\udbff]$/, "");
}

/**
 * Makes any string safe to send as a gRPC status message: valid Unicode, so that it can be percent-encoded, and short
 * enough for peers that reject headers above 8 KiB.
 */
export function statusText(text: string): string {
  const valid = text.toWellFormed();
  if (valid.length * encodedUnitMax <= encodedBytesMax) return valid;
  let encodedBytes = 0;
  let length = 0;
  for (const character of valid) {
    encodedBytes += encodeURI(character).length;
    if (encodedBytes > encodedBytesMax) return `${valid.slice(0, length)}…`;
    length += character.length;
  }
  return valid;
}
