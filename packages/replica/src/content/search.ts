/**
 * Binary search: returns the first index below `places` for which `isPast` is true, or `places` if there is none.
 * `isPast` must also be true for all later indexes.
 */
export function firstPlace(places: number, isPast: (place: number) => boolean): number {
  let [low, high] = [0, places];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isPast(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
