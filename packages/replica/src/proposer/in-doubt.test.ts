import { ballotBefore } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Change } from "../api/change.ts";
import { testLimits } from "../test-support/cluster.test-support.ts";
import type { Envelope } from "../encoding/envelope.ts";
import {
  type ScriptedProposer,
  type PendingAppend,
  acceptedReply,
  append,
  conflictReply,
  promisedReply,
  proposalOf,
  rivalBallot,
  startScriptedProposer,
  rivalEnvelope,
} from "./proposer.test-support.ts";

let node: ScriptedProposer;
beforeEach(async () => {
  node = await startScriptedProposer();
});
afterEach(() => node.replica.close());

describe("R17: an operation whose accept round failed, and which may have been applied", () => {
  /** Makes the round that carries "a" fail with conflicts, and resolves with the value it proposed. */
  async function loseRound(change: PendingAppend): Promise<Envelope> {
    await node.promise(promisedReply());
    const [toB, toC] = await node.take("accept");
    for (const sent of [toB, toC]) node.respond(sent, conflictReply(50));
    await node.clock.advance(testLimits.backoffMaxMs);
    expect(change.result()).toBe("pending");
    return proposalOf(toB).envelope;
  }

  it("resolves with the result of the attempt that was applied, and is not applied again", async () => {
    const change = node.startAppend("a");
    const attempt = await loseRound(change);
    await node.promise(promisedReply(attempt));
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("a");
    node.respond(toB, acceptedReply());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "a", version: 1 });
  });

  it("is retried exactly once if it was certainly not applied", async () => {
    const change = node.startAppend("a");
    await loseRound(change);
    await node.promise(promisedReply(rivalEnvelope("x", 60)));
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("xa");
    node.respond(toB, acceptedReply());
    await node.clock.settle();
    expect(change.result()).toMatchObject({ output: "xa", version: 2 });
  });

  it("fails with an unknown outcome, without another accept, if its deduplication entry may have been evicted", async () => {
    const change = node.startAppend("a");
    await loseRound(change);
    const forgotten: Envelope = { ...rivalEnvelope("x", 60), forgotten: rivalBallot(55) };
    await node.promise(promisedReply(forgotten));
    expect(await node.take("accept")).toEqual([]);
    expect(change.result()).toMatchObject({ outcome: "unknown" });
  });

  it("is applied before all newer operations", async () => {
    const change = node.startAppend("a");
    const newer = node.startAppend("b");
    await loseRound(change);
    void node.startAppend("c");
    await node.promise(promisedReply());
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("abc");
    expect(newer.result()).toBe("pending");
  });

  it("is applied before an older operation that has only been a no-op so far", async () => {
    const appendIfPresent: Change<string> = (current) =>
      current === undefined ? { kind: "keep", output: "nothing" } : append("f")(current);
    const follower = node.replica.change("k", appendIfPresent, node.clock.now() + 10_000);
    const change = node.startAppend("a");
    await loseRound(change);
    await node.promise(promisedReply(rivalEnvelope("x", 60)));
    const [toB] = await node.take("accept");
    expect(proposalOf(toB).text).toBe("xaf");
    node.respond(toB, acceptedReply());
    expect(await follower).toMatchObject({ output: "xaf" });
  });

  it("has an unknown outcome if deduplication entries up to its own ballot may have been evicted", async () => {
    const change = node.startAppend("a");
    const attempt = await loseRound(change);
    await node.promise(promisedReply({ ...rivalEnvelope("x", 60), forgotten: attempt.ballot }));
    await node.clock.settle();
    expect(change.result()).toMatchObject({ outcome: "unknown" });
  });

  it("has a lower-bound ballot below that of its first attempt", async () => {
    const change = node.startAppend("a");
    const attempt = await loseRound(change);
    const birth = ballotBefore(attempt.ballot);
    // An entry that was evicted at the lower bound itself cannot belong to this operation.
    await node.promise(promisedReply({ ...rivalEnvelope("x", 60), forgotten: birth }));
    expect(proposalOf((await node.take("accept"))[0]).text).toBe("xa");
  });
});
