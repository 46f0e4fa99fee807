import { membersOf } from "@quorate/membership";
import { isQuorum } from "@quorate/synod";
import type { ActorOptions } from "./cluster.ts";
import { expectedRegisterQuorum, memberListsOf, survivorOf, voterStores } from "./invariants/layout.ts";
import { mayRetireAfterRaise } from "./invariants/truncation.ts";
import { isBelowServedLevel } from "./invariants/writes-wait-for-level.ts";
import type { TimedFaults } from "./plan.ts";
import { pickWeighted } from "./random.ts";
import { type Loss, copyImage } from "./world/disk.ts";
import { MessageFaults } from "./world/message-faults.ts";
import type { SimNode } from "./world/node.ts";

export interface FaultInjectorOptions extends ActorOptions {
  /** The member sets that administrators requested, whose outcomes may be unknown. */
  readonly asked: () => readonly (readonly SimNode[])[];
}

/** How often stopped nodes are restarted after fault injection ends. */
const restartIntervalMs = 100;

/** Injects node, disk and network faults at random times until it is stopped. */
export class FaultInjector {
  readonly #options: FaultInjectorOptions;
  readonly #powerCuts: PowerCuts;
  #isOver = false;

  constructor(options: FaultInjectorOptions) {
    this.#options = options;
    this.#powerCuts = new PowerCuts({ ...options, stream: options.stream.fork("power cuts") });
  }

  start(): void {
    const { cluster, plan, stream, time, watch } = this.#options;
    cluster.setFaultsEnabled(true);
    if (plan.messageFaults) {
      cluster.network.messageFaults = new MessageFaults({
        time,
        stream: stream.fork("message faults"),
        timeScale: plan.timeScale,
        onFault: (kind) => watch.fault(kind, "network"),
      });
    }
    this.#powerCuts.start();
    this.#scheduleNextFault();
  }

  /** Stops the faults, heals the network, and restarts every node whose disk is intact. */
  stop(): void {
    const { cluster } = this.#options;
    this.#isOver = true;
    this.#powerCuts.stop();
    cluster.setFaultsEnabled(false);
    cluster.network.messageFaults = undefined;
    cluster.network.heal();
    this.#keepRestartingNodes();
  }

  /** Keeps restarting nodes, because a fault that was already in progress can still crash one. */
  #keepRestartingNodes(): void {
    const { cluster, time } = this.#options;
    for (const node of cluster.nodes) if (node.disk.loss === undefined && !node.staysDown) cluster.start(node);
    time.after(restartIntervalMs, () => this.#keepRestartingNodes());
  }

  #scheduleNextFault(): void {
    const { plan, stream, time } = this.#options;
    time.after(stream.between(1, 2 * plan.stormMs), () => {
      if (this.#isOver) return;
      this.#injectRandomFault();
      // A supervisor also restarts nodes that stopped themselves.
      for (const node of this.#options.cluster.nodes) {
        if (!node.owner.alive && node.disk.loss === undefined && stream.chance(0.3)) this.#options.cluster.start(node);
      }
      this.#scheduleNextFault();
    });
  }

