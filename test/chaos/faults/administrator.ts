import { setTimeout as sleep } from "node:timers/promises";
import { type Client, QuorateError } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { withClient } from "../../cluster/support/cluster-fixture.ts";
import type { Fleet } from "../fleet/fleet.ts";
import type { Slot } from "../fleet/slot.ts";
import type { View } from "../fleet/view.ts";
import type { Random } from "../random.ts";
import { sleepUnlessStopped } from "./processes.ts";
import type { FaultLog } from "./fault-log.ts";
import { type ChangePlan, randomWitnessPlan } from "./witness-plans.ts";

/** The options of an {@link Administrator}. */
export interface AdministratorOptions {
  readonly fleet: Pick<Fleet, "slots" | "slot" | "startNode" | "retireNode" | "fetchViews">;
  readonly random: Random;
  readonly tally: FaultLog;
  readonly stop: AbortSignal;
  /** Keeps the cluster at two voters and a witness, apart from conversions to three voters and back. */
  readonly witness?: boolean;
  /** The longest pause between two changes. */
  readonly pauseMaxMs?: number;
}

const MEMBERS_MIN = 3;
const MEMBERS_MAX = 5;
const CHANGE_MS = 15_000;
const SETTLED_MS = 40_000;
const SUSPENDED_MS = 5_000;
const POLL_MS = 150;
const PAUSE_MAX_MS = 800;

/** Repeatedly changes the membership and tracks the current members. */
export class Administrator {
  readonly #options: AdministratorOptions;
  #members: readonly string[] = [];
  #witness: string | undefined;
  #epoch = 0;
  /** The nodes that changes of unknown outcome would add, and the epoch at which those changes were requested. */
  #inDoubt: { readonly epoch: number; readonly names: ReadonlySet<string> } = { epoch: 0, names: new Set() };

  constructor(options: AdministratorOptions) {
    this.#options = options;
  }

  /** The members as last observed. */
  get members(): readonly string[] {
    return this.#members;
  }

