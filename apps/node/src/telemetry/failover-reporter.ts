import { type Configuration, type Member, votersOf } from "@quorate/membership";
import { findMember, suspendedIn } from "@quorate/membership/internal";
import type { Logger } from "../base/log.ts";

/** Counts and logs failovers, and logs when a voter that was failed over is no longer suspended. */
export class FailoverReporter {
  /** The number of failovers that this process has seen. */
  failovers = 0;
  readonly #log: Pick<Logger, "info" | "warn">;
  #hasBaseline = false;
  #suspended: Member | undefined;

  constructor(log: Pick<Logger, "info" | "warn">) {
    this.#log = log;
  }

  /**
   * Processes the node's latest configuration. A voter that is already suspended in the first one is not counted as a
   * failover.
   */
  observe(configuration: Configuration | undefined): void {
    if (configuration === undefined) return;
    const [before, suspended] = [this.#suspended, suspendedIn(configuration)];
    const { epoch } = configuration;
    if (before !== undefined && before.store !== suspended?.store) {
      const end = findMember(configuration, before.store) === undefined ? "was removed" : "is a voter again";
      this.#log.info({ epoch }, `the suspended voter ${before.node} ${end}`);
    }
    if (suspended !== undefined && before?.store !== suspended.store) {
      if (this.#hasBaseline) this.failovers++;
      const survivor = votersOf(configuration)[0]?.node;
      this.#log.warn(
        { epoch },
        `voter ${suspended.node} is suspended; ${survivor} has the only current copy of the data`,
      );
    }
    this.#suspended = suspended;
    this.#hasBaseline = true;
  }
}
