import type { ConfigurationId, ConfigurationEntry } from "@quorate/membership";
import { type StoreId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { bytesOf } from "../text.ts";
import { durableBeforeResponse } from "./durable-before-response.ts";
import { InvariantHarness, ballot, buildHistory, register } from "./invariant-harness.test-support.ts";
import { oneClusterInvariant, oneConfigurationPerEpoch } from "./configurations.ts";
import { framesAreValid, oneValuePerBallot, promisesNeverDecrease } from "./ballots.ts";
import { resultsAreChosen } from "./client-results.ts";
import { revisionsIncrease } from "./revisions-increase.ts";
import { onlyMembersVote, votesMatchAdoptedEpoch } from "./epochs.ts";

describe("invariant: one value per ballot", () => {
  it("allows the same value on two disks and in a message, and reports a different value at that ballot", () => {
    const harness = new InvariantHarness(oneValuePerBallot());
    harness.write("a", { k: register(ballot(1, 5), ballot(1, 5), "one") });
    harness.write("b", { k: register(ballot(1, 6), ballot(1, 5), "one") });
    harness.send("a", {
      question: { kind: "accept", key: "k", ballot: ballot(1, 5), value: bytesOf("one"), next: undefined },
    });
    expect(harness.problems).toEqual([]);
    harness.write("c", { k: register(ballot(1, 5), ballot(1, 5), "two") });
    expect(harness.problems).toEqual(["ballot 1.5.p of k carries two values"]);
  });

  it("reports two accept requests with the same ballot and different values, even if neither is stored", () => {
    const harness = new InvariantHarness(oneValuePerBallot());
    for (const value of ["one", "two"]) {
      harness.send("a", {
        question: { kind: "accept", key: "k", ballot: ballot(1, 5), value: bytesOf(value), next: undefined },
      });
    }
    expect(harness.problems).toHaveLength(1);
  });
});

describe("invariant: one configuration per epoch", () => {
  const [first, joint, stable] = buildHistory("a", "b");

  it("allows the same configuration history on a disk and in a message", () => {
    const harness = new InvariantHarness(oneConfigurationPerEpoch());
    harness.adopt("a", [first, joint]);
    harness.send("a", { question: { kind: "adopt", links: [joint, stable] } });
    expect(harness.problems).toEqual([]);
  });

  it("reports a second configuration for the same epoch", () => {
    const harness = new InvariantHarness(oneConfigurationPerEpoch());
    harness.adopt("a", [first, joint]);
    const other: ConfigurationEntry = {
      ...joint,
      configuration: { ...joint.configuration, id: "other" as ConfigurationId },
    };
    harness.send("b", { question: { kind: "install", link: other } });
    expect(harness.problems).toEqual(["b: epoch 2 has two configurations, c2 and other"]);
  });

  it("reports a configuration whose parent is not the previous epoch's configuration", () => {
    const harness = new InvariantHarness(oneConfigurationPerEpoch());
    harness.adopt("a", [first]);
    const stranger: ConfigurationEntry = {
      ...joint,
      configuration: { ...joint.configuration, parent: "c0" as ConfigurationId },
    };
    harness.adopt("a", [stranger]);
    expect(harness.problems).toEqual(["a: configuration c2 of epoch 2 does not follow c1"]);
  });
});

describe("invariant: promises and promise floors never decrease", () => {
  it("allows increasing ballots, and the removal of a register whose promise the store's promise floor covers", () => {
    const harness = new InvariantHarness(promisesNeverDecrease());
    harness.write("a", { k: register(ballot(1, 1)) });
    harness.write("a", { k: register(ballot(1, 3), ballot(1, 2), "v") });
    harness.write("a", { k: undefined }, [], ballot(1, 3));
    harness.write("a", { k: register(ballot(1, 4)) });
    expect(harness.problems).toEqual([]);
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
    const harness = new InvariantHarness(promisesNeverDecrease());
    harness.write("a", { k: register(ballot(1, 5), ballot(1, 3), "v") });
    harness.write("a", { k: after });
    expect(harness.problems).toEqual([problem]);
  });

  it("reports a lowered promise floor, unless the disk was wiped and holds a new store", () => {
    const harness = new InvariantHarness(promisesNeverDecrease());
    harness.write("a", {}, [], ballot(1, 5));
    harness.write("a", {}, [], ballot(1, 4));
    expect(harness.problems).toEqual(["the floor of a fell from 1.5.p to 1.4.p"]);
    harness.diskOf("a").wipe();
    harness.writeMetadata("a", "identity", { store: "another" });
    expect(harness.problems).toHaveLength(1);
  });
});

describe("invariant: votes belong to the adopted epoch", () => {
  const [first, joint] = buildHistory("a", "b");

  it("allows votes of both the old and the new epoch in the batch that adopts the new one", () => {
    const harness = new InvariantHarness(votesMatchAdoptedEpoch());
    harness.adopt("a", [first]);
    harness.write("a", { k: register(ballot(1, 5), ballot(1, 5), "v"), l: register(ballot(2, 1)) }, [joint]);
    expect(harness.problems).toEqual([]);
  });

  it.each([
    ["for an epoch that the store has not adopted", ballot(3, 1), "a promised 3.1.p of k at epoch 2"],
    ["for an epoch that has ended", ballot(1, 9), "a promised 1.9.p of k at epoch 2"],
  ])("reports a promise %s", (_, promised, problem) => {
    const harness = new InvariantHarness(votesMatchAdoptedEpoch());
    harness.adopt("a", [first, joint]);
    harness.write("a", { k: register(promised) });
    expect(harness.problems).toEqual([problem]);
  });

  it("reports a request whose ballot's epoch differs from the frame's epoch", () => {
    const harness = new InvariantHarness(votesMatchAdoptedEpoch());
    harness.send("a", { question: { kind: "prepare", key: "k", ballot: ballot(2, 1) } });
    expect(harness.problems).toEqual(["a sent ballot 2.1.p of k in a frame of epoch 1"]);
  });
});

describe("invariant: state is durable before the response is sent", () => {
  const requester = { from: { node: "asker", store: "s" as StoreId, process: "process-asker" as never } };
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
    const harness = new InvariantHarness(durableBeforeResponse());
    harness.write("a", { k: register(ballot(1, 5), ballot(1, 5), "v") });
    harness.send("asker", { question }, { from: { ...requester.from, store: "store-a" as StoreId } });
    expect(harness.problems).toEqual([]);
    harness.send("a", { answer });
    expect(harness.problems).toHaveLength(1);
    expect(harness.problems[0]).toMatch(/^a responded \w+ before .* was durable$/);
  });

  it("allows an accept response once its value and next promise are on disk", () => {
    const harness = new InvariantHarness(durableBeforeResponse());
    harness.write("a", { k: register(ballot(1, 5), ballot(1, 5), "v") });
    harness.send("asker", { question: accept }, { from: { ...requester.from, store: "store-a" as StoreId } });
    harness.write("a", { k: register(ballot(1, 6), ballot(1, 5), "v") });
    harness.send("a", { answer: { kind: "accepted", nextPromised: true } });
    expect(harness.problems).toEqual([]);
  });

  it("reports a frame that claims more durable batches than the disk has", () => {
    const harness = new InvariantHarness(durableBeforeResponse());
    harness.write("a", {});
    harness.send("a", { answer: { kind: "announced" } }, { durable: 9 });
    expect(harness.problems).toEqual(["a reported batch 9 as durable, but its disk ends at batch 2"]);
  });
});

