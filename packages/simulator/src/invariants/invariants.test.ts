import type { ConfigurationId, Link } from "@quorate/membership";
import { type StoreId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { bytesOf } from "../text.ts";
import { durableBeforeAnswer } from "./durable-before-answer.ts";
import { framesAreSound } from "./frames-are-sound.ts";
import { Bench, ballot, chainTo, register } from "./observations.test-support.ts";
import { oneCluster } from "./one-cluster.ts";
import { oneConfigurationPerEpoch } from "./one-configuration-per-epoch.ts";
import { oneValuePerBallot } from "./one-value-per-ballot.ts";
import { onlyMembersVote } from "./only-members-vote.ts";
import { promisesNeverFall } from "./promises-never-fall.ts";
import { revisionsGrow } from "./revisions-grow.ts";
import { votesInTheEpoch } from "./votes-in-the-epoch.ts";

describe("invariant: one value per ballot", () => {
  it("allows the same value on two disks and in a message, and reports a different value at that ballot", () => {
    const bench = new Bench(oneValuePerBallot());
    bench.write("a", { k: register(ballot(1, 5), ballot(1, 5), "one") });
    bench.write("b", { k: register(ballot(1, 6), ballot(1, 5), "one") });
    bench.send("a", {
      question: { kind: "accept", key: "k", ballot: ballot(1, 5), value: bytesOf("one"), next: undefined },
    });
    expect(bench.problems).toEqual([]);
    bench.write("c", { k: register(ballot(1, 5), ballot(1, 5), "two") });
    expect(bench.problems).toEqual(["ballot 1.5.p of k carries two values"]);
  });

  it("reports two accept requests with the same ballot and different values, even if neither is stored", () => {
    const bench = new Bench(oneValuePerBallot());
    for (const value of ["one", "two"]) {
      bench.send("a", {
        question: { kind: "accept", key: "k", ballot: ballot(1, 5), value: bytesOf(value), next: undefined },
      });
    }
    expect(bench.problems).toHaveLength(1);
  });
});

describe("invariant: one configuration per epoch", () => {
  const [first, joint, stable] = chainTo("a", "b");

  it("allows the same configuration history on a disk and in a message", () => {
    const bench = new Bench(oneConfigurationPerEpoch());
    bench.adopt("a", [first, joint]);
    bench.send("a", { question: { kind: "adopt", links: [joint, stable] } });
    expect(bench.problems).toEqual([]);
  });

  it("reports a second configuration for the same epoch", () => {
    const bench = new Bench(oneConfigurationPerEpoch());
    bench.adopt("a", [first, joint]);
    const other: Link = { ...joint, configuration: { ...joint.configuration, id: "other" as ConfigurationId } };
    bench.send("b", { question: { kind: "install", link: other } });
    expect(bench.problems).toEqual(["b: epoch 2 has two configurations, c2 and other"]);
  });

  it("reports a configuration whose parent is not the previous epoch's configuration", () => {
    const bench = new Bench(oneConfigurationPerEpoch());
    bench.adopt("a", [first]);
    const stranger: Link = { ...joint, configuration: { ...joint.configuration, parent: "c0" as ConfigurationId } };
    bench.adopt("a", [stranger]);
    expect(bench.problems).toEqual(["a: configuration c2 of epoch 2 does not follow c1"]);
  });
});

describe("invariant: promises and floors never decrease", () => {
  it("allows increasing ballots, and the removal of a register that the floor covers", () => {
    const bench = new Bench(promisesNeverFall());
    bench.write("a", { k: register(ballot(1, 1)) });
    bench.write("a", { k: register(ballot(1, 3), ballot(1, 2), "v") });
    bench.write("a", { k: undefined }, [], ballot(1, 3));
    bench.write("a", { k: register(ballot(1, 4)) });
    expect(bench.problems).toEqual([]);
  });

  it.each([
    ["a lower promise", register(ballot(1, 4), ballot(1, 3), "v"), "the promise of k on a fell from 1.5.p to 1.4.p"],
    [
      "the removal of a register that the floor does not cover",
      undefined,
      "the promise of k on a fell from 1.5.p to 0.0.",
    ],
    [
      "a lower accepted ballot",
      register(ballot(1, 6), ballot(1, 2), "v"),
      "the accepted ballot of k on a fell below 1.3.p",
    ],
  ])("reports %s", (_, after, problem) => {
    const bench = new Bench(promisesNeverFall());
    bench.write("a", { k: register(ballot(1, 5), ballot(1, 3), "v") });
    bench.write("a", { k: after });
    expect(bench.problems).toEqual([problem]);
  });

  it("reports a lower floor, unless the disk was wiped and holds a new store", () => {
    const bench = new Bench(promisesNeverFall());
    bench.write("a", {}, [], ballot(1, 5));
    bench.write("a", {}, [], ballot(1, 4));
    expect(bench.problems).toEqual(["the floor of a fell from 1.5.p to 1.4.p"]);
    bench.disk("a").wipe();
    bench.meta("a", "identity", { store: "another" });
    expect(bench.problems).toHaveLength(1);
  });
});

describe("invariant: votes belong to the adopted epoch", () => {
  const [first, joint] = chainTo("a", "b");

  it("allows votes of both the old and the new epoch in the batch that adopts the new one", () => {
    const bench = new Bench(votesInTheEpoch());
    bench.adopt("a", [first]);
    bench.write("a", { k: register(ballot(1, 5), ballot(1, 5), "v"), l: register(ballot(2, 1)) }, [joint]);
    expect(bench.problems).toEqual([]);
  });

  it.each([
    ["for an epoch that the store has not adopted", ballot(3, 1), "a promised 3.1.p of k at epoch 2"],
    ["for an epoch that has ended", ballot(1, 9), "a promised 1.9.p of k at epoch 2"],
  ])("reports a promise %s", (_, promised, problem) => {
    const bench = new Bench(votesInTheEpoch());
    bench.adopt("a", [first, joint]);
    bench.write("a", { k: register(promised) });
    expect(bench.problems).toEqual([problem]);
  });

  it("reports a request whose ballot's epoch differs from the frame's epoch", () => {
    const bench = new Bench(votesInTheEpoch());
    bench.send("a", { question: { kind: "prepare", key: "k", ballot: ballot(2, 1) } });
    expect(bench.problems).toEqual(["a sent ballot 2.1.p of k in a frame of epoch 1"]);
  });
});

describe("invariant: state is durable before the response is sent", () => {
  const asker = { from: { node: "asker", store: "s" as StoreId, process: "process-asker" as never } };
  const accept = { kind: "accept", key: "k", ballot: ballot(1, 5), value: bytesOf("v"), next: ballot(1, 6) } as const;

  it.each([
    [
      { kind: "prepare", key: "k", ballot: ballot(1, 7) },
      { kind: "promised", accepted: zeroBallot, value: undefined, floor: zeroBallot },
    ],
    [
      { ...accept, ballot: ballot(1, 7) },
      { kind: "accepted", nextPromised: false },
    ],
    [accept, { kind: "accepted", nextPromised: true }],
    [
      { kind: "prepare", key: "k", ballot: ballot(1, 1) },
      { kind: "conflict", highest: ballot(1, 8) },
    ],
    [
      { kind: "read", key: "k" },
      { kind: "observed", accepted: ballot(1, 7), value: bytesOf("v") },
    ],
    [
      { kind: "adopt", links: [] },
      { kind: "adopted", epoch: 2 },
    ],
    [
      { kind: "read", key: "k" },
      { kind: "refused", why: "behind", epoch: 2 },
    ],
    [{ kind: "reserve", token: "t", list: [], former: "f" as StoreId }, { kind: "reserved" }],
  ] as const)("reports a response that depends on unsynced state: request %j, response %j", (question, answer) => {
    const bench = new Bench(durableBeforeAnswer());
    bench.write("a", { k: register(ballot(1, 5), ballot(1, 5), "v") });
    bench.send("asker", { question }, { from: { ...asker.from, store: "store-a" as StoreId } });
    expect(bench.problems).toEqual([]);
    bench.send("a", { answer });
    expect(bench.problems).toHaveLength(1);
    expect(bench.problems[0]).toMatch(/^a responded \w+ before .* was durable$/);
  });

  it("allows an accept response once its value and next promise are on disk", () => {
    const bench = new Bench(durableBeforeAnswer());
    bench.write("a", { k: register(ballot(1, 5), ballot(1, 5), "v") });
    bench.send("asker", { question: accept }, { from: { ...asker.from, store: "store-a" as StoreId } });
    bench.write("a", { k: register(ballot(1, 6), ballot(1, 5), "v") });
    bench.send("a", { answer: { kind: "accepted", nextPromised: true } });
    expect(bench.problems).toEqual([]);
  });

  it("reports a frame that claims more durable batches than the disk has", () => {
    const bench = new Bench(durableBeforeAnswer());
    bench.write("a", {});
    bench.send("a", { answer: { kind: "announced" } }, { durable: 9 });
    expect(bench.problems).toEqual(["a reported batch 9 as durable, but its disk ends at batch 2"]);
  });
});

describe("invariant: all stores belong to one cluster", () => {
  it("reports a store with a different cluster id", () => {
    const bench = new Bench(oneCluster());
    bench.meta("a", "identity", { store: "store-a", cluster: "one" });
    bench.send("a", { question: { kind: "probe" } }, { cluster: "one" });
    expect(bench.problems).toEqual([]);
    bench.meta("b", "identity", { store: "store-b", cluster: "two" });
    expect(bench.problems).toEqual(["b belongs to cluster two, but the other nodes belong to one"]);
  });
});

describe("invariant: only members vote", () => {
  const [first] = chainTo("b");
  const promised = { kind: "promised", accepted: zeroBallot, value: undefined, floor: zeroBallot } as const;

  it("allows a vote from a member", () => {
    const bench = new Bench(onlyMembersVote());
    bench.adopt("a", [first]);
    bench.send("a", { answer: promised });
    expect(bench.problems).toEqual([]);
  });

  it.each([
    [
      "from a store that is not in the current configuration",
      "b",
      {},
      false,
      "b responded promised at epoch 1, in which its store is not a member",
    ],
    [
      "in an epoch that no store has adopted",
      "a",
      { epoch: 4 },
      false,
      "a responded promised at epoch 4, which no store has adopted",
    ],
    [
      "in a configuration other than the chosen one",
      "a",
      { configuration: "x" },
      false,
      "a voted in a configuration other than the one chosen for epoch 1",
    ],
    ["from a disk that was rolled back", "a", {}, true, "a responded promised from a disk that was rolled back"],
  ] as const)("reports a vote %s", (_, node, more, isOlder, problem) => {
    const bench = new Bench(onlyMembersVote());
    bench.adopt("a", [first]);
    bench.send(node, { answer: promised }, more, isOlder);
    expect(bench.problems).toEqual([problem]);
  });
});

describe("invariant: revisions increase", () => {
  const told = { key: "k", content: "v", isNew: false };

  it.each([
    [
      "a revision with a lower counter than one already observed",
      { revision: "1.4.p.0", since: "1.5.p.0" },
      "revision 1.4.p.0 of k was returned after 1.5.p.0 had been observed",
    ],
    [
      "a revision with a lower index than one already observed",
      { revision: "1.5.p.0", since: "1.5.p.1" },
      "revision 1.5.p.0 of k was returned after 1.5.p.1 had been observed",
    ],
    [
      "a revision with a lower epoch than one already observed",
      { revision: "1.9.p.0", since: "2.1.p.0" },
      "revision 1.9.p.0 of k was returned after 2.1.p.0 had been observed",
    ],
    [
      "a write that reuses a revision already observed",
      { revision: "1.5.p.0", since: "1.5.p.0", isNew: true },
      "revision 1.5.p.0 of k was returned after 1.5.p.0 had been observed",
    ],
  ])("reports %s", (_, more, problem) => {
    expect(revisionsGrow().onTold?.({ ...told, ...more })).toBe(problem);
  });

  it("allows a newer revision, a repeated read of the same revision, and an absent key", () => {
    const { onTold } = revisionsGrow();
    expect(onTold?.({ ...told, revision: "1.10.p.0", since: "1.9.q.3", isNew: true })).toBeUndefined();
    expect(onTold?.({ ...told, revision: "1.10.p.0", since: "1.10.p.0" })).toBeUndefined();
    expect(onTold?.({ ...told, revision: undefined, since: "1.10.p.0" })).toBeUndefined();
  });

  it("reports one revision that is returned with two different values", () => {
    const { onTold } = revisionsGrow();
    onTold?.({ ...told, revision: "1.1.p.0", since: undefined });
    expect(onTold?.({ ...told, content: "w", revision: "1.1.p.0", since: undefined })).toMatch("two different values");
  });
});

describe("invariant: ballot counters and listings are valid", () => {
  it("reports an implausibly large ballot counter, and a reserved key in a page", () => {
    const bench = new Bench(framesAreSound());
    bench.send("a", { question: { kind: "prepare", key: "k", ballot: ballot(1, 2 ** 50) } });
    bench.send("a", { answer: { kind: "page", page: { keys: ["k", "\u0000configuration"], last: true, total: 2 } } });
    expect(bench.problems).toEqual([
      `a used the implausibly large ballot counter ${2 ** 50}`,
      "a lists a reserved key",
    ]);
    bench.send("a", { question: { kind: "prepare", key: "k", ballot: ballot(1, 7) } });
    bench.send("a", { answer: { kind: "page", page: { keys: ["k"], last: true, total: 2 } } });
    expect(bench.problems).toHaveLength(2);
  });
});
