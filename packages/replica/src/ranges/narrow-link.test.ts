import { mapConcurrently } from "@quorate/primitives";
import { expect, it, onTestFinished } from "vitest";
import type { SnapshotQuery } from "../api/listing.ts";
import { defaultReplicaLimits } from "../default-limits.ts";
import { withPrefix } from "../encoding/keys.ts";
import { isStoredOn } from "../repair/repair.test-support.ts";
import { type TestNode, reconfigure } from "../test-support/cluster.test-support.ts";
import { Links } from "../test-support/links.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { recordWatch } from "../watch/watching.test-support.ts";

/** The voter c misses some keys, and then b dies, so that every vote needs the link between a and c. */
const shapes = {
  "a few scattered keys": { count: 500, valueBytes: 2_000, isMissed: (index: number) => index % 50 === 25 },
  "a run of large values": { count: 60, valueBytes: 20_000, isMissed: (index: number) => index >= 10 && index < 50 },
};

interface Scene {
  readonly cluster: VirtualCluster;
  readonly keys: readonly string[];
  readonly missed: readonly string[];
}

/** Each job fails unless it has found every key. */
const jobs = {
  async backup({ cluster, keys }: Scene, { replica }: TestNode) {
    const snapshot = await replica.cut(cluster.now() + 20_000);
    const found = (await Array.fromAsync(snapshot.pages())).flat().map(({ key }) => key);
    await snapshot.close();
    expect(found.filter((key) => key.startsWith("k"))).toEqual(keys);
  },
  async list({ cluster, keys }: Scene, { replica }: TestNode) {
    const found: string[] = [];
    for (let before: SnapshotQuery["before"]; ;) {
      const query = { ...withPrefix("k"), entriesMax: 1_000, bytesMax: 1_000_000, before };
      const { entries, next, mark } = await replica.snapshot(query, cluster.now() + 5_000);
      found.push(...entries.map(({ key }) => key));
      if (next === undefined || mark === undefined) return expect(found).toEqual(keys);
      before = { next, mark };
    }
  },
  async watch({ cluster, keys }: Scene, node: TestNode) {
    const { eventLog, state } = recordWatch(node, "k");
    await cluster.until("the watch has all values", () => eventLog.includes("synced"));
    expect([...state.keys()].toSorted()).toEqual(keys);
  },
  async repair({ cluster, missed }: Scene) {
    for (const key of missed) await cluster.until(`the repair of ${key}`, () => isStoredOn(cluster.node("c"), key));
  },
  async replacement({ cluster, keys }: Scene, node: TestNode) {
    const d = await cluster.add("d");
    await reconfigure(node, [cluster.node("a"), cluster.node("c"), d]);
    expect(d.replica.status().registers).toBeGreaterThanOrEqual(keys.length);
  },
};

/**
 * `copies` bounds how often a missed value may cross the link, beside a tenth of the data for a backup's search and the
 * copy for a new member. With b down, c can take a new key only in a round (M13), which carries its value twice. Rounds
 * at a also compete with those of c's repair.
 */
const rows = [
  { names: ["repair"], at: "c", copies: 2.5 },
  { names: ["backup"], at: "a", copies: 1 },
  { names: ["backup"], at: "c", copies: 1.5 },
  { names: ["list"], at: "a", copies: 4 },
  { names: ["list"], at: "c", copies: 3.5 },
  { names: ["watch"], at: "a", copies: 6 },
  { names: ["watch"], at: "c", copies: 3.5 },
  { names: ["replacement"], at: "a", copies: 1.5 },
  { names: ["backup", "list", "watch", "repair", "replacement"], at: "a", copies: 5 },
  { names: ["backup", "list", "watch", "repair", "replacement"], at: "c", copies: 6 },
] as const;

const cases = Object.entries(shapes).flatMap(([shape, data]) => rows.map((row) => ({ shape, ...data, ...row })));
const titled = cases.map((row) => [row.names.join(" and "), row.at, row.shape, row] as const);

it.each(titled)("R54: %s at %s, at 1 Mbit/s and with a voter that lacks %s", async (_, __, ___, row) => {
  const { count, valueBytes, isMissed, names, at, copies } = row;
  const links = new Links();
  const options = { limits: defaultReplicaLimits, transport: links.transport };
  const cluster = await startVirtualCluster(["a", "b", "c"], 1, options);
  onTestFinished(() => cluster.close());
  const [a, c] = [cluster.node("a"), cluster.node("c")];
  const keys = Array.from({ length: count }, (_, index) => `k${String(index).padStart(4, "0")}`);
  const missed = keys.filter((_, index) => isMissed(index));
  const putAll = (some: Iterable<string>) =>
    mapConcurrently(some, 50, (key) => cluster.put(a, key, "v".repeat(valueBytes)));
  await putAll(new Set(keys).difference(new Set(missed)));
  await cluster.pause(10);
  c.crash();
  await putAll(missed);
  await c.restart();
  // A restarted voter does not vote until the others have confirmed that its disk is current (R19).
  await cluster.pause(100);
  cluster.node("b").crash();
  Object.assign(links, { bytesPerMs: 125, roundTripMs: 20, sentBytes: 0, down: "b" });

  const work = Promise.all(names.map((name) => jobs[name]({ cluster, keys, missed }, cluster.node(at))));
  let isOver = false;
  void Promise.allSettled([work]).then(() => (isOver = true));
  for (let index = 0; !isOver; index++) {
    await cluster.put(a, `a${index}`, "v");
    await cluster.pause(100);
  }
  await work;

  const storedBytes = count * valueBytes;
  const askedBytes = names.some((name) => name === "replacement") ? storedBytes : 0;
  expect(links.sentBytes).toBeLessThan(copies * missed.length * valueBytes + askedBytes + 0.1 * storedBytes);
});
