import { type Operation as Recorded, type Violation, checkHistory } from "@quorate/linearizability";
import type { General, Operation, CompiledScenario } from "../world/index.ts";
import { SequentialModel, type Input, type Output, type LinearizationPoint } from "./sequential-model.ts";
import { labels } from "./labels.ts";

/** Whether the clients' operation history is linearizable. Numbers are operation indexes. */
export type Verdict =
  /** No operation has returned a definite result yet. */
  | { readonly kind: "too-few" }
  /** A valid linearization. It includes operations of unknown outcome where they are needed. */
  | { readonly kind: "linearizable"; readonly order: readonly number[] }
  | {
      readonly kind: "violation";
      /**
       * The operation whose result no order explains, and the one that returned last before it (or itself if there is
       * none).
       */
      readonly pair: readonly [number, number];
      /** All operations involved in the conflict. */
      readonly part: readonly number[];
      readonly words: string;
    }
  | { readonly kind: "undecided"; readonly words: string };

/** The input of a verdict. */
export interface VerdictInput {
  readonly generals: readonly Pick<General, "name">[];
  readonly operations: readonly Operation[];
}

/** The maximum number of machine states that one check may compute. */
const statesMax = 100_000;

/**
 * Checks a world's operations against the sequential machine, key by key. An operation that never returned, or returned
 * "unknown", may have taken effect at any time after its call, or never.
 */
export function checkLinearizability(compiled: CompiledScenario, world: VerdictInput): Verdict {
  const { operations } = world;
  if (!operations.some(hasDefiniteResult)) return { kind: "too-few" };
  const sequential = new SequentialModel(compiled.program);
  const order: LinearizationPoint[] = [];
  for (const key of new Set(operations.map((operation) => operation.key))) {
    const history = historyOf(operations, key);
    const verdict = checkHistory(sequential.model(), history, { statesMax });
    // A failed action has no effect. That can explain a history but cannot prove a violation, because it may fail only
    // here.
    if (verdict.kind === "violation" && sequential.problem === undefined) return describeViolation(world, verdict);
    if (verdict.kind === "violation") return { kind: "undecided", words: sequential.problem ?? "" };
    if (verdict.kind === "undecided") return { kind: "undecided", words: labels.undecided.tooMany(verdict.reason) };
    order.push(...sequential.linearization());
  }
  // Each key has its own order. Linearization points merge them into one.
  return { kind: "linearizable", order: order.toSorted((a, b) => a.at - b.at).map(({ index }) => index) };
}

function hasDefiniteResult({ returned, result }: Operation): boolean {
  return returned !== undefined && result !== "unknown";
}

/** The history of one key, followed by an end marker that is linearized only after all returned operations. */
function historyOf(operations: readonly Operation[], key: string): readonly Recorded<Input, Output>[] {
  const history: Recorded<Input, Output>[] = [];
  let end = 0;
  for (const [index, operation] of operations.entries()) {
    if (operation.key !== key) continue;
    const { general, called, returned, result } = operation;
    const common = {
      client: String(general),
      key,
      input: { kind: "operation", index, operation },
      call: called,
    } as const;
    end = Math.max(end, called, returned ?? 0);
    if (returned === undefined || result === "unknown") history.push({ ...common, outcome: "unknown" });
    else history.push({ ...common, return: returned, output: { result }, outcome: "applied" });
  }
  const last = { client: "end", key, input: { kind: "end" }, output: { result: null }, outcome: "applied" } as const;
  return [...history, { ...last, call: end + 1, return: end + 2 }];
}

function describeViolation(
  { generals, operations }: VerdictInput,
  { part }: Violation<unknown, Input, Output>,
): Verdict {
  const indexes = part.flatMap(({ input }) => (input.kind === "operation" ? [input.index] : []));
  // The subset is minimal: it would be linearizable if any one outcome were unknown. The last to return comes first.
  const latest = indexes.toSorted((a, b) => (operations[b]?.returned ?? 0) - (operations[a]?.returned ?? 0));
  const [missing = 0, lost] = latest;
  const summarize = (index: number) => {
    const { general, action, result } = operations[index] as Operation;
    return { name: generals[general]?.name ?? "", action, result };
  };
  const text =
    lost === undefined ? labels.unexplained(summarize(missing)) : labels.lost(summarize(missing), summarize(lost));
  return { kind: "violation", pair: [missing, lost ?? missing], part: indexes, words: text };
}
