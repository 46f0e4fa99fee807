import { levelOf, oldestServedLevel } from "@quorate/membership";
import { isOutdated } from "@quorate/membership/internal";
import type { Hold, HoldQueue } from "@quorate/primitives";
import { type OperationError, notAppliedError } from "../api/error.ts";
import type { CurrentConfiguration } from "./current-configuration.ts";

export interface LevelGateOptions {
  readonly currentConfiguration: Pick<CurrentConfiguration, "configuration" | "role" | "onAdopted">;
  readonly heldWrites: HoldQueue;
}

/** Holds this node's writes while the cluster is below `oldestServedLevel` (R26). */
export class LevelGate implements Hold {
  readonly #options: LevelGateOptions;

  constructor(options: LevelGateOptions) {
    this.#options = options;
    const { currentConfiguration, heldWrites } = options;
    const update = (): void => {
      if (isOutdated(currentConfiguration.configuration)) heldWrites.add(this);
      else heldWrites.end(this);
      // A removed node never learns of the raise.
      if (currentConfiguration.role === undefined) heldWrites.refuse(this);
    };
    currentConfiguration.onAdopted(update);
    update();
  }

  get isClosed(): boolean {
    return isOutdated(this.#options.currentConfiguration.configuration);
  }

  covers(): boolean {
    return this.isClosed;
  }

  /** Starts work that no other hold delays. Rejects as not applied at the deadline, or if this node stops or is removed. */
  run<Result>(deadline: number, start: () => Promise<Result>): Promise<Result> {
    return this.#options.heldWrites.run([], deadline, start, this.isClosed ? [this] : []);
  }

  refusal(isFull: boolean): OperationError {
    const { configuration, role } = this.#options.currentConfiguration;
    if (isFull)
      return notAppliedError("OVERLOADED", `too many operations wait for format level ${oldestServedLevel}; try again`);
    if (role === undefined)
      return notAppliedError("NOT_A_MEMBER", "this node was removed from the cluster; use another member");
    const level = configuration === undefined ? 1 : levelOf(configuration);
    const when =
      configuration?.kind === "joint"
        ? "when its membership change has ended, which needs a majority of the members"
        : "when a majority of the members is reachable and has disk space";
    const detail = `writes and transactions require format level ${oldestServedLevel}, but the cluster has level ${level}; it raises the level by itself ${when}`;
    return notAppliedError("NO_QUORUM", detail);
  }
}
