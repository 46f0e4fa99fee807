import { reportSlowStep } from "../api/delays.ts";
import type { PendingDecision } from "../api/pending-decision.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { ReceivedBatches } from "../forwarding/received-batches.ts";
import type { ActiveKey } from "./active-key.ts";

export interface SlowChangeOptions extends Pick<Dependencies, "clock" | "delays" | "host" | "process"> {
  readonly received: Pick<ReceivedBatches, "decline">;
}

/**
 * How long forwarded batches may wait for a change that is still computing its result. Their senders would time out
 * soon after.
 */
const blockedMsMax = 30;

/**
 * Waits until a change is ready, and resolves with true if that took less than `blockedMsMax`. After that time, any
 * waiting forwarded batches are declined, which ends the wait.
 */
export function waitUntilReady(
  { clock, received, delays }: SlowChangeOptions,
  queue: ActiveKey,
  pending: PendingDecision,
): Promise<boolean> {
  const startedAt = clock.now();
  // A local flag is needed, because another wait for the same change may already have reset `queue.isBlocked`.
  let isLate = false;
  return new Promise((resolve) => {
    const cancel = clock.after(blockedMsMax, () => {
      isLate = true;
      queue.isBlocked = true;
      for (const claim of queue.claims ?? []) claim.onBlocked();
      if (queue.batches.length === 0) return;
      received.decline(queue);
      resolve(false);
    });
    // Defer, so that a change that keeps resolving `ready` without being ready cannot block the event loop.
    void pending.ready.then(() =>
      clock.defer(() => {
        cancel();
        reportSlowStep(delays, { key: queue.key, step: "machine", tookMs: clock.now() - startedAt });
        queue.isBlocked = false;
        resolve(!isLate);
      }),
    );
  });
}

/**
 * Ends a round that has waited too long. Its register may have been garbage-collected, and an accept under the stale
 * promise would remain in doubt forever. If another node has overtaken the change, it needs a ticket, although it has
 * sent no accept that could lose.
 */
export function endLateRound({ host, process }: SlowChangeOptions, key: string): "restart" | "conflict" {
  return (host.cachedPromiseOf(key)?.proposer ?? process) === process ? "restart" : "conflict";
}
