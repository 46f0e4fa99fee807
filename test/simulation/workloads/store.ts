import { QuorateError } from "@quorate/client";
import type { Stream } from "@quorate/simulator/services";
import { type ClientProcess, type Context, randomCallOptions, classifyFailure } from "../context.ts";
import { slowdownFactor } from "../dimensions.ts";
import { sleep } from "../globals.ts";
import type { CallResult } from "../history.ts";
import { type Condition, type Request, type Step, absent, formatRequest, ttlLeaseOf } from "../model.ts";
import { type OperationKind, keyPrefix } from "../plan.ts";
import {
  type Send,
  resultOfError,
  sendAsTxnFunction,
  sendSnapshot,
  sendStep,
  sendTxn,
  sendUpdate,
  textOf,
} from "./calls.ts";

/** The shortest TTL that a node accepts. */
const ttlMs = 1_000;
/** Nothing may expire sooner than this after its renewal was sent. The rules allow for 2% of clock drift. */
const guaranteedMs = 0.98 * ttlMs;
/** How much later than its timeout a call may return. */
const overrunMsMax = 50;

const keySteps: ReadonlySet<Step["kind"]> = new Set(["get", "require", "put", "delete"]);

/** One call to make. Only some methods accept an idempotency key. */
interface PlannedCall {
  readonly send: Send;
  readonly request: Request;
  readonly acceptsKey?: boolean;
}

function idempotencyKeyOf({ id }: Request): { readonly idempotencyKey: string } {
  return { idempotencyKey: `key-${id}` };
}

/** Calls every kind of key, machine, lease and transaction operation on the same few keys and accounts. */
export class StoreWorkload {
  readonly #context: Context;
  readonly #stream: Stream;
  /**
   * The last value that a caller saw for each key or account. It may be stale, so some conditions hold and others fail.
   */
  readonly #seen = new Map<string, Condition>();
  /** For each lease, when its last acknowledged renewal was sent. */
  readonly #renewedAt = new Map<string, number>();
  readonly #keyed: Request[] = [];
  /** `KEY=VALUE` for each value that was written with a TTL or a lease. */
  readonly #expiring = new Set<string>();
  #left: number;

  constructor(context: Context) {
    this.#context = context;
    this.#stream = context.simulation.stream.fork("store workload");
    this.#left = context.plan.operations;
  }

