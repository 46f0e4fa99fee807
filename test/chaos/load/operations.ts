import { type Client, QuorateError } from "@quorate/client";
import { BoundedMap } from "@quorate/primitives";
import type { CounterState } from "../../../apps/demo/src/machines/counter.ts";
import type { Random } from "../random.ts";
import type { CounterHistories, OperationResult, KeyHistories } from "./history.ts";
import type { KeyInput, KeyOutput } from "./models.ts";

/** The last state of a key that a client observed. */
export interface Seen {
  readonly value: string | null;
  readonly revision: string | undefined;
}

/** The timeout of each operation. */
const OPERATION_MS = 3_000;
const MISMATCH: ReadonlySet<string> = new Set(["REVISION_MISMATCH", "KEY_EXISTS"]);

/** Tracks the revision of each value while its key is in use. Values and revisions must correspond one to one. */
export class Revisions {
  readonly #ofKey = new Map<string, Map<string, string>>();
  readonly problems: string[] = [];

  record(key: string, value: string, revision: string): void {
    const known = this.#ofKey.getOrInsertComputed(key, () => new Map<string, string>());
    for (const [name, other] of [
      [value, revision],
      [revision, value],
    ] as const) {
      const before = known.get(name);
      if (before === undefined) known.set(name, other);
      else if (before !== other) this.problems.push(`${key}: ${name} goes with ${before} and with ${other}`);
    }
  }

  forget(key: string): void {
    this.#ofKey.delete(key);
  }
}

/** Returns a value that consists of a unique name and random padding. */
export function paddedValue(name: string, random: Random): string {
  const length = random.chance(0.02) ? random.below(60_000) : random.below(200);
  return `${name} ${"x".repeat(length)}`;
}

/** The name of a value that was read. */
export function parseValueName(value: Uint8Array): string {
  const text = Buffer.from(value).toString();
  return text.slice(0, text.indexOf(" "));
}

/** A client that operates on keys and records its operations in the histories. */
export class KeyClient {
  readonly #name: string;
  readonly #histories: KeyHistories;
  readonly #revisions: Revisions;
  readonly #lastObserved = new BoundedMap<string, Seen>(SEEN_MAX);

  constructor(name: string, histories: KeyHistories, revisions: Revisions) {
    this.#name = name;
    this.#histories = histories;
    this.#revisions = revisions;
  }

  /** The last observed state of a key. */
  lastObserved(key: string): Seen | undefined {
    return this.#lastObserved.get(key);
  }

  async get(client: Client, key: string, timeoutMs: number = OPERATION_MS): Promise<OperationResult<KeyOutput>> {
    return await this.#runAndRecord(key, { kind: "get" }, async () => {
      const entry = await client.get(key, { timeoutMs });
      if (entry === undefined) return this.#recordObserved(key, null, undefined);
      return this.#recordObserved(key, parseValueName(entry.value), entry.revision);
    });
  }

  async put(client: Client, key: string, name: string, value: string): Promise<OperationResult<KeyOutput>> {
    return await this.#runAndRecord(key, { kind: "put", value: name }, async () => {
      const { revision, created } = await client.put(key, value, { timeoutMs: OPERATION_MS });
      this.#recordObserved(key, name, revision);
      return { kind: "put", created };
    });
  }

  /** Compares against the state that this client last observed, if any. */
  async compareAndSet(client: Client, key: string, name: string, value: string): Promise<OperationResult<KeyOutput>> {
    const { value: expected, revision } = this.#lastObserved.get(key) ?? { value: null, revision: undefined };
    return await this.#runAndRecord(key, { kind: "compare-and-set", expected, value: name }, async () => {
      const condition = revision === undefined ? ({ absent: true } as const) : { revision };
      const written = await client.compareAndSet(key, condition, value, { timeoutMs: OPERATION_MS });
      this.#recordObserved(key, name, written.revision);
      return { kind: "set" };
    });
  }

  async delete(client: Client, key: string, conditional: boolean): Promise<OperationResult<KeyOutput>> {
    const lastObserved = conditional ? this.#lastObserved.get(key) : undefined;
    return await this.#runAndRecord(key, { kind: "delete", expected: lastObserved?.value ?? undefined }, async () => {
      const { deleted } = await client.delete(key, { timeoutMs: OPERATION_MS, ifRevision: lastObserved?.revision });
      this.#recordObserved(key, null, undefined);
      return { kind: "deleted", count: deleted };
    });
  }

  #recordObserved(key: string, value: string | null, revision: string | undefined): KeyOutput {
    if (value !== null && revision !== undefined) this.#revisions.record(key, value, revision);
    this.#lastObserved.set(key, { value, revision });
    return { kind: "found", value };
  }

  async #runAndRecord(
    key: string,
    input: KeyInput,
    act: () => Promise<KeyOutput>,
  ): Promise<OperationResult<KeyOutput>> {
    const returned = this.#histories.recordCall(this.#name, key, input);
    const end = await classifyResult(act);
    returned(end);
    // Forget the stale state after a mismatch, so that the next compare-and-set can succeed.
    if (end.outcome === "applied" && end.output.kind === "mismatch") this.#lastObserved.delete(key);
    return end;
  }
}

