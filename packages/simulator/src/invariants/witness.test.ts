import { type ConfigurationId, type Link, enterJoint } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import { Bench, ballot, chainTo, register } from "./observations.test-support.ts";
import { onlyMembersVote } from "./only-members-vote.ts";

describe("a write that reaches a store around the adoption of a joint configuration", () => {
  const chain = chainTo("a", "b", "c");
  const stable = chain[2].configuration;
  if (stable.kind !== "stable") throw new Error("the chain must end with a stable configuration");
  const joint: Link = {
    configuration: enterJoint(stable, stable.members.slice(1), "c4" as ConfigurationId),
    ballot: ballot(3, 4),
  };
  const vote = ballot(3, 9);
  const write = { k: register(vote, vote, "x") };

  function threeMembers(): Bench {
    const bench = new Bench(onlyMembersVote());
    for (const node of ["a", "b", "c"]) bench.adopt(node, chain);
    return bench;
  }

  it("may complete a quorum if it shares a batch with the adoption", () => {
    const bench = threeMembers();
    bench.write("a", write);
    bench.write("b", write, [joint]);
    expect(bench.witness.possiblyChosen("k")).toEqual(vote);
    // It may also have been a copy, so the catch-up does not owe it to the new members.
    expect(bench.witness.chosen.get("k")).toBeUndefined();
  });

  it("is no quorum by itself", () => {
    const bench = threeMembers();
    bench.write("b", write, [joint]);
    expect(bench.witness.possiblyChosen("k")).toBeUndefined();
  });

  it("is a copy, and completes no quorum, if it follows the adoption", () => {
    const bench = threeMembers();
    bench.write("a", write);
    bench.write("b", {}, [joint]);
    bench.write("b", write);
    expect(bench.witness.possiblyChosen("k")).toBeUndefined();
  });
});
