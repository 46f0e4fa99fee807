import { zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { configurationKey } from "./cluster-observer.ts";
import { responsesMatchAdoptedEpoch } from "./epochs.ts";
import { catchUpIsComplete, newVotersHaveAllData } from "./catch-up.ts";
import { configurationsAreChosen } from "./configurations.ts";
import {
  InvariantHarness,
  ballot,
  buildHistory,
  binaryRegister,
  register,
  tombstone,
} from "./invariant-harness.test-support.ts";

describe("invariant: only chosen configurations are adopted", () => {
  const [first, joint, stable] = buildHistory("a", "b", "c");
  const accepted = register(stable.ballot, stable.ballot, JSON.stringify(stable.configuration));

  it("allows adopting a configuration that a majority of the deciding members accepted", () => {
    const harness = new InvariantHarness(configurationsAreChosen());
    harness.adopt("a", [first, joint]);
    harness.adopt("b", [first, joint]);
    expect(harness.problems).toEqual([]);
  });

  it("reports adopting a configuration that no majority of the deciding members accepted", () => {
    const harness = new InvariantHarness(configurationsAreChosen());
    harness.adopt("a", [first, joint]);
    // Only a decides the successor of the joint configuration, and a has not accepted it.
    harness.adopt("b", [first, joint, stable]);
    expect(harness.problems).toEqual(["b adopts configuration c3 of epoch 3, which is not chosen yet"]);
  });

  it("reports adopting a chosen configuration that is not stored on a majority of its own members", () => {
    const harness = new InvariantHarness(configurationsAreChosen());
    harness.adopt("a", [first, joint]);
    harness.write("a", { [configurationKey]: accepted });
    harness.adopt("a", [stable]);
    expect(harness.problems).toEqual(["a adopts configuration c3 of epoch 3, which too few of its members hold"]);
  });

  it("reports a change that returns a joint configuration, or one that too few members have adopted", () => {
    const harness = new InvariantHarness(configurationsAreChosen());
    for (const node of ["a", "b", "c"]) harness.write(node, { [configurationKey]: accepted });
    harness.adopt("b", [first, joint, stable]);
    harness.reportReconfigured(stable.configuration);
    harness.reportReconfigured(joint.configuration);
    expect(harness.problems).toEqual([
      "epoch 3 was reported as active, but only 1 of 3 members adopted it",
      "epoch 2 was reported as the result of a change, but it is joint",
    ]);
    harness.adopt("c", [first, joint, stable]);
    harness.reportReconfigured(stable.configuration);
    expect(harness.problems).toHaveLength(2);
  });
});

describe("invariant: a majority of a new stable configuration stores every chosen value", () => {
  const [first, joint, stable] = buildHistory("b", "c", "d");

  /** Chooses a value while a is the only member, and then changes the membership to b, c and d. */
  function createHarness(holders: readonly string[]): InvariantHarness {
    const harness = new InvariantHarness(catchUpIsComplete());
    harness.adopt("a", [first]);
    harness.write("a", { k: register(ballot(1, 5), ballot(1, 5), "v") });
    for (const node of ["b", "c", "d"]) harness.adopt(node, [first, joint]);
    for (const node of holders) harness.write(node, { k: register(ballot(2, 7), ballot(2, 7), "v") });
    for (const node of ["b", "c"]) harness.adopt(node, [stable]);
    return harness;
  }

  it("allows a change after which a majority of the new members stores the key", () => {
    expect(createHarness(["c", "d"]).problems).toEqual([]);
  });

  it("reports a change after which only a minority of the new members stores the key", () => {
    expect(createHarness(["d"]).problems).toEqual(["at epoch 3 only 1 of 3 members hold the chosen ballot 1.5.p of k"]);
  });

  it("ignores a key that was garbage-collected", () => {
    const harness = new InvariantHarness(catchUpIsComplete());
    harness.adopt("a", [first]);
    harness.write("a", { k: binaryRegister(ballot(1, 5), ballot(1, 5), tombstone) });
    harness.write("a", { k: undefined }, [], ballot(1, 5));
    for (const node of ["b", "c"]) harness.adopt(node, [first, joint, stable]);
    expect(harness.problems).toEqual([]);
  });
});

describe("invariant: after a committed change, every new member stores every register", () => {
  const [first, joint, stable] = buildHistory("a", "b", "c");

  /** Chooses two keys on a. Then b and c join, and store the given keys. */
  function createHarness(held: Readonly<Record<"b" | "c", readonly string[]>>): InvariantHarness {
    const harness = new InvariantHarness(newVotersHaveAllData());
    harness.adopt("a", [first]);
    for (const key of ["k", "l"]) harness.write("a", { [key]: register(ballot(1, 5), ballot(1, 5), "v") });
    for (const node of ["a", "b", "c"]) harness.adopt(node, [first, joint]);
    for (const node of ["b", "c"] as const) {
      for (const key of held[node]) harness.write(node, { [key]: register(ballot(1, 5), ballot(1, 5), "v") });
    }
    return harness;
  }

  it("allows a change after which every new member stores every key", () => {
    const harness = createHarness({ b: ["k", "l"], c: ["l", "k"] });
    harness.adopt("a", [stable]);
    expect(harness.problems).toEqual([]);
  });

  it("reports a new member that lacks a key, even if a majority stores every key", () => {
    const harness = createHarness({ b: ["k", "l"], c: ["k"] });
    harness.adopt("a", [stable]);
    expect(harness.problems).toEqual(["at epoch 3 c is missing ballot 1.5.p of l"]);
  });

  it("allows a new member to lack a key if the change was requested with allowDegraded", () => {
    const harness = createHarness({ b: ["k", "l"], c: ["k"] });
    harness.observer.allowDegraded([{ node: "c" }, { node: "a" }, { node: "b" }]);
    harness.adopt("a", [stable]);
    expect(harness.problems).toEqual([]);
  });

  it("ignores a key that was deleted and created again during the change", () => {
    const harness = createHarness({ b: ["k", "l"], c: ["k"] });
    for (const node of ["a", "b"]) harness.write(node, { l: binaryRegister(ballot(2, 7), ballot(2, 7), tombstone) });
    for (const node of ["a", "b"]) harness.write(node, { l: register(ballot(2, 8), ballot(2, 8), "w") });
    harness.adopt("a", [stable]);
    expect(harness.problems).toEqual([]);
  });

  it("ignores a key that was deleted during the change", () => {
    const harness = createHarness({ b: ["k", "l"], c: ["k"] });
    for (const node of ["a", "b"]) harness.write(node, { l: binaryRegister(ballot(2, 7), ballot(2, 7), tombstone) });
    harness.adopt("a", [stable]);
    expect(harness.problems).toEqual([]);
  });
});

describe("invariant: responses belong to the adopted epoch", () => {
  const [first, joint] = buildHistory("a", "b");
  const observed = { kind: "observed", accepted: zeroBallot, value: undefined } as const;
  const page = { kind: "page", page: { keys: [], last: true, total: 0 } } as const;

  it("allows responses to requests that arrived before an adoption, and to requests of the adopted epoch", () => {
    const harness = new InvariantHarness(responsesMatchAdoptedEpoch());
    harness.adopt("a", [first]);
    harness.deliverRequest("a", { epoch: 1 });
    harness.adopt("a", [joint]);
    harness.send("a", { answer: observed }, { epoch: 1 });
    harness.send("a", { answer: page }, { epoch: 2 });
    expect(harness.problems).toEqual([]);
  });

  it("reports a response other than a rejection to a request of an old epoch that arrived after the adoption", () => {
    const harness = new InvariantHarness(responsesMatchAdoptedEpoch());
    harness.adopt("a", [first, joint]);
    harness.deliverRequest("a", { epoch: 1 });
    harness.send("a", { answer: { kind: "refused", why: "stale", links: [] } }, { epoch: 1 });
    expect(harness.problems).toEqual([]);
    harness.send("a", { answer: observed }, { epoch: 1 });
    expect(harness.problems).toEqual(["a responded observed for epoch 1, but its adopted epoch is 2"]);
  });

  it("reports a listing response for an epoch that the store has not adopted", () => {
    const harness = new InvariantHarness(responsesMatchAdoptedEpoch());
    harness.adopt("a", [first]);
    harness.send("a", { answer: page }, { epoch: 2 });
    expect(harness.problems).toEqual(["a responded page for epoch 2, but its adopted epoch is 1"]);
  });
});
