/** The error of a query of release 0.5.0 that needed all pending work in memory. */
export function removedQueryError(name: string, replacement: string): Error {
  return new TypeError(
    `${name} cannot answer synchronously, because pending work is now indexed on disk; use ${replacement}`,
  );
}
