import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type BulkCopyFixture, pageOfKeys, startBulkCopy } from "./running-reconfiguration.test-support.ts";

describe("the Paxos rounds that copy keys to a new member", () => {
  it("start only while this node is in the joint epoch, because they need the joint quorum", async () => {
    const change = await startBulkCopy({ retryMs: 50 });
    change.listened("scan")[0]?.respond({ kind: "scanned", page: pageOfKeys(["k"], true) });
    await change.clock.settle();
    const [copy] = change.listened("fill");
    change.epoch = 3;
    // A key that the new member rejects needs an identity round.
    copy?.respond({ kind: "filled", refused: ["k"] });
    await change.clock.advance(200);
    expect(change.rounds).toEqual([]);
    change.epoch = 2;
    await change.clock.advance(200);
    expect(change.rounds).toEqual(["k"]);
    change.run.stop();
  });
});

describe("the scans that copy data from a busy store to a new member", () => {
  it("are delayed, use smaller pages, and bypass the store's cache", async () => {
    const change = await startBulkCopy({ retryMs: 50 });
    const pendingScan = () => change.listened("scan")[0];
    const respondWithPage = async (key: string, tookMs: number): Promise<number> => {
      await change.clock.advance(tookMs);
      pendingScan()?.respond({ kind: "scanned", page: pageOfKeys([key], false) });
      await change.clock.settle();
      const body = pendingScan()?.body;
      return body?.kind === "scan" && body.isPassing === true ? (body.entriesMax ?? 0) : 0;
    };
    const first = await respondWithPage("k0", 1);
    const longer = await respondWithPage("k1", 1);
    expect(longer).toBeGreaterThan(first);
    expect(await respondWithPage("k2", 20)).toBe(0);
    await change.clock.advance(20);
    const [next] = change.listened("scan");
    expect(next?.body.kind === "scan" && next.body.entriesMax).toBeLessThan(longer);
    change.run.stop();
  });
});

describe("batches of registers copied to a new member over a slow link", () => {
  const fills = 4;
  let change: BulkCopyFixture;

  /** Sends four batches to the new member, which responds to heartbeats but is slow to acknowledge. */
  beforeEach(async () => {
    change = await startBulkCopy({ retryMs: 50, reachMs: 1_000 });
    for (let batch = 0; batch < fills; batch++) {
      change.listened("scan")[0]?.respond({ kind: "scanned", page: pageOfKeys([`k${batch}`], false) });
      await change.clock.advance(1);
    }
  });
  afterEach(() => change.run.stop());

  async function advanceWithHeartbeats(ms: number): Promise<void> {
    for (let passedMs = 0; passedMs < ms; passedMs += 500) {
      for (const { respond } of change.listened("announce")) respond({ kind: "announced" });
      await change.clock.advance(500);
    }
  }

  const pendingCopiesOf = (key: string) =>
    change.listened("fill").filter(({ body }) => body.kind === "fill" && body.copies.keys.includes(key));

  it("are not sent again while the member has answered no later request, because they may still be queued (R54)", async () => {
    await change.clock.advance(900);
    expect(change.askedTotal("fill")).toBe(fills);
  });

  it("accept a late acknowledgement of their first attempt after several retries", async () => {
    const firsts = change.listened("fill");
    await advanceWithHeartbeats(5_000);
    expect(change.askedTotal("fill")).toBeGreaterThan(4 * fills);
    for (const first of firsts) first.respond({ kind: "filled", refused: [] });
    await change.clock.settle();
    expect(change.run.progress.keysDone).toBe(fills);
  });

  it("cancel their other attempts once one is acknowledged", async () => {
    await advanceWithHeartbeats(3_000);
    expect(pendingCopiesOf("k1").length).toBeGreaterThan(1);
    pendingCopiesOf("k1").at(-1)?.respond({ kind: "filled", refused: [] });
    await change.clock.settle();
    expect(pendingCopiesOf("k1")).toEqual([]);
    expect(pendingCopiesOf("k0").length).toBeGreaterThan(1);
  });

  it("keep a bounded number of attempts outstanding, however long they are retried", async () => {
    await advanceWithHeartbeats(120_000);
    expect(change.askedTotal("fill")).toBeGreaterThan(100);
    expect(change.listened("fill").length).toBeLessThanOrEqual(8 * fills);
  });
});
