import type { ForwardingQueue } from "../forwarding/key-forwarding.ts";
import type { Operation } from "../operations/key-queue.ts";
import type { ReceivedBatch } from "../operations/received-batch.ts";
import { Contention } from "./contention.ts";

/** A task that waits for exclusive use of a key. */
export interface WaitingClaim {
  onTurn(queue: ActiveKey): void;
  /** Called instead if a slow change blocks the queue. The claim must remove itself. */
  onBlocked(): void;
}

/** The queue of a key that this process is working on, with the state that lasts from one of its rounds to the next. */
export interface ActiveKey extends ForwardingQueue {
  /** Undefined until a round fails or has to wait for its turn. */
  contention: Contention | undefined;
  /** The first of the local operations when the current round began. */
  oldest: Operation | undefined;
  /** Whether a change that is still computing its result blocks the queue, so that forwarded batches are declined. */
  isBlocked: boolean;
  /**
   * Whether a change of this key has computed its result asynchronously before, which enables speculative execution of
   * later ones.
   */
  isSlow: boolean;
  /** The tasks that wait for exclusive use of the key, oldest first (R15). */
  claims: WaitingClaim[] | undefined;
  /** Called when an operation, a claim or a forwarded batch is queued during a round or a `YieldingClaim`. */
  onArrival: (() => void) | undefined;
}

/** Creates the state of a key that was idle. */
export function createActiveKey(key: string, operations: Operation[], batches: ReceivedBatch[]): ActiveKey {
  return {
    key,
    operations,
    batches,
    forwarding: undefined,
    contention: undefined,
    oldest: undefined,
    isBlocked: false,
    isSlow: false,
    claims: undefined,
    onArrival: undefined,
  };
}

export function contentionOf(queue: ActiveKey): Contention {
  return (queue.contention ??= new Contention());
}

/** Whether a task is waiting for exclusive use of the key. */
export function isClaimed({ claims }: ActiveKey): boolean {
  return claims !== undefined && claims.length > 0;
}
