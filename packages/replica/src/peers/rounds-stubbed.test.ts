import type { Member } from "@quorate/membership";
import { type ProposerId, type StoreId, quorumOf } from "@quorate/synod";
import { expect, it } from "vitest";
import { Ballots } from "../acceptor/ballots.ts";
import type { Exchange, OnResponse } from "./exchange.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { Peers } from "./peers.ts";
import type { QuorumContext } from "./phase.ts";
import { Phases } from "./phases.ts";

const roundMs = 300;
const store = "s" as StoreId;
const quorumContext: QuorumContext = {
  context: { cluster: "c", epoch: 1, configuration: "i" },
  members: [{ node: "n", store, address: "a" } as Member],
  quorum: quorumOf([store]),
  since: 1,
};

/** Creates a `Rounds` instance that sends its requests through the given function. */
function createPhases(request: Exchange["request"]) {
  const clock = createManualClock();
  const ballots = new Ballots("p" as ProposerId, 0, () => {});
  const peers = new Peers();
  const openPage: Exchange["openPage"] = (members, context, onResponse) => {
    let [cancel, isCancelled] = [(): void => {}, false];
    return {
      isExtensible: () => false,
      add: (body) => {
        cancel = request(members, context, body, (from, reply) => onResponse(from, reply, 0));
        if (isCancelled) cancel();
      },
      end: () => {
        isCancelled = true;
        cancel();
      },
    };
  };
  return {
    clock,
    peers,
    ballots,
    phases: new Phases({
      self: store,
      peers,
      exchange: { request, openPage, lastAttempt: 0 },
      ballots,
      clock,
      roundMs,
    }),
  };
}

it("timeouts of garbage collection phases do not lengthen the timeout of client phases", async () => {
  const { clock, ballots, phases } = createPhases(() => () => {});
  for (let time = 0; time < 50; time++) {
    const collecting = new Promise((resolve) => phases.collect(quorumContext, "k", ballots.draw(1), resolve));
    await clock.advance(roundMs);
    expect(await collecting).toEqual({ kind: "late" });
  }
  const preparing = phases.prepare(quorumContext, "k", ballots.draw(1));
  await clock.advance(roundMs);
  expect(await Promise.race([preparing, Promise.resolve("waits")])).toEqual({ kind: "late" });
});

it("a phase that ends while its request is still being sent leaves no pending request behind", async () => {
  let pendingRequests = 0;
  const { phases } = createPhases((_, __, ___, onAnswer) => {
    pendingRequests++;
    onAnswer(store, { kind: "refused", why: "not-voting", detail: "just opened" });
    return () => void pendingRequests--;
  });
  expect(await phases.read(quorumContext, "k", { deadline: 1_000, cached: undefined })).toEqual({ kind: "unsettled" });
  expect(pendingRequests).toBe(0);
});

it("a read reports no highest ballot unless a quorum has replied with a ballot", async () => {
  const stores = ["a", "b", "c"] as StoreId[];
  const accepted = { epoch: 1, counter: 5, proposer: "other" as ProposerId };
  const { phases } = createPhases((_, __, ___, onAnswer) => {
    onAnswer("b" as StoreId, { kind: "observed", accepted, value: Uint8Array.of(1) });
    for (const from of ["a", "c"]) onAnswer(from as StoreId, { kind: "refused", why: "not-voting", detail: "" });
    return () => {};
  });
  const reading = phases.read({ ...quorumContext, quorum: quorumOf(stores) }, "k", {
    deadline: 1_000,
    cached: undefined,
  });
  expect(await reading).toEqual({ kind: "unsettled" });
});

it.each([
  ["awaits the reply of a responsive third voter", 0, 2],
  ["leaves no request pending for a silent third voter", roundMs, 0],
])("a chosen conditional accept %s", async (_name, silentMs, pending) => {
  const [near, far] = ["near", "far"] as [StoreId, StoreId];
  let pendingRequests = 0;
  const { clock, ballots, peers, phases } = createPhases((members, _, __, onAnswer) => {
    pendingRequests++;
    clock.defer(() => onAnswer(members.at(0)!.store, { kind: "accepted", nextPromised: true }));
    return () => void pendingRequests--;
  });
  for (const each of [near, far]) peers.recordFrame(each, "other" as ProposerId, clock.now());
  await clock.advance(silentMs);
  const stores = [store, near, far];
  const members = stores.map((each) => ({ store: each }) as Member);
  const [base, values] = [ballots.draw(1), [Uint8Array.of(1)]];
  const accepting = phases.acceptAll(
    { ...quorumContext, members, quorum: quorumOf(stores) },
    { id: "t", keys: ["k"], ballots: [ballots.draw(1)], values, previous: values, next: ballots.draw(1) },
    { conditions: [{ base, needsMark: true }] },
  );
  expect(await clock.run(accepting)).toMatchObject({ kind: "won" });
  expect(pendingRequests).toBe(pending);
});

it("a phase that is lost before a quorum has replied does not lower the latency estimate", async () => {
  const far = "far" as StoreId;
  const both = { ...quorumContext, quorum: quorumOf([store, far]) };
  let respond: OnResponse = () => {};
  const { clock, ballots, phases } = createPhases((_, __, ___, onResponse) => {
    respond = onResponse;
    return () => {};
  });
  const accept = () => phases.accept(both, "k", { ballot: ballots.draw(1), value: Uint8Array.of(1), next: undefined });
  const won = accept();
  await clock.advance(100);
  for (const from of [store, far]) respond(from, { kind: "accepted", nextPromised: false });
  const lost = accept();
  respond(store, { kind: "conflict", highest: ballots.draw(1) });
  expect([await won, await lost, phases.latencyMs]).toMatchObject([{ kind: "won" }, { kind: "lost" }, 30]);
});
