import type { AnyMachine, Json } from "@quorate/machine";
import { services } from "@quorate/protos/calls";
import type { ListedFailureReceived } from "@quorate/protos/contract";
import { parseUint64 } from "./input/integer.ts";
import { describeValue, invalidArgument, requireOptions, requireText, requireLimit } from "./input/validate.ts";
import { pageMax } from "./limits.ts";
import { decodeInput } from "./machines.ts";
import type { CallOptions, Runner } from "./operations/runner.ts";

/**
 * An alarm, message or effect that has failed. It is kept until it is retried or discarded. A failed alarm or effect is
 * also deleted with its instance.
 */
export interface Failure {
  /** An opaque ID for `retry` and `discard`. If retried work fails again, the new failure has a new ID. */
  readonly failureId: string;
  readonly kind: "alarm" | "message" | "effect";
  readonly machine: string;
  /** The instance that set the alarm, sent the message or started the effect. */
  readonly id: string;
  /** An error reason such as `REJECTED_BY_TRANSITION`, or `EFFECT_FAILED` or `EFFECT_TIMEOUT`. */
  readonly reason: string;
  readonly message: string;
  /** The code that the transition or handler passed to `reject`. */
  readonly code?: string;
  /** The stack trace of the error that the transition or handler threw, followed by its causes. At most 4000 characters. */
  readonly stack?: string;
  /** The time of the latest occurrence. */
  readonly failedAt: Date;
  /** The number of occurrences. Repeated failures of an alarm with the same name share one entry, which shows the latest. */
  readonly count: number;
  /** The name of the alarm or effect. */
  readonly name?: string;
  /** The transition that failed. An effect has one only if its `onDone` or `onError` transition failed. */
  readonly transition?: string;
  /** The input of the failed transition, or of the effect if no transition failed. */
  readonly input?: Json;
  /** The receiver of the message. */
  readonly to?: { readonly machine: string; readonly id: string };
  /** The type of the effect. */
  readonly type?: string;
  readonly effectId?: string;
}

/** Options for {@link Failures.list}. `timeoutMs` applies to each page, not to the whole listing. */
export interface ListFailuresOptions extends CallOptions {
  /** Lists only the failures of this state machine. */
  readonly machine?: AnyMachine | string | undefined;
  /** Lists only the failures of this instance. Requires `machine`. */
  readonly id?: string | undefined;
  readonly kind?: Failure["kind"] | undefined;
  /** The maximum number of entries. Default: no limit. */
  readonly limit?: number | undefined;
}

/** Options for {@link Failures.retry}. */
export interface RetryFailureOptions extends CallOptions {
  /** Runs the work, and the work that it starts, with the caller's permissions. Check its input first. Default: false. */
  readonly takeOver?: boolean | undefined;
}

/** Manages failed alarms, messages and effects. Repeating a `retry` or `discard` is safe: only one call takes effect. */
export interface Failures {
  /**
   * Iterates over the failures of the instances that the caller may read. The failed messages of an instance are in the
   * order in which they failed.
   */
  list(options?: ListFailuresOptions): AsyncIterableIterator<Failure>;
  /**
   * Atomically removes a failure and makes its work pending again, with the permissions of the user who started it.
   * Resolves with false if the failure does not exist. Rejects, and keeps the failure, with `PERMISSION_DENIED` if that
   * user may not execute it, with `NAME_EXISTS` if an alarm or effect with the same name is pending, and with
   * `OVERLOADED` if the instance has too much pending work.
   */
  retry(failureId: string, options?: RetryFailureOptions): Promise<boolean>;
  /** Removes a failure. Resolves with false if it does not exist. */
  discard(failureId: string, options?: CallOptions): Promise<boolean>;
}

export function createFailuresApi(runner: Runner): Failures {
  const resolveFailure = async (rpc: "Retry" | "Discard", failureId: unknown, options: RetryFailureOptions = {}) => {
    if (rpc === "Retry") requireOptions(options, { takeOver: true });
    else requireOptions<CallOptions>(options);
    const { takeOver = false } = options;
    if (typeof takeOver !== "boolean")
      throw invalidArgument(`takeOver must be a boolean, got ${describeValue(takeOver)}`);
    // A failure ID contains an instance ID, so the usual length limit does not apply.
    if (typeof failureId !== "string" || !failureId.isWellFormed()) {
      throw invalidArgument(`failureId must be the failureId of a listed failure, got ${describeValue(failureId)}`);
    }
    const [name, method] = [`failures.${rpc.toLowerCase()}`, services.Failure[rpc]];
    return (await runner.runUnary(name, "write", method, { failureId, takeOver }, options)).found;
  };
  return {
    list: (options) => listFailures(runner, options),
    retry: (failureId, options) => resolveFailure("Retry", failureId, options),
    discard: (failureId, options) => resolveFailure("Discard", failureId, options),
  };
}

async function* listFailures(runner: Runner, options: ListFailuresOptions = {}): AsyncGenerator<Failure, void> {
  requireOptions(options, { machine: true, id: true, kind: true, limit: true });
  const { machine, id, kind, limit = Number.POSITIVE_INFINITY } = options;
  requireLimit(limit);
  const parseOptionalText = (what: string, text: unknown): string =>
    text === undefined ? "" : requireText(what, text);
  const filter = {
    machine:
      machine === undefined ? "" : requireText("machine name", typeof machine === "string" ? machine : machine?.name),
    id: parseOptionalText("instance id", id),
    kind: parseOptionalText("kind", kind),
  };
  for (let left = limit, after = ""; left > 0;) {
    const request = { ...filter, after, limit: left < pageMax ? left : 0 };
    const { failures, next } = await runner.runUnary("failures.list", "read", services.Failure.List, request, options);
    yield* failures.map(decodeFailure);
    if (next === "") return;
    left -= failures.length;
    after = next;
  }
}

function decodeFailure(listed: ListedFailureReceived): Failure {
  const { failureId, machine, id, reason, message, code, name, transition, toMachine, toId, type, effectId } = listed;
  const input = decodeInput(listed.inputJson);
  return {
    failureId,
    kind: listed.kind as Failure["kind"],
    machine,
    id,
    reason,
    message,
    ...(code !== "" && { code }),
    ...(listed.stack !== "" && { stack: listed.stack }),
    failedAt: new Date(Number(listed.failedAtMs)),
    count: parseUint64(listed.count),
    ...(name !== "" && { name }),
    ...(transition !== "" && { transition }),
    ...(input !== undefined && { input }),
    ...(toMachine !== "" && { to: { machine: toMachine, id: toId } }),
    ...(type !== "" && { type, effectId }),
  };
}