describe("invariant: all stores belong to one cluster", () => {
  it("reports a store with a different cluster id", () => {
    const harness = new InvariantHarness(oneClusterInvariant());
    harness.writeMetadata("a", "identity", { store: "store-a", cluster: "one" });
    harness.send("a", { question: { kind: "probe" } }, { cluster: "one" });
    expect(harness.problems).toEqual([]);
    harness.writeMetadata("b", "identity", { store: "store-b", cluster: "two" });
    expect(harness.problems).toEqual(["b belongs to cluster two, but the other nodes belong to one"]);
  });
});

describe("invariant: only members vote", () => {
  const [first] = buildHistory("b");
  const promised = { kind: "promised", accepted: zeroBallot, value: undefined, floor: zeroBallot } as const;

  it("allows a vote from a member", () => {
    const harness = new InvariantHarness(onlyMembersVote());
    harness.adopt("a", [first]);
    harness.send("a", { answer: promised });
    expect(harness.problems).toEqual([]);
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
    const harness = new InvariantHarness(onlyMembersVote());
    harness.adopt("a", [first]);
    harness.send(node, { answer: promised }, more, isOlder);
    expect(harness.problems).toEqual([problem]);
  });
});

describe("invariant: revisions increase", () => {
  const { observer } = new InvariantHarness(revisionsIncrease());
  const result = { key: "k", content: "v", isNew: false };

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
    expect(revisionsIncrease().onClientResult?.({ ...result, ...more }, observer)).toBe(problem);
  });

  it("allows a newer revision, a repeated read of the same revision, and an absent key", () => {
    const { onClientResult } = revisionsIncrease();
    expect(
      onClientResult?.({ ...result, revision: "1.10.p.0", since: "1.9.q.3", isNew: true }, observer),
    ).toBeUndefined();
    expect(onClientResult?.({ ...result, revision: "1.10.p.0", since: "1.10.p.0" }, observer)).toBeUndefined();
    expect(onClientResult?.({ ...result, revision: undefined, since: "1.10.p.0" }, observer)).toBeUndefined();
  });

  it("reports one revision that is returned with two different values", () => {
    const { onClientResult } = revisionsIncrease();
    onClientResult?.({ ...result, revision: "1.1.p.0", since: undefined }, observer);
    expect(onClientResult?.({ ...result, content: "w", revision: "1.1.p.0", since: undefined }, observer)).toMatch(
      "two different values",
    );
  });
});

