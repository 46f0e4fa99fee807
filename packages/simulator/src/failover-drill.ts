import { type Member, membersOf } from "@quorate/membership";
import { canFailOver } from "@quorate/membership/internal";
import type { ClientOptions } from "./bank.ts";
import { waitForQuietCluster, waitForStableCluster } from "./liveness.ts";
import { copyImage } from "./world/disk.ts";
import type { SimNode } from "./world/node.ts";

/** The failures of one node or link that two voters and a witness must survive. */
const failures = [
  "crash",
  "shutdown",
  "isolation",
  "inbound loss",
  "outbound loss",
  "broken link",
  "one-way link",
] as const;
type Failure = (typeof failures)[number];

/** The polling interval. */
const pollMs = 5;

const client = "drill";

/**
 * Injects one failure at a time into an otherwise healthy cluster of two voters and a witness. Writes must resume within
 * a time limit (W8, W9). The reads that follow on every node are part of the history, so a stale one is detected (W4).
 */
export class FailoverDrill {
  readonly #options: ClientOptions;
  #writes = 0;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /** Runs the plan's drills. Resolves with false if the cluster has another layout. */
  async run(): Promise<boolean> {
    const { plan, stream } = this.#options;
    const members = await this.#waitForHealthyMembers();
    if (members === undefined) return false;
    for (let remaining = plan.drills; remaining > 0; remaining--) await this.#failAndRecover(members);
    if (stream.chance(0.3)) await this.#restoreOldDisk(members);
    return true;
  }

  /** Waits for the cluster to recover. Resolves with undefined unless it has two voters and a witness, all with a disk. */
  async #waitForHealthyMembers(): Promise<readonly SimNode[] | undefined> {
    const { cluster } = this.#options;
    const [voter] = await waitForQuietCluster(this.#options);
    const configuration = voter?.replica?.status().configuration;
    const members: readonly Member[] = configuration === undefined ? [] : membersOf(configuration);
    if (!canFailOver(members) || members.some(({ store }) => cluster.isLost(store))) return undefined;
    return members.map(({ node }) => cluster.node(node));
  }

  async #failAndRecover(members: readonly SimNode[]): Promise<void> {
    const { stream, watch } = this.#options;
    await this.#injectAndExpectRecovery(stream.pick(failures), stream.pick(members), members);
    const suspended = members.find((node) => this.#isSuspended(node));
    this.#healFailure(members);
    if (suspended !== undefined && stream.chance(0.5)) {
      // While a suspended voter rejoins, writes need its vote. If it fails again, the change that restores it must be
      // aborted (W9).
      await this.#waitUntil(() => members.some((node) => node.replica?.status().configuration?.kind === "joint"));
      await this.#injectAndExpectRecovery(stream.pick(["crash", "isolation"] as const), suspended, members);
      watch.reach("a voter failed again during its return");
      this.#healFailure(members);
    }
    await waitForQuietCluster(this.#options);
  }

  /** Restores a voter's disk from the time when it was the sole voter. It must not serve from that disk (R19). */
  async #restoreOldDisk(members: readonly SimNode[]): Promise<void> {
    const { cluster, stream, time, plan, watch } = this.#options;
    const [survivor, peer] = stream.shuffled(members.filter((node) => node.replica?.status().role === "voter"));
    if (survivor === undefined || peer === undefined) return;
    await this.#injectAndExpectRecovery("crash", peer, members);
    survivor.disk.snapshot = copyImage(survivor.disk.image);
    this.#healFailure(members);
    await waitForStableCluster(this.#options);
    await this.#write(survivor);
    cluster.lose(survivor, "older");
    this.#injectFailure("isolation", survivor, members);
    cluster.start(survivor);
    // Wait longer than a restarted store would wait for unresponsive members in a cluster without a witness.
    await time.sleep(4 * plan.roundMs);
    await this.#expectWritesToResume("restored disk", survivor, members);
    watch.reach("a sole voter's disk was restored");
    this.#healFailure(members);
  }

  async #injectAndExpectRecovery(failure: Failure, victim: SimNode, members: readonly SimNode[]): Promise<void> {
    const { cluster, plan } = this.#options;
    // A voter that shuts down gracefully first triggers a failover to the other voter (W8).
    if (failure === "shutdown") await cluster.call(victim, (replica, nowMs) => replica.drain(nowMs + plan.roundMs));
    this.#injectFailure(failure, victim, members);
    await this.#expectWritesToResume(failure, victim, members);
  }

