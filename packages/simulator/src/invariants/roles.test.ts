import { type ConfigurationEntry, membersOf } from "@quorate/membership";
import { encodeConfiguration } from "@quorate/replica/internal";
import type { StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { onlyReplicatedTombstonesAreCollected } from "./catch-up.ts";
import type { Invariant } from "./invariant.ts";
import {
  InvariantHarness,
  ballot,
  live,
  binaryRegister,
  register,
  tombstone,
  historyWithWitness,
} from "./invariant-harness.test-support.ts";
import { onlyVotersHandleData, rolesChangeLegally, survivorProposesFailover, witnessStoresNoData } from "./roles.ts";
import { configurationKey } from "./cluster-observer.ts";

const { pair, failover } = historyWithWitness();

function harnessWithWitness(invariant: Invariant): InvariantHarness {
  const harness = new InvariantHarness(invariant);
  for (const node of ["a", "b", "w"]) harness.adopt(node, pair);
  return harness;
}

describe("invariant: only voters handle user data", () => {
  const read = { question: { kind: "read", key: "k" } } as const;

  it("allows data requests to voters, and configuration requests to the witness", () => {
    const harness = harnessWithWitness(onlyVotersHandleData());
    harness.send("a", read, { epoch: 3, to: "store-b" as StoreId });
    harness.send("a", { question: { kind: "read", key: configurationKey } }, { epoch: 3, to: "store-w" as StoreId });
    expect(harness.problems).toEqual([]);
  });

  it("reports a data request to the witness, and a data response from a suspended voter", () => {
    const harness = harnessWithWitness(onlyVotersHandleData());
    harness.adopt("a", [failover]);
    harness.send("asker", read, { epoch: 4, to: "store-w" as StoreId });
    harness.send("b", { answer: { kind: "confirmed" } }, { epoch: 4 });
    expect(harness.problems).toEqual([
      "asker sent read to w, which is witness at epoch 4",
      "b answered read although it is suspended at epoch 4",
    ]);
  });
});

describe("invariant: a witness stores no user data", () => {
  it("reports a promise for a data key on the witness", () => {
    const harness = harnessWithWitness(witnessStoresNoData());
    for (const node of ["a", "w"]) harness.write(node, { k: register(ballot(3, 1)) });
    expect(harness.problems).toEqual(["the witness w stores k"]);
  });
});

describe("invariant: roles change only by a failover or a voter's return", () => {
  it("allows a failover, and reports a direct change that makes the suspended voter the sole voter", () => {
    const harness = harnessWithWitness(rolesChangeLegally());
    harness.adopt("a", [failover]);
    expect(harness.problems).toEqual([]);
    const members = membersOf(pair[2].configuration);
    const switched = members.map((member) => (member.node === "a" ? { ...member, role: "suspended" } : member));
    const configuration = { ...failover.configuration, epoch: 5, members: switched };
    harness.adopt("b", [{ configuration, ballot: ballot(4, 1) } as ConfigurationEntry]);
    expect(harness.problems).toEqual([expect.stringMatching(/^epoch 5 has the members a \(suspended/)]);
  });
});

describe("invariant: a failover is proposed only by the voter that remains", () => {
  it.each([
    [["a", "w"], []],
    [["b", "a"], ["b proposed the failover of epoch 4, which keeps a"]],
  ])("checks only the first proposer when the failover to node a is proposed by %j", (proposers, problems) => {
    const harness = harnessWithWitness(survivorProposesFailover());
    const value = encodeConfiguration(failover.configuration);
    const question = {
      kind: "accept",
      key: configurationKey,
      ballot: failover.ballot,
      value,
      next: undefined,
    } as const;
    for (const node of proposers) harness.send(node, { question });
    harness.adopt("a", [failover]);
    expect(harness.problems).toEqual(problems);
  });
});

describe("invariants while a voter is suspended", () => {
  it("report the garbage collection of a tombstone", () => {
    const harness = harnessWithWitness(onlyReplicatedTombstonesAreCollected());
    harness.adopt("a", [failover]);
    harness.write("a", { k: binaryRegister(ballot(4, 1), ballot(4, 1), tombstone) });
    harness.write("a", { k: undefined });
    expect(harness.problems).toEqual(["a collects 4.1.p of k while a voter is suspended"]);
  });

  it("treat a value that only the survivor accepted before the failover as chosen", () => {
    const harness = harnessWithWitness(witnessStoresNoData());
    harness.write("a", { k: binaryRegister(ballot(3, 1), ballot(3, 1), live) });
    expect(harness.observer.chosen.get("k")).toBeUndefined();
    harness.adopt("a", [failover]);
    expect(harness.observer.chosen.get("k")).toEqual(ballot(3, 1));
  });
});