  /** Makes one burst of calls after another until the plan's operations are used up. */
  async runClient(process: ClientProcess): Promise<void> {
    const { plan, isOver } = this.#context;
    while (this.#left > 0 && !isOver()) {
      const length = this.#stream.between(1, plan.burst);
      this.#left -= length;
      await sleep(this.#stream.between(0, plan.thinkMs));
      await Promise.all(Array.from({ length }, () => this.#runOperation(process, this.#stream.pick(plan.mix))));
    }
  }

  /**
   * Reads all keys and accounts in one transaction, and retries until that succeeds. Resolves with the value of each.
   */
  async readAll(process: ClientProcess): Promise<ReadonlyMap<string, string>> {
    const { plan, history } = this.#context;
    const steps = [
      ...plan.keys.map((subject) => ({ kind: "get", subject }) as const),
      ...plan.accounts.map((subject) => ({ kind: "read", subject }) as const),
    ];
    const options = { timeoutMs: 1_000 * slowdownFactor(plan) };
    for (;;) {
      const result = await this.#call(process, sendTxn(plan.accounts), history.createRequest(steps), options);
      if (typeof result !== "string")
        return new Map(steps.map(({ subject }, index) => [subject, result.at(index + 1)!]));
    }
  }

  /**
   * Checks that requests reported as not applied left their idempotency keys unused, by using each key for another request.
   * This finds a wrong outcome even if the write was overwritten before anyone read it.
   */
  async checkIdempotencyKeys({ client }: ClientProcess): Promise<void> {
    const { history, report } = this.#context;
    for (const request of this.#keyed.filter((each) => history.isNotApplied(each))) {
      await client.delete("unused", idempotencyKeyOf(request)).catch((error: unknown) => {
        if (!(error instanceof QuorateError) || error.reason !== "INVALID_ARGUMENT")
          return classifyFailure(this.#context, error);
        const detail = `${formatRequest(request)} was reported as not applied, but its idempotency key has a result`;
        report("a call reported as not applied has no effect", "R16", detail);
      });
    }
  }

  /** Describes a value that was written with a TTL or a lease and still exists; undefined if there is none. */
  async findUnexpiredValue(process: ClientProcess): Promise<string | undefined> {
    if (this.#expiring.size === 0) return undefined;
    const values = [...(await this.readAll(process))].map(([subject, value]) => `${subject}=${value}`);
    const found = values.find((each) => this.#expiring.has(each));
    return found && `${found} has not expired`;
  }

  /** Records in the history when each lease may expire. Call it after the last renewal. */
  allowExpiry(): void {
    for (const [lease, atMs] of this.#renewedAt) this.#context.history.allowExpiry(lease, atMs + guaranteedMs);
  }

  #runOperation(process: ClientProcess, kind: OperationKind): Promise<void> {
    this.#context.count(`operation ${kind}`);
    if (kind === "list") return this.#list(process);
    const needsLease = kind === "lease" && (this.#renewedAt.size === 0 || this.#stream.chance(0.15));
    return needsLease ? this.#grantLease(process) : this.#callAndMaybeRepeat(process, this.#randomCall(kind));
  }

  /** Makes a call. With an idempotency key it is sometimes repeated, whatever its outcome was. */
  async #callAndMaybeRepeat(process: ClientProcess, { send, request, acceptsKey = false }: PlannedCall): Promise<void> {
    const { plan, history, simulation, count } = this.#context;
    const stream = this.#stream;
    const key = acceptsKey && stream.chance(plan.idempotent) ? idempotencyKeyOf(request) : undefined;
    if (key !== undefined) this.#keyed.push(request);
    const steps = [...request.success, ...request.failure];
    for (const step of steps) {
      if ("ttlMs" in step) history.allowExpiry(ttlLeaseOf(request, step.subject), simulation.time.nowMs + guaranteedMs);
    }
    const puts = steps.filter((step) => step.kind === "put");
    for (const [subject, ofKey] of Map.groupBy(puts, (step) => step.subject)) {
      // All puts of a request write the same value.
      if (ofKey.every((step) => "ttlMs" in step || "lease" in step)) this.#expiring.add(`${subject}=${request.id}`);
    }
    for (;;) {
      const sentAt = simulation.time.nowMs;
      const options = { ...randomCallOptions(this.#context, stream, process), ...key };
      const result = await this.#call(process, send, request, options);
      if (steps[0]?.kind === "renew" && result[0] === "ok") {
        this.#renewedAt.set(steps[0].subject, Math.max(sentAt, this.#renewedAt.get(steps[0].subject) ?? 0));
      }
      if (key === undefined || !stream.chance(result === "unknown" ? 0.6 : 0.25)) return;
      count("idempotent call repeated");
      await sleep(stream.between(0, 4 * plan.thinkMs));
    }
  }

  async #call(
    process: ClientProcess,
    send: Send,
    request: Request,
    options: Parameters<Send>[2] & { timeoutMs: number },
  ): Promise<CallResult> {
    const { history, simulation, report } = this.#context;
    const [call, frozenMs] = [history.nextTimestamp(), process.frozenMs];
    simulation.trace.note(
      "call",
      process.name,
      request.id,
      () => `${formatRequest(request)} ${JSON.stringify(options)}`,
    );
    const result = await send(process.client, request, options, (seen) => this.#seen.set(seen.subject, seen)).catch(
      (error: unknown) => resultOfError(error) ?? classifyFailure(this.#context, error),
    );
    history.record(process.name, request, call, result);
    const tookMs = simulation.time.nowMs - call - (process.frozenMs - frozenMs);
    if (tookMs > options.timeoutMs + overrunMsMax) {
      const detail = `${formatRequest(request)} took ${Math.round(tookMs)} ms with a timeout of ${options.timeoutMs} ms`;
      report("a call ends within its timeout", "liveness", detail);
    }
    return result;
  }

  async #grantLease(process: ClientProcess): Promise<void> {
    const [sentAt, grants] = [this.#context.simulation.time.nowMs, process.grants];
    try {
      const { id } = await process.client.leases.grant(ttlMs, randomCallOptions(this.#context, this.#stream, process));
      // A delayed attempt may grant the same id again after the lease has ended, which the model does not describe.
      if (process.grants === grants + 1) this.#renewedAt.set(id, sentAt);
    } catch (error) {
      classifyFailure(this.#context, error);
    }
  }

  /** A list counts as one atomic read of all keys. Without a snapshot, it counts as a separate read of each. */
  async #list(process: ClientProcess): Promise<void> {
    const { plan, history } = this.#context;
    const call = history.nextTimestamp();
    const found = new Map<string, string>();
    const snapshot = this.#stream.chance(0.25) ? false : undefined;
    try {
      const options = { prefix: keyPrefix, snapshot, ...randomCallOptions(this.#context, this.#stream, process) };
      for await (const entry of process.client.list(options)) found.set(entry.key, textOf(entry));
    } catch (error) {
      classifyFailure(this.#context, error);
      return;
    }
    const valueOf = (key: string) => found.get(key) ?? absent;
    if (snapshot === false)
      return plan.keys.forEach((key) => history.recordRead(process.name, key, call, valueOf(key)));
    const request = history.createRequest(plan.keys.map((subject) => ({ kind: "get", subject })));
    history.record(process.name, request, call, ["ok", ...plan.keys.map(valueOf)]);
  }

  #randomCall(kind: Exclude<OperationKind, "list">): PlannedCall {
    const { plan, history } = this.#context;
    const stream = this.#stream;
    const key = plan.keys[stream.below(plan.keys.length)] ?? "";
    const singleStepCall = (step: Step, conditions: readonly Condition[] = []): PlannedCall => ({
      send: sendStep,
      request: history.createRequest([step], { conditions }),
      acceptsKey: !["get", "read", "renew", "revoke"].includes(step.kind),
    });
    switch (kind) {
      case "get":
      case "put":
      case "delete":
        return singleStepCall({ kind, subject: key });
      case "conditional": {
        const condition = this.#conditionOn(key);
        const deletes = condition.revision !== undefined && stream.chance(0.3);
        return singleStepCall(deletes ? { kind: "delete", subject: key } : this.#randomPut(key), [condition]);
      }
      case "expiring":
        return singleStepCall({ kind: "put", subject: key, ttlMs });
      case "lease": {
        const lease = stream.pick([...this.#renewedAt.keys()].slice(-2));
        if (stream.chance(0.6)) return singleStepCall({ kind: "put", subject: key, lease });
        return singleStepCall({ kind: stream.pick(["renew", "renew", "revoke"]), subject: lease });
      }
      case "execute":
        return singleStepCall(this.#randomStep(plan.transitions));
      case "readState":
        return singleStepCall(this.#randomStep(["read"]));
      case "deleteState": {
        const condition = this.#conditionOn(stream.pick(plan.accounts));
        return singleStepCall(
          { kind: "reset", subject: condition.subject },
          condition.revision === undefined ? [] : [condition],
        );
      }
      case "txn": {
        const kinds = ["get", "put", "put", "delete", "read", "deposit", "deposit", "take", "raise"] as const;
        const subjects = stream
          .shuffled([...plan.keys, ...plan.accounts])
          .slice(0, stream.chance(plan.conditions) ? stream.between(1, 2) : 0);
        const conditions = subjects.map((subject) => this.#conditionOn(subject));
        const failure = conditions.length > 0 && stream.chance(0.5) ? this.#randomSteps(kinds) : [];
        const request = history.createRequest(this.#randomSteps(kinds), { conditions, failure });
        return { send: sendTxn(plan.accounts), request, acceptsKey: true };
      }
      case "function": {
        const kinds = ["get", "require", "put", "delete", "read", "deposit", "take", "drain", "drain"] as const;
        return {
          send: sendAsTxnFunction,
          request: history.createRequest(this.#randomSteps(kinds)),
        };
      }
      case "update": {
        const read = { kind: stream.pick(["get", "get", "require"] as const), subject: key };
        const request = history.createRequest([read, { kind: "put", subject: key }]);
        return { send: sendUpdate, request };
      }
      case "snapshot":
        return {
          send: sendSnapshot,
          request: history.createRequest(plan.keys.map((subject) => ({ kind: "get", subject }))),
        };
    }
  }

  /** A put for a conditional write or a transaction. It may have a TTL or a lease if the plan includes those. */
  #randomPut(subject: string): Step {
    const kind = this.#stream.pick(this.#context.plan.mix);
    const lease = kind === "lease" ? [...this.#renewedAt.keys()].at(-1) : undefined;
    return { kind: "put", subject, ...(kind === "expiring" && { ttlMs }), ...(lease !== undefined && { lease }) };
  }

  #conditionOn(subject: string): Condition {
    const seen = this.#stream.chance(0.8) ? this.#seen.get(subject) : undefined;
    return seen ?? { subject, value: absent, revision: undefined };
  }

  #randomSteps(kinds: readonly Step["kind"][]): readonly Step[] {
    return Array.from({ length: this.#stream.pick([1, 1, 2, 3]) }, () => this.#randomStep(kinds));
  }

  #randomStep(kinds: readonly Step["kind"][]): Step {
    const { keys, accounts } = this.#context.plan;
    const stream = this.#stream;
    const subjectsOf = (kind: Step["kind"]): readonly string[] => (keySteps.has(kind) ? keys : accounts);
    const kind = stream.pick(kinds.filter((each) => subjectsOf(each).length > 0));
    const subject = stream.pick(subjectsOf(kind));
    if (kind === "put") return this.#randomPut(subject);
    if (kind === "deposit" || kind === "take") return { kind, subject, amount: stream.between(1, 3) };
    if (kind !== "raise") return { kind, subject };
    // The calls of one burst compete for the same amount.
    return { kind, subject, amount: this.#context.simulation.time.nowMs };
  }
}
