import { levelOf, oldestServedLevel } from "@quorate/membership";
import { isOutdated } from "@quorate/membership/internal";
import { waitForCallback } from "@quorate/primitives";
import { type OperationError, notAppliedError } from "../api/error.ts";
import type { Clock } from "../api/ports.ts";
import type { CurrentConfiguration } from "./current-configuration.ts";

export interface LevelGateOptions {
  readonly clock: Clock;
  readonly currentConfiguration: Pick<CurrentConfiguration, "configuration" | "role" | "onAdopted">;
  readonly waitingMax: number;
}

/** Holds this node's writes while the cluster is below `oldestServedLevel` (R26). */
export class LevelGate {
  readonly #options: LevelGateOptions;
  readonly #waiters = new Set<() => void>();
  #isStopped = false;

  constructor(options: LevelGateOptions) {
    this.#options = options;
    options.currentConfiguration.onAdopted(() => {
      // A removed node never learns of the raise.
      if (!this.isClosed || options.currentConfiguration.role === undefined) this.#wakeAll();
    });
  }

  get isClosed(): boolean {
    return isOutdated(this.#options.currentConfiguration.configuration);
  }

  /** The number of waiting operations. */
  get pending(): number {
    return this.#waiters.size;
  }

  /** Resolves when the level is raised. Rejects as not applied at the deadline, or if this node stops or is removed. */
  async wait(deadline: number): Promise<void> {
    const { clock, waitingMax } = this.#options;
    if (this.pending >= waitingMax) {
      const detail = `too many operations wait for format level ${oldestServedLevel} (limit ${waitingMax}); try again`;
      throw notAppliedError("OVERLOADED", detail);
    }
    await waitForCallback<void>(clock, deadline - clock.now(), (wake) => {
      this.#waiters.add(wake);
      return () => this.#waiters.delete(wake);
    });
    if (this.#isStopped) throw notAppliedError("NOT_READY", "this node is stopping");
    if (this.isClosed && this.#options.currentConfiguration.role === undefined)
      throw notAppliedError("NOT_A_MEMBER", "this node was removed from the cluster; use another member");
    if (this.isClosed) throw this.#timeoutError();
  }

  stop(): void {
    this.#isStopped = true;
    this.#wakeAll();
  }

  #wakeAll(): void {
    for (const wake of this.#waiters) wake();
  }

  #timeoutError(): OperationError {
    const { configuration } = this.#options.currentConfiguration;
    const level = configuration === undefined ? 1 : levelOf(configuration);
    const when =
      configuration?.kind === "joint"
        ? "when its membership change has ended, which needs a majority of the members"
        : "when a majority of the members is reachable and has disk space";
    const detail = `writes and transactions require format level ${oldestServedLevel}, but the cluster has level ${level}; it raises the level by itself ${when}`;
    return notAppliedError("NO_QUORUM", detail);
  }
}
