import type { ChurnMap } from "@quorate/primitives";
import { hasWork } from "../operations/key-queue.ts";
import { type ActiveKey, type WaitingClaim, createActiveKey, isClaimed } from "./active-key.ts";

/** Exclusive use of some keys within this process (R15, M1). */
export interface Claim {
  /** Whether other operations of this process are waiting for any of the keys. */
  isAwaited(): boolean;
  /** Returns the keys to their queues. It may be called more than once. */
  readonly release: () => void;
}

/** Exclusive use of a key that ends as soon as other work of this process needs it. */
export interface YieldingClaim extends Pick<Claim, "release"> {
  readonly ended: Promise<void>;
  /** If this is false, no further request may be sent for the key. */
  isHeld(): boolean;
}

/** Claims a key that has no queue, and otherwise returns undefined. */
export function claimIfIdle(
  queues: ChurnMap<string, ActiveKey>,
  key: string,
  resume: (queue: ActiveKey) => void,
): YieldingClaim | undefined {
  if (queues.has(key)) return undefined;
  const [queue, { promise: ended, resolve }] = [createActiveKey(key, [], []), Promise.withResolvers<void>()];
  const isHeld = (): boolean => queue.onArrival === release;
  const release = (): void => {
    if (!isHeld()) return;
    queue.onArrival = undefined;
    resolve();
    resume(queue);
  };
  queue.onArrival = release;
  queues.set(key, queue);
  return { ended, isHeld, release };
}

/**
 * Resolves when the caller has exclusive use of all keys. `resume` is called for each queue that the claim releases.
 *
 * A claim joins all its queues in one step, so any two claims have the same order in every queue, and cannot deadlock.
 * It resolves with undefined if a slow change blocks one of the keys, because the others would be blocked with it.
 */
export function claimKeys(
  queues: ChurnMap<string, ActiveKey>,
  keys: readonly string[],
  resume: (queue: ActiveKey) => void,
): Promise<Claim | undefined> {
  if (keys.some((key) => queues.get(key)?.isBlocked === true)) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    const held: ActiveKey[] = [];
    const busy: ActiveKey[] = [];
    const claim: Claim = {
      isAwaited: () => held.some((queue) => hasWork(queue) || isClaimed(queue)),
      release: () => held.splice(0).forEach(resume),
    };
    const waiting: WaitingClaim = {
      onTurn: (queue) => {
        if (held.push(queue) === keys.length) resolve(claim);
      },
      onBlocked: () => {
        for (const queue of busy) queue.claims = queue.claims?.filter((other) => other !== waiting);
        claim.release();
        resolve(undefined);
      },
    };
    for (const key of keys) {
      const queue = queues.get(key);
      if (queue === undefined) {
        const created = createActiveKey(key, [], []);
        queues.set(key, created);
        waiting.onTurn(created);
      } else {
        busy.push(queue);
        (queue.claims ??= []).push(waiting);
        queue.onArrival?.();
      }
    }
  });
}
