/**
 * Binary search: returns the first index below `length` for which `predicate` is true, or `length` if there is none.
 * `predicate` must also be true for all later indexes.
 */
export function findFirstIndex(length: number, predicate: (index: number) => boolean): number {
  let [low, high] = [0, length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (predicate(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
