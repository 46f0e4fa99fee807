import type { Operation } from "./operation.ts";

/** The input and output of an enumerated operation. Without an output, its outcome is unknown. */
export interface Label<Input, Output> {
  readonly input: Input;
  readonly output?: Output;
}

/** The call and return times of an operation. `return` is Infinity if the operation never returns. */
export interface Span {
  readonly call: number;
  readonly return: number;
}

/**
 * Yields every distinct way in which `count` operations can overlap in time. Non-empty groups of calls (even times)
 * alternate with non-empty groups of returns (odd times). Exactly `unknown` operations never return. Equal spans are
 * adjacent, so that permutations of equal operations can be skipped.
 */
export function* enumerateArrangements(count: number, unknown: number): Generator<readonly Span[]> {
  for (let turns = 1; turns <= count + 1; turns++) yield* arrangementsWithRounds(turns, count, unknown);
}

function* arrangementsWithRounds(turns: number, count: number, unknown: number): Generator<readonly Span[]> {
  const returning: Span[] = [];
  const open: Span[] = [];
  for (let call = 0; call < turns; call++) {
    for (let at = call; at < turns - 1; at++) returning.push({ call: 2 * call, return: 2 * at + 1 });
    open.push({ call: 2 * call, return: Number.POSITIVE_INFINITY });
  }
  const groups = Array.from({ length: turns - 1 }, (_, turn) => turn);
  for (const returned of enumerateMultisets(returning, count - unknown)) {
    // Prune here, before the spans of the unknown operations multiply the candidates.
    if (!groups.every((turn) => returned.some((span) => span.return === 2 * turn + 1))) continue;
    for (const unreturned of enumerateMultisets(open, unknown)) {
      const spans = [...returned, ...unreturned];
      // The last group of calls may hold calls without a return, or be empty.
      if (!groups.every((turn) => spans.some((span) => span.call === 2 * turn))) continue;
      yield spans;
    }
  }
}

/** Yields every assignment of labels to an arrangement, omitting permutations among operations with the same span. */
export function* enumerateHistories<Input, Output>(
  spans: readonly Span[],
  labels: readonly Label<Input, Output>[],
): Generator<readonly Operation<Input, Output>[]> {
  const suited = spans.map((span) =>
    labels.filter(({ output }) => (output === undefined) === (span.return === Number.POSITIVE_INFINITY)),
  );
  const chosen = spans.map(() => 0);
  for (;;) {
    yield spans.map((span, index) => createOperation(index, span, suited[index]?.[chosen[index] ?? 0]));
    let at = spans.length - 1;
    while (at >= 0 && (chosen[at] ?? 0) + 1 === suited[at]?.length) at--;
    if (at < 0) return;
    chosen[at] = (chosen[at] ?? 0) + 1;
    for (let after = at + 1; after < spans.length; after++) {
      const isSame = spans[after]?.call === spans[after - 1]?.call && spans[after]?.return === spans[after - 1]?.return;
      chosen[after] = isSame ? (chosen[after - 1] ?? 0) : 0;
    }
  }
}

function createOperation<Input, Output>(
  index: number,
  span: Span,
  label: Label<Input, Output> | undefined,
): Operation<Input, Output> {
  if (label === undefined) throw new Error("no label suits an operation");
  const of = { client: `c${index}`, input: label.input, call: span.call };
  return label.output === undefined
    ? { ...of, outcome: "unknown" }
    : { ...of, output: label.output, return: span.return, outcome: "applied" };
}

function* enumerateMultisets<Item>(items: readonly Item[], count: number, from = 0): Generator<readonly Item[]> {
  if (count === 0) {
    yield [];
    return;
  }
  for (const [at, item] of items.entries()) {
    if (at < from) continue;
    for (const rest of enumerateMultisets(items, count - 1, at)) yield [item, ...rest];
  }
}
