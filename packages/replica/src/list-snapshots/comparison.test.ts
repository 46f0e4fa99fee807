import { describe, expect, it } from "vitest";
import { reconfigure } from "../test-support/cluster.test-support.ts";
import { type Lists, type Sent, compared, isAcceptOf, startLists, totalOf } from "./lists.test-support.ts";
import { UnsettledKeys } from "./unsettled-keys.ts";

const isBetweenAAndC = ({ way }: Sent) => way === "ac" || way === "ca";

/** The store a misses the writes of c, and learns of them late from b. A comparison at a has just served a list. */
async function startWithSlowReports(): Promise<Lists> {
  const lists = await startLists();
  await lists.fill(1, "old");
  lists.script.drops = isBetweenAAndC;
  lists.script.oneWayMs = (way) => (way === "ba" ? 60 : 1);
  await lists.put(lists.a, "warm", "");
  await lists.list(lists.a, compared);
  return lists;
}

describe("a comparison", () => {
  it("starts again if a notification is lost (L1)", async () => {
    const { script, a, c, list, put } = await startWithSlowReports();
    script.drops = (sent) => isBetweenAAndC(sent) || (sent.body.kind === "told" && sent.body.keys.length > 0);
    await put(c, "k/0000", "new");
    await put(c, "other", "");
    script.drops = isBetweenAAndC;
    expect(await list(a, compared)).toEqual(["0000=new"]);
  });

  it("does not continue on a renewed subscription after a gap (L1)", async () => {
    const { script, a, c, list, fill, put, pause } = await startLists("abc", { limits: { roundMs: 1_000 } });
    await fill(2, "old");
    script.drops = isBetweenAAndC;
    script.holds = ({ body }) => body.kind === "scanned";
    const listing = list(a, compared);
    await pause(20);
    script.drops = (sent) => isBetweenAAndC(sent) || sent.body.kind === "told";
    await put(c, "k/0000", "new");
    await pause(5);
    script.drops = isBetweenAAndC;
    await put(c, "k/0001", "newer");
    await pause(20);
    await put(c, "k/0001", "newest");
    script.holds = () => false;
    script.release();
    expect(await listing).toEqual(["0000=new", "0001=newest"]);
  });

  it("scans only after the stores have acknowledged the subscription (L1)", async () => {
    const { script, a, list, fill, pause } = await startLists();
    await fill(1, "old");
    script.holds = ({ body }) => body.kind === "follow";
    script.sent.length = 0;
    const listing = list(a, compared);
    await pause(100);
    expect(script.sent.filter(({ body }) => body.kind === "scan")).toEqual([]);
    script.holds = () => false;
    script.release();
    expect(await listing).toEqual(["0000=old"]);
  });

  it("rewrites the keys that its own store has missed (L2)", async () => {
    const { script, a, c, list, fill, put, remove } = await startLists();
    await fill(3, "old");
    script.drops = (sent) => sent.way === "ca" && isAcceptOf(sent);
    await Promise.all([put(c, "k/0000", "new"), remove(c, "k/0001"), put(c, "k/0003", "new")]);
    expect(await list(a)).toEqual(["0000=new", "0002=old", "0003=new"]);
  });

  it("returns a value that only its own store has accepted only once that is chosen (L2)", async () => {
    const { script, a, b, list, get, put, pause } = await startLists();
    script.drops = (sent) => isAcceptOf(sent);
    void put(a, "k/x", "unchosen").catch(() => {});
    await pause(10);
    a.crash();
    await a.restart();
    script.drops = ({ body }) => body.kind === "compare";
    const listed = await list(a);
    a.crash();
    expect(listed).toEqual([`x=${await get(b, "k/x")}`]);
  });

  it("does not trust a ballot that a quorum holds only as a copy (L2)", () => {
    const keys = new UnsettledKeys({ stores: 2, isTrusted: ({ epoch }) => epoch > 1, memory: { bytes: 0 } });
    const report = (epoch: number) =>
      keys.report("k", { epoch, counter: 1, proposer: "p" as never }, ["a", "b"] as never, 0);
    report(1);
    expect(keys.size).toBe(1);
    report(2);
    expect(keys.size).toBe(0);
  });

  it.each(["before", "during"])("waits for a transaction that locked its keys %s the comparison (L3)", async (when) => {
    const stalled = Promise.withResolvers<void>();
    const failpoint = async (name: string) =>
      void (name === "txn-decided" && (stalled.resolve(), await new Promise(() => {})));
    const { script, a, c, part, list, fill, put, transfer, pause } = await startLists("abc", {
      limits: { alwaysLocks: true },
      failpoint,
    });
    await fill(2, "10");
    script.holds = ({ body }) => body.kind === "scanned";
    const early = when === "during" ? part(a, { ...compared, entriesMax: 1 }) : undefined;
    await pause(10);
    void transfer(c, "k/0000", "k/0001").catch(() => {});
    await stalled.promise;
    await pause(10);
    script.holds = () => false;
    script.release();
    const first = await (early ?? part(a, { entriesMax: 1 }));
    await put(a, "k/0001", "later");
    expect(await list(a, { entriesMax: 1 }, first)).toEqual(["0000=9", "0001=11"]);
  });

  it("discards a view if a store reports an accept before its acknowledgement (L4)", async () => {
    const { a, c, list, put } = await startWithSlowReports();
    await put(c, "k/0000", "new");
    expect(await list(a, compared)).toEqual(["0000=new"]);
  });

  it("gives a list only a view that was fixed after its call (L4)", async () => {
    const { a, c, list, put, pause } = await startWithSlowReports();
    const earlier = list(a, compared);
    await pause(5);
    await put(c, "k/0000", "new");
    expect(await Promise.all([earlier, list(a, compared)])).toEqual([["0000=old"], ["0000=new"]]);
  });

  it("ends when garbage collection removes a tombstone that it has seen on only one store", async () => {
    const { script, a, list, fill, remove, until, pause } = await startLists();
    await fill(2, "old");
    script.holds = ({ body }) => body.kind === "collect";
    await remove(a, "k/0000");
    await until("a store has collected", () => script.sent.some(({ body }) => body.kind === "collect"));
    await pause(5);
    const listing = list(a, compared);
    await pause(5);
    script.release();
    expect(await listing).toEqual(["0001=old"]);
  });

  it.each<[string, (lists: Lists) => unknown]>([
    ["a voter dies", ({ b }) => b.crash()],
    ["a backup starts", ({ b, now }) => b.replica.cut(now() + 5_000).then((backup) => backup.close())],
    ["a voter is replaced", async (lists) => reconfigure(lists.a, [lists.a, lists.c, await lists.start("d")])],
  ])("finishes among transactions if %s meanwhile", async (_, disturb) => {
    const lists = await startLists();
    const { script, a, c, list, fill, transfer, pause } = lists;
    script.oneWayMs = (way) => (way.includes("b") ? 1 : 2);
    const keys = await fill(600, "10");
    let isRunning = true;
    const writing = (async () => {
      for (let at = 0; isRunning; at++) await transfer(c, keys.at(at % 300)!, keys.at(-1 - (at % 7))!);
    })();
    const listing = list(a);
    await pause(8);
    await disturb(lists);
    expect(totalOf(await listing)).toBe(6_000);
    isRunning = false;
    await writing;
  });

  it("returns empty parts while a long scan advances, and fails without a quorum", async () => {
    const { script, a, list, part, fill } = await startLists();
    await fill(2_000, "1");
    script.oneWayMs = () => 40;
    const first = await part(a);
    expect([first.entries, first.compared]).toEqual([[], expect.toSatisfy((count) => count > 0 && count < 2_000)]);
    expect(await list(a, {}, first)).toHaveLength(2_000);
    script.drops = () => true;
    await expect(list(a, compared)).rejects.toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
  });

  it("shares the subscription of a watch, which continues afterwards", async () => {
    const { a, b, list, fill, put } = await startLists();
    await fill(1, "old");
    const watch = a.replica.watch({ from: "w", end: "x" });
    await watch.next();
    await list(a, compared);
    await put(b, "w", "");
    expect(await watch.next()).toMatchObject([{ kind: "put", key: "w" }]);
  });
});

