import { setTimeout as sleep } from "node:timers/promises";
import type { AcceptorStore, Replica, ReplicaEvent } from "@quorate/replica";
import { type ProcessLogger, logSettled } from "../base/log.ts";
import type { Host } from "./host.ts";
import { type Stoppable, stopAtOnce, stopGracefully } from "./shutdown.ts";

/** How long a removed node answers NOT_A_MEMBER, so that its clients learn where to go. */
const farewellMs = 1_500;

export interface ExitsOptions extends Omit<Stoppable, "replica"> {
  readonly name: string;
  readonly replica: () => Replica | undefined;
  readonly log: ProcessLogger;
  readonly host: Host;
}

/** The ways a running node ends: it is told to, its cluster removes it, or it meets an error that it must not survive. */
export class Exits {
  readonly #options: ExitsOptions;
  readonly #stopping = new AbortController();
  readonly #farewell = new AbortController();
  #begun = false;

  constructor(options: ExitsOptions) {
    this.#options = options;
  }

  /** Aborted when the node begins to stop. */
  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  /** Stops gracefully, and cuts a farewell short. */
  stop(): void {
    this.#farewell.abort();
    this.#begin(0);
  }

  observe(event: ReplicaEvent): void {
    if (event.kind === "fatal") this.fail(event.error);
    if (event.kind === "retired" && event.reason === "removed") {
      const { name, log } = this.#options;
      log.info(`${name} was removed from its cluster and stops; its data directory is of no further use`);
      this.#begin(farewellMs);
    }
  }

  /** R18: nothing is served after it, so there is nothing to drain. */
  fail(error: unknown): void {
    const { host, log } = this.#options;
    log.fatal({ err: error }, "the node stops at once: its store or its protocol can no longer be trusted");
    host.failed(error);
    void this.#abandon(error);
  }

  /** The store failed of something that opening it anew mends. */
  startAgain(store: Pick<AcceptorStore, "close">, error: unknown): void {
    const { host } = this.#options;
    if (host.startAgain === undefined) this.fail(error);
    else host.startAgain(store);
  }

  /** Lets go of everything at once. Never rejects. */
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
      await stopGracefully({ ...this.#options, replica: replica() });
    } catch (error) {
      log.error({ err: error }, "the stop failed half-way");
      await logSettled();
      return host.ended(error);
    }
    log.info("stopped");
    await logSettled();
    host.ended();
  }
}
