import type { Configuration, Member, ReconfigureRequest, Replica } from "@quorate/replica";
import type { Services } from "@quorate/services";
import type { ClientProcess, Context } from "./context.ts";
import { slowdownFactor } from "./dimensions.ts";
import { type Layout, zoneOf } from "./plan.ts";

/** How long faults may delay a change after the outage that justified it. */
const delayMsMax = 10_000;

/** A successful probe. */
interface Contact {
  readonly observer: string;
  readonly store: string;
  readonly process: { readonly alive: boolean } | undefined;
  readonly atMs: number;
}

function decidersOf(configuration: Configuration): readonly Member[] {
  return configuration.kind === "stable" ? configuration.members : configuration.old;
}

function voterCountOf(configuration: Configuration): number {
  return decidersOf(configuration).filter(({ role }) => role !== "witness").length;
}

/**
 * Enables autopilot, triggers an event that it must handle, and checks each of its changes against the simulation's
 * true state.
 */
export class AutopilotScenario {
  readonly #context: Context;
  readonly #layout: Layout;
  readonly #contacts: Contact[] = [];
  readonly #leaving = new Set<string>();
  /** A probe may take a quarter of this time, which must exceed a round trip. */
  readonly #replaceAfterMs: number;
  #target: number;
  #startedAtMs = 0;

  constructor(context: Context, layout: Layout) {
    this.#context = context;
    this.#layout = layout;
    this.#replaceAfterMs = 1_000 * slowdownFactor(context.plan);
    this.#target = layout.witness ? 2 : 3;
  }

  /** Returns the replica as the services see it. Only autopilot calls its `probe` and `reconfigure`. */
  wrapReplica(replica: Replica): Replica {
    const { time, cluster } = this.#context.simulation;
    const overrides: Pick<Replica, "probe" | "reconfigure"> = {
      probe: async (address, deadline) => {
        const response = await replica.probe(address, deadline);
        if (response !== undefined) {
          const process = cluster.nodes.find((node) => node.address === address)?.owner;
          this.#contacts.push({ observer: replica.status().store, store: response.store, process, atMs: time.nowMs });
        }
        return response;
      },
      reconfigure: async (request, onProgress, deadline) => {
        const before = replica.status().configuration;
        if (before?.kind === "stable" && before.epoch === request.expectedEpoch) this.#checkChange(before, request);
        if (request.expectedEpoch === undefined || request.allowDegraded === true) {
          this.#context.report("autopilot names an epoch and allows no degraded change", "G4", JSON.stringify(request));
        }
        return await replica.reconfigure(request, onProgress, deadline);
      },
    };
    return new Proxy(replica, {
      get(target, key) {
        const value: unknown = Reflect.get(overrides, key) ?? Reflect.get(target, key);
        return typeof value === "function" ? value.bind(target) : value;
      },
    });
  }

