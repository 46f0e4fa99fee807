import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { testLimits } from "../test-support/cluster.test-support.ts";
import { type ScriptedProposer, promisedReply, rivalEnvelope, startScriptedProposer } from "./proposer.test-support.ts";
import { Proposer } from "./proposer.ts";

let node: ScriptedProposer;
let proposer: Proposer;

beforeEach(async () => {
  node = await startScriptedProposer();
  // Only repair asks for such a round, so the test takes the proposer from a call that it receives.
  const spy = vi.spyOn(Proposer.prototype, "checkOverload");
  void node.replica.change("other", () => ({ kind: "keep", output: 0 }), node.clock.now()).catch(() => {});
  proposer = spy.mock.contexts.at(0) as Proposer;
  spy.mockRestore();
  await node.clock.advance(1_000);
  await node.take("prepare");
});
afterEach(() => node.replica.close());

const startRepair = () => proposer.runIdentityRound("k", node.clock.now() + 10_000, true).catch(() => undefined);

describe("a round that needs all members to treat a key as absent (R29)", () => {
  it("needs only a majority if a write shares it", async () => {
    void startRepair();
    node.startAppend("a");
    const [toB] = await node.take("prepare");
    node.respond(toB, promisedReply());
    expect(await node.take("accept")).toHaveLength(2);
  });

  it("needs only a majority once it has made way for a transaction", async () => {
    let isDone = false;
    void startRepair().then(() => (isDone = true));
    await node.take("prepare");
    (await node.clock.run(proposer.claim(["k"])))?.release();
    const [toB] = await node.take("prepare");
    node.respond(toB, promisedReply());
    await node.clock.settle();
    expect(isDone).toBe(true);
  });

  it("waits longer than a round timeout for a promise, whose value may be large (R54)", async () => {
    void startRepair();
    const [toB, toC] = await node.take("prepare");
    node.respond(toB, promisedReply());
    await node.clock.advance(1.5 * testLimits.roundMs);
    node.respond(toC, promisedReply(rivalEnvelope("large", 1)));
    expect(await node.take("accept")).toHaveLength(2);
  });
});
