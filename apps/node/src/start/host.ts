import type { AcceptorStore } from "@quorate/replica";

/** The process around a node: a standalone server, or an application that embeds it. */
export interface Host {
  /**
   * Set before an embedded node stops. Resolves when the application's pending calls have finished; some may not have
   * reached the replica, which rejects new work once it drains.
   */
  readonly begun?: Promise<void> | undefined;
  /**
   * Called when the node's state can no longer be trusted. That state is never used after this returns (R18), so a
   * standalone server exits here.
   */
  onFailed(error: unknown): void;
  /**
   * Called when the node has released all resources, with the error that stopped it or that occurred during shutdown.
   */
  onEnded(error?: unknown): void;
  /** Restarts the node to reopen its store. If the host does not provide this, the node fails instead. */
  startAgain?(store: Pick<AcceptorStore, "close">): void;
}
