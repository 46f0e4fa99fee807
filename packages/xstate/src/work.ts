import {
  type Effect,
  type EffectLimit,
  type EffectRetry,
  type Json,
  type Message,
  checkEffectTiming,
  encodeJson,
} from "@quorate/machine";
import { type AnyEventObject, isMachineSnapshot } from "xstate";
import { checkOptions } from "@quorate/primitives";
import type { Chart } from "./chart.ts";
import type { DeletionPolicy } from "./deletion.ts";
import { hash } from "./identity.ts";
import { type InlineCode, type InlineName, inlineType } from "./inline.ts";
import { unimplementedError } from "./unimplemented.ts";
import { unsupportedError } from "./unsupported.ts";
import { type Reference, encode } from "./values.ts";

/** An action that is returned to the sender of the event, which is responsible for executing it. */
export interface SentAction {
  /** The action's name. */
  readonly type: string;
  /** The action's parameters, if any. */
  readonly params?: Json;
}

/** How workers run a promise actor or an action. */
export interface XStateEffectOptions {
  /** The time limit of one attempt. Default: as long as its worker is alive, up to 7 days. */
  readonly timeoutMs?: number | undefined;
  /** How long the effect may wait for an attempt to start before it fails with `START_TIMEOUT`. Default: no limit. */
  readonly startTimeoutMs?: number | undefined;
  /** Limits the attempts of each promise actor or action, across all instances and workers. */
  readonly limit?:
    | (Omit<EffectLimit, "key"> & {
        /** The key, or a pure function of a promise actor's input or of an action's `{ context, event, params }`. */
        // oxlint-disable-next-line typescript/no-explicit-any -- the input's type depends on the effect type
        readonly key?: string | ((input: any) => string | undefined) | undefined;
      })
    | undefined;
  /** How an attempt is repeated after a timeout or the loss of its worker. Default: 5 attempts. */
  readonly retry?: EffectRetry | undefined;
  /** Whether a rejected promise or a thrown error is retried too. Default: false, as under `createActor`. */
  readonly retryErrors?: boolean | undefined;
}

/** Which work goes to workers, and how they run it. */
export interface Policy {
  /** Whether workers also run the actions that could be returned to a caller. */
  readonly runsActions: boolean;
  readonly runsEmit: boolean;
  /** Whether the queue of actions may be in use. */
  readonly hasActions: boolean;
  readonly optionsOf: (effectType: string) => XStateEffectOptions;
  readonly inline: InlineCode;
  /** Whether the effects of inline code are matched by its source, rather than by its position. */
  readonly matchesSource: boolean;
  /** Whether an error that no actor handles ends the instance, even if no caller would see it. */
  readonly endsOnError: boolean;
  readonly deletion: DeletionPolicy | undefined;
}

/** The type of an effect that does nothing. Its result shows that the actions queued before it have ended. */
export const barrierType = "xstate.barrier";
const actionQueue = "actions";
const keyLengthMax = 512;

/** The input of an effect of inline code. */
export interface InlineCall {
  readonly code: InlineName;
  /** The effect's number of attempts. */
  readonly attempts: number;
  readonly input?: unknown;
}

/** The parts of XState's executable action that the adapter reads. */
export interface ChosenAction {
  readonly type: string;
  readonly params?: unknown;
  readonly exec?: unknown;
  readonly info: { readonly context: unknown; readonly event: AnyEventObject; readonly self: Reference };
}

/** Resolves the `effects` option of `fromXState`, once per effect type. Throws a TypeError if it is invalid. */
export function resolveEffectOptions(
  given: XStateEffectOptions | ((effectType: string) => XStateEffectOptions | undefined) | undefined,
): Policy["optionsOf"] {
  if (typeof given !== "function") {
    const options = validateEffectOptions(given);
    return () => options;
  }
  const known = new Map<string, XStateEffectOptions>();
  return (type) => known.getOrInsertComputed(type, () => validateEffectOptions(given(type)));
}

function validateEffectOptions(options: XStateEffectOptions = {}): XStateEffectOptions {
  if (typeof options !== "object" || options === null || Array.isArray(options)) {
    throw new TypeError(`effects must be an object or a function that returns one, got ${JSON.stringify(options)}`);
  }
  checkOptions(
    options,
    { timeoutMs: true, startTimeoutMs: true, limit: true, retry: true, retryErrors: true },
    "effects",
  );
  checkEffectTiming({ ...options, limit: withKey(options.limit, () => undefined) }, "effects");
  const { retryErrors = false } = options;
  if (typeof retryErrors !== "boolean") {
    throw new TypeError(`effects.retryErrors must be a boolean, got ${JSON.stringify(retryErrors)}`);
  }
  return options;
}

/** Replaces the key of a limit, if it is a function. */
function withKey(limit: XStateEffectOptions["limit"], call: (key: (input: unknown) => unknown) => unknown): unknown {
  return typeof limit?.key === "function" ? { ...limit, key: call(limit.key) } : limit;
}

