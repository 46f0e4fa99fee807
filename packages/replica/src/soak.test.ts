import { afterEach, describe, expect, it } from "vitest";
import {
  type TestCluster,
  type TestNode,
  agreedMembers,
  reconfigure,
  seededRandom,
  startTestCluster,
} from "./test-support/cluster.test-support.ts";
import { OperationError } from "./api/error.ts";
import { Ledger, appendTag, deleteKey } from "./test-support/ledger.test-support.ts";
import { type ManualClock, createManualClock } from "./test-support/manual-clock.test-support.ts";
import type { Random } from "./api/ports.ts";
import { type FaultRates, slowStore, unreliableTransport } from "./test-support/unreliable.test-support.ts";

// The test runs in virtual time, so a seed replays the same run. It tries SOAK_RUNS successive seeds.
const firstSeed = Number(process.env["SEED"]);
console.info(`soak: SEED=${firstSeed}`);
const runs = Number(process.env["SOAK_RUNS"] ?? 4);
/** The length of the fault phase, and the time after which a run counts as hung. */
const virtualMs = 20_000;
const virtualMsMax = 200_000;
const busy = ["log-1", "log-2", "log-3", "brief-1", "brief-2"];
/** Keys that are deleted as often as they are written, and then stay idle long enough to be collected. */
const rare = Array.from({ length: 16 }, (_, index) => `brief-and-rare-${index}`);
const keys = [...busy, ...rare];
const isShortLived = (key: string) => key.startsWith("brief");

/** One run: a cluster with injected faults, and its clients. */
class Run {
  readonly ledger: Ledger = new Ledger();
  readonly clock: ManualClock = createManualClock();
  readonly #random: Random;
  readonly #faults: FaultRates = { lossPercent: 0, repeatPercent: 0, delayMsMax: 5, syncMsMax: 2 };
  readonly #down = new Set<TestNode>();
  readonly #seed: number;
  #cluster: TestCluster | undefined;
  #running = true;
  #tags = 0;
  #names = 0;
  #changes = 0;
  #collected = 0;

  constructor(seed: number) {
    this.#seed = seed;
    this.#random = seededRandom(seed ^ 0x5eed);
  }

  get summary(): string {
    const { applied, "not-applied": not, unknown } = this.ledger.counts;
    const outcomes = `${applied} applied, ${not} not applied, ${unknown} unknown`;
    return `${outcomes}, ${this.#changes} changes of membership, ${this.#collected} tombstones collected`;
  }

  async runInVirtualTime(): Promise<void> {
    let isOver = false;
    const played = this.#runScenario().finally(() => (isOver = true));
    while (!isOver && this.clock.now() < virtualMsMax) await this.clock.advance(5);
    if (!isOver) throw new Error(`something still waits after ${virtualMsMax} ms of virtual time`);
    await played;
  }

  async close(): Promise<void> {
    await this.#cluster?.close();
  }

  async #runScenario(): Promise<void> {
    const ports = { clock: this.clock, random: this.#random, faults: this.#faults };
    const cluster = await startTestCluster(["n1", "n2", "n3"], this.#seed, {
      clock: this.clock,
      limits: { settleMs: 100 },
      transport: (transport) => unreliableTransport(transport, ports),
      store: (store) => slowStore(store, ports),
    });
    this.#cluster = cluster;
    this.#names = 3;
    cluster.network.filter((frame) => {
      this.ledger.checkAccepts(frame);
      return "deliver";
    });
    const clients = Array.from({ length: 6 }, () => this.#runClient(cluster));
    const [faultPhase, administrator] = [this.#injectFaults(cluster), this.#changeMembers(cluster)];
    await this.#sleep(virtualMs);
    this.#running = false;
    await faultPhase;
    // A chosen membership change waits for a majority of its new members, which may be partitioned or down.
    await this.#healCluster(cluster);
    await Promise.all([...clients, administrator]);
    await this.#checkFinalState(cluster);
  }

  async #runClient(cluster: TestCluster): Promise<void> {
    while (this.#running) {
      const node = this.#pick(cluster.nodes.filter((each) => !this.#down.has(each)));
      const isRare = this.#randomBelow(8) === 0;
      const key = this.#pick(isRare ? rare : busy);
      const roll = this.#randomBelow(100);
      if (isRare && roll < 40) await this.#delete(node, key);
      else if (roll < 50) await this.#append(node, key);
      else if (roll < 75) await this.#compareAndSet(node, key);
      else if (roll < 85 && isShortLived(key)) await this.#delete(node, key);
      else await this.#read(node, key);
      await this.#sleep(this.#randomBelow(30));
    }
  }

