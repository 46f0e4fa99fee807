import type { SessionFailure } from "@quorate/protos/contract";
import { offAbort, onAbort } from "../abort.ts";
import { classifyFailure } from "../classify-failure.ts";
import { sleepWithBackoff } from "../operations/operation.ts";
import { nodePlatform } from "../platform.ts";
import { ProgressPoll } from "./progress.ts";
import type { Listener, Source, Target, Told } from "./source.ts";

/** A watch on an embedded node. */
export interface LocalWatch {
  /**
   * Resolves with the next events or a failure, or with undefined once the watch is closed or the node stops. Never
   * rejects.
   */
  next(): Promise<readonly Told[] | SessionFailure | undefined>;
  /** Requests a `PROGRESS` event. */
  progress?(): void;
  close(): void;
}

/** The watch interface of an embedded node. */
export interface WatchableNode {
  readonly url: string;
  /** Starts a watch after the given position, or with the current values if `after` is empty. */
  watch(target: Target, after: string): LocalWatch;
}

/** Serves watches from an embedded node. */
export class LocalSource implements Source {
  private readonly node: WatchableNode;
  private readonly listeners = new Map<Listener, AbortController>();
  private readonly watches = new WeakMap<Listener, LocalWatch>();
  private readonly poll = new ProgressPoll(nodePlatform, (listener) => {
    listener.awaitedMark = { kind: "PROGRESS", requestedAt: new Date() };
    this.watches.get(listener)?.progress?.();
  });

  constructor(node: WatchableNode) {
    this.node = node;
  }

  add(listener: Listener): void {
    const removal = new AbortController();
    this.listeners.set(listener, removal);
    void this.watchWithRetries(listener, removal.signal);
  }

  remove(listener: Listener): void {
    this.listeners.get(listener)?.abort();
    this.listeners.delete(listener);
    this.poll.remove(listener);
  }

  trackProgress(listener: Listener): void {
    this.poll.add(listener);
  }

  private async watchWithRetries(listener: Listener, stop: AbortSignal): Promise<void> {
    for (let round = 0; !stop.aborted; round++) {
      const failure = await this.watchOnce(listener, stop);
      // A node that stops also closes its client.
      if (failure === undefined) return;
      const { error, shouldRetry } = classifyFailure(failure, "read", this.node.url);
      if (!shouldRetry) return listener.end(error);
      listener.recordRejection(error);
      await sleepWithBackoff(nodePlatform, round, Number.POSITIVE_INFINITY, stop);
    }
  }

  private async watchOnce(listener: Listener, stop: AbortSignal): Promise<SessionFailure | undefined> {
    listener.awaitedMark = { kind: "SYNCED", requestedAt: new Date() };
    const watch = this.node.watch(listener.target, listener.position);
    this.watches.set(listener, watch);
    const close = (): void => watch.close();
    onAbort(stop, close);
    try {
      for (;;) {
        const events = await watch.next();
        if (events === undefined || "kind" in events) return events;
        listener.receive(events);
        await listener.waitForSpace();
      }
    } finally {
      offAbort(stop, close);
      close();
    }
  }
}
