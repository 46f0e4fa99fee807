import { backoffMs, withJitter } from "@quorate/primitives";
import { cutText } from "@quorate/protos/codecs";
import { type PendingEffect, type StoredResult, attemptTimeoutMs } from "../transitions/tag.ts";

// Pure functions for the life cycle of an effect's attempts (R34).

/** An attempt that has been claimed for a worker. */
export interface ClaimedEffect {
  readonly register: string;
  readonly effect: PendingEffect;
}

/**
 * The limit on a stored error message. The errors of all effects of an instance must fit in the space that transitions
 * leave free in its register.
 */
const errorBytesMax = 80;

/**
 * Returns the effects that wait for a worker, now or after a backoff. Only the first effect of each queue qualifies.
 */
export function claimableEffects<Effect extends Pick<PendingEffect, "queue" | "claim">>(
  effects: readonly Effect[],
): Effect[] {
  let busy: Set<string> | undefined;
  return effects.filter(({ queue, claim }) => {
    if (queue === undefined) return claim === undefined;
    busy ??= new Set();
    const isFirst = !busy.has(queue);
    busy.add(queue);
    return isFirst && claim === undefined;
  });
}

/** The error of an effect that an administrator has cancelled. */
export const cancellation = { code: "EFFECT_CANCELLED", message: "cancelled by an administrator" } as const;

/** The error of an attempt whose worker's lease expired. */
export const lostMessage = "the worker stopped responding during the attempt";

/**
 * Whether the effect may be crashing its workers, and has one attempt left. A worker gets only one such effect at a
 * time. Otherwise the effects that were claimed together with the crashing one would be retried with it until all have
 * failed.
 */
export function isCrashSuspect({ attempt, attempts, error }: PendingEffect): boolean {
  return error === lostMessage && attempt >= 2 && attempt === attempts - 1;
}

/**
 * The suffix of the claim of an effect that may be crashing its workers. It lets any node see from a poll whether the
 * worker is running such an effect.
 */
export const suspectSuffix = "s";

/** The estimate of the cluster time may have changed by this much since the index timed a backoff. */
export const clockMarginMs = 20;

/** The remaining backoff. A first attempt never waits, because `at` may come from a clock that is slightly ahead. */
export function remainingBackoffMs({ attempt, at }: Pick<PendingEffect, "attempt" | "at">, now: number): number {
  return attempt === 0 ? 0 : Math.max(0, at - now);
}

/** The Unix time at which an unclaimed effect fails for its `startTimeoutMs`; infinite if it has none. */
export function startDeadline({ at, startTimeoutMs }: Pick<PendingEffect, "at" | "startTimeoutMs">): number {
  return at + (startTimeoutMs ?? Number.POSITIVE_INFINITY);
}

/** Starts the next attempt. */
export function withClaim(effect: PendingEffect, claim: string, now: number): PendingEffect {
  return { ...effect, attempt: effect.attempt + 1, at: now + attemptTimeoutMs({ ...effect, claim }), claim };
}

/** Undoes a claim, so that it does not count as an attempt. */
export function withClaimReleased(effect: PendingEffect, now: number): PendingEffect {
  return { ...withoutClaim(effect), attempt: effect.attempt - 1, at: now };
}

/** Ends a failed attempt. The next one may start at `at`. */
export function withRetryScheduled(effect: PendingEffect, message: string, at: number): PendingEffect {
  let error = cutText(message, errorBytesMax);
  while (Buffer.byteLength(JSON.stringify(error)) > errorBytesMax + 2) error = cutText(error, error.length - 1);
  return { ...withoutClaim(effect), at, error };
}

/** Stores a result. Its claim has no worker and is already due, so no worker runs the effect and the voters apply it. */
export function withResult(effect: PendingEffect, result: StoredResult, now: number): PendingEffect {
  return { ...effect, at: now, claim: "result", result };
}

function withoutClaim(effect: PendingEffect): PendingEffect {
  const { claim: _claim, ...others } = effect;
  return others;
}

/** The delay after a failed attempt. It doubles with each attempt, and `jitter`, from 0 to 1, removes up to a quarter. */
export function retryDelayMs({ attempt, delayMs, maxDelayMs }: PendingEffect, jitter: number): number {
  return Math.round(withJitter(backoffMs(delayMs, attempt - 1, maxDelayMs), 1 / 4, 1 - jitter));
}

/** A claim consists of the key of the worker's lease, if it has one, and a random part. */
export function formatClaim(worker: string | undefined, random: string): string {
  return worker === undefined ? random : `${worker}.${random}`;
}
