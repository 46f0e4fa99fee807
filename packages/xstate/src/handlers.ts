import {
  type AnyHandlers,
  type EffectContext,
  type EffectError,
  type EffectHandler,
  encodeJson,
} from "@quorate/machine";
import type { AnyEventObject } from "xstate";
import type { ActionFunction, Chart } from "./chart.ts";
import { inlineType } from "./inline.ts";
import { encode, revive, reviveError, traceKey, traceOf } from "./values.ts";
import { type InlineCall, type Policy, barrierType } from "./work.ts";

/** An event that an action sent from a worker, to be delivered when the action has finished. */
export interface SentEvent {
  readonly to: { readonly sessionId?: string; readonly systemId?: string };
  readonly event: unknown;
}

/** Receives an event that the machine emitted. */
export type EmitHandler<Emitted> = (event: Emitted, effect: EffectContext) => unknown;

const effectKey = Symbol.for("quorate.xstate.effect");
/** `client.work` passes all of its handlers under this key, including those that replace the machine's own. */
const handlersKey = Symbol.for("quorate.handlers");
const failureKey = "quorate.failure";

/**
 * Returns the effect for which a worker runs a promise actor or an action, given that function's `self` argument. Its
 * `effectId` is the idempotency key for other systems. Returns undefined under `createActor`.
 */
export function effectOf(self: object): EffectContext | undefined {
  return (self as { readonly [effectKey]?: EffectContext })[effectKey];
}

/**
 * Returns the id of the instance to which an actor belongs, given `self` in the root machine, a child or a worker. Under
 * `createActor`, it is the id of the root actor.
 */
export function instanceIdOf(self: object): string {
  const { id, _parent: parent } = self as { readonly id: string; readonly _parent?: object };
  return effectOf(self)?.id ?? (parent === undefined ? id : instanceIdOf(parent));
}

/** Builds the worker's handlers for the promise actors and actions of a machine and its children. */
export function buildHandlers(root: Chart, policy: Policy, onEmit: EmitHandler<never> | undefined): AnyHandlers {
  const handlers = new Map<string, EffectHandler>();
  const addHandler = (type: string, code: string, handler: EffectHandler): void => {
    if (handlers.has(type)) throw new TypeError(`two actors or actions have the effect type ${JSON.stringify(type)}`);
    const { retryErrors = false } = policy.optionsOf(type);
    handlers.set(type, async (input, effect) => {
      let output: unknown;
      try {
        output = await handler(input, effect);
      } catch (thrown) {
        // `reject` throws a TypeError with this property if its arguments exceed the limits for a transition.
        const { intendedRejection = thrown } = Object(thrown) as { readonly intendedRejection?: unknown };
        throw wrapFailure(intendedRejection, code, retryErrors);
      }
      return toStorableOutput(output);
    });
  };
  for (const chart of root.reachableCharts()) {
    for (const source of chart.sources) {
      if (source.kind !== "promise") continue;
      addHandler(
        source.effectType,
        "PROMISE_REJECTED",
        promiseHandler(source.logic.config as (args: object) => unknown),
      );
    }
    for (const [type, action] of chart.actions) addHandler(type, "ACTION_FAILED", actionHandler(action));
  }
  addHandler("xstate.log", "ACTION_FAILED", (input) => {
    const { label, value } = revive(input, (reference) => reference) as { label?: string; value: unknown };
    // oxlint-disable-next-line no-console -- the machine asked for it, and XState logs to the console too
    console.log(...(label ? [label, value] : [value]));
  });
  if (onEmit !== undefined) {
    addHandler("xstate.emit", "ACTION_FAILED", async ({ event }, effect) => {
      await onEmit(revive(event, (reference) => reference) as never, effect);
    });
  }
  // Also without `deleteWhenDone`, or removing that option could block the queue of actions.
  handlers.set(barrierType, () => undefined);
  handlers.set(inlineType, inlineHandler(policy, handlers));
  return Object.fromEntries(handlers);
}

/**
 * Runs the inline function that an effect names, even if it has moved in the chart. Never runs a different function
 * (R30).
 */
function inlineHandler({ inline }: Policy, own: ReadonlyMap<string, EffectHandler>): EffectHandler<InlineCall> {
  return async ({ code, attempts, input }, effect) => {
    const all = (effect as { readonly [handlersKey]?: typeof own })[handlersKey] ?? own;
    const type = inline.find(code) ?? (own.has(code.type) ? undefined : code.type);
    const handler = type === undefined ? undefined : all.get(type);
    if (handler !== undefined) return await handler(input, effect);
    const message = `the inline function ${code.type} was changed or removed, so this attempt did not run it; retry with a worker that has its source`;
    // During a deployment, another worker may have the function. The failure of the last attempt must not reach the
    // machine's `onError`.
    if (effect.attempt < attempts) throw Object.assign(new Error(message), { code: "CODE_CHANGED" });
    return [{ [failureKey]: { code: "CODE_CHANGED", message } }];
  };
}

