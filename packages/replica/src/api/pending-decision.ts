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
  /** Always undefined: it only gives this class the shape of a decision. */
  readonly output: Output = undefined as Output;
  /** An empty placeholder. */
  readonly payload: Uint8Array = emptyPayload;
  /** An empty placeholder. */
  readonly revision: string = "";
  /** A placeholder, always 0. */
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
