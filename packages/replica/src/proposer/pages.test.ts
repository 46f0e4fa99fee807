import { type ProposerId, zeroBallot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ResponseBody } from "../api/frame.ts";
import { type ScriptedMember, type Sent, startScriptedMember } from "../test-support/scripted.test-support.ts";

const keys = ["x", "y", "z"];
const promised: ResponseBody = { kind: "promised", accepted: zeroBallot, value: undefined, floor: zeroBallot };
const accepted: ResponseBody = { kind: "accepted", nextPromised: true };
const absent: ResponseBody = { kind: "observed", accepted: zeroBallot, value: undefined };

let node: ScriptedMember;
/** How each operation has ended so far, by key. */
let ends: Record<string, string>;

beforeEach(async () => {
  node = await startScriptedMember();
  ends = {};
});
afterEach(() => node.replica.close());

function track(key: string, operation: Promise<unknown>): void {
  operation.then(
    () => (ends[key] = "done"),
    (error: { outcome: string }) => (ends[key] = error.outcome),
  );
}

function write(key: string): void {
  const change = () => ({ kind: "write", payload: Uint8Array.of(1), output: undefined }) as const;
  track(key, node.replica.change(key, change, node.clock.now() + 10_000));
}

const keyOf = ({ request: { body } }: Sent): string => ("key" in body ? body.key : "");
const sentToB = (requests: readonly Sent[]) =>
  requests.filter((sent) => sent.frame.to === node.b.store && keys.includes(keyOf(sent)));

/** Writes all keys in one tick, and returns their accepts for b. */
async function proposeAll(): Promise<readonly Sent[]> {
  keys.forEach(write);
  for (const prepare of sentToB(await node.take("prepare"))) node.respond(prepare, promised);
  return sentToB(await node.take("accept"));
}

describe("the keys of a page", () => {
  it("travel in one frame, with consecutive attempts", async () => {
    const accepts = await proposeAll();
    expect(new Set(accepts.map(({ frame }) => frame)).size).toBe(1);
    const first = accepts[0]?.request.attempt ?? 0;
    expect(accepts.map(({ request }) => request.attempt - first)).toEqual([0, 1, 2]);
  });

  it("each complete with their own replies, and the others are retried", async () => {
    const [x, y] = await proposeAll();
    const highest = { epoch: node.last.configuration.epoch, counter: 1_000, proposer: "other" as ProposerId };
    node.respond(y, accepted);
    node.respond(x, { kind: "conflict", highest });
    await node.clock.settle();
    expect(ends).toEqual({ y: "done" });
    // A conflict shortens only the timeout of its key.
    await node.clock.advance(50);
    expect(sentToB(await node.take("prepare")).map(keyOf)).toContain("x");
    expect(ends).toEqual({ y: "done" });
  });

  it("wait for the whole timeout although another has been refused", async () => {
    const [x, , z] = await proposeAll();
    node.respond(x, { kind: "refused", why: "not-voting", detail: "" });
    await node.clock.advance(200);
    node.respond(z, accepted);
    await node.clock.settle();
    expect(ends).toEqual({ z: "done" });
  });

  it("are read until their own deadlines", async () => {
    // The first read selects the fastest quorum, and has a phase to itself.
    for (const [key, timeoutMs] of Object.entries({ first: 10_000, z: 10_000, y: 40 }))
      track(key, node.replica.read(key, node.clock.now() + timeoutMs));
    const [z] = sentToB(await node.take("read"));
    await node.clock.advance(100);
    node.respond(z, absent);
    await node.clock.settle();
    expect(ends).toEqual({ y: "not-applied", z: "done" });
  });
});
