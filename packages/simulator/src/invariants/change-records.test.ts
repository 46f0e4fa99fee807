import { type Configuration, type ConfigurationId, abortJoint, enterJoint, membersOf } from "@quorate/membership";
import { expect, it } from "vitest";
import { changesAreRecorded, movesCopyNothing } from "./change-records.ts";
import { InvariantHarness, ballot, buildHistory } from "./invariant-harness.test-support.ts";

const history = buildHistory("a", "b");
const stable = history[2].configuration;
const idOf = (text: string) => text as ConfigurationId;
const shrinking = enterJoint(stable, membersOf(stable).slice(1), idOf("c4"));
const aborted = abortJoint(shrinking, idOf("c5"));

function adopting(harness: InvariantHarness, later: readonly Configuration[]): InvariantHarness {
  const entries = later.map((configuration) => ({ configuration, ballot: ballot(configuration.epoch - 1, 9) }));
  harness.adopt("a", [...history, ...entries]);
  return harness;
}

it.each<[readonly Configuration[], string[]]>([
  [[shrinking, aborted], []],
  [
    [enterJoint(stable, shrinking.new, idOf("c4"), { id: "c2" })],
    ["the configuration of epoch 4 begins the change c2 again"],
  ],
  [
    [shrinking, { ...aborted, changes: shrinking.changes ?? [] }],
    ["the configuration of epoch 5 does not record the abort"],
  ],
])("checks the records of a history (%#)", (later, problems) => {
  expect(adopting(new InvariantHarness(changesAreRecorded()), later).problems).toEqual(problems);
});

it("reports a catch-up only if the change keeps every store", () => {
  const moved = membersOf(stable).map((member) => ({ ...member, address: `${member.address}-2` }));
  const counts = [shrinking, enterJoint(stable, moved, idOf("c4"))].map((joint) => {
    const harness = adopting(new InvariantHarness(movesCopyNothing()), [joint]);
    harness.send("a", { question: { kind: "fill", copies: { keys: [], ballots: [], values: [] } } }, { epoch: 4 });
    return harness.problems.length;
  });
  expect(counts).toEqual([0, 1]);
});
