/**
 * The state of the `counter` machine: its value and, for each client, the applied increments as [first, last] ranges.
 */
export interface CounterState {
  readonly value: number;
  readonly applied: Readonly<Record<string, readonly (readonly [first: number, last: number])[]>>;
  readonly doubled: number;
  readonly doubledFirst: readonly string[];
}