it("invariant: a client sees a revision only once a quorum has accepted its ballot", () => {
  const harness = new InvariantHarness(resultsAreChosen());
  const check = (revision: string) =>
    resultsAreChosen().onClientResult?.(
      { key: "k", revision, content: "v", since: undefined, isNew: false },
      harness.observer,
    );
  for (const node of ["a", "b"]) harness.adopt(node, buildHistory("a", "b"));
  for (const node of ["a", "b"]) harness.write(node, { k: register(ballot(3, 5), ballot(3, 5), "one") });
  harness.write("a", { k: register(ballot(3, 6), ballot(3, 6), "two") });
  expect(["3.4.p.0", "3.5.p.7", "3.6.p.0"].map(check)).toEqual([
    undefined,
    undefined,
    "revision 3.6.p.0 of k was returned, but the highest chosen ballot is 3.5.p",
  ]);
});

it.each([
  ["may have voted", 6, undefined],
  ["cannot have voted after a higher promise", 8, expect.stringContaining("the highest chosen ballot is 3.5.p")],
])("invariant: a proposer whose store skips its conditional accept %s", (_, promised, problem) => {
  const harness = new InvariantHarness(resultsAreChosen());
  const result = { key: "k", revision: "3.6.p.0", content: "two", since: undefined, isNew: true };
  const check = () => resultsAreChosen().onClientResult?.(result, harness.observer);
  for (const node of ["a", "b"]) harness.adopt(node, buildHistory("a", "b"));
  for (const node of ["a", "b"]) harness.write(node, { k: register(ballot(3, 5), ballot(3, 5), "one") });
  const accept = { kind: "accept", key: "k", ballot: ballot(3, 6), value: bytesOf("two"), next: undefined } as const;
  harness.send("a", { question: { kind: "acceptIf", accept, conditions: [{ base: ballot(3, 5), needsMark: false }] } });
  harness.write("b", { k: register(ballot(3, 6), ballot(3, 6), "two") });
  harness.write("a", { k: register(ballot(3, promised), ballot(3, 5), "one") });
  expect(check()).toBeDefined();
  harness.write("a", { k: register(ballot(3, 8), ballot(3, 8), "three") });
  expect(check()).toEqual(problem);
});

