import { createRandom } from "@quorate/primitives";
import { describe, expect, it } from "vitest";
import { defaultReplicaLimits } from "../default-limits.ts";
import { type Lists, compared, isAcceptOf, startLists, totalOf } from "./lists.test-support.ts";

/** The round trips between the voters, in milliseconds. The last voter serves the lists. */
const topologies = {
  "a near pair": { ab: 22, ac: 169, bc: 189 },
  "three regions": { ab: 70, ac: 140, bc: 150 },
  "equal distances": { ab: 100, ac: 100, bc: 100 },
  "five voters": { ab: 22, ac: 60, ad: 70, bc: 50, bd: 64, cd: 20, ae: 169, be: 189, ce: 140, de: 150 },
} satisfies Record<string, Record<string, number>>;

interface Load {
  /** One letter for each writer, which names its node. */
  readonly writers: string;
  readonly keys?: number;
  readonly transactions?: boolean;
  /** The time between two lists. */
  readonly idleMs?: number;
}

async function startDistant(trips: Record<string, number>, keyCount: number) {
  const names = [...new Set(Object.keys(trips).join(""))].toSorted();
  const lists = await startLists(names.join(""), {
    limits: { ...defaultReplicaLimits, conditionalAcceptsAboveMs: 10 },
  });
  const keys = await lists.fill(keyCount, "10");
  lists.script.oneWayMs = (way) => (trips[way.split("").toSorted().join("")] ?? 0) / 2;
  // The nodes remember their earlier distances for a while.
  await lists.pause(25_000);
  const reader = names.at(-1)!;
  const distances = Object.entries(trips).flatMap(([way, ms]) => (way.includes(reader) ? [ms] : []));
  const tripMs = distances.toSorted((a, b) => a - b)[(names.length - 3) / 2]!;
  return { lists, keys, reader: lists.node(reader), tripMs };
}

function keepWriting(lists: Lists, keys: readonly string[], { writers, transactions = false }: Load) {
  const [random, state] = [createRandom(1), { writes: 0, isOver: false }];
  const running = writers.split("").map(async (name) => {
    const node = lists.node(name);
    for (await lists.pause(100 * random()); !state.isOver; state.writes++) {
      const at = Math.floor(random() * keys.length);
      await (transactions ? lists.transfer(node, keys.at(at)!, keys.at(at - 7)!) : lists.put(node, keys.at(at)!, "10"));
    }
  });
  return { state, stop: () => ((state.isOver = true), Promise.all(running)) };
}

/** Returns the average time of a list in round trips to the nearest quorum, and the writers' share of their throughput. */
async function measure(trips: Record<string, number>, load: Load) {
  const { lists, keys, reader, tripMs } = await startDistant(trips, load.keys ?? 50);
  const { state, stop } = keepWriting(lists, keys, load);
  await lists.pause(3_000);
  const rateDuring = async (run: () => Promise<unknown>): Promise<number> => {
    const [startMs, writes] = [lists.now(), state.writes];
    await run();
    return (state.writes - writes) / (lists.now() - startMs);
  };
  const alone = await rateDuring(() => lists.pause(3_000));
  const times: number[] = [];
  const beside = await rateDuring(async () => {
    while (times.length < (load.idleMs === undefined ? 20 : 3)) {
      const startMs = lists.now();
      expect(totalOf(await lists.list(reader, { entriesMax: 1_000 }))).toBe(10 * keys.length);
      times.push((lists.now() - startMs) / tripMs);
      await lists.pause(load.idleMs ?? 1);
    }
  });
  await stop();
  return { trips: times.reduce((sum, each) => sum + each) / times.length, share: beside / alone };
}

describe("a list of busy keys at a distant voter (L9)", () => {
  it.each<[keyof typeof topologies, Load]>([
    ["a near pair", { writers: "a" }],
    ["a near pair", { writers: "a", idleMs: 11_000 }],
    ["a near pair", { writers: "c" }],
    ["a near pair", { writers: "aaaa", transactions: true }],
    ["a near pair", { writers: "aa", keys: 2_500 }],
    ["a near pair", { writers: "abc" }],
    ["three regions", { writers: "aaaaaaaa" }],
    ["three regions", { writers: "abc", transactions: true }],
    ["equal distances", { writers: "a" }],
    ["equal distances", { writers: "abc" }],
    ["five voters", { writers: "a" }],
    ["five voters", { writers: "aaaa", keys: 2_500 }],
    ["five voters", { writers: "abc", transactions: true }],
    ["five voters", { writers: "abcde" }],
  ])("takes at most three round trips on average, with %s and %j", async (name, load) => {
    const { trips, share } = await measure(topologies[name], load);
    console.info(`${name}, ${JSON.stringify(load)}: ${trips.toFixed(2)} round trips, writers keep ${share.toFixed(2)}`);
    expect(trips).toBeLessThanOrEqual(3);
    expect(share).toBeGreaterThan(new Set(load.writers).size === 1 ? 0.9 : 0.7);
  });

  it("continues without a voter that dies, and is fast again after its return", async () => {
    const { lists, keys, reader, tripMs } = await startDistant(topologies["three regions"], 50);
    const { stop } = keepWriting(lists, keys, { writers: "a", transactions: true });
    const listFor = async (durationMs: number): Promise<number> => {
      let lastMs = 0;
      for (const endMs = lists.now() + durationMs; lists.now() < endMs;) {
        const startMs = lists.now();
        expect(totalOf(await lists.list(reader))).toBe(500);
        lastMs = lists.now() - startMs;
      }
      return lastMs / tripMs;
    };
    await listFor(2_000);
    lists.b.crash();
    await listFor(5_000);
    await lists.b.restart();
    expect(await listFor(40_000)).toBeLessThan(3);
    await stop();
  });
});

describe("a common state (L9)", () => {
  /** The voter a has just compared x, which b writes, and y, which c writes. */
  async function startCompared(): Promise<Lists> {
    const { lists } = await startDistant({ ab: 40, ac: 60, bc: 10 }, 0);
    await Promise.all([lists.put(lists.b, "k/x", "0"), lists.put(lists.c, "k/y", "0")]);
    await lists.pause(200);
    await lists.list(lists.a, compared);
    return lists;
  }

  it("includes the writes that ended before the call", async () => {
    const { a, c, list, put } = await startCompared();
    await put(c, "k/y", "1");
    expect(await list(a, compared)).toEqual(["x=0", "y=1"]);
  });

  it("is not one that only a quorum has passed through", async () => {
    const { script, a, b, c, list, put, pause } = await startCompared();
    script.holds = (sent) => isAcceptOf(sent) && sent.way !== "cb";
    const writing = put(b, "k/x", "1");
    await pause(2);
    const listing = list(a, compared);
    await pause(25);
    await put(c, "k/y", "1");
    script.release(({ way }) => way === "ba");
    await pause(25);
    script.holds = () => false;
    script.release();
    await writing;
    expect(await listing).toEqual(["x=1", "y=1"]);
  });
});
