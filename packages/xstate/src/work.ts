import {
  type Effect,
  type EffectRetry,
  type Json,
  checkEffectTiming,
  checkOptions,
  encodeJson,
} from "@quorate/machine";
import { type AnyEventObject, isMachineSnapshot } from "xstate";
import type { Chart } from "./chart.ts";
import { type InlineCode, type InlineName, inlineType } from "./inline.ts";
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
  /** The time limit of one attempt. Default: 30,000. */
  readonly timeoutMs?: number | undefined;
  /** How an attempt is repeated after a timeout or the loss of its worker. Default: 5 attempts. */
  readonly retry?: EffectRetry | undefined;
  /** Whether a rejected promise or a thrown error is retried too. Default: false, as under `createActor`. */
  readonly retryErrors?: boolean | undefined;
}

/** Which work goes to workers, and how they run it. */
export interface Policy {
  readonly runsActions: boolean;
  readonly runsEmit: boolean;
  readonly optionsOf: (effectType: string) => XStateEffectOptions;
  readonly inline: InlineCode;
  /** Whether the effects of inline code are matched by its source, rather than by its position. */
  readonly matchesSource: boolean;
}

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
  return (type) => {
    const options = known.get(type) ?? validateEffectOptions(given(type));
    known.set(type, options);
    return options;
  };
}

function validateEffectOptions(options: XStateEffectOptions = {}): XStateEffectOptions {
  if (typeof options !== "object" || options === null || Array.isArray(options)) {
    throw new TypeError(`effects must be an object or a function that returns one, got ${JSON.stringify(options)}`);
  }
  checkOptions(options, ["timeoutMs", "retry", "retryErrors"], "the effects option of fromXState");
  checkEffectTiming(options, "effects");
  const { retryErrors = false } = options;
  if (typeof retryErrors !== "boolean") {
    throw new TypeError(`effects.retryErrors must be a boolean, got ${JSON.stringify(retryErrors)}`);
  }
  return options;
}

/** Collects the side effects of one transition: effects for workers, and actions for the caller. */
export class Work {
  readonly effects: Map<string, Effect | null> = new Map();
  readonly returned: SentAction[] = [];
  readonly runsEmit: boolean;
  readonly #policy: Policy;

  constructor(policy: Policy) {
    this.#policy = policy;
    this.runsEmit = policy.runsEmit;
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

  /** Queues a custom action, `log` or `emit` for a worker, or returns it to the caller. Never both. */
  addAction(
    chart: Chart,
    { type: name, params, exec, info }: ChosenAction,
    system: { readonly name: () => string; readonly encode: (value: unknown) => unknown },
  ): void {
    const isBuiltIn = name === "xstate.log" || name === "xstate.emit";
    const runs = name === "xstate.emit" ? this.runsEmit : this.#policy.runsActions && exec !== undefined;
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
    const input = copyAsJson(system.encode(args), "args", `the action ${JSON.stringify(name)}`);
    this.#startEffect(system.name(), { type, input, queue: "actions", onDone: isBuiltIn ? undefined : "acted" });
  }

  #startEffect(name: string, effect: Effect): void {
    const { timeoutMs, retry } = this.#policy.optionsOf(effect.type);
    const code = this.#policy.matchesSource ? this.#policy.inline.nameOf(effect.type) : undefined;
    const { attempts } = checkEffectTiming({ retry }, "effects");
    const inline = code && { type: inlineType, input: { code, attempts, input: effect.input } satisfies InlineCall };
    this.effects.set(name, { ...effect, ...inline, timeoutMs, retry });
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
