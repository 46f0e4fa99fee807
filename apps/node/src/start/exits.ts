import { setTimeout as sleep } from "node:timers/promises";
import type { AcceptorStore, Replica, ReplicaEvent } from "@quorate/replica";
import { type ProcessLogger, logSettled } from "../base/log.ts";
import type { Host } from "./host.ts";
import { type Stoppable, stopAtOnce, stopGracefully } from "./shutdown.ts";

/** How long a removed node keeps returning NOT_A_MEMBER, so that its clients can switch to other members. */
const farewellMs = 1_500;

export interface ExitsOptions extends Omit<Stoppable, "replica"> {
  readonly name: string;
  readonly replica: () => Replica | undefined;
  readonly log: ProcessLogger;
  readonly host: Host;
  /** Runs before a graceful shutdown, while the node still reaches its cluster. */
  readonly depart?: (isLeaving: boolean) => Promise<void>;
}

/** Stops a running node: on request, after its removal from the cluster, or after a fatal error. */
export class Exits {
  readonly #options: ExitsOptions;
  readonly #stopping = new AbortController();
  readonly #farewell = new AbortController();
  #begun = false;
  #isLeaving = false;

  constructor(options: ExitsOptions) {
    this.#options = options;
  }

  /** Aborted when the node begins to stop. */
  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  /** Stops gracefully, without the delay that follows a removal. A voter that is leaving first hands over its vote. */
  stop(isLeaving = false): void {
    if (!this.#begun) this.#isLeaving = isLeaving;
    this.#farewell.abort();
    this.#begin(0);
  }

  observe(event: ReplicaEvent): void {
    if (event.kind === "fatal") this.fail(event.error);
  }

  /** Stops a node that was removed from its cluster `elapsedMs` ago. */
  stopAfterRemoval(elapsedMs: number): void {
    if (this.#begun) return;
    const { name, log } = this.#options;
    log.info(`${name} was removed from the cluster and is stopping; its data directory can be deleted`);
    this.#begin(Math.max(0, farewellMs - elapsedMs));
  }

  /** Stops without draining, because nothing may be served after a fatal error (R18). */
  fail(error: unknown): void {
    const { host, log } = this.#options;
    log.fatal({ err: error }, "stopping immediately after a fatal storage or consensus error");
    host.failed(error);
    void this.#abandon(error);
  }

  /** Restarts the node after a store failure that reopening the store resolves. */
  startAgain(store: Pick<AcceptorStore, "close">, error: unknown): void {
    const { host } = this.#options;
    if (host.startAgain === undefined) this.fail(error);
    else host.startAgain(store);
  }

  /** Releases all resources immediately. Never rejects. */
  async halt(): Promise<void> {
    this.#begun = true;
    this.#stopping.abort();
    this.#farewell.abort();
    await stopAtOnce({ ...this.#options, replica: this.#options.replica() });
  }

  async #abandon(error: unknown): Promise<void> {
    await this.halt();
    this.#options.host.ended(error);
  }

  #begin(afterMs: number): void {
    if (this.#begun) return;
    this.#begun = true;
    this.#stopping.abort();
    void this.#stop(afterMs);
  }

  async #stop(afterMs: number): Promise<void> {
    const { replica, health, log, host } = this.#options;
    try {
      if (afterMs > 0) {
        health.stop();
        await sleep(afterMs, undefined, { signal: this.#farewell.signal }).catch(() => undefined);
      }
      await this.#options.depart?.(this.#isLeaving);
      await stopGracefully({ ...this.#options, replica: replica() });
    } catch (error) {
      log.error({ err: error }, "graceful shutdown failed");
      await logSettled();
      return host.ended(error);
    }
    log.info("stopped");
    await logSettled();
    host.ended();
  }
}
