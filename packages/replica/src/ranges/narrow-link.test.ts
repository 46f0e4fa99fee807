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

/**
 * The voter c misses some keys, and then b usually dies, so that every vote needs the link between a and c. With b down, c can
 * take a new key from a burst only in a round (M13). It can copy the new value of a key that it has.
 */
const scattered = { count: 500, valueBytes: 2_000, isMissed: (index: number) => index % 50 === 25 };
const run = { count: 60, valueBytes: 20_000, isMissed: (index: number) => index >= 10 && index < 50 };
const shapes = {
  "a few new keys": { ...scattered, isNew: true },
  "a few overwrites": { ...scattered, isNew: false },
  "a run of new large values": { ...run, isNew: true },
  "a run of large overwrites": { ...run, isNew: false },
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
    const isBehind = () =>
      cluster
        .node("c")
        .replica.status()
        .standings.find(({ node }) => node === "c")?.isBehind;
    await cluster.until("c has caught up", () => isBehind() === false);
    for (const key of missed) expect(await isStoredOn(cluster.node("c"), key)).toBe(true);
  },
  async replacement({ cluster, keys }: Scene, node: TestNode) {
    const d = await cluster.add("d");
    await reconfigure(node, [cluster.node("a"), cluster.node("c"), d]);
    expect(d.replica.status().registers).toBeGreaterThanOrEqual(keys.length);
  },
};

const together = ["backup", "list", "watch", "repair", "replacement"] as const;
const rows = [
  { names: ["repair"], at: "c" },
  ...[["backup"] as const, ["list"] as const, ["watch"] as const, ["replacement"] as const, together].flatMap((names) =>
    ["a", "c"].map((at) => ({ names, at })),
  ),
] as readonly { readonly names: readonly (keyof typeof jobs)[]; readonly at: string }[];

/** A backup and a replacement begin three epochs, each of which may end the rounds in a narrow link's window. */
const abandonedBytes = 3 * 32 * 1024;

const cases = Object.entries(shapes).flatMap(([shape, data]) => rows.map((row) => ({ shape, ...data, ...row })));
const titled = cases.map((row) => [row.names.join(" and "), row.at, row.shape, row] as const);

/** Runs the jobs beside small puts, and returns the bytes of values that each direction of each link has carried. */
async function runJobs(row: (typeof cases)[number], down: "b" | undefined): Promise<ReadonlyMap<string, number>> {
  const { count, valueBytes, isMissed, isNew, names, at } = row;
  const links = new Links();
  const options = { limits: defaultReplicaLimits, transport: links.transport };
  const cluster = await startVirtualCluster(["a", "b", "c"], 1, options);
  onTestFinished(() => cluster.close());
  const [a, c] = [cluster.node("a"), cluster.node("c")];
  const keys = Array.from({ length: count }, (_, index) => `k${String(index).padStart(4, "0")}`);
  const missed = keys.filter((_, index) => isMissed(index));
  const putAll = (some: Iterable<string>) =>
    mapConcurrently(some, 50, (key) => cluster.put(a, key, "v".repeat(valueBytes)));
  await putAll(new Set(keys).difference(new Set(isNew ? missed : [])));
  await cluster.pause(10);
  c.crash();
  await putAll(missed);
  await c.restart();
  // A restarted voter does not vote until the others have confirmed that its disk is current (R19).
  await cluster.pause(100);
  if (down !== undefined) cluster.node(down).crash();
  Object.assign(links, { bytesPerMs: 125, roundTripMs: 20, down });
  links.largeBytesByLink.clear();

  const work = Promise.all(names.map((name) => jobs[name]({ cluster, keys, missed }, cluster.node(at))));
  let isOver = false;
  void Promise.allSettled([work]).then(() => (isOver = true));
  for (let index = 0; !isOver; index++) {
    await cluster.put(a, `a${index}`, "v");
    await cluster.pause(100);
  }
  await work;
  return links.largeBytesByLink;
}

function differingBytesOf({ count, valueBytes, isMissed }: (typeof cases)[number]): number {
  return Array.from({ length: count }).filter((_, index) => isMissed(index)).length * valueBytes;
}

const catchingUp = titled.filter(([job, at]) => at === "c" && ["repair", "list", "watch"].includes(job));

it.each(catchingUp)("R54: with all voters up, %s at %s moves %s only once", async (_, __, ___, row) => {
  const bytes = (await runJobs(row, undefined)).values().reduce((sum, each) => sum + each, 0);
  expect(bytes / differingBytesOf(row)).toSatisfy((ratio) => ratio >= 1 && ratio < 1.1);
});

it.each(titled)("R54: %s at %s, at 1 Mbit/s and with a voter that lacks %s", async (_, __, ___, row) => {
  const { count, valueBytes, isNew, names, at } = row;
  const bytesByLink = await runJobs(row, "b");
  // Each differing value may cross a link once in each direction, and "little more" is a tenth.
  const [storedBytes, differingBytes] = [count * valueBytes, differingBytesOf(row)];
  const onceBytes = 1.1 * differingBytes + (names.length > 1 ? abandonedBytes : 0);
  // Only a round sends anything back: the new value if c runs it, or else the old one in c's promise.
  const hasRoundTrip = isNew ? at === "c" : names.includes("replacement");
  const allowed: Record<string, number> & Record<"a c" | "c a", number> = {
    "a c": onceBytes,
    "c a": hasRoundTrip ? onceBytes : onceBytes - differingBytes,
  };
  // A backup reads the other store's version, and pays a sixteenth of the data for finding it.
  const inbound = at === "a" ? "c a" : "a c";
  if (names.includes("backup")) allowed[inbound] += differingBytes + storedBytes / 16;
  if (names.includes("replacement")) allowed[`${at} d`] = 1.1 * storedBytes;
  for (const [link, bytes] of bytesByLink) expect(bytes, link).toBeLessThan(allowed[link] ?? 0);
});