it("invariant: a proposer cannot have voted for its conditional accept before another store did", () => {
  const harness = new InvariantHarness(resultsAreChosen());
  for (const node of ["a", "b"]) harness.adopt(node, buildHistory("a", "b"));
  for (const node of ["a", "b"]) harness.write(node, { k: register(ballot(3, 5), ballot(3, 5), "one") });
  const accept = { kind: "accept", key: "k", ballot: ballot(3, 6), value: bytesOf("two"), next: undefined } as const;
  harness.send("a", { question: { kind: "acceptIf", accept, conditions: [{ base: ballot(3, 5), needsMark: false }] } });
  harness.write("a", { k: register(ballot(3, 8), ballot(3, 8), "three") });
  harness.write("b", { k: register(ballot(3, 6), ballot(3, 6), "two") });
  const result = { key: "k", revision: "3.6.p.0", content: "two", since: undefined, isNew: true };
  expect(resultsAreChosen().onClientResult?.(result, harness.observer)).toContain("the highest chosen ballot is 3.5.p");
});

it.each([true, false])(
  "invariant: with two voters, only a conditional successor can hide a proposer's ordinary vote (%s)",
  (isConditional) => {
    const harness = new InvariantHarness(resultsAreChosen());
    for (const node of ["a", "b"]) harness.adopt(node, buildHistory("a", "b"));
    const first = { kind: "accept", key: "k", ballot: ballot(3, 6), value: bytesOf("one"), next: undefined } as const;
    harness.send("a", { question: first });
    harness.write("b", { k: register(ballot(3, 6), ballot(3, 6), "one") });
    const [accept, conditions] = [{ ...first, ballot: ballot(3, 8) }, [{ base: first.ballot, needsMark: false }]];
    harness.send("b", { question: isConditional ? { kind: "acceptIf", accept, conditions } : accept });
    harness.write("a", { k: register(ballot(3, 8), ballot(3, 8), "one") });
    expect(harness.observer.possiblyChosen("k")).toEqual(isConditional ? first.ballot : undefined);
  },
);

it.each([
  ["can hide its vote", 6, ballot(3, 6)],
  ["hides no vote after a higher promise", 7, undefined],
])("invariant: a successor that does not need a proposer's promise %s", (_, promised, chosen) => {
  const harness = new InvariantHarness(resultsAreChosen());
  for (const node of ["a", "b", "c"]) harness.adopt(node, buildHistory("a", "b", "c"));
  harness.write("a", { k: register(ballot(3, promised), ballot(3, 5), "one") });
  const accept = { kind: "accept", key: "k", ballot: ballot(3, 6), value: bytesOf("two"), next: undefined } as const;
  harness.send("a", { question: accept });
  harness.write("b", { k: register(ballot(3, 6), ballot(3, 6), "two") });
  expect(harness.observer.possiblyChosen("k")).toBeUndefined();
  harness.write("a", { k: register(ballot(3, 8), ballot(3, 8), "two") });
  expect(harness.observer.possiblyChosen("k")).toEqual(chosen);
});

describe("invariant: ballot counters and listings are valid", () => {
  it("reports an implausibly large ballot counter, and a reserved key in a listing", () => {
    const harness = new InvariantHarness(framesAreValid());
    harness.send("a", { question: { kind: "prepare", key: "k", ballot: ballot(1, 2 ** 50) } });
    harness.send("a", { answer: { kind: "page", page: { keys: ["k", "\u0000configuration"], last: true, total: 2 } } });
    expect(harness.problems).toEqual([
      `a used the implausibly large ballot counter ${2 ** 50}`,
      "a lists a reserved key",
    ]);
    harness.send("a", { question: { kind: "prepare", key: "k", ballot: ballot(1, 7) } });
    harness.send("a", { answer: { kind: "page", page: { keys: ["k"], last: true, total: 2 } } });
    expect(harness.problems).toHaveLength(2);
  });
});
