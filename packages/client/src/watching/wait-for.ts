import type { Json } from "@quorate/machine";
import { type QuorateError, createError } from "../error.ts";
import { decodeJson } from "../input/json.ts";
import { invalidArgument, requireInstance, requireOptions, typeName } from "../input/validate.ts";
import type { Runner } from "../operations/runner.ts";
import type { DeliverableEvent } from "./deduplication.ts";
import type { Source } from "./source.ts";
import { Watcher } from "./watcher.ts";

/** Options for `waitFor`. */
export interface WaitForOptions {
  /** Rejects with `DEADLINE` after this long, at most 24 hours. Default: no limit. */
  readonly timeoutMs?: number | undefined;
  /** Rejects with `CANCELLED` when it is aborted. */
  readonly signal?: AbortSignal | undefined;
}

/** A state that `waitFor` has observed. */
export interface ObservedState<State> {
  readonly state: State;
  /** Whether a transition has deleted the instance, and kept this state with `keepResultMs`. */
  readonly isFinal: boolean;
  /** The output of that transition. Undefined unless the state is final. */
  readonly output: Json | undefined;
  /** The revision of the state. Undefined for a final state. */
  readonly revision: string | undefined;
  /** The number of writes to the state. 0 for a final state. */
  readonly version: number;
}

/** The method of a machine handle that waits for a state. */
export interface Waitable<State> {
  /** Waits for a state that satisfies a type guard, and narrows its type. */
  waitFor<Narrowed extends State>(
    predicate: (state: State, observed: ObservedState<State>) => state is Narrowed,
    options?: WaitForOptions,
  ): Promise<ObservedState<Narrowed>>;
  /**
   * Resolves with the current, a later or the final state of the instance, as soon as one satisfies the predicate. It
   * waits for an instance that does not exist yet, and continues across node failures. Intermediate states can be
   * skipped, so test for a condition that stays true. Rejects with `INSTANCE_DELETED` if the instance is deleted without
   * a matching final state, and with the error of a predicate that throws.
   */
  waitFor(
    predicate: (state: State, observed: ObservedState<State>) => boolean,
    options?: WaitForOptions,
  ): Promise<ObservedState<State>>;
}

type Predicate = (state: Json, observed: ObservedState<Json>) => unknown;

/** The client's default timeout would end a wait without a limit that starts during an outage, or behind many others. */
const startMsMax = 24 * 3_600_000;

/** Creates `waitFor` for one instance. All waits of a client share its watch stream. */
export function createWaitFor(runner: Runner, source: Source, name: string, id: string): Waitable<Json>["waitFor"] {
  return async (predicate: Predicate, options: WaitForOptions = {}) => {
    if (typeof predicate !== "function")
      throw invalidArgument(`the predicate must be a function, got ${typeName(predicate)}`);
    requireInstance(name, id);
    requireOptions(options);
    const { timeoutMs, signal } = runner.resolveOptions("waitFor", {
      ...options,
      timeoutMs: options.timeoutMs ?? startMsMax,
    });
    const { platform } = runner;
    const subject = `${name} ${JSON.stringify(id)}`;
    const onEnd = runner.addCloseListener("waitFor", (error) => watcher.end(error));
    const target = { machine: { name, id, results: true } };
    const watcher = new Watcher<DeliverableEvent>(source, {
      target,
      timeoutMs,
      signal,
      platform,
      onEnd,
      reportsMigrations: true,
      eventOf: (event) => event,
    });
    let last: DeliverableEvent | undefined;
    const expire = (): void => watcher.end(timeoutError(subject, timeoutMs, last, watcher.lastError));
    const timer =
      options.timeoutMs === undefined
        ? undefined
        : (platform.setWaitTimeout?.(expire, timeoutMs) ?? platform.setTimeout(expire, timeoutMs));
    try {
      for await (const event of watcher) {
        if (event.kind === "PUT" || last === undefined) last = event;
        const observed = matchEvent(event, predicate, subject);
        if (observed !== undefined) return observed;
      }
    } finally {
      platform.clear(timer);
    }
    throw createError("CLIENT_CLOSED", `the client was closed while it waited for ${subject}`);
  };
}

/** Returns the state of an event if it matches. Throws INSTANCE_DELETED if no later state can. */
function matchEvent(event: DeliverableEvent, predicate: Predicate, subject: string): ObservedState<Json> | undefined {
  if (event.kind === "SYNCED") return undefined;
  if (event.kind === "DELETE") throw createError("INSTANCE_DELETED", `${subject} was deleted without a final result`);
  const observed = decodeObserved(event);
  const isMatch = predicate(observed.state, observed);
  if (isMatch instanceof Promise) {
    // Nothing awaits this promise, and an unhandled rejection would terminate the process.
    isMatch.catch(() => undefined);
    throw invalidArgument("the predicate must return a boolean synchronously, got a promise");
  }
  if (isMatch) return observed;
  if (!observed.isFinal) return undefined;
  throw createError("INSTANCE_DELETED", `${subject} finished in a state that does not match: ${excerptOf(event)}`);
}

function decodeObserved({ value, outputJson, revision, version }: DeliverableEvent): ObservedState<Json> {
  const state = decodeJson(new TextDecoder().decode(value), "not-applied") as Json;
  if (outputJson === undefined) return { state, isFinal: false, output: undefined, revision, version };
  return {
    state,
    isFinal: true,
    output: decodeJson(outputJson, "not-applied") as Json,
    revision: undefined,
    version: 0,
  };
}

function timeoutError(
  subject: string,
  timeoutMs: number,
  last: DeliverableEvent | undefined,
  cause: QuorateError | undefined,
): QuorateError {
  let detail = cause?.message ?? "no node has reported its state";
  if (last?.kind === "SYNCED") detail = "it was not created, or was deleted without a final result";
  if (last?.kind === "PUT") detail = `its last known state is ${excerptOf(last)}`;
  return createError("DEADLINE", `${subject} did not reach the awaited state within ${timeoutMs} ms; ${detail}`, {
    cause,
  });
}

const excerptBytes = 200;

function excerptOf({ value }: DeliverableEvent): string {
  // Streaming omits a character that the cut has split.
  const text = new TextDecoder().decode(value.subarray(0, excerptBytes), { stream: true });
  return value.length > excerptBytes ? `${text}…` : text;
}
