/** The maximum number of events in one register. */
export const eventsMax = 1_000;

/** Combines a batch number and an index within the batch into a position. */
export function positionOf(batch: number, index = 0): number {
  return batch * eventsMax + index;
}

/** Splits a position into its batch number and its index within the batch. */
export function splitPosition(position: number): readonly [batch: number, index: number] {
  return [Math.floor(position / eventsMax), position % eventsMax];
}
