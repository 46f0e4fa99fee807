import type { PendingEffect } from "./tag.ts";

// Pure functions for the time limit of an attempt (R34).

/** The largest `timeoutMs` that a transition may give. An effect without one is stored with a larger value. */
const givenTimeoutMsMax = 24 * 60 * 60_000;

/** The default for a worker without a lease, whose crash only the timeout reveals. */
const unleasedTimeoutMs = 30_000;

/** The key of the worker whose lease a claim depends on. */
export function workerKeyOf(claim: string | undefined): string | undefined {
  const end = claim?.indexOf(".") ?? -1;
  return end < 0 ? undefined : claim?.slice(0, end);
}

/** The time limit of the attempt with this claim. Without a claim, it is that for a worker without a lease. */
export function attemptTimeoutMs({ timeoutMs, claim }: Pick<PendingEffect, "timeoutMs" | "claim">): number {
  return timeoutMs > givenTimeoutMsMax && workerKeyOf(claim) === undefined ? unleasedTimeoutMs : timeoutMs;
}

/** When the running attempt was claimed, as Unix time in milliseconds. */
export function attemptStartOf(effect: PendingEffect): number {
  return effect.at - attemptTimeoutMs(effect);
}