  /** Enables autopilot, and triggers the event that the plan specifies. */
  async run(operator: ClientProcess, servicesOf: (name: string) => Services): Promise<void> {
    const { simulation, count } = this.#context;
    const { cluster, time } = simulation;
    const stream = simulation.stream.fork("autopilot");
    const [{ event }, replaceAfterMs] = [this.#layout, this.#replaceAfterMs];
    if (event === "grow") this.#target = 5;
    if (event === "shrink") this.#target = stream.pick([1, 2]);
    this.#startedAtMs = time.nowMs;
    await this.#enableAutopilot(operator);
    await time.sleep(stream.between(0, 1_000));
    const voters = stream.shuffled(cluster.nodes.filter((node) => node.isUp && node.isVoter));
    const [victim] = voters;
    if (victim === undefined) return;
    count(`autopilot ${event}`);
    if (event === "outage") cluster.pause(victim, stream.between(replaceAfterMs / 2, 4 * replaceAfterMs));
    if (event === "disk loss") {
      cluster.lose(victim, "wiped");
      time.after(stream.between(0, 3 * replaceAfterMs), () => cluster.start(victim));
    }
    if (event !== "leave") return;
    const handOverAndStop = async (node: typeof victim): Promise<void> => {
      const { autopilot, clock, replica } = servicesOf(node.name);
      const { owner } = node;
      this.#leaving.add(replica().status().store);
      const hasLeft = await cluster.call(node, () => autopilot.leave(clock.now() + 5_000)).catch(() => false);
      count(hasLeft ? "autopilot handover" : "autopilot no handover");
      if (node.owner === owner) cluster.crash(node, "it has left");
    };
    await Promise.all(voters.slice(0, stream.between(1, voters.length)).map(handOverAndStop));
  }

  /** Describes what autopilot still has to repair, or returns undefined if nothing remains. */
  async findPendingRepair(operator: ClientProcess): Promise<string | undefined> {
    const { cluster, watch, plan } = this.#context.simulation;
    const status = await operator.client.autopilot.status().catch(() => undefined);
    // "blocked" is acceptable after manual membership changes, which can use up the standbys.
    const isAtRest = status?.state === "idle" || (status?.state === "blocked" && plan.changes > 0);
    if (!isAtRest) return status?.explanation ?? "the status is unavailable";
    const latest = watch.witness.latest as Configuration;
    const lost = decidersOf(latest).find(({ store }) => cluster.isLost(store));
    if (lost !== undefined) return `${lost.node} has lost its store, but is still a member`;
    const count = voterCountOf(latest);
    return plan.changes > 0 || count === this.#target ? undefined : `there are ${count} voters, not ${this.#target}`;
  }

  /**
   * Enables autopilot, retrying through faults. The voter count is omitted if the run has manual membership changes,
   * because it could then amount to a request to shrink.
   */
  async #enableAutopilot(operator: ClientProcess): Promise<void> {
    const voters = this.#context.simulation.plan.changes > 0 ? undefined : this.#target;
    for (;;) {
      if (await operator.client.autopilot.set({ voters, replaceAfterMs: this.#replaceAfterMs }).catch(() => undefined))
        return;
      await this.#context.simulation.time.sleep(50);
    }
  }

  #checkChange(before: Configuration, { target, replace }: ReconfigureRequest): void {
    const members = decidersOf(before);
    const isKept = ({ node }: Pick<Member, "node">): boolean =>
      !replace.includes(node) && [members, target].every((list) => list.some((each) => each.node === node));
    const [added, removed] = [target.filter((each) => !isKept(each)), members.filter((each) => !isKept(each))];
    const detail = `from ${members.map(({ node }) => node).join()} to ${target.map(({ node }) => node).join()}`;
    const mayShrink = this.#layout.event === "shrink" && voterCountOf(before) > this.#target;
    if (added.length > 1 || removed.length > 1 || (added.length === 0 && !mayShrink)) {
      this.#context.report("autopilot swaps one voter at a time, and shrinks only to a lowered target", "G5", detail);
    }
    const [[voter], [standby]] = [removed, added];
    if (voter === undefined || standby === undefined || this.#leaving.has(voter.store)) return;
    if (voter.role === "suspended" && members.some(({ store }) => this.#leaving.has(store))) return;
    const { time } = this.#context.simulation;
    const others = members.filter((member) => member !== voter);
    const missing = others.filter(
      ({ store }) =>
        this.#silentUntilMs(store, voter.store) > time.nowMs - delayMsMax * slowdownFactor(this.#context.plan),
    );
    if (2 * missing.length > members.length) return this.#context.count("autopilot replacement");
    const sizeOf = (name: string): number =>
      others.filter(({ node }) => zoneOf(this.#layout, node) === zoneOf(this.#layout, name)).length;
    if (sizeOf(standby.node) < sizeOf(voter.node)) return this.#context.count("autopilot spread");
    this.#context.report(
      "a replaced voter was missed by a majority, is leaving, or improves the spread",
      "G6, G7",
      detail,
    );
  }

  /** The last time at which an observer had not reached a store for `replaceAfterMs`. */
  #silentUntilMs(observer: string, store: string): number {
    const answeredAtMs = this.#contacts
      .filter((contact) => contact.observer === observer && contact.store === store && !this.#isShortLived(contact))
      .map(({ atMs }) => atMs);
    const endsOutage = (atMs: number, index: number): boolean =>
      atMs - (answeredAtMs[index - 1] ?? this.#startedAtMs) >= this.#replaceAfterMs;
    return [...answeredAtMs, this.#context.simulation.time.nowMs].findLast(endsOutage) ?? -Infinity;
  }

  /** Each voter runs its own surveys, and cannot see a process that starts and dies between two of them (G6). */
  #isShortLived({ process }: Contact): boolean {
    if (process?.alive !== false) return false;
    const answers = this.#contacts.filter((contact) => contact.process === process);
    return answers.at(-1)!.atMs - answers.at(0)!.atMs < this.#replaceAfterMs / 4;
  }
}
