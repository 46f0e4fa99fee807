import { afterEach, describe, expect, it } from "vitest";
import { type TestNode, reconfigure } from "../test-support/cluster.test-support.ts";
import { type MemoryDisk, createMemoryDisk, createMemoryStore } from "../memory/index.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`lost membership tests: SEED=${seed}`);

let cluster: VirtualCluster;
/** The disk of the node that will be rolled back. The flag below is set while that node's store is being opened. */
let disk: MemoryDisk;
let useRollbackDisk: boolean;
/** The links that are cut, each as the first letters of sender and receiver. */
const cut = new Set<string>();

async function start(names: readonly string[]): Promise<void> {
  disk = createMemoryDisk();
  useRollbackDisk = false;
  cut.clear();
  cluster = await startVirtualCluster(names, seed, {
    store: (given) => (useRollbackDisk ? createMemoryStore(disk) : given),
  });
  cluster.network.filter((_, from, to) => (cut.has(`${nameOf(from)}${nameOf(to)}`) ? "drop" : "deliver"));
}
afterEach(() => cluster.close());

const nameOf = (address: string) => address.replace("memory://", "");
const fatalEventsOf = (node: TestNode) => node.events.filter(({ kind }) => kind === "fatal");
const lost = [{ error: { message: expect.stringContaining("lost durable data") } }];

function partitionPairs(...pairs: readonly string[]): void {
  for (const [a, b] of pairs) cut.add(`${a}${b}`).add(`${b}${a}`);
}

function healPairs(...pairs: readonly string[]): void {
  for (const [a, b] of pairs) for (const way of [`${a}${b}`, `${b}${a}`]) cut.delete(way);
}

async function addRollbackNode(name: string): Promise<TestNode> {
  useRollbackDisk = true;
  const node = await cluster.add(name);
  useRollbackDisk = false;
  return node;
}

async function restart(node: TestNode): Promise<void> {
  useRollbackDisk = true;
  await node.restart();
  useRollbackDisk = false;
}

async function waitMs(ms: number): Promise<void> {
  const endMs = cluster.now() + ms;
  await cluster.until("time passed", () => cluster.now() >= endMs);
}

/** Returns the value of a read, or "no answer" if the read fails. */
function readFrom(node: TestNode, key: string): Promise<string | undefined> {
  return cluster.get(node, key).catch(() => "no answer");
}

describe("a member whose disk was rolled back to before it adopted a configuration with a new member (R19)", () => {
  /**
   * Node `s` already knows `p` and `t`. It accepts a write together with the new member `r`, and its disk is then
   * rolled back.
   */
  async function rollBackPastAdoption() {
    await start(["p"]);
    const p = cluster.node("p");
    const s = await addRollbackNode("s");
    const t = await cluster.add("t");
    await reconfigure(p, [p, s, t]);
    const r = await cluster.add("r");
    partitionPairs("sp", "st", "sr");
    await reconfigure(p, [p, s, r]);
    const behind = disk.clone();
    healPairs("sr");
    partitionPairs("pr");
    await cluster.put(r, "k", "acknowledged");
    s.crash();
    disk = behind;
    healPairs("sp", "st");
    return { p, s };
  }

  it("waits for the new member before it votes, and so detects the data loss", async () => {
    const { p, s } = await rollBackPastAdoption();
    await restart(s);
    expect(await readFrom(p, "k")).toBe("no answer");
    expect(fatalEventsOf(s)).toMatchObject(lost);
  });

  it("detects the data loss after another restart, even if it has served without the new member", async () => {
    const { p, s } = await rollBackPastAdoption();
    partitionPairs("sr");
    await restart(s);
    for (let batch = 0; batch < 20; batch++) await cluster.put(p, `x${batch}`, "y");
    expect(fatalEventsOf(s)).toEqual([]);
    s.crash();
    await restart(s);
    await waitMs(2_000);
    healPairs("sr", "pr");
    await cluster.until("the new member has reported the data loss", () => fatalEventsOf(s).length > 0);
    expect(fatalEventsOf(s)).toMatchObject(lost);
  });
});

describe("a blank store that an earlier process formatted (R12, R19)", () => {
  it("checks with the other members before it votes, because it may have lost an earlier membership", async () => {
    await start(["s", "p"]);
    const [s, p] = [cluster.node("s"), cluster.node("p")];
    partitionPairs("pr");
    const r = await addRollbackNode("r");
    const formatted = disk.clone();
    await reconfigure(s, [s, p, r]);
    partitionPairs("sp");
    await cluster.put(s, "k", "acknowledged");
    r.crash();
    disk = formatted;
    healPairs("pr");
    await restart(r);
    expect(await readFrom(p, "k")).toBe("no answer");
    expect(fatalEventsOf(r)).toMatchObject(lost);
  });
});

describe("the only member that can detect a rollback, while its outgoing messages are dropped (R19)", () => {
  it.each([1, 2, 20])(
    "still reports the rollback after the affected store has been reopened %s times",
    async (restarts) => {
      await start(["p"]);
      const p = cluster.node("p");
      const s = await addRollbackNode("s");
      const q = await cluster.add("q");
      await reconfigure(p, [p, s, q]);
      partitionPairs("qs", "qp");
      const behind = disk.clone();
      await cluster.put(s, "k", "acknowledged");
      await cluster.until("p has seen the write", async () => {
        await cluster.get(p, "k");
        return true;
      });
      s.crash();
      disk = behind;
      healPairs("qs");
      cut.add("ps");
      for (let life = 0; life < restarts; life++) {
        if (life > 0) s.crash();
        await restart(s);
        for (let batch = 0; batch < 10; batch++) await cluster.put(q, `x${life}.${batch}`, "y");
        // Wait, so that p also receives the periodic messages of s.
        await waitMs(200);
      }
      expect(fatalEventsOf(s)).toEqual([]);
      cut.clear();
      await cluster.until("p has reported the data loss", () => fatalEventsOf(s).length > 0);
      expect(fatalEventsOf(s)).toMatchObject(lost);
    },
  );
});
