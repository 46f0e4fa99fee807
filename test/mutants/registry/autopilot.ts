import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/membership/src/autopilot";
const [decide, observations, placement] = [
  `${folder}/decide.ts`,
  `${folder}/observations.ts`,
  `${folder}/placement.ts`,
];
const decisions = `${folder}/decide.test.ts`;
const onReplicas = "packages/services/src/cluster/autopilot/autopilot.test.ts";

/** Mutants of automatic membership changes. */
export const autopilot: readonly Mutant[] = [
  {
    name: "autopilot-ignores-the-epoch",
    rule: "G4",
    breaks: "a change is requested without the epoch of its decision, and undoes an operator's concurrent change",
    rewrites: [{ file: decide, from: "expectedEpoch: configuration.epoch,", to: "expectedEpoch: undefined," }],
    killer: byTest(onReplicas, "autopilot does not undo an operator's membership change that races with its own"),
  },
  {
    name: "autopilot-allows-degraded",
    rule: "G4",
    breaks: "a standby that fails during its promotion becomes a voter without data",
    rewrites: [{ file: decide, from: "allowDegraded: false,", to: "allowDegraded: true," }],
    killer: byTest(onReplicas, "if a promotion fails"),
  },
  {
    name: "autopilot-shrinks-on-failure",
    rule: "G5",
    breaks: "a dead voter is removed although no standby replaces it",
    rewrites: [
      {
        file: decide,
        from: '{ state: "blocked", reason: "no-standby", next }',
        to: 'next.remove ? { state: "ready", next } : { state: "blocked", reason: "no-standby", next }',
      },
    ],
    killer: byTest(decisions, "reduces the number of voters only if the target was lowered, and never below it"),
  },
  {
    name: "autopilot-trusts-one-observer",
    rule: "G6",
    breaks: "a voter is replaced although only one member cannot reach it",
    rewrites: [
      { file: observations, from: "majority(contacts.length)", to: "1" },
      {
        file: observations,
        from: '["reachable", "unreachable"] as const',
        to: '["unreachable", "reachable"] as const',
      },
    ],
    killer: byTest(onReplicas, "autopilot does not replace a voter that another voter can still reach"),
  },
  {
    name: "autopilot-replaces-during-reboot",
    rule: "G6",
    breaks: "a voter is replaced as soon as a majority cannot reach it",
    rewrites: [{ file: decide, from: "settings.replaceAfterMs - health.forMs", to: "0" }],
    killer: byTest(decisions, "removes no voter that may be rebooting"),
  },
  {
    name: "autopilot-credits-across-restart",
    rule: "G6",
    breaks: "the time that a voter has been unreachable is counted across the observer's restart",
    rewrites: [{ file: observations, from: " && each.process === process", to: "" }],
    killer: byTest(
      `${folder}/observations.test.ts`,
      "autopilot resets a store's downtime after the probing member restarts",
    ),
  },
  {
    name: "autopilot-moves-without-gain",
    rule: "G7",
    breaks: "a healthy voter is moved although the spread over zones stays the same",
    rewrites: [{ file: placement, from: "add.zone) < countMembersInZone(", to: "add.zone) <= countMembersInZone(" }],
    killer: byTest(decisions, "converges, leaving no zone with two more voters than a zone that has a standby"),
  },
  {
    name: "autopilot-strands-the-sole-voter",
    rule: "G6",
    breaks: "a leaving sole voter waits for replace-after, and stops with the only copy",
    rewrites: [{ file: decide, from: "isLeaving || blocksHandover", to: "isLeaving" }],
    killer: byTest("packages/services/src/cluster/autopilot/autopilot.test.ts", "if the sole voter is leaving"),
  },
  {
    name: "autopilot-ignores-zones",
    rule: "G7",
    breaks: "a standby is chosen regardless of its zone",
    rewrites: [{ file: placement, from: "zoneSizeOf(a) - zoneSizeOf(b) || ", to: "" }],
    killer: byTest(decisions, "converges, leaving no zone with two more voters than a zone that has a standby"),
  },
];