  async #append(node: TestNode, key: string, expected: Parameters<typeof appendTag>[1] = "anything"): Promise<void> {
    const [tag, since] = [`t${++this.#tags}`, this.ledger.newestRevision(key)];
    const result = await node.replica.change(key, appendTag(tag, expected), this.#deadline()).catch(outcomeOf);
    if (typeof result === "string") return this.ledger.recordAppend(key, tag, result);
    if (result.output.kind === "mismatch") return this.ledger.recordAppend(key, tag, "not-applied");
    this.ledger.recordAppend(key, tag, "applied", result.revision, since);
    if (expected !== "anything") this.ledger.recordCompareAndSet(key, expected.revision, tag);
  }

  async #compareAndSet(node: TestNode, key: string): Promise<void> {
    const current = await this.#read(node, key);
    if (typeof current !== "string") await this.#append(node, key, { revision: current?.revision });
  }

  async #delete(node: TestNode, key: string): Promise<void> {
    this.ledger.beginDelete(key);
    const result = await node.replica.change(key, deleteKey, this.#deadline()).catch(outcomeOf);
    if (typeof result !== "string") this.ledger.recordDelete(key, result.output);
    else if (result === "unknown") this.ledger.recordDelete(key, "unknown");
  }

  async #read(node: TestNode, key: string) {
    const since = this.ledger.newestRevision(key);
    const current = await node.replica.read(key, this.#deadline()).catch(outcomeOf);
    if (typeof current !== "string") this.ledger.recordRead(key, current, since);
    return current;
  }

  /** Injects network and disk faults, partitions and crashes. At most a minority of the members is down at a time. */
  async #injectFaults(cluster: TestCluster): Promise<void> {
    while (this.#running) {
      await this.#sleep(100 + this.#randomBelow(500));
      const roll = this.#randomBelow(10);
      if (roll < 3) {
        this.#faults.lossPercent = this.#pick([0, 0, 5, 15]);
        this.#faults.repeatPercent = this.#pick([0, 5, 20]);
        this.#faults.delayMsMax = this.#pick([2, 10, 60]);
        this.#faults.syncMsMax = this.#pick([0, 3, 40]);
      } else if (roll < 5) {
        cluster.network.cut(this.#pick(cluster.nodes).address, this.#pick(cluster.nodes).address);
      } else if (roll < 6) {
        cluster.network.heal();
      } else {
        await this.#crashOrRestart(cluster);
      }
    }
  }

  async #crashOrRestart(cluster: TestCluster): Promise<void> {
    const node = this.#pick(cluster.nodes);
    if (this.#down.delete(node)) return node.restart();
    const others = cluster.nodes.filter((each) => each !== node && !this.#down.has(each));
    const members = this.#membersSeenBy(others[0]);
    const living = members.filter((each) => !this.#down.has(each) && each !== node);
    // A membership change may be in progress, and its other member set also needs a majority.
    if (members.length === 0 || living.length * 2 <= members.length || this.#down.size > 0) return;
    this.#down.add(node);
    node.crash();
  }

  /** Randomly adds, removes and replaces members. The changes may fail. */
  async #changeMembers(cluster: TestCluster): Promise<void> {
    while (this.#running) {
      await this.#sleep(500 + this.#randomBelow(1500));
      const by = this.#pick(cluster.nodes.filter((each) => !this.#down.has(each)));
      const members = this.#membersSeenBy(by);
      if (members.length === 0) continue;
      const staying =
        members.length > 2 && this.#randomBelow(2) === 0 ? members.filter((_, index) => index > 0) : members;
      const joining =
        staying.length < 5 && (staying === members || this.#randomBelow(2) === 0)
          ? [await cluster.add(`n${++this.#names}`)]
          : [];
      const isDone = await reconfigure(by, [...staying, ...joining]).then(
        () => true,
        () => false,
      );
      if (isDone) this.#changes++;
    }
  }

  /** Ends the fault phase: heals the network and restarts all crashed nodes. */
  async #healCluster(cluster: TestCluster): Promise<void> {
    Object.assign(this.#faults, { lossPercent: 0, repeatPercent: 0, delayMsMax: 2, syncMsMax: 1 });
    cluster.network.heal();
    for (const node of this.#down) await node.restart();
    this.#down.clear();
  }

  /** Checks that all members agree with each other, and with the responses that the clients received. */
  async #checkFinalState(cluster: TestCluster): Promise<void> {
    const members = await this.#waitForStableMembers(cluster);
    let present = 0;
    for (const key of keys) {
      const contents = [];
      for (const node of members) contents.push(await node.replica.read(key, this.#deadline(10_000)));
      if (new Set(contents.map((content) => content?.revision)).size > 1) {
        this.ledger.problems.push(`${key}: the members disagree at the end`);
      }
      this.ledger.recordRead(key, contents[0], this.ledger.newestRevision(key));
      this.ledger.recordFinal(key, contents[0]);
      if (contents[0] !== undefined) present++;
    }
    this.ledger.checkOutcomes();
    await this.#checkCollected(members, present);
  }

  /** Checks that deleted keys and unused promises are garbage-collected (R14). */
  async #checkCollected(members: readonly TestNode[], present: number): Promise<void> {
    const endMs = this.clock.now() + 30_000;
    const registerCounts = () => members.map(({ replica }) => replica.status().registers);
    // The configuration has a register too.
    while (registerCounts().some((count) => count !== present + 1)) {
      const problem = `the stores hold ${registerCounts().join(", ")} registers; ${present} keys are there`;
      if (this.clock.now() > endMs) return void this.ledger.problems.push(problem);
      await this.#sleep(50);
    }
    this.#collected += members.reduce((sum, { replica }) => sum + replica.status().collection.collected, 0);
  }

  /** Waits until all members have adopted a stable configuration, and returns them. */
  async #waitForStableMembers(cluster: TestCluster): Promise<readonly TestNode[]> {
    const endMs = this.clock.now() + 60_000;
    while (this.clock.now() < endMs) {
      const members = agreedMembers(cluster.nodes);
      if (members.length > 0) return members;
      await this.#sleep(50);
    }
    const seen = cluster.nodes.map(({ node, replica }) => {
      const { stage, configuration } = replica.status();
      return `${node} ${stage.kind} ${configuration?.kind}@${configuration?.epoch}`;
    });
    throw new Error(
      `no stable configuration is in force on all its members after a minute of calm: ${seen.join(", ")}`,
    );
  }

  #membersSeenBy(by: TestNode | undefined): readonly TestNode[] {
    const configuration = by?.replica.status().configuration;
    if (configuration?.kind !== "stable") return [];
    return (
      this.#cluster?.nodes.filter(({ node }) => configuration.members.some((member) => member.node === node)) ?? []
    );
  }

  #deadline(ms = 1_500): number {
    return this.clock.now() + ms;
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.clock.after(ms, resolve);
    });
  }

  #randomBelow(sides: number): number {
    return this.#random.uint32() % sides;
  }

  #pick<Item>(items: readonly Item[]): Item {
    const item = items[this.#randomBelow(items.length)];
    if (item === undefined) throw new Error("there is nothing to pick from");
    return item;
  }
}

function outcomeOf(error: unknown): OperationError["outcome"] {
  if (error instanceof OperationError && error.reason !== "INTERNAL") return error.outcome;
  throw error;
}

let run: Run | undefined;
afterEach(() => run?.close());

describe("a cluster under network faults, crashes and membership changes", () => {
  it("applies acknowledged operations once, unknown ones at most once and failed ones never, and converges", async () => {
    for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
      run = new Run(seed);
      await run.runInVirtualTime().catch((error: unknown) => {
        throw new Error(`SEED=${seed}: the run failed`, { cause: error });
      });
      expect(run.ledger.problems, `SEED=${seed}`).toEqual([]);
      await run.close();
      console.info(`soak: SEED=${seed} ended with ${run.summary}`);
    }
  });
});
