/** The maximum number of events in one register. */
export const eventsMax = 1_000;

/** Combines a batch number and an index within the batch into a position. */
export function positionOf(batch: number, index = 0): number {
  return batch * eventsMax + index;
}

/** Returns the number of the batch that contains a position. */
export function batchOf(position: number): number {
  return Math.floor(position / eventsMax);
}