  /** Bootstraps a cluster from the first `size` slots. */
  async bootstrap(size: number): Promise<void> {
    const { fleet } = this.#options;
    const [first, ...others] = fleet.slots.slice(0, size);
    if (first === undefined) throw new RangeError("a cluster has at least one node");
    await fleet.startNode(first, ["--form"]);
    this.#members = [first.name];
    if (others.length > 0) {
      await Promise.all(others.map((slot) => fleet.startNode(slot)));
      const members = this.#toMemberList([first, ...others]).map((member, index) =>
        this.#options.witness === true && index === size - 1 ? { ...member, role: "witness" as const } : member,
      );
      // Retry, because with a witness the change is aborted if a node stalls for the failover timeout.
      await eventually("the initial membership change", () =>
        withClient({ endpoints: [first.url] }, (client) => client.reconfigure(members)),
      );
    }
    await this.waitForStableView();
  }

  /** Makes membership changes, one at a time, until stopped. */
  async run(): Promise<void> {
    const { random, stop, tally } = this.#options;
    while (!stop.aborted) {
      await sleepUnlessStopped(random.between(0, this.#options.pauseMaxMs ?? PAUSE_MAX_MS), stop);
      if (stop.aborted || (await this.waitForStableView(stop)) === undefined) continue;
      try {
        const view = await this.#stopNonMembers();
        const plan = this.#planWipedReplacement() ?? this.#randomPlan(random.fork());
        await this.#executePlan(plan, view, random.fork());
      } catch (error) {
        tally.countFault("changes not begun");
        tally.recordFailure("no change", error);
      }
    }
  }

  /**
   * Waits until a majority of the members agree on a stable configuration that is the latest known to any node.
   * Resolves with undefined if `stop` fires or the time limit expires first.
   */
  async waitForStableView(stop?: AbortSignal, withinMs: number = SETTLED_MS): Promise<View | undefined> {
    const until = performance.now() + withinMs;
    while (performance.now() < until && stop?.aborted !== true) {
      const views = await this.#options.fleet.fetchViews();
      const latest = [...views.values()].toSorted((a, b) => b.epoch - a.epoch).at(0);
      if (latest !== undefined && !latest.joint && latest.epoch >= this.#epoch && latest.members.length > 0) {
        const agreeing = latest.members.filter(({ name, storeId }) => {
          const view = views.get(name);
          return view?.epoch === latest.epoch && view.storeId === storeId;
        });
        if (agreeing.length > latest.members.length / 2) {
          const epochBefore = this.#epoch;
          this.#epoch = latest.epoch;
          this.#members = latest.members.map(({ name }) => name);
          this.#witness = latest.members.find(({ role }) => role === "witness")?.name;
          if (latest.epoch > epochBefore && latest.members.some(({ role }) => role === "suspended")) {
            this.#options.tally.countFault("epochs seen with a suspended voter");
          }
          this.#markStoresReplaced(latest, views);
          return latest;
        }
      }
      await sleep(POLL_MS);
    }
    return undefined;
  }

  /**
   * Waits until all members are serving and agree. Resolves with the view, excluding wiped members that have not been
   * replaced yet. Rejects with a diagnosis after `withinMs`.
   */
  async waitUntilHealthy(withinMs: number): Promise<View> {
    const until = performance.now() + withinMs;
    for (;;) {
      const view = await this.waitForStableView(undefined, Math.max(0, until - performance.now()));
      const views = await this.#options.fleet.fetchViews();
      // A node whose store differs from the one in the configuration is not a member: it is waiting to be replaced.
      const behind = (view?.members ?? []).filter(({ name, storeId, role }) => {
        const own = views.get(name);
        if (own === undefined) return true;
        return own.storeId === storeId && (own.epoch !== view?.epoch || own.stage !== "member" || role === "suspended");
      });
      if (view !== undefined && behind.length === 0) {
        return { ...view, members: view.members.filter(({ name, storeId }) => views.get(name)?.storeId === storeId) };
      }
      if (performance.now() > until) {
        const latest = view === undefined ? "no majority agrees" : `epoch ${view.epoch} is in force`;
        const slots = this.#options.fleet.slots.map((slot) => `\n  ${formatSlot(slot, views.get(slot.name))}`);
        throw new Error(`the members did not agree within ${withinMs} ms; ${latest}${slots.join("")}`);
      }
      await sleep(POLL_MS);
    }
  }

  /** Clears `lost` for a node once its store is the one in the configuration, or once it is no longer a member. */
  #markStoresReplaced({ members }: View, views: ReadonlyMap<string, View>): void {
    for (const slot of this.#options.fleet.slots) {
      const member = members.find(({ name }) => name === slot.name);
      if (member === undefined || views.get(slot.name)?.storeId === member.storeId) slot.lost = false;
    }
  }

  /**
   * Stops and wipes running nodes that are not members and cannot become members. A change of unknown outcome may still
   * proceed while its epoch appears current, and its new set may include the joining nodes' stores. Resolves with
   * the current view.
   */
  async #stopNonMembers(): Promise<View> {
    const { fleet, tally } = this.#options;
    const view = await this.waitForStableView(this.#options.stop, 0.5 * SETTLED_MS);
    if (view === undefined) throw new Error("the members do not agree");
    for (const slot of fleet.slots) {
      if (this.#members.includes(slot.name)) {
        // Keep the node running: it was wrongly considered removed, or its removal was undone.
        slot.enlisted = true;
        continue;
      }
      if (view.epoch === this.#inDoubt.epoch && this.#inDoubt.names.has(slot.name)) continue;
      if (slot.enlisted || slot.condition !== "off") tally.record(`${slot.name} is no member and is dismissed`);
      await fleet.retireNode(slot);
    }
    return view;
  }

  /** Plans the replacement of a wiped member. No other store may be lost until it completes. */
  #planWipedReplacement(): ChangePlan | undefined {
    const slot = this.#options.fleet.slots.find(({ lost }) => lost);
    if (slot === undefined) return undefined;
    const { name, url } = slot;
    const request: ChangePlan["request"] = (client, options) => client.replaceMember(name, name, url, options);
    return { kind: "replace after wipe", newcomers: [], wiped: [], request };
  }

  #randomPlan(random: Random): ChangePlan {
    const { fleet } = this.#options;
    const members = random.shuffled(this.#members.map((name) => fleet.slot(name)));
    const free = random.shuffled(fleet.slots.filter(({ name }) => !this.#members.includes(name)));
    const [member, fresh] = [random.pick(members), free[0]];
    if (this.#options.witness === true && fresh !== undefined) {
      const witness = members.find(({ name }) => name === this.#witness);
      return randomWitnessPlan({ members, witness, fresh }, random);
    }
    const choice = random.nextFloat();
    if (fresh !== undefined && members.length < MEMBERS_MAX && choice < 0.25) {
      const request: ChangePlan["request"] = (client, options) => client.addMember(fresh.name, fresh.url, options);
      return { kind: "add", newcomers: [fresh], wiped: [], request };
    }
    if (members.length > MEMBERS_MIN && choice < 0.5) {
      const request: ChangePlan["request"] = (client, options) => client.removeMember(member.name, options);
      return { kind: "remove", newcomers: [], wiped: [], request };
    }
    if (fresh !== undefined && choice < 0.7) {
      const request: ChangePlan["request"] = (client, options) =>
        client.replaceMember(member.name, fresh.name, fresh.url, options);
      return { kind: "replace", newcomers: [fresh], wiped: [], request };
    }
    if (choice < 0.82) {
      const request: ChangePlan["request"] = (client, options) =>
        client.replaceMember(member.name, member.name, member.url, options);
      return { kind: "replace after wipe", newcomers: [], wiped: [member], request };
    }
    const size = MEMBERS_MIN + random.below(MEMBERS_MAX - MEMBERS_MIN + 1);
    const target = random.shuffled(fleet.slots).slice(0, size);
    const newcomers = target.filter(({ name }) => !this.#members.includes(name));
    const request: ChangePlan["request"] = (client, options) => client.reconfigure(this.#toMemberList(target), options);
    return { kind: "whole set", newcomers, wiped: [], request };
  }

  /**
   * Returns the epoch to which a change is pinned, so that a later epoch resolves any uncertainty about its outcome.
   * Backups advance the epoch while the joining nodes start, and the plan stays valid if the members are the same.
   */
  async #chooseEpoch(planned: View): Promise<number> {
    const latest = await this.waitForStableView(this.#options.stop);
    return latest !== undefined && storeIdsOf(latest) === storeIdsOf(planned) ? latest.epoch : planned.epoch;
  }

  async #executePlan({ kind, newcomers, wiped, request }: ChangePlan, planned: View, random: Random): Promise<void> {
    const { fleet, tally } = this.#options;
    const before = await this.waitForStableView(this.#options.stop);
    for (const slot of wiped) await this.#wipeMember(slot);
    await Promise.all(newcomers.filter(({ enlisted }) => !enlisted).map((slot) => fleet.startNode(slot)));
    const requestEpoch = await this.#chooseEpoch(planned);
    const aborts = random.chance(0.15);
    tally.record(`change: ${kind} from ${this.#members.join()}${aborts ? ", to be aborted" : ""}`);
    const targets = fleet.slots.filter(({ name, lost }) => this.#members.includes(name) && !lost);
    const aborted = aborts ? this.#abortChange(random.between(0, 400), random.fork()) : undefined;
    const end = await sendAndDescribe(random.shuffled(targets), (client) =>
      request(client, { timeoutMs: CHANGE_MS, expectedEpoch: requestEpoch }),
    );
    await aborted;
    tally.record(`change: ${end.summary}`);
    if (end.isUnknown) this.#markInDoubt(requestEpoch, newcomers);
    const after = await this.waitForStableView(this.#options.stop);
    // Count the actual outcome, regardless of the response that the caller received.
    if (before === undefined || after === undefined) tally.countFault("changes of unknown end");
    else if (storeIdsOf(before) !== storeIdsOf(after)) {
      tally.countFault("changes completed");
      tally.countFault(`completed: ${kind}`);
    } else tally.countFault(after.epoch > before.epoch ? "changes aborted" : "changes refused");
  }

  #markInDoubt(epoch: number, newcomers: readonly Slot[]): void {
    const before = this.#inDoubt.epoch === epoch ? [...this.#inDoubt.names] : [];
    this.#inDoubt = { epoch, names: new Set([...before, ...newcomers.map(({ name }) => name)]) };
  }

  /** Wipes a member's disk and restarts it empty, ready to replace itself. */
  async #wipeMember(slot: Slot): Promise<void> {
    slot.held = true;
    try {
      if (this.#witness !== undefined && this.#witness !== slot.name) await this.#suspendVoter(slot);
      this.#options.tally.countFault("disks wiped");
      slot.lost = true;
      await this.#options.fleet.retireNode(slot);
      await this.#options.fleet.startNode(slot);
    } finally {
      slot.enlisted = true;
      slot.held = false;
    }
  }

  /**
   * Kills one of two voters, and resolves once the other reports that it is the only voter. Until then the killed voter
   * may have the only current copy, and wiping it would lose data by design.
   */
  async #suspendVoter(slot: Slot): Promise<void> {
    await slot.kill();
    for (const until = performance.now() + SUSPENDED_MS; performance.now() < until;) {
      for (const [name, { joint, members }] of await this.#options.fleet.fetchViews()) {
        const roleOf = (node: string) => members.find((member) => member.name === node)?.role;
        if (!joint && roleOf(name) === "voter" && roleOf(slot.name) === "suspended") return;
      }
      await sleep(POLL_MS);
    }
    throw new Error(`${slot.name} was not suspended within ${SUSPENDED_MS} ms, so it keeps its disk`);
  }

  async #abortChange(afterMs: number, random: Random): Promise<void> {
    await sleepUnlessStopped(afterMs, this.#options.stop);
    const slots = random.shuffled(this.#members.map((name) => this.#options.fleet.slot(name)));
    const { summary } = await sendAndDescribe(slots, (client) => client.abortReconfiguration({ timeoutMs: CHANGE_MS }));
    this.#options.tally.record(`abort: ${summary}`);
  }

  #toMemberList(slots: readonly Slot[]): { readonly name: string; readonly peerUrl: string }[] {
    return slots.map(({ name, url }) => ({ name, peerUrl: url }));
  }
}

function formatSlot({ name, condition, enlisted, lost }: Slot, view: View | undefined): string {
  const about = [condition, enlisted ? "to run" : "to be off", ...(lost ? ["its store was thrown away"] : [])];
  return `${name} (${about.join(", ")}): ${view === undefined ? "no answer" : JSON.stringify(view)}`;
}

function storeIdsOf({ members }: View): string {
  return members
    .map(({ storeId }) => storeId)
    .toSorted()
    .join();
}

/** Sends a request. Resolves with `done`, or with the failure reason and whether the change may still take effect. */
async function sendAndDescribe(
  slots: readonly Slot[],
  request: (client: Client) => Promise<unknown>,
): Promise<{ readonly summary: string; readonly isUnknown: boolean }> {
  try {
    await withClient({ endpoints: slots.map(({ url }) => url) }, request);
    return { summary: "done", isUnknown: false };
  } catch (error) {
    if (error instanceof QuorateError) return { summary: error.reason, isUnknown: error.outcome === "unknown" };
    throw error;
  }
}