/** Encodes the errors in an output; the worker checks the rest. The code has succeeded, so this never throws (R34). */
function toStorableOutput(output: unknown): unknown {
  try {
    return encode(output, unsupportedStub("returning an actor reference"));
  } catch (error) {
    // The worker lists an output that it cannot encode as a failure.
    return {
      toJSON(): never {
        throw error;
      },
    };
  }
}

/**
 * Returns the output of an effect. Throws if it is the reserved output that reports a failure, which a stored
 * result may contain.
 */
export function checkedOutput<Output>(output: Output): Output {
  const first = (Array.isArray(output) && output.length === 1 ? output[0] : undefined) as Reported | null | undefined;
  if (first?.[failureKey] !== undefined) throw new TypeError(first[failureKey].message);
  return output;
}

type Reported = { readonly [failureKey]?: { readonly message: string } };

function promiseHandler(create: (args: object) => unknown): EffectHandler {
  return async (input, effect) => {
    const self = {
      [effectKey]: effect,
      send: unsupportedStub("self.send"),
      getSnapshot: unsupportedStub("self.getSnapshot"),
    };
    return await create({
      input: revive(input, (reference) => reference),
      signal: effect.signal,
      self,
      system: { get: unsupportedStub("system.get") },
      // Only the root's events have listeners.
      emit: () => undefined,
    });
  };
}

function actionHandler(action: ActionFunction): EffectHandler {
  return async (input, effect) => {
    const send: SentEvent[] = [];
    let isFinished = false;
    const createActorRef = (to: SentEvent["to"]) => ({
      ...to,
      [effectKey]: effect,
      getSnapshot: unsupportedStub("getSnapshot"),
      send: (event: AnyEventObject) => {
        if (!isFinished) return void send.push({ to, event: encode(event, () => undefined) });
        // oxlint-disable-next-line no-console -- an exception in the user's timer or listener would end the worker's process
        console.error(`quorate: the event ${event.type} is lost, because its action has already returned`);
      },
    });
    const { params, ...args } = revive(input, createActorRef) as { readonly params: unknown };
    try {
      await action({ ...args, system: { get: (systemId: string) => createActorRef({ systemId }) } }, params);
    } finally {
      isFinished = true;
    }
    return send.length === 0 ? undefined : { send };
  };
}

function unsupportedStub(feature: string): () => never {
  return () => {
    throw new TypeError(`${feature} is not supported in a worker, because the instance's actors do not run there`);
  };
}

/** Wraps what user code threw, so that `errorOf` can rebuild it. Unless retried, it has the form that `reject` throws. */
function wrapFailure(thrown: unknown, defaultCode: string, isRetried: boolean): Error {
  const given = (thrown instanceof Error ? thrown : {}) as { kind?: unknown; code?: unknown; message?: string };
  const isRejection = given.kind === "quorate-refusal";
  const encoded = encode(thrown, () => undefined);
  const value = thrown === undefined || encodeJson(encoded, "error").kind === "ok" ? encoded : safeString(thrown);
  const { stack, retryAfterMs } = Object(thrown) as { readonly stack?: unknown; readonly retryAfterMs?: unknown };
  return Object.assign(new Error(given.message ?? safeString(thrown), { cause: thrown }), {
    ...(typeof stack === "string" ? { stack } : {}),
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
    ...(isRetried && !isRejection ? {} : { kind: "quorate-refusal" }),
    code: isRejection ? given.code : defaultCode,
    details: { xstate: { thrown: value } },
    // A separate, last field, so that the worker omits it rather than the error if both do not fit.
    ...(thrown instanceof Error && defaultCode === "PROMISE_REJECTED" ? { [traceKey]: traceOf(thrown) } : {}),
  });
}

function safeString(thrown: unknown): string {
  try {
    return String(thrown);
  } catch {
    return "a value that cannot be converted to a string";
  }
}

/** The encoded `event.error` for a failed effect: what the promise threw, or an Error if it never finished. */
export function toErrorPayload({ message, code, data }: EffectError): unknown {
  // A stored failure without data reports an output that could not be stored.
  if (code === "INVALID_OUTPUT" && data === undefined) throw new TypeError(message);
  const fields = (typeof data === "object" && !Array.isArray(data) ? data : undefined) as object | null | undefined;
  const own = (fields as { readonly details?: { readonly xstate?: { readonly thrown?: unknown } } })?.details?.xstate;
  if (own === undefined) return reviveError({ ...fields, message, ...(code === undefined ? {} : { code }) });
  const trace = (fields as { readonly [traceKey]?: unknown })[traceKey];
  return trace === undefined || typeof own.thrown !== "object" ? own.thrown : { ...own.thrown, [traceKey]: trace };
}
