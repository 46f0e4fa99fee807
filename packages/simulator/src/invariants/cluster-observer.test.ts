import { type ConfigurationId, type ConfigurationEntry, enterJoint } from "@quorate/membership";
import type { ProposerId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { InvariantHarness, ballot, buildHistory, register } from "./invariant-harness.test-support.ts";
import { onlyMembersVote } from "./epochs.ts";

describe("ClusterObserver: a value stored while its store adopts a joint configuration", () => {
  const chain = buildHistory("a", "b", "c");
  const stable = chain[2].configuration;
  if (stable.kind !== "stable") throw new Error("the chain must end with a stable configuration");
  const joint: ConfigurationEntry = {
    configuration: enterJoint(stable, stable.members.slice(1), "c4" as ConfigurationId),
    ballot: ballot(3, 4),
  };
  const vote = ballot(3, 9);
  const write = { k: register(vote, vote, "x") };

  function harnessWithThreeMembers(): InvariantHarness {
    const harness = new InvariantHarness(onlyMembersVote());
    for (const node of ["a", "b", "c"]) harness.adopt(node, chain);
    return harness;
  }

  it("counts as possibly chosen if it would complete a quorum and is written in the same batch as the configuration", () => {
    const harness = harnessWithThreeMembers();
    harness.write("a", write);
    harness.write("b", write, [joint]);
    expect(harness.observer.possiblyChosen("k")).toEqual(vote);
    // It may also have been a copy, so the catch-up is not required to transfer it to the new members.
    expect(harness.observer.chosen.get("k")).toBeUndefined();
  });

  it("is not possibly chosen if only one of three stores has it", () => {
    const harness = harnessWithThreeMembers();
    harness.write("b", write, [joint]);
    expect(harness.observer.possiblyChosen("k")).toBeUndefined();
  });

  it("counts as a catch-up copy, not a vote, if it is stored after the adoption", () => {
    const harness = harnessWithThreeMembers();
    harness.write("a", write);
    harness.write("b", {}, [joint]);
    harness.write("b", write);
    expect(harness.observer.possiblyChosen("k")).toBeUndefined();
  });
});

it("ClusterObserver counts a proposer's own vote that was overwritten within its batch, once a read reports it", () => {
  const harness = new InvariantHarness(onlyMembersVote());
  for (const node of ["a", "b", "c"]) harness.adopt(node, buildHistory("a", "b", "c"));
  const vote = { ...ballot(3, 9), proposer: "process-a" as ProposerId };
  harness.write("b", { k: register(vote, vote, "x") });
  harness.send("asker", { question: { kind: "confirm", key: "k", ballot: vote } }, { epoch: 3 });
  expect(harness.observer.chosen.get("k")).toBeUndefined();
  harness.send("a", { answer: { kind: "confirmed" } }, { epoch: 3 });
  expect(harness.observer.chosen.get("k")).toEqual(vote);
});

it("ClusterObserver allows for a proposer's own vote that its next proposal overwrote within the batch", () => {
  const harness = new InvariantHarness(onlyMembersVote());
  for (const node of ["a", "b", "c"]) harness.adopt(node, buildHistory("a", "b", "c"));
  const [first, second] = [ballot(3, 9), ballot(3, 12)];
  for (const each of [first, second]) {
    const question = { kind: "accept", key: "k", ballot: each, value: Uint8Array.of(1), next: undefined } as const;
    harness.send("a", { question }, { epoch: 3 });
  }
  harness.write("b", { k: register(first, first, "x") });
  expect(harness.observer.possiblyChosen("k")).toBeUndefined();
  harness.write("a", { k: register(second, second, "x") });
  expect(harness.observer.possiblyChosen("k")).toEqual(first);
});
