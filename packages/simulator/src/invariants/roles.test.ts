import { type Link, membersOf } from "@quorate/membership";
import { encodeConfiguration } from "@quorate/replica/steps";
import type { StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { collectedEverywhere } from "./collected-everywhere.ts";
import type { Invariant } from "./invariant.ts";
import { Bench, ballot, live, recordOf, register, tombstone, witnessChain } from "./observations.test-support.ts";
import { onlyVotersHandleData, rolesChangeLegally, survivorProposesFailover, witnessStoresNoData } from "./roles.ts";
import { configurationKey } from "./witness.ts";

const { pair, failover } = witnessChain();

function benchWithWitness(invariant: Invariant): Bench {
  const bench = new Bench(invariant);
  for (const node of ["a", "b", "w"]) bench.adopt(node, pair);
  return bench;
}

describe("invariant: only voters handle user data", () => {
  const read = { question: { kind: "read", key: "k" } } as const;

  it("allows data requests to voters, and configuration requests to the witness", () => {
    const bench = benchWithWitness(onlyVotersHandleData());
    bench.send("a", read, { epoch: 3, to: "store-b" as StoreId });
    bench.send("a", { question: { kind: "read", key: configurationKey } }, { epoch: 3, to: "store-w" as StoreId });
    expect(bench.problems).toEqual([]);
  });

  it("reports a data request to the witness, and a data response from a suspended voter", () => {
    const bench = benchWithWitness(onlyVotersHandleData());
    bench.adopt("a", [failover]);
    bench.send("asker", read, { epoch: 4, to: "store-w" as StoreId });
    bench.send("b", { answer: { kind: "confirmed" } }, { epoch: 4 });
    expect(bench.problems).toEqual([
      "asker sent read to w, which is witness at epoch 4",
      "b answered read although it is suspended at epoch 4",
    ]);
  });
});

describe("invariant: a witness stores no user data", () => {
  it("reports a promise for a data key on the witness", () => {
    const bench = benchWithWitness(witnessStoresNoData());
    for (const node of ["a", "w"]) bench.write(node, { k: register(ballot(3, 1)) });
    expect(bench.problems).toEqual(["the witness w stores k"]);
  });
});

describe("invariant: roles change only by a failover or a voter's return", () => {
  it("allows a failover, and reports a switch to the suspended voter", () => {
    const bench = benchWithWitness(rolesChangeLegally());
    bench.adopt("a", [failover]);
    expect(bench.problems).toEqual([]);
    const members = membersOf(pair[2].configuration);
    const switched = members.map((member) => (member.node === "a" ? { ...member, role: "suspended" } : member));
    const configuration = { ...failover.configuration, epoch: 5, members: switched };
    bench.adopt("b", [{ configuration, ballot: ballot(4, 1) } as Link]);
    expect(bench.problems).toEqual([expect.stringMatching(/^epoch 5 has the members a \(suspended/)]);
  });
});

describe("invariant: a voter proposes only itself as the survivor of a failover", () => {
  it.each([
    [["a", "w"], []],
    [["b", "a"], ["b proposed the failover of epoch 4, which keeps a"]],
  ])("checks only the first proposer when the failover to a is proposed by %j", (proposers, problems) => {
    const bench = benchWithWitness(survivorProposesFailover());
    const value = encodeConfiguration(failover.configuration);
    const question = {
      kind: "accept",
      key: configurationKey,
      ballot: failover.ballot,
      value,
      next: undefined,
    } as const;
    for (const node of proposers) bench.send(node, { question });
    bench.adopt("a", [failover]);
    expect(bench.problems).toEqual(problems);
  });
});

describe("invariants while a voter is suspended", () => {
  it("report the garbage collection of a tombstone", () => {
    const bench = benchWithWitness(collectedEverywhere());
    bench.adopt("a", [failover]);
    bench.write("a", { k: recordOf(ballot(4, 1), ballot(4, 1), tombstone) });
    bench.write("a", { k: undefined });
    expect(bench.problems).toEqual(["a collects 4.1.p of k while a voter is suspended"]);
  });

  it("treat a value that only the survivor accepted before the failover as chosen", () => {
    const bench = benchWithWitness(witnessStoresNoData());
    bench.write("a", { k: recordOf(ballot(3, 1), ballot(3, 1), live) });
    expect(bench.witness.chosen.get("k")).toBeUndefined();
    bench.adopt("a", [failover]);
    expect(bench.witness.chosen.get("k")).toEqual(ballot(3, 1));
  });
});