  /** Requires a successful write within the time limit, then reads through every node and deletes the key. */
  async #expectWritesToResume(failure: string, victim: SimNode, members: readonly SimNode[]): Promise<void> {
    const { time, watch, plan, workload, stream } = this.#options;
    const limitMs = resumeLimitMs(plan);
    const untilMs = time.nowMs + limitMs;
    let writer: SimNode | undefined;
    while (writer === undefined) {
      if (time.nowMs > untilMs) {
        const detail = `no write succeeded within ${limitMs} ms of a failure at ${victim.name}: ${failure}`;
        return watch.reportViolation("writes resume after one failure", "W8, W9, liveness", detail);
      }
      const up = members.filter((node) => node.isUp);
      const results = await Promise.all(up.map((node) => this.#write(node)));
      writer = up[results.indexOf(true)];
      await time.sleep(pollMs);
    }
    const read = (node: SimNode) => workload.runAndRecord(client, node, this.#key, { kind: "read" }, 2 * plan.roundMs);
    await Promise.all(members.filter((node) => node.isUp).map(read));
    if (stream.chance(0.5)) return;
    // The tombstone must outlast the suspension, or the old value would return with the suspended voter (W6).
    await workload.runAndRecord(client, writer, this.#key, { kind: "delete" }, 2 * plan.roundMs);
    await time.sleep(3 * plan.settleMs);
  }

  async #write(node: SimNode): Promise<boolean> {
    const { workload, plan } = this.#options;
    const input = { kind: "write", tag: `d${++this.#writes}` } as const;
    return (await workload.runAndRecord(client, node, this.#key, input, 2 * plan.roundMs)) !== undefined;
  }

  /** The key that the drill writes: the workload's last key, which holds a counter only if all keys do. */
  get #key(): string {
    return this.#options.workload.keys.at(-1) as string;
  }

  #injectFailure(failure: Failure, victim: SimNode, members: readonly SimNode[]): void {
    const { cluster, stream, trace } = this.#options;
    trace.note("fault", victim.name, 0, () => `drill: ${failure}`);
    if (failure === "crash" || failure === "shutdown") {
      victim.staysDown = true;
      return cluster.crash(victim, "drill");
    }
    const others = members.filter((node) => node !== victim);
    const isOneLink = failure === "broken link" || failure === "one-way link";
    for (const { address } of isOneLink ? [stream.pick(others)] : others) {
      if (failure !== "inbound loss") cluster.network.cut(victim.address, address);
      if (failure !== "outbound loss" && failure !== "one-way link") cluster.network.cut(address, victim.address);
    }
  }

  #healFailure(members: readonly SimNode[]): void {
    const { cluster, trace } = this.#options;
    trace.note("fault", "network", 0, () => "drill: healed");
    cluster.network.heal();
    for (const node of members) {
      node.staysDown = false;
      if (node.disk.loss === undefined) cluster.start(node);
    }
  }

  /** Whether the latest configuration suspends a node, which may not know that yet. */
  #isSuspended({ name }: SimNode): boolean {
    const latest = this.#options.watch.witness.latest;
    return latest !== undefined && membersOf(latest).some(({ node, role }) => node === name && role === "suspended");
  }

  async #waitUntil(condition: () => boolean): Promise<void> {
    while (!condition()) await this.#options.time.sleep(pollMs);
  }
}

/**
 * The time limit for the start of the first successful write. The failover timeout is one round timeout; the rest allows
 * for the rounds on the configuration register and their retries.
 */
function resumeLimitMs(plan: ClientOptions["plan"]): number {
  return 3 * plan.roundMs + 300 * plan.timeScale;
}
