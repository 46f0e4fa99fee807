import type { Operation } from "./operation.ts";

/** The position of an operation in a timeline. Columns are distinct times, and rows are clients and their lanes. */
export interface Bar<Input, Output> {
  readonly operation: Operation<Input, Output>;
  readonly row: number;
  readonly from: number;
  /** The column in which the bar ends. Undefined if the operation may take effect at any later time. */
  readonly to: number | undefined;
}

/** A timeline layout that is not to scale: each event has one column, so idle periods take no space. */
export interface Layout<Input, Output> {
  readonly bars: readonly Bar<Input, Output>[];
  readonly columns: readonly number[];
  /**
   * The client name of each row. If a client has several rows because its operations overlap, only the first has a
   * name.
   */
  readonly rowNames: readonly (string | undefined)[];
}

/** Lays out operations: one row per client, and more where its operations overlap. */
export function layOutTimeline<Input, Output>(operations: readonly Operation<Input, Output>[]): Layout<Input, Output> {
  const columns = [...new Set(operations.flatMap(timesOf))].toSorted((a, b) => a - b);
  const columnOf = new Map(columns.map((time, column) => [time, column]));
  const byCall = operations.toSorted((a, b) => a.call - b.call);
  const clients = Map.groupBy(byCall, ({ client }) => client);
  const bars: Bar<Input, Output>[] = [];
  const rowNames: (string | undefined)[] = [];
  for (const [client, own] of clients) {
    const first = rowNames.length;
    const ends: number[] = [];
    for (const operation of own) {
      const end = endOf(operation);
      const from = columnOf.get(operation.call) ?? 0;
      const to = end === undefined ? undefined : (columnOf.get(end) ?? from);
      const free = ends.findIndex((other) => other <= from);
      const lane = free < 0 ? ends.length : free;
      // An operation of zero duration still occupies one column.
      ends[lane] = to === undefined ? Number.POSITIVE_INFINITY : Math.max(to, from + 1);
      bars.push({ operation, row: first + lane, from, to });
    }
    rowNames.push(...ends.map((_, lane) => (lane === 0 ? client : undefined)));
  }
  return { bars, columns, rowNames };
}

function timesOf(operation: Operation): number[] {
  const end = endOf(operation);
  return end === undefined ? [operation.call] : [operation.call, end];
}

function endOf({ outcome, call, return: returned }: Operation): number | undefined {
  return outcome === "unknown" ? undefined : (returned ?? call);
}
