import { membersOf } from "@quorate/membership";
import type { ActorOptions } from "./cluster.ts";
import { listsOf, survivorOf, voterStores } from "./invariants/layout.ts";
import type { SimNode } from "./world/node.ts";
import { type Loss, copyOf } from "./world/disk.ts";
import type { Storm as Weights } from "./plan.ts";

export interface StormOptions extends ActorOptions {
  /** The member sets that administrators requested, whose outcomes may be unknown. */
  readonly asked: () => readonly (readonly SimNode[])[];
}

/** How often stopped nodes are restarted after fault injection ends. */
const bringBackMs = 100;

/** Injects node, disk and network faults at random times until it is stopped. */
export class Storm {
  readonly #options: StormOptions;
  #isOver = false;

  constructor(options: StormOptions) {
    this.#options = options;
  }

  start(): void {
    this.#options.cluster.storm(true);
    this.#later();
  }

  /** Stops the faults, heals the network, and restarts every node whose disk is intact. */
  stop(): void {
    const { cluster } = this.#options;
    this.#isOver = true;
    cluster.storm(false);
    cluster.network.heal();
    this.#bringBack();
  }

  /** Keeps restarting nodes, because a fault that was already in progress can still crash one. */
  #bringBack(): void {
    const { cluster, time } = this.#options;
    for (const node of cluster.nodes) if (node.disk.loss === undefined && !node.staysDown) cluster.start(node);
    time.after(bringBackMs, () => this.#bringBack());
  }

  #later(): void {
    const { plan, stream, time } = this.#options;
    time.after(stream.between(1, 2 * plan.stormMs), () => {
      if (this.#isOver) return;
      this.#strike();
      // A supervisor also restarts nodes that stopped themselves.
      for (const node of this.#options.cluster.nodes) {
        if (!node.owner.alive && node.disk.loss === undefined && stream.chance(0.3)) this.#options.cluster.start(node);
      }
      this.#later();
    });
  }

  #strike(): void {
    const { cluster, stream, plan, watch } = this.#options;
    const kind = this.#draw(plan.storm);
    const node = stream.pick(cluster.nodes);
    switch (kind) {
      case undefined:
        return;
      case "crash":
        return this.#crash(node);
      case "pause":
        watch.fault(kind, node.name);
        return cluster.pause(node, stream.between(20, 1500));
      case "cut":
        return this.#between(node, kind, ({ address }) => cluster.network.cut(node.address, address));
      case "partition":
        return this.#partition();
      case "slowLink":
        return this.#between(node, "slow-link", ({ address }) =>
          cluster.network.slow(node.address, address, stream.between(20, 300)),
        );
      case "heal":
        return cluster.network.heal();
      case "wipe":
        return this.#lose(node, "wiped");
      case "olderDisk":
        return this.#goBack(node);
      case "tornBatch":
        return this.#lose(node, "torn");
      case "corruption":
        return this.#lose(node, "corrupt", stream.chance(0.5));
      case "misdirection":
        return this.#lose(node, "misdirected", true);
    }
  }

  /** Applies a fault to the link from a node to a random other node. */
  #between(node: SimNode, kind: string, act: (other: SimNode) => void): void {
    const { cluster, stream, watch } = this.#options;
    const others = cluster.nodes.filter((each) => each !== node);
    if (others.length === 0) return;
    watch.fault(kind, node.name);
    act(stream.pick(others));
  }

  #draw(weights: Weights): keyof Weights | undefined {
    const entries = Object.entries(weights) as [keyof Weights, number][];
    let rest = (this.#options.stream.uint32() / 2 ** 32) * entries.reduce((sum, [, weight]) => sum + weight, 0);
    for (const [kind, weight] of entries) {
      if (rest < weight) return kind;
      rest -= weight;
    }
    return undefined;
  }

  #crash(node: SimNode): void {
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

  #partition(): void {
    const { cluster, stream, watch } = this.#options;
    watch.fault("partition", "network");
    const mixed = stream.shuffled(cluster.nodes);
    const few = mixed.slice(0, stream.between(1, Math.max(1, Math.floor(mixed.length / 2))));
    for (const one of few) {
      for (const other of mixed) {
        if (few.includes(other)) continue;
        cluster.network.cut(one.address, other.address);
        cluster.network.cut(other.address, one.address);
      }
    }
  }

  /** Saves the disk's state on the first call, and rolls back to it on a later one. */
  #goBack(node: SimNode): void {
    const { watch } = this.#options;
    const { disk } = node;
    const configuration = watch.witness.storeOn(disk)?.configuration;
    if (disk.snapshot === undefined) {
      // A store rolled back to a state in which it was the only member would form a quorum that no peer could correct.
      const isAlone = configuration?.kind !== "stable" || configuration.members.length < 3;
      if (!isAlone && disk.loss === undefined) disk.snapshot = copyOf(disk.image);
    } else if (disk.snapshot.sequence < disk.image.sequence) {
      this.#lose(node, "older");
    }
  }

  /** Loses a disk if every possibly active member set keeps a quorum. The disk is replaced after a delay. */
  #lose(node: SimNode, loss: Loss, isRecord: boolean = false): void {
    const { cluster, stream, time, plan } = this.#options;
    if (node.disk.loss !== undefined || !this.#mayBeLost(node)) return;
    // A node serves until it reads a damaged record. It could become the sole voter first, whose loss is not tolerated.
    if (isRecord && (plan.witness || plan.witnessChanges > 0)) return;
    const keys = [...node.disk.image.registers.keys()];
    if (isRecord && keys.length === 0) return;
    cluster.lose(node, loss, isRecord ? stream.pick(keys) : undefined);
    time.after(stream.between(1, 300), () => cluster.start(node));
    time.after(stream.between(200, 1500), () => {
      if (node.disk.loss !== undefined) cluster.repair(node);
    });
  }

  #mayBeLost(node: SimNode): boolean {
    const { cluster, watch, asked } = this.#options;
    const { latest, proposals } = watch.witness;
    const store = watch.witness.storeOn(node.disk);
    if (store === undefined || latest === undefined) return false;
    // A failover that this node has proposed may still be chosen, and would make it the sole voter.
    const pending = [...proposals.values()].filter(({ configuration }) => configuration.epoch > latest.epoch);
    if (pending.some(({ configuration }) => survivorOf(configuration) === store.id)) return false;
    const inForce = listsOf(latest).every((members) => {
      if (!members.some((member) => member.store === store.id)) return true;
      if (voterStores(members).every((voter) => voter === store.id)) return false;
      return members.length >= 3 && !members.some((member) => cluster.isLost(member.store));
    });
    if (!inForce || !membersOf(latest).some((member) => member.store === store.id)) return false;
    return asked().every((set) => {
      const isLost = (each: SimNode) => {
        const view = watch.witness.storeOn(each.disk);
        return each.disk.loss !== undefined || view === undefined || cluster.isLost(view.id);
      };
      return set.length >= 3 && !set.some(isLost);
    });
  }
}
