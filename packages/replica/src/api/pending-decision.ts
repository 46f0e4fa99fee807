import type { Current, Decision } from "./change.ts";

const emptyPayload = new Uint8Array(0);

/**
 * A placeholder that a change returns when its decision is not available yet, for example because a worker process is
 * computing it. The round waits for `ready` and calls the change again. Nothing is applied until every decision is
 * available.
 *
 * Meanwhile, later changes of the same key are called with this object as their current content, so that they can be
 * computed together. If such a change does not recognize `PendingDecision`, its decision is discarded.
 */
export class PendingDecision<Output = unknown> implements Current {
  readonly kind = "keep";
  /** Always undefined. The field exists only so that this class has the same shape as a change's result. */
  readonly output: Output = undefined as Output;
  /** Always empty, because the new value is not known yet. */
  readonly payload: Uint8Array = emptyPayload;
  /** Always empty, because the new revision is not known yet. */
  readonly revision: string = "";
  /** Always 0, because the new version is not known yet. */
  readonly version: number = 0;
  /** Resolves when the change should be called again. */
  readonly ready: Promise<void>;

  /** Creates a placeholder that makes the round wait for `ready`. */
  constructor(ready: Promise<void>) {
    this.ready = ready;
  }
}

/** Calls the changes that are queued behind a pending one, up to the first that returns a decision. */
export function precomputeQueuedChanges(
  pending: PendingDecision,
  changes: Iterable<((current: Current | undefined) => Decision<unknown>) | undefined>,
): void {
  let content = pending;
  for (const change of changes) {
    // A read leaves the content unchanged.
    if (change === undefined) continue;
    const decision = change(content);
    if (!(decision instanceof PendingDecision)) return;
    content = decision;
  }
}
