import type { ActorOptions } from "./cluster.ts";
import { isBelowServedLevel } from "./invariants/writes-wait-for-level.ts";

/** The maximum number of power cuts in a run, so that most transactions still find a running cluster. */
const cutsMax = 3;

/** A run has many transactions but only one raise, so a step of the raise is this much more likely to be hit. */
const raiseWeight = 5;

/** Crashes all nodes at once during a transaction or a raise of the format level, and restarts each after its own delay. */
export class PowerCuts {
  readonly #options: ActorOptions;
  #remaining = cutsMax;

  constructor(options: ActorOptions) {
    this.#options = options;
  }

  start(): void {
    const { plan, stream, time, cluster } = this.#options;
    if (plan.powerCuts === 0) return;
    cluster.onFailpoint = (name) => {
      const isRaise = name.startsWith("level-");
      if (!(isRaise || name.startsWith("txn-")) || !stream.chance(plan.powerCuts * (isRaise ? raiseWeight : 1))) return;
      // The delay spreads the cuts over the following phase: its frames, its syncs and its responses.
      time.after(stream.between(0, 2 * plan.delayMs + plan.syncMs), () => this.#cutPower());
    };
  }

  stop(): void {
    this.#remaining = 0;
  }

  #cutPower(): void {
    const { plan, stream, time, cluster, watch } = this.#options;
    if (this.#remaining === 0) return;
    this.#remaining--;
    watch.fault("power-cut", "all nodes");
    const running = cluster.nodes.filter(({ owner }) => owner.alive);
    for (const node of running) cluster.crash(node, "power cut");
    for (const node of running) {
      if (isBelowServedLevel(watch.witness.storeOn(node.disk)?.configuration))
        watch.reach("all nodes lost power during a raise");
      const ids = [...(watch.witness.storeOn(node.disk)?.records.keys() ?? [])];
      if (ids.some((id) => !watch.witness.transactions.isFinishedById(id)))
        watch.reach("all nodes lost power during a transaction");
      time.after(stream.between(1, 100) * plan.timeScale, () => node.disk.loss === undefined && cluster.start(node));
    }
  }
}
