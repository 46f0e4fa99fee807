declare global {
  // Merges with the host's AbortSignal, because this package compiles without the types of any host.
  interface AbortSignal {}
}

/** The second argument of an {@link EffectHandler}. */
export interface EffectContext {
  /** Identifies the effect across all of its attempts. Pass it to other systems as an idempotency key. */
  readonly effectId: string;
  /** Aborted when the attempt times out, the effect is cancelled or the worker is stopped. */
  readonly signal: AbortSignal;
  /** The number of this attempt, starting at 1. */
  readonly attempt: number;
  /** The ID of the instance that started the effect. */
  readonly id: string;
  /** The version of the machine that started the effect, if it is lower than the worker's. */
  readonly version?: number;
}

/**
 * Runs an effect in a worker, possibly more than once. The result must be JSON or undefined. A thrown error fails the
 * attempt, and its `retryAfterMs` property, if any, sets the delay before the next one.
 * `reject` fails the effect without further attempts.
 */
// oxlint-disable-next-line typescript/no-explicit-any -- a handler of an untyped effect declares its own input type
export type EffectHandler<Input = any, Output = unknown> = (
  input: Input,
  context: EffectContext,
) => Output | PromiseLike<Output>;

/** Handlers by effect type, with any inputs and outputs. */
export type AnyHandlers = Readonly<Record<string, EffectHandler>>;
