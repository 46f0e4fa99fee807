import { type Operation, checkHistory, describeViolation } from "@quorate/linearizability";
import type { Simulation } from "@quorate/simulator/services";
import { type Request, type Result, type Step, formatRequest, createStoreModel } from "./model.ts";

/** What a caller received: a result, or the outcome of an error that reveals nothing about the store. */
export type CallResult = Result | "not-applied" | "unknown";

type Entry = { -readonly [Field in keyof Operation]: Operation<Request, Result>[Field] };

const statesMax = 200_000;

/** The history of calls on keys, machines and leases, with their results. */
export class History {
  readonly #simulation: Simulation;
  readonly #entries = new Map<number, Entry>();
  #lastId = 0;
  #lastStamp = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** Creates a request with a new id. */
  createRequest(success: readonly Step[], rest: Partial<Pick<Request, "conditions" | "failure">> = {}): Request {
    return { id: ++this.#lastId, conditions: [], success, failure: [], ...rest };
  }

  /** The virtual time, with a fraction that orders the events of one millisecond. */
  nextTimestamp(): number {
    this.#lastStamp = Math.max(this.#simulation.time.nowMs * 1_000, this.#lastStamp + 1);
    return this.#lastStamp / 1_000;
  }

  /**
   * Records a call that started at `call` and returns now. The calls of a request with an idempotency key count as one
   * operation, which ends with the first result.
   */
  record(client: string, input: Request, call: number, result: CallResult): void {
    const { trace, watch } = this.#simulation;
    const text = typeof result === "string" ? result : result.join(" ");
    trace.note("return", client, input.id + text.length, () => `${formatRequest(input)} → ${text}`);
    let entry = this.#entries.get(input.id);
    // A call that was not applied cannot explain an effect, so the operation starts with its retry.
    if (entry === undefined || entry.outcome === "not-applied") {
      entry = { client, input, call, outcome: "not-applied" };
      this.#entries.set(input.id, entry);
    }
    if (typeof result === "string") {
      if (entry.outcome === "not-applied") entry.outcome = result;
    } else if (entry.output === undefined) {
      Object.assign(entry, { outcome: "applied", output: result, return: this.nextTimestamp() });
    } else if (entry.output.join(" ") !== text) {
      const detail = `${formatRequest(input)} returned "${entry.output.join(" ")}" and then "${text}"`;
      watch.reportViolation("an idempotency key has one result", "R16", detail);
    }
  }

  /** Records a read of one key that is part of a listing or a watch. */
  recordRead(client: string, key: string, call: number, value: string): void {
    this.record(client, this.createRequest([{ kind: "get", subject: key }]), call, ["ok", value]);
  }

  /** Allows a lease to expire at any time from `atMs` on. */
  allowExpiry(lease: string, atMs: number): void {
    const input = this.createRequest([{ kind: "expire", subject: lease }]);
    this.#entries.set(input.id, { client: "expiry", input, call: atMs, outcome: "unknown" });
  }

  /** Whether every call of this request was reported as not applied. */
  isNotApplied({ id }: Request): boolean {
    return this.#entries.get(id)?.outcome === "not-applied";
  }

  /** Whether the put of `value` returned before the put of `other` was called. */
  precedes(value: string, other: string): boolean {
    const [first, second] = [value, other].map((id) => this.#entries.get(Number(id)));
    return first?.return !== undefined && second !== undefined && first.return < second.call;
  }

  /** The number of operations by outcome. */
  counts(): Record<Operation["outcome"], number> {
    const counts = { applied: 0, "not-applied": 0, unknown: 0 };
    for (const { client, outcome } of this.#entries.values()) if (client !== "expiry") counts[outcome]++;
    return counts;
  }

  /** Checks the history. Returns false if the search reached its limit without a verdict. */
  check(): boolean {
    const { watch } = this.#simulation;
    const operations = [...this.#entries.values()];
    for (const { input, output = [] } of operations) {
      for (const id of output.flatMap((result) => result.split("=")[0]?.split(".") ?? [])) {
        const write = this.#entries.get(Number(id));
        if (write?.outcome !== "not-applied") continue;
        const detail = `${formatRequest(write.input)} was reported as not applied, but ${formatRequest(input)} saw it`;
        watch.reportViolation("a call reported as not applied has no effect", "R16", detail);
        return true;
      }
    }
    const effective = operations.filter(({ outcome }) => outcome !== "not-applied");
    const model = createStoreModel(effective);
    const verdict = checkHistory(model, effective, { statesMax });
    if (verdict.kind === "violation") {
      watch.reportViolation("calls are strictly serializable", "R15, R16, R23, R24", describeViolation(model, verdict));
    }
    return verdict.kind !== "undecided";
  }
}