/** All inline code has one effect type, so the key must separate the limits of different functions. */
function scopeLimit(limit: EffectLimit, type: string): EffectLimit {
  const key = limit.key === undefined ? type : `${type}/${limit.key}`;
  return { ...limit, key: key.length <= keyLengthMax ? key : `${type}/${hash(key)}` };
}

/** Collects the side effects of one transition: messages, effects for workers, and actions for the caller. */
export class Work {
  readonly effects: Map<string, Effect | null> = new Map();
  readonly messages: Message[] = [];
  readonly returned: SentAction[] = [];
  readonly runsEmit: boolean;
  readonly #policy: Policy;
  readonly #hasCaller: boolean;

  /** `hasCaller` is whether a client receives the output of the transition. */
  constructor(policy: Policy, hasCaller: boolean) {
    this.#hasCaller = hasCaller;
    this.#policy = policy;
    this.runsEmit = policy.runsEmit;
  }

  /** The number of effects that were added to the queue of actions. */
  get queuedActions(): number {
    return [...this.effects.values()].filter((effect) => effect?.queue === actionQueue).length;
  }

  addBarrier(name: string): void {
    this.effects.set(name, { type: barrierType, queue: actionQueue, onDone: "acted" });
  }

  /** The effect is named after the actor's session, so the result of a stopped actor cannot reach its successor. */
  startPromise({ id, sessionId }: Reference, type: string, given: unknown): void {
    const input = encode(given, () => {
      throw unsupportedError(
        `the input of the promise actor ${JSON.stringify(id)} contains an actor reference, which a worker cannot use; return a result instead`,
      );
    });
    const copy = input === undefined ? input : copyAsJson(input, "input", `the promise actor ${JSON.stringify(id)}`);
    this.#startEffect(sessionId, { type, input: copy, onDone: "resolved", onError: "rejected" });
  }

  cancelPromise({ sessionId }: Reference): void {
    this.effects.set(sessionId, null);
  }

  /**
   * Queues a custom action, `log` or `emit` for a worker, or returns it to the caller. Never both. Only a custom action
   * is work that must be done, so `log` and `emit` alone never make a machine need a worker.
   */
  addAction(
    chart: Chart,
    { type: name, params, exec, info }: ChosenAction,
    system: { readonly name: () => string; readonly encode: (value: unknown, keepsTraces?: boolean) => unknown },
  ): void {
    const isBuiltIn = name === "xstate.log" || name === "xstate.emit";
    const isNamed = exec === undefined || chart.machine.implementations.actions[name] === exec;
    const needsWorker = !isBuiltIn && !(this.#hasCaller && isNamed);
    if (exec === undefined && needsWorker) throw unimplementedError([JSON.stringify(name)]);
    const runs =
      name === "xstate.emit" ? this.runsEmit : exec !== undefined && (this.#policy.runsActions || needsWorker);
    if (!runs) {
      this.returned.push(params === undefined ? { type: name } : { type: name, params: system.encode(params) as Json });
      return;
    }
    const type = isBuiltIn ? name : chart.actionType(name, exec);
    if (type === undefined) {
      throw unsupportedError(
        `${chart.machine.id} enqueues a function that is created at run time, which a worker cannot find; add it to setup({ actions }) and enqueue it by name`,
      );
    }
    const { context, event, self } = info;
    const args = isBuiltIn ? params : { context, event: withPlainSnapshot(event), params, self };
    const input = copyAsJson(system.encode(args, true), "args", `the action ${JSON.stringify(name)}`);
    const onDone = isBuiltIn && this.#policy.deletion === undefined ? undefined : "acted";
    this.#startEffect(system.name(), { type, input, queue: actionQueue, onDone });
  }

  #startEffect(name: string, effect: Effect): void {
    const { timeoutMs, startTimeoutMs, retry, limit: given } = this.#policy.optionsOf(effect.type);
    const code = this.#policy.matchesSource ? this.#policy.inline.nameOf(effect.type) : undefined;
    const keyed = withKey(given, (key) => key(effect.input));
    const { attempts, limit } = checkEffectTiming({ retry, limit: keyed }, `effects("${effect.type}")`);
    const scoped = code && limit ? scopeLimit(limit, effect.type) : limit;
    const inline = code && { type: inlineType, input: { code, attempts, input: effect.input } satisfies InlineCall };
    this.effects.set(name, { ...effect, ...inline, timeoutMs, startTimeoutMs, retry, limit: scoped });
  }
}

/** Copies a value, because later actions of the same transition may mutate it. */
function copyAsJson(value: unknown, name: string, owner: string): unknown {
  const encoded = encodeJson(value, name);
  if (encoded.kind === "not-json") throw new TypeError(`${owner} cannot be passed to a worker: ${encoded.message}`);
  return JSON.parse(encoded.text);
}

/** Replaces the live snapshot in an `onSnapshot` event with its plain data, which can be passed to a worker. */
function withPlainSnapshot(event: AnyEventObject): AnyEventObject {
  if (!event.type.startsWith("xstate.snapshot.") || !isMachineSnapshot(event["snapshot"])) return event;
  const { status, value, context, output } = event["snapshot"];
  return { ...event, snapshot: { status, value, context, output } };
}
