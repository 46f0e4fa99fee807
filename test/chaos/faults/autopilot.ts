import { type Client, QuorateError } from "@quorate/client";
import type { Slot } from "../fleet/slot.ts";
import type { View } from "../fleet/view.ts";
import { Administrator, type AdministratorOptions } from "./administrator.ts";
import { sleepUnlessStopped } from "./processes.ts";
import { withClient } from "../../cluster/support/cluster-fixture.ts";

const voters = 3;
const standbys = 2;
/** Shorter than some outages and partitions, so that autopilot also replaces voters that are about to return. */
const replaceAfterMs = 2_000;
const replacedMs = 30_000;
const pollMs = 200;

/**
 * Replaces `Administrator` in autopilot runs. It only destroys voters, and leaves every membership change to autopilot.
 */
export class AutopilotOperator {
  readonly #options: AdministratorOptions;
  /** Tracks the configuration, and changes nothing after the bootstrap. */
  readonly #observer: Administrator;
  readonly #slots: readonly Slot[];

  constructor(options: AdministratorOptions) {
    this.#options = options;
    this.#observer = new Administrator(options);
    this.#slots = options.fleet.slots.slice(0, voters + standbys);
  }

  /** The voters as last observed. */
  get members(): readonly string[] {
    return this.#observer.members;
  }

  /** Bootstraps the voters, registers the standbys, and turns autopilot on. */
  async bootstrap(): Promise<void> {
    await this.#observer.bootstrap(voters);
    for (const [index, slot] of this.#slots.entries()) {
      const seeds = this.#slots.filter((other) => other !== slot).map(({ url }) => url);
      slot.restartFlags = ["--join", seeds.join(","), "--role", "standby", "--zone", `zone${index % voters}`];
    }
    await Promise.all(this.#slots.slice(voters).map((slot) => this.#options.fleet.startNode(slot, slot.restartFlags)));
    await this.#withClient((client) => client.autopilot.set({ voters, replaceAfterMs }));
  }

  /** Stops one voter at a time until it is replaced, and then restarts it, sometimes with an empty disk. */
  async run(): Promise<void> {
    const { fleet, random, stop, tally } = this.#options;
    while (!stop.aborted) {
      await sleepUnlessStopped(random.between(0, 1_000), stop);
      const view = await this.#waitForStableView();
      if (view === undefined) continue;
      const { name, storeId } = random.pick(view.members);
      const slot = fleet.slot(name);
      if (slot.held || !slot.isServing) continue;
      const isDestroyed = random.chance(0.5);
      tally.record(`${name} ${isDestroyed ? "loses its disk" : "stops"} until it is replaced`);
      tally.countFault(isDestroyed ? "disks wiped" : "long outages");
      slot.restartAt = Number.POSITIVE_INFINITY;
      await (isDestroyed ? fleet.retireNode(slot) : slot.kill());
      // Mark the stopped node as one that should be running. The other fault injectors then count it as down, and leave
      // the remaining majority running.
      slot.enlisted = true;
      // A second disk must not be lost before this one is replaced.
      await this.#waitUntilReplaced(storeId, isDestroyed ? Infinity : replacedMs);
      slot.restartAt = 0;
    }
  }

  /** Waits until autopilot has nothing left to do, and all members agree. */
  async waitUntilHealthy(withinMs: number): Promise<View> {
    const until = performance.now() + withinMs;
    for (let explanation = "no status"; ; await sleepUnlessStopped(pollMs, new AbortController().signal)) {
      const status = await this.#withClient((client) => client.autopilot.status()).catch((error: unknown) => {
        if (error instanceof QuorateError) return undefined;
        throw error;
      });
      const reachable = status?.nodes.filter(({ health }) => health === "reachable").length;
      if (status?.reason === "healthy" && reachable === this.#slots.length) break;
      explanation = status === undefined ? explanation : JSON.stringify(status);
      if (performance.now() > until)
        throw new Error(`autopilot did not come to rest in ${withinMs} ms: ${explanation}`);
    }
    // The audit needs the members to stay the same, however slow the machine is.
    await this.#withClient((client) => client.autopilot.pause());
    return await this.#observer.waitUntilHealthy(withinMs);
  }

  async #waitUntilReplaced(store: string, withinMs: number): Promise<void> {
    const { stop, tally } = this.#options;
    const until = performance.now() + withinMs;
    while (performance.now() < until && !stop.aborted) {
      const view = await this.#waitForStableView();
      if (view?.members.every(({ storeId }) => storeId !== store)) return tally.countFault("changes completed");
      await sleepUnlessStopped(pollMs, stop);
    }
  }

  async #waitForStableView(): Promise<View | undefined> {
    const view = await this.#observer.waitForStableView(this.#options.stop);
    if (view === undefined || view.members.length === voters) return view;
    throw new Error(`autopilot must keep ${voters} voters, but epoch ${view.epoch} has ${view.members.length}`);
  }

  #withClient<Result>(use: (client: Client) => Promise<Result>): Promise<Result> {
    return withClient({ endpoints: this.#slots.map(({ url }) => url) }, use);
  }
}
