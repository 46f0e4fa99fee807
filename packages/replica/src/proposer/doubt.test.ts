import { ballotBefore } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Change } from "../api/change.ts";
import { testLimits } from "../test-support/cluster.test-support.ts";
import type { Envelope } from "../content/envelope.ts";
import {
  type Driven,
  type Started,
  accepted,
  append,
  conflict,
  promised,
  proposalIn,
  rival,
  startDriven,
  written,
} from "./proposer.test-support.ts";

let node: Driven;
beforeEach(async () => {
  node = await startDriven();
});
afterEach(() => node.replica.close());

describe("R17: an operation in doubt", () => {
  /** Makes the round that carries "a" fail with conflicts, and resolves with the value it proposed. */
  async function lost(change: Started): Promise<Envelope> {
    await node.promise(promised());
    const [toB, toC] = await node.take("accept");
    for (const sent of [toB, toC]) node.answer(sent, conflict(50));
    await node.clock.advance(testLimits.backoffMaxMs);
    expect(change.result()).toBe("pending");
    return proposalIn(toB).envelope;
  }

  it("resolves with the result of the attempt that was applied, and is not applied again", async () => {
    const change = node.started("a");
    const attempt = await lost(change);
    await node.promise(promised(attempt));
    const [toB] = await node.take("accept");
    expect(proposalIn(toB).text).toBe("a");
    node.answer(toB, accepted());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "a", version: 1 });
  });

  it("is retried exactly once if it was certainly not applied", async () => {
    const change = node.started("a");
    await lost(change);
    await node.promise(promised(written("x", 60)));
    const [toB] = await node.take("accept");
    expect(proposalIn(toB).text).toBe("xa");
    node.answer(toB, accepted());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "xa", version: 2 });
  });

  it("fails with an unknown outcome, without another accept, if its entry may have been evicted", async () => {
    const change = node.started("a");
    await lost(change);
    const forgotten: Envelope = { ...written("x", 60), forgotten: rival(55) };
    await node.promise(promised(forgotten));
    expect(await node.take("accept")).toEqual([]);
    expect(change.result()).toMatchObject({ outcome: "unknown" });
  });

  it("is applied before all newer operations", async () => {
    const change = node.started("a");
    const newer = node.started("b");
    await lost(change);
    void node.started("c");
    await node.promise(promised());
    const [toB] = await node.take("accept");
    expect(proposalIn(toB).text).toBe("abc");
    expect(newer.result()).toBe("pending");
  });

  it("is applied before an older operation that has only been a no-op so far", async () => {
    const follow: Change<string> = (current) =>
      current === undefined ? { kind: "keep", output: "nothing" } : append("f")(current);
    const follower = node.replica.change("k", follow, node.clock.now() + 10_000);
    const change = node.started("a");
    await lost(change);
    await node.promise(promised(written("x", 60)));
    const [toB] = await node.take("accept");
    expect(proposalIn(toB).text).toBe("xaf");
    node.answer(toB, accepted());
    expect(await follower).toMatchObject({ output: "xaf" });
  });

  it("has an unknown outcome if entries up to its own ballot may have been evicted", async () => {
    const change = node.started("a");
    const attempt = await lost(change);
    await node.promise(promised({ ...written("x", 60), forgotten: attempt.ballot }));
    await node.clock.settle();
    expect(change.result()).toMatchObject({ outcome: "unknown" });
  });

  it("has a lower-bound ballot below that of its first attempt", async () => {
    const change = node.started("a");
    const attempt = await lost(change);
    const birth = ballotBefore(attempt.ballot);
    // An entry that was evicted at the lower bound itself cannot belong to this operation.
    await node.promise(promised({ ...written("x", 60), forgotten: birth }));
    expect(proposalIn((await node.take("accept"))[0]).text).toBe("xa");
  });
});