  #injectRandomFault(): void {
    const { cluster, stream, plan, watch } = this.#options;
    const kind = pickWeighted(stream.uint32() / 2 ** 32, Object.entries(plan.storm) as [keyof TimedFaults, number][]);
    const node = stream.pick(cluster.nodes);
    switch (kind) {
      case undefined:
        return;
      case "crash":
        return this.#injectCrash(node);
      case "pause":
        watch.fault(kind, node.name);
        return cluster.pause(node, stream.between(20, 1500));
      case "cut":
        return this.#injectLinkFault(node, kind, ({ address }) => cluster.network.cut(node.address, address));
      case "partition":
        return this.#injectPartition();
      case "slowLink":
        return this.#injectLinkFault(node, "slow-link", ({ address }) =>
          cluster.network.slow(node.address, address, stream.between(20, 300)),
        );
      case "heal":
        return cluster.network.heal();
      case "wipe":
        return this.#loseDisk(node, "wiped");
      case "olderDisk":
        return this.#saveOrRollBackDisk(node);
      case "tornBatch":
        return this.#loseDisk(node, "torn");
      case "corruption":
        return this.#loseDisk(node, "corrupt", stream.chance(0.5));
      case "misdirection":
        return this.#loseDisk(node, "misdirected", true);
    }
  }

  /** Applies a fault to the link from a node to a random other node. */
  #injectLinkFault(node: SimNode, kind: string, act: (other: SimNode) => void): void {
    const { cluster, stream, watch } = this.#options;
    const others = cluster.nodes.filter((each) => each !== node);
    if (others.length === 0) return;
    watch.fault(kind, node.name);
    act(stream.pick(others));
  }

  #injectCrash(node: SimNode): void {
    const { cluster, stream, time, watch } = this.#options;
    if (!node.owner.alive) return;
    watch.fault("crash", node.name);
    const isJoint = node.replica?.status().configuration?.kind === "joint";
    cluster.crash(node, "injected crash");
    time.after(stream.between(10, 800), () => {
      if (node.disk.loss !== undefined) return;
      if (isJoint) watch.reach("a node died and came back within a joint phase");
      cluster.start(node);
    });
  }

  #injectPartition(): void {
    const { cluster, stream, watch } = this.#options;
    watch.fault("partition", "network");
    const shuffled = stream.shuffled(cluster.nodes);
    const minority = shuffled.slice(0, stream.between(1, Math.max(1, Math.floor(shuffled.length / 2))));
    for (const one of minority) {
      for (const other of shuffled) {
        if (minority.includes(other)) continue;
        cluster.network.cut(one.address, other.address);
        cluster.network.cut(other.address, one.address);
      }
    }
  }

  /** Saves the disk's state on the first call, and rolls back to it on a later one. */
  #saveOrRollBackDisk(node: SimNode): void {
    const { watch } = this.#options;
    const { disk } = node;
    const configuration = watch.witness.storeOn(disk)?.configuration;
    if (disk.snapshot === undefined) {
      // A store rolled back to a state in which it was the only member would form a quorum that no peer could correct.
      const isAlone = configuration?.kind !== "stable" || configuration.members.length < 3;
      if (!isAlone && disk.loss === undefined) disk.snapshot = copyImage(disk.image);
    } else if (disk.snapshot.sequence < disk.image.sequence) {
      this.#loseDisk(node, "older");
    }
  }

  /** Loses a disk if every possibly active member set keeps a quorum. The disk is replaced after a delay. */
  #loseDisk(node: SimNode, loss: Loss, isRecord: boolean = false): void {
    const { cluster, stream, time, plan } = this.#options;
    if (node.disk.loss !== undefined || !this.#canLoseDisk(node)) return;
    // A node with a damaged record keeps serving until it reads that record. Meanwhile it could become the sole voter,
    // whose loss the protocol does not tolerate.
    if (isRecord && (plan.witness || plan.witnessChanges > 0)) return;
    const keys = [...node.disk.image.registers.keys()];
    if (isRecord && keys.length === 0) return;
    cluster.lose(node, loss, isRecord ? stream.pick(keys) : undefined);
    time.after(stream.between(1, 300), () => cluster.start(node));
    time.after(stream.between(200, 1500), () => {
      if (node.disk.loss !== undefined) cluster.repair(node);
    });
  }

  #canLoseDisk(node: SimNode): boolean {
    const { cluster, watch, asked } = this.#options;
    const { latest, proposals, links, stores } = watch.witness;
    const store = watch.witness.storeOn(node.disk);
    if (store === undefined || latest === undefined) return false;
    const epochs = membersOf(latest).map((member) => stores.get(member.store)?.configuration?.epoch ?? 0);
    if (epochs.some((epoch) => mayRetireAfterRaise(epoch, watch.witness))) return false;
    // A failover that this node has proposed may still be chosen, and would make it the sole voter.
    const pending = [...proposals.values()].filter(({ configuration }) => configuration.epoch > latest.epoch);
    if (pending.some(({ configuration }) => survivorOf(configuration) === store.id)) return false;
    // The old members are needed until a majority of the new ones has switched (R11).
    const switched = [...stores.values()].filter(({ configuration }) => configuration?.id === latest.id);
    const previous = links.get(latest.epoch - 1)?.configuration;
    const isComplete =
      previous?.kind !== "joint" ||
      isQuorum(
        expectedRegisterQuorum(latest),
        switched.map(({ id }) => id),
      );
    const keepsQuorum = memberListsOf(isComplete ? latest : previous).every((members) => {
      if (!members.some((member) => member.store === store.id)) return true;
      if (voterStores(members).every((voter) => voter === store.id)) return false;
      return members.length >= 3 && !members.some((member) => cluster.isLost(member.store));
    });
    if (!keepsQuorum || !membersOf(latest).some((member) => member.store === store.id)) return false;
    return asked().every((set) => {
      const isLost = (each: SimNode) => {
        const view = watch.witness.storeOn(each.disk);
        return each.disk.loss !== undefined || view === undefined || cluster.isLost(view.id);
      };
      return set.length >= 3 && !set.some(isLost);
    });
  }
}

/** The maximum number of power cuts in a run, so that most transactions still find a running cluster. */
const cutsMax = 3;

/** A run has many transactions but only one raise, so a step of the raise is this much more likely to be hit. */
const raiseWeight = 5;

/** Crashes all nodes at once during a transaction or a raise of the format level, and restarts each after its own delay. */
class PowerCuts {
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
