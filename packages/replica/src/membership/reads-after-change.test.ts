import { describe, expect, it, onTestFinished } from "vitest";
import { decodeEnvelope } from "../encoding/envelope.ts";
import { createMemoryStore } from "../memory/index.ts";
import {
  type TestClusterOptions,
  type TestNode,
  changeMembersTo,
  reconfigure,
  toTargets,
} from "../test-support/cluster.test-support.ts";
import { holdLevel } from "../test-support/outdated.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { startWitnessCluster } from "../test-support/witness.test-support.ts";

const keys = Array.from({ length: 20 }, (_, index) => `k${index + 10}`);
const withoutRepair = { limits: { repair: { everyMs: 1e9, hurryMs: 1e9, entriesMax: 1 } } };

/** Writes the keys, and returns the set of those that are proposed or copied afterwards. */
async function writeKeys(cluster: VirtualCluster) {
  for (const key of keys) await cluster.put(cluster.node("a"), key, key);
  const [rewritten, copied] = [new Set<string>(), new Set<string>()];
  cluster.network.filter(({ messages }) => {
    for (const { body } of messages) {
      if (body.kind === "prepare" && keys.includes(body.key)) rewritten.add(body.key);
      if (body.kind === "fill") for (const key of body.copies.keys) copied.add(key);
    }
    return "deliver";
  });
  return { rewritten, copied };
}

async function start(options: TestClusterOptions = {}) {
  const cluster = await startVirtualCluster(["a", "b", "c"], 1, options);
  onTestFinished(() => cluster.close());
  const [a, b, c] = [cluster.node("a"), cluster.node("b"), cluster.node("c")];
  return { cluster, a, b, c, d: await cluster.add("d"), e: await cluster.add("e"), ...(await writeKeys(cluster)) };
}

async function readKeys(cluster: VirtualCluster, node: TestNode): Promise<void> {
  const query = { from: "k", end: "l", entriesMax: 100, bytesMax: 100_000 };
  const { entries } = await node.replica.list(query, cluster.now() + 5_000);
  expect(entries.map(({ key }) => key)).toEqual(keys);
  expect(await Promise.all(keys.map((key) => cluster.get(node, key)))).toEqual(keys);
}

describe("reads and lists after a membership change (R43)", () => {
  it("write nothing after the cluster has grown and shrunk", async () => {
    const { cluster, a, b, c, d, e, rewritten } = await start();
    await reconfigure(a, [a, b, c, d, e]);
    await readKeys(cluster, d);
    await reconfigure(a, [c, d, e]);
    await readKeys(cluster, e);
    expect([...rewritten]).toEqual([]);
  });

  it("write nothing if a staying voter was down during the change", async () => {
    const { cluster, a, b, c, d, e, rewritten } = await start();
    c.crash();
    await reconfigure(a, [a, b, c, d, e]);
    await readKeys(cluster, d);
    expect([...rewritten]).toEqual([]);
  });

  it("rewrite every key below format level 7", async () => {
    const { cluster, a, b, d, rewritten } = await start(holdLevel(6).options);
    await reconfigure(a, [a, b, d]);
    await readKeys(cluster, a);
    expect([...rewritten].toSorted()).toEqual(keys);
  });

  it("write nothing after a suspended voter has returned, which receives only what it missed", async () => {
    const cluster = await startWitnessCluster(1);
    const { a, b } = cluster;
    const { rewritten, copied } = await writeKeys(cluster);
    cluster.isolate(b);
    await cluster.put(a, "missed", "1");
    cluster.network.heal();
    await cluster.untilLayout("a b w:witness", a, b);
    await readKeys(cluster, b);
    expect([[...rewritten], [...copied]]).toEqual([[], ["missed"]]);
  });

  it("rely on a round, not a copy, for a value that too few scanned stores hold", async () => {
    const { cluster, a, b, c, d, e, rewritten, copied } = await start(withoutRepair);
    b.crash();
    await cluster.put(a, "k10", "new");
    c.crash();
    await b.restart();
    await changeMembersTo(a, toTargets([a, d, e]), { allowDegraded: true });
    expect([[...rewritten], [...copied]]).toEqual([["k10"], keys.slice(1)]);
    expect(await cluster.get(d, "k10")).toBe("new");
  });

  it("rely on a copy if the other voters prove a value that a scanned one missed", async () => {
    const { cluster, a, b, c, d, rewritten } = await start(withoutRepair);
    b.crash();
    await cluster.put(a, "k10", "new");
    await b.restart();
    await reconfigure(a, [a, b, c, d]);
    expect([await cluster.get(d, "k10"), [...rewritten]]).toEqual(["new", []]);
  });

  it.for([
    ["a copy if a majority confirms it", [], []],
    ["a round otherwise", ["d", "e"], ["k10"]],
  ] as const)("repair a write that a voter missed before the change with %s", async ([, down, expected]) => {
    const { cluster, a, b, c, d, e, rewritten } = await start();
    c.crash();
    await cluster.put(a, "k10", "new");
    await reconfigure(a, [a, b, c, d, e]);
    for (const name of down) cluster.node(name).crash();
    await c.restart();
    await cluster.until("c is repaired", async () => {
      const store = createMemoryStore(c.disk.clone());
      await store.open();
      const [register] = await store.get(["k10"]);
      return register?.value !== undefined && decodeEnvelope(register.value).version === 2;
    });
    expect([...rewritten]).toEqual(expected);
  });
});

it("a change aborts if its rounds never reach the added member", async () => {
  const { cluster, a, b, c, d } = await start(withoutRepair);
  b.crash();
  await cluster.put(a, "k10", "new");
  c.crash();
  await b.restart();
  cluster.network.filter((frame, _, to) => {
    // The heartbeats in the same frames must arrive, or d would take over the change.
    const messages = frame.messages.filter(({ body }) => to !== d.address || body.kind !== "accept");
    Object.assign(frame, { messages });
    return "deliver";
  });
  const change = changeMembersTo(a, toTargets([a, b, d]), {}, cluster.now() + 30_000);
  await expect(change).rejects.toThrow("no key on which the voters disagree could be written to d");
});