/** The maximum number of keys whose last state a client remembers. */
const SEEN_MAX = 1_000;

/** A client that operates on counters. Its increments are numbered from 1 per counter, and none is sent twice. */
export class CounterClient {
  readonly #name: string;
  readonly #histories: CounterHistories;
  readonly #sent = new Map<string, { applied: number[]; unknown: number[]; next: number }>();

  constructor(name: string, histories: CounterHistories) {
    this.#name = name;
    this.#histories = histories;
  }

  async increment(client: Client, key: string): Promise<OperationResult<number>> {
    const sent = this.#sent.getOrInsertComputed(key, () => ({ applied: [], unknown: [], next: 1 }));
    const sequence = sent.next++;
    const returned = this.#histories.recordCall(this.#name, key, { kind: "add", amount: 1 });
    const end = await classifyResult(async () => {
      const input = { client: this.#name, sequence };
      const { output } = await client.machine("counter", key).execute("increment", input, { timeoutMs: OPERATION_MS });
      return Number((output as { readonly value: unknown }).value);
    });
    returned(end);
    if (end.outcome !== "not-applied") sent[end.outcome].push(sequence);
    return end;
  }

  async get(client: Client, key: string, timeoutMs: number = OPERATION_MS): Promise<OperationResult<number>> {
    const returned = this.#histories.recordCall(this.#name, key, { kind: "read" });
    const end = await classifyResult(async () => {
      const { state } = await client.machine("counter", key).get({ timeoutMs });
      return (state as unknown as CounterState).value;
    });
    returned(end);
    return end;
  }

  /** The discrepancies between this client's increments and those recorded in a counter's state. */
  findDiscrepancies(key: string, { applied }: CounterState): readonly string[] {
    const { applied: acknowledged, unknown } = this.#sent.get(key) ?? { applied: [], unknown: [] };
    const held = new Set(
      (applied[this.#name] ?? []).flatMap(([from, to]) => Array.from({ length: to - from + 1 }, (_, at) => from + at)),
    );
    const lost = acknowledged.filter((sequence) => !held.delete(sequence));
    const known = new Set(unknown);
    const unexpected = [...held].filter((sequence) => !known.has(sequence));
    return [
      ...(lost.length === 0 ? [] : [`${key} lost the increments ${lost.join()} of ${this.#name}`]),
      ...(unexpected.length === 0
        ? []
        : [`${key} holds ${unexpected.join()} of ${this.#name}, which were not applied`]),
    ];
  }
}

/** Runs an operation and classifies its outcome. Rejects on any error that is not a client library error. */
async function classifyResult<Output>(
  act: () => Promise<Output>,
): Promise<OperationResult<Output | MismatchOf<Output>>> {
  try {
    return { outcome: "applied", output: await act() };
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error;
    if (MISMATCH.has(error.reason)) return { outcome: "applied", output: { kind: "mismatch" } as MismatchOf<Output> };
    // An error with the outcome "applied" carries no result, and the models need one.
    const outcome = error.outcome === "not-applied" ? "not-applied" : "unknown";
    return { outcome, reason: error.reason };
  }
}

type MismatchOf<Output> = Extract<Output, { readonly kind: "mismatch" }>;