describe("a single scan (L5)", () => {
  it.each(["abc", "abcde"])("lists a quiet range of %s with the messages of a plain list", async (names) => {
    const { script, a, list, fill, now } = await startLists(names);
    await fill(50, "1");
    const countMessages = async (run: () => Promise<unknown>) => {
      script.sent.length = 0;
      await run();
      return script.sent.filter(({ body }) => ["scan", "follow", "pause"].includes(body.kind)).length;
    };
    await list(a);
    const plain = () => a.replica.list({ from: "k/", end: "k0", entriesMax: 100, bytesMax: 1e6 }, now() + 1_000);
    expect([await countMessages(() => list(a)), await countMessages(plain)]).toEqual([
      names.length - 1,
      names.length - 1,
    ]);
  });

  /** The value of x is in flight when the list begins. y is chosen first, and x only then, at the store `late`. */
  async function listAcrossTwoWrites(names: string, late: string, writer: string, unaware: string) {
    const lists = await startLists(names);
    const { script, a, list, put, pause } = lists;
    const [early, absent] = [names.slice(1, names.indexOf(late)), names.slice(names.indexOf(late) + 1)];
    script.drops = (sent) => {
      const to = sent.way.charAt(1);
      if (isAcceptOf(sent, "k/y")) return unaware.includes(to);
      return absent.includes(to) && (isAcceptOf(sent, "k/x") || sent.body.kind === "scan");
    };
    script.holds = (sent) =>
      !early.includes(sent.way.charAt(1)) && (isAcceptOf(sent, "k/x") || sent.body.kind === "scan");
    const writing = put(a, "k/x", "1");
    await pause(10);
    const listing = list(a);
    await pause(10);
    await put(lists.node(writer), "k/y", "1");
    script.release((sent) => isAcceptOf(sent));
    await writing;
    [script.holds, script.drops] = [() => false, () => false];
    script.release();
    return await listing;
  }

  it("is not enough if the local store accepts a value meanwhile", async () => {
    expect(await listAcrossTwoWrites("abc", "b", "c", "b")).toEqual(["x=1", "y=1"]);
  });

  it("is not enough for five voters, unless its values were chosen before it", async () => {
    expect(await listAcrossTwoWrites("abcde", "c", "d", "ac")).toEqual(["x=1", "y=1"]);
  });
});
