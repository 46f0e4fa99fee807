import { setTimeout as sleep } from "node:timers/promises";
import type { AcceptorStore, Replica, ReplicaEvent } from "@quorate/replica";
import { type ProcessLogger, flushLog } from "../base/log.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import type { Host } from "./host.ts";
import { type Stoppable, stopImmediately, stopGracefully } from "./shutdown.ts";

/** How long a removed node keeps returning NOT_A_MEMBER, so that its clients can switch to other members. */
const removalGraceMs = 1_500;

export interface ShutdownOptions extends Omit<Stoppable, "replica"> {
  readonly name: string;
  readonly replica: () => Replica | undefined;
  readonly log: ProcessLogger;
  readonly host: Host;
  /** Runs before a graceful shutdown, while the node still reaches its cluster. Resolves with the error if it cannot leave. */
  readonly depart?: (isLeaving: boolean) => Promise<Error | undefined>;
}

/** Stops a running node: on request, after its removal from the cluster, or after a fatal error. */
export class ShutdownController {
  readonly #options: ShutdownOptions;
  readonly #stopping = new AbortController();
  readonly #removalGrace = new AbortController();
  #isStopping = false;
  #isLeaving = false;

  constructor(options: ShutdownOptions) {
    this.#options = options;
  }

  /** Aborted when the node begins to stop. */
  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  /**
   * Stops gracefully, without the grace period that follows a removal. A voter that is leaving first gives up its
   * membership, and ends with an error if it cannot.
   */
  stop(isLeaving = false): void {
    if (!this.#isStopping) this.#isLeaving = isLeaving;
    this.#removalGrace.abort();
    this.#beginShutdown(0);
  }

  observe(event: ReplicaEvent): void {
    if (event.kind === "fatal") this.fail(event.error);
  }

  /** Stops a node that was removed from its cluster `elapsedMs` ago. */
  stopAfterRemoval(elapsedMs: number): void {
    if (this.#isStopping) return;
    const { name, log } = this.#options;
    log.info(`${name} was removed from the cluster and is stopping; its data directory can be deleted`);
    this.#beginShutdown(Math.max(0, removalGraceMs - elapsedMs));
  }

  /** Stops without draining, because nothing may be served after a fatal error (R18). */
  fail(error: unknown): void {
    const { host, log } = this.#options;
    if (error instanceof StartRefusal) log.fatal({ reason: error.reason }, error.message);
    else log.fatal({ err: error }, "stopping immediately after a fatal storage or consensus error");
    host.onFailed(error);
    void this.#haltAndReport(error);
  }

  /** Restarts the node after a store failure that reopening the store resolves. */
  restart(store: Pick<AcceptorStore, "close">, error: unknown): void {
    const { host } = this.#options;
    if (host.startAgain === undefined) this.fail(error);
    else host.startAgain(store);
  }

  /** Releases all resources immediately. Never rejects. */
  async halt(): Promise<void> {
    this.#isStopping = true;
    this.#stopping.abort();
    this.#removalGrace.abort();
    await stopImmediately({ ...this.#options, replica: this.#options.replica() });
  }

  async #haltAndReport(error: unknown): Promise<void> {
    await this.halt();
    this.#options.host.onEnded(error);
  }

  #beginShutdown(afterMs: number): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    this.#stopping.abort();
    void this.#stop(afterMs);
  }

  async #stop(afterMs: number): Promise<void> {
    const { replica, health, log, host } = this.#options;
    let leaveError: Error | undefined;
    try {
      if (afterMs > 0) {
        health.stop();
        await sleep(afterMs, undefined, { signal: this.#removalGrace.signal }).catch(() => undefined);
      }
      leaveError = await this.#options.depart?.(this.#isLeaving);
      if (leaveError !== undefined) log.error(leaveError.message);
      await stopGracefully({ ...this.#options, replica: replica() });
    } catch (error) {
      log.error({ err: error }, "graceful shutdown failed");
      await flushLog();
      return host.onEnded(error);
    }
    log.info("stopped");
    await flushLog();
    host.onEnded(leaveError);
  }
}
