import type { ConfigurationEntry } from "@quorate/membership";
import { type ProposerId, zeroBallot } from "@quorate/synod";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { buildChangeEntries, memberOf } from "../test-support/acceptor.test-support.ts";
import { testLimits } from "../test-support/cluster.test-support.ts";
import { createMemoryDisk } from "../memory/index.ts";
import {
  type Scripted,
  type ScriptedMember,
  startScriptedReplica,
  startScriptedMember,
} from "../test-support/scripted.test-support.ts";

let before: ScriptedMember;
let reopened: Scripted;
beforeEach(async () => {
  const disk = createMemoryDisk();
  before = await startScriptedMember({}, disk);
  await before.replica.close();
  reopened = await startScriptedReplica({}, disk);
});
afterEach(() => reopened.replica.close());

const read = { kind: "read", key: "k" } as const;
const observed = { kind: "observed", accepted: zeroBallot, value: undefined } as const;

/** Sends the restarted member a read in this configuration, and returns its responses. */
async function sendRead(link: ConfigurationEntry = before.last) {
  const responses = reopened.request(before.b, link, read);
  await reopened.clock.settle();
  return responses;
}

/** Returns the requests with which the restarted member checks the other members. */
const takeCheckRequests = () => reopened.take("read");

describe("a member that has just restarted (R19)", () => {
  it("does not vote until every other member has responded", async () => {
    const [toB, toC] = await takeCheckRequests();
    expect([toB?.frame.to, toC?.frame.to]).toEqual([before.b.store, before.c.store]);
    expect(await sendRead()).toMatchObject([{ kind: "refused", why: "not-voting" }]);
    reopened.respond(toB, observed);
    expect(await sendRead()).toMatchObject([{ kind: "refused", why: "not-voting" }]);
    reopened.respond(toC, observed);
    expect(await sendRead()).toMatchObject([{ kind: "observed" }]);
  });

  it("retries unresponsive members, and stops waiting for them after two round timeouts", async () => {
    const [toB] = await takeCheckRequests();
    reopened.respond(toB, observed);
    await reopened.clock.advance(testLimits.roundMs);
    expect(new Set((await takeCheckRequests()).map(({ frame }) => frame.to))).toEqual(new Set([before.c.store]));
    expect(await sendRead()).toMatchObject([{ kind: "refused", why: "not-voting" }]);
    await reopened.clock.advance(testLimits.roundMs + 100);
    expect(await sendRead()).toMatchObject([{ kind: "observed" }]);
  });

  it("counts a late response to an earlier attempt", async () => {
    const [toB, toC] = await takeCheckRequests();
    await reopened.clock.advance(500);
    expect(await takeCheckRequests()).not.toEqual([]);
    reopened.respond(toB, observed);
    reopened.respond(toC, observed);
    expect(await sendRead()).toMatchObject([{ kind: "observed" }]);
  });

  it("counts a member in a later epoch only after catching up with that epoch", async () => {
    const { joint, last } = buildChangeEntries(before.last, [reopened.self, before.b, before.c]);
    const links = [joint, last];
    const [toB, toC] = await takeCheckRequests();
    reopened.respond(toC, observed);
    const release = reopened.store.block("write");
    reopened.respond(toB, { kind: "refused", why: "stale", links });
    const early = reopened.request(before.c, last, read);
    await reopened.clock.settle();
    release();
    await reopened.clock.settle();
    expect(early).toMatchObject([{ kind: "refused", why: "not-voting" }]);
    const again = await takeCheckRequests();
    expect(again.map(({ frame }) => [frame.to, frame.epoch])).toEqual([[before.b.store, last.configuration.epoch]]);
    reopened.respond(again[0], observed);
    expect(await sendRead(last)).toMatchObject([{ kind: "observed" }]);
  });

  it("also waits for members added by an adopted configuration, but for no member twice", async () => {
    const d = memberOf("d");
    const { joint, last } = buildChangeEntries(before.last, [reopened.self, before.b, d]);
    await reopened.clock.advance(2 * testLimits.roundMs);
    expect(await sendRead()).toMatchObject([{ kind: "observed" }]);
    await takeCheckRequests();
    // Send both in one tick, to check that no vote is cast between the adoption and the request to the new member.
    reopened.request(before.b, last, { kind: "adopt", links: [joint, last] });
    expect(await sendRead(last)).toMatchObject([{ kind: "refused", why: "not-voting" }]);
    const toD = (await takeCheckRequests()).find(({ frame }) => frame.to === d.store);
    reopened.respond(toD, observed);
    expect(await sendRead(last)).toMatchObject([{ kind: "observed" }]);
  });

  it("keeps voting when a member is added, once a member that timed out has returned", async () => {
    const [toB] = await takeCheckRequests();
    reopened.respond(toB, observed);
    await reopened.clock.advance(10 * testLimits.roundMs);
    await takeCheckRequests();
    await reopened.clock.advance(2 * testLimits.roundMs);
    const toC = (await takeCheckRequests()).filter(({ frame }) => frame.to === before.c.store);
    expect(toC).not.toEqual([]);
    for (const request of toC) reopened.respond(request, observed);
    const { joint, last } = buildChangeEntries(before.last, [reopened.self, before.b, memberOf("d")]);
    reopened.request(before.b, last, { kind: "adopt", links: [joint, last] });
    expect(await sendRead(last)).toMatchObject([{ kind: "observed" }]);
  });

  it("waits for an added member even if the last old member responds while the new configuration is being written", async () => {
    const { joint, last } = buildChangeEntries(before.last, [reopened.self, before.b, memberOf("d")]);
    const [toB, toC] = await takeCheckRequests();
    reopened.respond(toB, observed);
    const release = reopened.store.block("write");
    reopened.request(before.b, last, { kind: "adopt", links: [joint, last] });
    await reopened.clock.settle();
    reopened.respond(toC, observed);
    release();
    await reopened.clock.settle();
    expect(await sendRead(last)).toMatchObject([{ kind: "refused", why: "not-voting" }]);
  });

  it("waits at most two round timeouts for an added member that is down", async () => {
    const { joint, last } = buildChangeEntries(before.last, [reopened.self, before.b, memberOf("d")]);
    const [toB] = await takeCheckRequests();
    reopened.respond(toB, observed);
    reopened.request(before.b, last, { kind: "adopt", links: [joint, last] });
    await reopened.clock.settle();
    const early = reopened.request(before.b, last, read);
    await reopened.clock.advance(2 * testLimits.roundMs);
    expect(early).toMatchObject([{ kind: "refused", why: "not-voting" }]);
    expect(await sendRead(last)).toMatchObject([{ kind: "observed" }]);
  });

  it("never votes if another member has seen more durable writes than its disk holds", async () => {
    const { durableSequence } = reopened.replica.status();
    const [toB] = await takeCheckRequests();
    reopened.respond(toB, observed, {
      seen: [{ process: "an earlier process" as ProposerId, durable: durableSequence + 1 }],
    });
    await reopened.clock.advance(10 * testLimits.roundMs);
    expect(await sendRead()).toEqual([]);
    const lost = { kind: "fatal", error: { message: expect.stringContaining("lost durable data") } };
    expect(reopened.events.filter(({ kind }) => kind === "fatal")).toMatchObject([lost]);
  });
});
