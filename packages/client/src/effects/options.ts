import type { AnyMachine, EffectHandler, MigrateInput } from "@quorate/machine";
import {
  describeValue,
  invalidArgument,
  requireOnly,
  requireSignal,
  requireText,
  typeName,
} from "../input/validate.ts";
import { errorOutcome } from "./outcome.ts";

/** The attempt that an error passed to {@link WorkOptions.onError} belongs to. */
export interface EffectAttempt {
  /** The ID of the instance. */
  readonly id: string;
  readonly effectId: string;
  readonly name: string;
  readonly type: string;
  /** The number of the attempt, starting at 1. */
  readonly attempt: number;
}

/** Options for `client.work`. */
export interface WorkOptions {
  /** The maximum number of handlers that run concurrently, from 1 to 1000. Default: 16. */
  readonly concurrency?: number | undefined;
  /**
   * How long the cluster waits for an unresponsive worker before it retries the worker's effects, between 1 second and 24
   * hours. Default: 10 seconds. Raise it if a handler blocks the event loop.
   */
  readonly ttlMs?: number | undefined;
  /**
   * The version of the machine that the handlers are written for. The worker does not receive effects started by a
   * higher version. Default: the definition's version, or the node's if the machine is given by name.
   */
  readonly version?: number | undefined;
  /** Closes the worker when it is aborted. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called with each handler error and its attempt, and with errors in reaching the cluster. The worker continues in
   * both cases. Default: a process warning.
   */
  readonly onError?: ((error: unknown, attempt?: EffectAttempt) => void) | undefined;
}

/** The validated arguments of `client.work`. */
export interface WorkSettings {
  readonly machine: string;
  readonly handlers: ReadonlyMap<string, EffectHandler>;
  /** 0 if the version is unknown. */
  readonly version: number;
  readonly migrations: ReadonlyMap<string, MigrateInput>;
  readonly concurrency: number;
  readonly ttlMs: number;
  readonly signal: AbortSignal | undefined;
  /** Passes an error to the user's `onError`, or emits a process warning. Never throws. */
  readonly report: NonNullable<WorkOptions["onError"]>;
}

/** The maximum number of effect types, and of claimed effects, in one poll request. */
export const countMax = 1_000;

/** Validates the arguments of `client.work`. Throws INVALID_ARGUMENT. */
export function parseWorkSettings(
  definition: AnyMachine | string,
  given: unknown = {},
  options: WorkOptions = {},
): WorkSettings {
  const machine = requireText("machine name", typeof definition === "string" ? definition : definition?.name);
  requireOnly(options, { concurrency: true, ttlMs: true, version: true, signal: true, onError: true });
  const { concurrency = 16, ttlMs = 10_000, signal, onError } = options;
  if (onError !== undefined && typeof onError !== "function") {
    throw invalidArgument(`onError must be a function, got ${typeName(onError)}`);
  }
  const defined = typeof definition === "string" ? undefined : definition;
  const version = options.version ?? (defined && (defined.version ?? 1));
  return {
    machine,
    handlers: mergeHandlers(machine, defined, given),
    version: version === undefined ? 0 : requireRange("version", version, 1, Number.MAX_SAFE_INTEGER),
    migrations: new Map(Object.entries(defined?.migrateEffectInput ?? {})),
    concurrency: requireRange("concurrency", concurrency, 1, countMax),
    ttlMs: requireRange("ttlMs", ttlMs, 1_000, 24 * 60 * 60_000),
    signal: requireSignal(signal),
    report: (problem, attempt) => void callOnError(machine, onError, problem, attempt),
  };
}

/** An adapter, such as `@quorate/xstate`, lists the handlers that no effect would call under this key, with advice. */
const idleHandlersKey = Symbol.for("quorate.idleHandlers");

type Defined = Pick<AnyMachine, "handlers"> & { readonly [idleHandlersKey]?: ReadonlyMap<string, string> };

function mergeHandlers(machine: string, defined: Defined | undefined, given: unknown): WorkSettings["handlers"] {
  if (Object.prototype.toString.call(given) !== "[object Object]") {
    throw invalidArgument(`handlers must be an object of functions, got ${typeName(given)}`);
  }
  const handlers = new Map(Object.entries(defined?.handlers ?? {}));
  for (const [type, handler] of Object.entries(given as object) as [string, unknown][]) {
    if (handler === undefined) continue;
    if (typeof handler !== "function") {
      throw invalidArgument(`the handler for ${JSON.stringify(type)} must be a function, got ${typeName(handler)}`);
    }
    const advice = defined?.[idleHandlersKey]?.get(type);
    if (advice !== undefined)
      throw invalidArgument(`the handler for ${JSON.stringify(type)} would never run; ${advice}`);
    handlers.set(requireText("effect type", type), handler.bind(given) as EffectHandler);
  }
  if (handlers.size === 0) throw invalidArgument(`a worker needs a handler, and state machine ${machine} defines none`);
  requireRange("the number of handlers", handlers.size, 1, countMax);
  return handlers;
}

function requireRange(name: string, value: number, min: number, max: number): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw invalidArgument(`${name} must be an integer between ${min} and ${max}, got ${describeValue(value)}`);
}

/** Calls the user's `onError` callback. If the callback throws or rejects, the worker keeps running. */
async function callOnError(
  machine: string,
  onError: ((error: unknown, attempt?: EffectAttempt) => unknown) | undefined,
  error: unknown,
  attempt: EffectAttempt | undefined,
): Promise<void> {
  if (onError === undefined) return warn(machine, error, attempt);
  try {
    await onError(error, attempt);
  } catch (thrown) {
    warn(machine, thrown, attempt);
  }
}

function warn(machine: string, error: unknown, attempt: EffectAttempt | undefined): void {
  const subject =
    attempt === undefined
      ? `the worker for ${machine}`
      : `effect ${attempt.name} of ${machine} ${JSON.stringify(attempt.id)}, attempt ${attempt.attempt}`;
  process.emitWarning(`${subject}: ${errorOutcome(error).message}`, "QuorateWarning");
}
