import type { Current } from "@quorate/replica";
import type { TaskErrors } from "../store/base/task-errors.ts";
import { ClockRecovery } from "./repair/clock-recovery.ts";
import { OrphanCollector } from "./failures/orphans.ts";
import type { MachineContext } from "./transitions/context.ts";
import { unlessStateless } from "./transitions/tag.ts";

/** The background work that corrects instances after a wrong clock, and deletes what deleted ones have left. */
export class Upkeep {
  #clockRecovery: ClockRecovery | undefined;
  #orphans: OrphanCollector | undefined;
  #isStopped = false;

  /** The number of instances with an alarm that was set at a time that has not come yet. */
  get delayedAlarms(): number {
    return this.#clockRecovery?.delayedCount ?? 0;
  }

  /** `rankOf` is undefined while this node is not a voter. */
  begin(
    node: MachineContext & { readonly taskErrors: TaskErrors },
    rankOf: (register: string) => number | undefined,
  ): void {
    if (this.#isStopped) return;
    this.#clockRecovery = new ClockRecovery(node, () => rankOf("") !== undefined);
    this.#orphans = new OrphanCollector(node, rankOf);
  }

  /** Called when the local store has written an instance. */
  stored(register: string, current: Current | undefined): void {
    this.#clockRecovery?.stored(register, current);
    if (unlessStateless(current) === undefined) this.#orphans?.onDeleted(register);
  }

  /** Called before an alarm fires, so that a wrong time is noticed however briefly it lasts. */
  sampleTime(): void {
    this.#clockRecovery?.sample();
  }

  stop(): void {
    this.#isStopped = true;
    this.#clockRecovery?.stop();
    this.#orphans?.stop();
  }
}
