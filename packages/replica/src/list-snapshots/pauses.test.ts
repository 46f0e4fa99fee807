import { describe, expect, it } from "vitest";
import type { TestNode } from "../test-support/cluster.test-support.ts";
import { type Lists, type Sent, compared, isAcceptOf, startLists, totalOf } from "./lists.test-support.ts";

/** Keeps overlapping transfers in flight on these nodes. Returns a function that stops them, and counts them. */
function keepBusy(
  { transfer, pause }: Lists,
  nodes: readonly TestNode[],
  keys: readonly string[],
): () => Promise<number> {
  let [isRunning, count] = [true, 0];
  const writers = Array.from({ length: keys.length / 2 }, async (_, at) => {
    await pause(at);
    for (; isRunning; count++) await transfer(nodes.at(at % nodes.length)!, keys.at(2 * at)!, keys.at(2 * at + 1)!);
  });
  return async () => {
    isRunning = false;
    await Promise.all(writers);
    return count;
  };
}

const isNotice = ({ body }: Sent) => body.kind === "pause" && body.ttlMs > 0;

/** Starts a list at a whose view is never confirmed, and resolves when b has paused. */
async function startPaused(): Promise<Lists> {
  const lists = await startLists("abc", { limits: { roundMs: 4_000 } });
  const { script, a, list, fill, until, pause } = lists;
  await fill(1, "old");
  const isScanned = () => script.sent.some(({ body }) => body.kind === "scanned");
  script.sent.length = 0;
  script.drops = ({ body }) => body.kind === "told" && isScanned();
  void list(a, compared).catch(() => {});
  await until("the pause begins", () => script.sent.some(isNotice));
  await pause(2);
  return lists;
}

async function measure({ now }: Lists, run: () => Promise<unknown>): Promise<number> {
  const startedAtMs = now();
  await run();
  return now() - startedAtMs;
}

describe("a pause", () => {
  it("lets a list finish on a range that is never quiet (L6)", async () => {
    const lists = await startLists();
    lists.script.oneWayMs = () => 5;
    const stop = keepBusy(lists, lists.nodes, await lists.fill(40, "10"));
    await lists.pause(100);
    expect(totalOf(await lists.list(lists.a, { entriesMax: 10 }))).toBe(400);
    await stop();
  });

  it("reaches a voter that the list's node cannot reach (L7)", async () => {
    const lists = await startLists();
    const keys = await lists.fill(40, "10");
    lists.script.oneWayMs = () => 5;
    lists.script.drops = ({ way }) => way === "ac" || way === "ca";
    const stop = keepBusy(lists, [lists.c], keys);
    await lists.pause(100);
    expect(totalOf(await lists.list(lists.a))).toBe(400);
    expect(lists.script.sent.filter(isNotice).map(({ way }) => way)).toContain("bc");
    await stop();
  });

  it("leaves writers most of their throughput beside continuous lists (L7)", async () => {
    const lists = await startLists();
    lists.script.oneWayMs = () => 5;
    const keys = await lists.fill(24, "10");
    const countTransfers = async (meanwhile: () => Promise<unknown>) => {
      const stop = keepBusy(lists, lists.nodes, keys);
      for (const endMs = lists.now() + 1_000; lists.now() < endMs;) await meanwhile();
      return await stop();
    };
    const alone = await countTransfers(() => lists.pause(10));
    expect((await countTransfers(() => lists.list(lists.a))) / alone).toBeGreaterThan(0.7);
  });

  it("is followed by a rest of three times its duration (L7)", async () => {
    const { script, b, put, now, until } = await startPaused();
    const startedAtMs = now();
    await put(b, "k/0000", "new");
    const pausedMs = now() - startedAtMs;
    script.sent.length = 0;
    await until("the next pause begins", () => script.sent.some(isNotice));
    expect((now() - startedAtMs) / pausedMs).toBeGreaterThan(3.5);
  });

  it("delays writes to its range in their order, but neither reads nor other writes (L6)", async () => {
    const lists = await startPaused();
    const { b, put, get } = lists;
    const writing = measure(lists, () => Promise.all([put(b, "k/0000", "first"), put(b, "k/0000", "second")]));
    expect(await measure(lists, () => Promise.all([put(b, "l", ""), get(b, "k/0000")]))).toBeLessThan(10);
    expect(await writing).toBeGreaterThan(200);
    expect(await get(b, "k/0000")).toBe("second");
  });

  it("ends at its limit (L7)", async () => {
    const lists = await startPaused();
    expect(await measure(lists, () => lists.put(lists.b, "k/0000", "new"))).toBeLessThan(300);
  });

  it("expires if its node dies (L7)", async () => {
    const lists = await startPaused();
    lists.script.drops = ({ way }) => way.includes("a");
    expect(await measure(lists, () => lists.put(lists.b, "k/0000", "new"))).toBeLessThan(50);
  });

  it("lets a write pass that would otherwise miss its deadline (L7)", async () => {
    const { b, change } = await startPaused();
    await expect(change(b, "k/0000", () => ({ kind: "delete", output: "done" }), 40)).resolves.toMatchObject({
      output: "done",
    });
  });

  it("does not last while a copy waits for a lost message (L7)", async () => {
    const lists = await startLists("abc", { limits: { roundMs: 1_000 } });
    const { script, a, b, c, list, fill, put, pause } = lists;
    await fill(2, "old");
    script.drops = (sent) => (isAcceptOf(sent, "k/0000") && sent.way !== "cb") || sent.body.kind === "fetched";
    await put(c, "k/0000", "new");
    const listing = list(a);
    let slowestMs = 0;
    for (let writes = 0; writes < 20; writes++, await pause(10))
      slowestMs = Math.max(slowestMs, await measure(lists, () => put(b, "k/0001", "old")));
    script.drops = () => false;
    expect([await listing, slowestMs]).toEqual([["0000=new", "0001=old"], expect.toSatisfy((ms) => ms < 60)]);
  });

  it("does not last while a store of the quorum is silent (L7)", async () => {
    const lists = await startLists("abc", { limits: { roundMs: 1_000 } });
    const { script, a, c, list, fill, put, pause } = lists;
    await fill(2, "old");
    script.oneWayMs = (way) => (way.includes("c") ? 3 : 1);
    script.drops = ({ way, body }) => way === "ba" && ["observed", "confirmed"].includes(body.kind);
    script.holds = (sent) => isAcceptOf(sent, "k/0000") && sent.way.endsWith("b");
    await put(a, "k/0000", "new");
    const listing = list(a, compared);
    let slowestMs = 0;
    for (let writes = 0; writes < 20; writes++, await pause(10))
      slowestMs = Math.max(slowestMs, await measure(lists, () => put(c, "k/0001", "old")));
    expect([await listing, slowestMs]).toEqual([["0000=new", "0001=old"], expect.toSatisfy((ms) => ms < 60)]);
  });
});
