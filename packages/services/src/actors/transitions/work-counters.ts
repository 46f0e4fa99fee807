/** The kinds of deferred work that an instance schedules. Such work can fail with no caller to receive the error. */
export const workKinds = ["alarm", "message", "effect"] as const;

/** One of {@link workKinds}. */
export type WorkKind = (typeof workKinds)[number];

/**
 * How an attempt of an effect ended. `retried`: the handler failed and attempts are left. `timeout`: no result arrived in
 * time, and attempts are left. `failed`: the last attempt failed or timed out, or the handler rejected.
 */
export type EffectOutcome = "done" | "retried" | "timeout" | "failed";

/** The counters for the metrics about messages, effects and failures. Their services update them in place. */
export class WorkCounters {
  /** The messages that this node has delivered. */
  messagesDelivered = 0;
  /** The attempts of effects whose end this node has recorded. */
  readonly effects: Record<EffectOutcome, number> = { done: 0, retried: 0, timeout: 0, failed: 0 };
  /** The failures that this node has recorded. */
  readonly failures: Record<WorkKind, number> = { alarm: 0, message: 0, effect: 0 };
  /** Counts the undelivered messages in the local store. Their service sets this when it starts. */
  countMessages = (): number => 0;
  /** Counts the unfinished effects in the local store. Their service sets this when it starts. */
  countEffects = (): number => 0;
}
