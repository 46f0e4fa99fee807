import { zeroBallot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ResponseBody } from "../api/frame.ts";
import { tuning } from "../api/tuning.ts";
import { type ScriptedMember, type Sent, startScriptedMember } from "../test-support/scripted.test-support.ts";

const absent: ResponseBody = { kind: "observed", accepted: zeroBallot, value: undefined };
/** A tenth of the round timeout, the longest wait for the fastest quorum. */
const waitMsMax = 30;

let node: ScriptedMember;
beforeEach(async () => {
  node = await startScriptedMember();
});
afterEach(() => node.replica.close());

const takeReads = async (): Promise<readonly Sent[]> =>
  (await node.take("read")).filter(({ request: { body } }) => "key" in body && body.key === "k");
const storesOf = (requests: readonly Sent[]) => requests.map(({ frame }) => frame.to);
const startRead = () => node.replica.read("k", node.clock.now() + 10_000);

/** Runs a read to which only c replies, and returns the stores that were asked. */
async function readFromC(afterMs = 0): Promise<readonly string[]> {
  const reading = startRead();
  const requests = await takeReads();
  await node.clock.advance(afterMs);
  node.respond(
    requests.find(({ frame }) => frame.to === node.c.store),
    absent,
  );
  await reading;
  return storesOf(requests);
}

describe("reads from the fastest quorum", () => {
  it("ask the member that replied first, and all again after an interval", async () => {
    expect(await readFromC()).toEqual([node.b.store, node.c.store]);
    expect(await readFromC()).toEqual([node.c.store]);
    await node.clock.advance(tuning.refreshMs);
    expect(await readFromC()).toEqual([node.b.store, node.c.store]);
  });

  it("ask all members while the first reply is slow", async () => {
    await readFromC(tuning.nearMs + 1);
    expect(await readFromC()).toEqual([node.b.store, node.c.store]);
  });

  it.each([
    ["is silent", undefined, waitMsMax],
    ["refuses", { kind: "refused", why: "not-voting", detail: "" }, 0],
  ] as const)("ask the other members, without a round, if that member %s", async (_, refusal, waitMs) => {
    await readFromC();
    const reading = startRead();
    const [toC] = await takeReads();
    if (refusal !== undefined) node.respond(toC, refusal);
    await node.clock.advance(waitMs);
    const later = await takeReads();
    expect(storesOf(later)).toEqual([node.b.store]);
    node.respond(later[0], absent);
    expect(await reading).toBeUndefined();
    expect(await readFromC()).toEqual([node.b.store, node.c.store]);
  });

  it("count a late reply of that member, and ask no member twice (R54)", async () => {
    await readFromC();
    const reading = startRead();
    const [toC] = await takeReads();
    await node.clock.advance(5 * waitMsMax);
    expect(storesOf(await takeReads())).toEqual([node.b.store]);
    node.respond(toC, absent);
    expect(await reading).toBeUndefined();
  });

  it("ask nobody else once they have ended", async () => {
    await readFromC();
    await readFromC();
    await node.clock.advance(5 * waitMsMax);
    expect(await takeReads()).toEqual([]);
  });

  it("do not take the local reply for a quorum", async () => {
    await readFromC();
    let hasEnded = false;
    const reading = startRead().then(() => (hasEnded = true));
    const [toC] = await takeReads();
    expect(hasEnded).toBe(false);
    node.respond(toC, absent);
    expect(await reading).toBe(true);
  });
});
