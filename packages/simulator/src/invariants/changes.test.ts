import { zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { configurationKey } from "./witness.ts";
import { answersOfTheEpoch } from "./answers-of-the-epoch.ts";
import { catchUpIsComplete } from "./catch-up-is-complete.ts";
import { configurationsAreChosen } from "./configurations-are-chosen.ts";
import { newcomersAreWhole } from "./newcomers-are-whole.ts";
import { Bench, ballot, chainTo, recordOf, register, tombstone } from "./observations.test-support.ts";

describe("invariant: only chosen configurations are adopted", () => {
  const [first, joint, stable] = chainTo("a", "b", "c");
  const accepted = register(stable.ballot, stable.ballot, JSON.stringify(stable.configuration));

  it("allows adopting a configuration that a majority of the deciding members accepted", () => {
    const bench = new Bench(configurationsAreChosen());
    bench.adopt("a", [first, joint]);
    bench.adopt("b", [first, joint]);
    expect(bench.problems).toEqual([]);
  });

  it("reports adopting a configuration that no majority of the deciding members accepted", () => {
    const bench = new Bench(configurationsAreChosen());
    bench.adopt("a", [first, joint]);
    // Only a decides the successor of the joint configuration, and a has not accepted it.
    bench.adopt("b", [first, joint, stable]);
    expect(bench.problems).toEqual(["b adopts configuration c3 of epoch 3, which is not chosen yet"]);
  });

  it("reports adopting a chosen configuration that is not stored on a majority of its own members", () => {
    const bench = new Bench(configurationsAreChosen());
    bench.adopt("a", [first, joint]);
    bench.write("a", { [configurationKey]: accepted });
    bench.adopt("a", [stable]);
    expect(bench.problems).toEqual(["a adopts configuration c3 of epoch 3, which too few of its members hold"]);
  });

  it("reports a change that returns a joint configuration, or one that too few members have adopted", () => {
    const bench = new Bench(configurationsAreChosen());
    for (const node of ["a", "b", "c"]) bench.write(node, { [configurationKey]: accepted });
    bench.adopt("b", [first, joint, stable]);
    bench.reconfigured(stable.configuration);
    bench.reconfigured(joint.configuration);
    expect(bench.problems).toEqual([
      "epoch 3 was reported as active, but only 1 of 3 members adopted it",
      "epoch 2 was reported as the result of a change, but it is joint",
    ]);
    bench.adopt("c", [first, joint, stable]);
    bench.reconfigured(stable.configuration);
    expect(bench.problems).toHaveLength(2);
  });
});

describe("invariant: a majority of a new stable configuration stores every chosen value", () => {
  const [first, joint, stable] = chainTo("b", "c", "d");

  /** Chooses a value while a is the only member, and then changes the membership to b, c and d. */
  function benchWith(holders: readonly string[]): Bench {
    const bench = new Bench(catchUpIsComplete());
    bench.adopt("a", [first]);
    bench.write("a", { k: register(ballot(1, 5), ballot(1, 5), "v") });
    for (const node of ["b", "c", "d"]) bench.adopt(node, [first, joint]);
    for (const node of holders) bench.write(node, { k: register(ballot(2, 7), ballot(2, 7), "v") });
    for (const node of ["b", "c"]) bench.adopt(node, [stable]);
    return bench;
  }

  it("allows a change after which a majority of the new members stores the key", () => {
    expect(benchWith(["c", "d"]).problems).toEqual([]);
  });

  it("reports a change after which only a minority of the new members stores the key", () => {
    expect(benchWith(["d"]).problems).toEqual(["at epoch 3 only 1 of 3 members hold the chosen ballot 1.5.p of k"]);
  });

  it("ignores a key that was garbage-collected", () => {
    const bench = new Bench(catchUpIsComplete());
    bench.adopt("a", [first]);
    bench.write("a", { k: recordOf(ballot(1, 5), ballot(1, 5), tombstone) });
    bench.write("a", { k: undefined }, [], ballot(1, 5));
    for (const node of ["b", "c"]) bench.adopt(node, [first, joint, stable]);
    expect(bench.problems).toEqual([]);
  });
});

describe("invariant: after a committed change, every new member stores every register", () => {
  const [first, joint, stable] = chainTo("a", "b", "c");

  /** Chooses two keys on a. Then b and c join, and store the given keys. */
  function benchWith(held: Readonly<Record<"b" | "c", readonly string[]>>): Bench {
    const bench = new Bench(newcomersAreWhole());
    bench.adopt("a", [first]);
    for (const key of ["k", "l"]) bench.write("a", { [key]: register(ballot(1, 5), ballot(1, 5), "v") });
    for (const node of ["a", "b", "c"]) bench.adopt(node, [first, joint]);
    for (const node of ["b", "c"] as const) {
      for (const key of held[node]) bench.write(node, { [key]: register(ballot(1, 5), ballot(1, 5), "v") });
    }
    return bench;
  }

  it("allows a change after which every new member stores every key", () => {
    const bench = benchWith({ b: ["k", "l"], c: ["l", "k"] });
    bench.adopt("a", [stable]);
    expect(bench.problems).toEqual([]);
  });

  it("reports a new member that lacks a key, even if a majority stores every key", () => {
    const bench = benchWith({ b: ["k", "l"], c: ["k"] });
    bench.adopt("a", [stable]);
    expect(bench.problems).toEqual(["at epoch 3 c is missing ballot 1.5.p of l"]);
  });

  it("allows a new member to lack a key if the change was requested with allowDegraded", () => {
    const bench = benchWith({ b: ["k", "l"], c: ["k"] });
    bench.witness.allowDegraded([{ node: "c" }, { node: "a" }, { node: "b" }]);
    bench.adopt("a", [stable]);
    expect(bench.problems).toEqual([]);
  });

  it("ignores a key that was deleted during the change", () => {
    const bench = benchWith({ b: ["k", "l"], c: ["k"] });
    for (const node of ["a", "b"]) bench.write(node, { l: recordOf(ballot(2, 7), ballot(2, 7), tombstone) });
    bench.adopt("a", [stable]);
    expect(bench.problems).toEqual([]);
  });
});

describe("invariant: responses belong to the adopted epoch", () => {
  const [first, joint] = chainTo("a", "b");
  const observed = { kind: "observed", accepted: zeroBallot, value: undefined } as const;
  const page = { kind: "page", page: { keys: [], last: true, total: 0 } } as const;

  it("allows responses to requests that arrived before an adoption, and to requests of the adopted epoch", () => {
    const bench = new Bench(answersOfTheEpoch());
    bench.adopt("a", [first]);
    bench.arrive("a", { epoch: 1 });
    bench.adopt("a", [joint]);
    bench.send("a", { answer: observed }, { epoch: 1 });
    bench.send("a", { answer: page }, { epoch: 2 });
    expect(bench.problems).toEqual([]);
  });

  it("reports a response other than a rejection to a request of an old epoch that arrived after the adoption", () => {
    const bench = new Bench(answersOfTheEpoch());
    bench.adopt("a", [first, joint]);
    bench.arrive("a", { epoch: 1 });
    bench.send("a", { answer: { kind: "refused", why: "stale", links: [] } }, { epoch: 1 });
    expect(bench.problems).toEqual([]);
    bench.send("a", { answer: observed }, { epoch: 1 });
    expect(bench.problems).toEqual(["a responded observed for epoch 1, but its adopted epoch is 2"]);
  });

  it("reports a page of an epoch that the store has not adopted", () => {
    const bench = new Bench(answersOfTheEpoch());
    bench.adopt("a", [first]);
    bench.send("a", { answer: page }, { epoch: 2 });
    expect(bench.problems).toEqual(["a responded page for epoch 2, but its adopted epoch is 1"]);
  });
});
