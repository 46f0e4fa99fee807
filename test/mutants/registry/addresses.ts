import { type Mutant, byTest } from "../mutant.ts";

const adoption = "packages/replica/src/acceptor/adoption.ts";
const bootstrap = "packages/replica/src/bootstrap.ts";
const founderCheck = "packages/replica/src/founder-check.ts";
const founderCheckTest = "packages/replica/src/founder-check.test.ts";
const mistakes = "packages/replica/src/bootstrap-mistakes.test.ts";
const simulation = "packages/simulator/src/address-mistakes.test.ts";

/** Mutants of the bootstrap and of address updates. */
export const addresses: readonly Mutant[] = [
  {
    name: "founder-ignores-callers",
    rule: "R56",
    breaks: "a wiped founder serves a second cluster while the members of the first run",
    rewrites: [{ file: founderCheck, from: "if (this.#claim !== undefined) throw", to: "if (false) throw" }],
    killer: byTest(founderCheckTest, "creates no cluster while a single member"),
  },
  {
    name: "second-cluster-restarts",
    rule: "R56",
    breaks: "a supervisor's restart serves the second cluster again",
    rewrites: [{ file: founderCheck, from: "({ ...identity, claim })", to: "identity" }],
    killer: byTest(founderCheckTest, "does not open again"),
  },
  {
    name: "stray-member-stops-grown-cluster",
    rule: "R56",
    breaks: "a member of an obsolete cluster stops the cluster that replaced it",
    rewrites: [{ file: founderCheck, from: "hasGrown || ", to: "" }],
    killer: byTest(founderCheckTest, "has had other members"),
  },
  {
    name: "snapshot-replaces-any-cluster",
    rule: "R56",
    breaks: "a wiped founder restores its first snapshot again beside the cluster that has grown from it",
    rewrites: [{ file: founderCheck, from: " && (origin.cluster ?? cluster) === cluster", to: "" }],
    killer: byTest(founderCheckTest, "any other than its origin"),
  },
  {
    name: "members-do-not-call-lost-store",
    rule: "R56",
    breaks: "a wiped founder misses a member that has no quorum",
    rewrites: [
      { file: "packages/replica/src/membership/membership-monitor.ts", from: "if (isMember)", to: "if (false)" },
    ],
    killer: byTest(founderCheckTest, "while its poll waits for a quorum"),
  },
  {
    name: "founder-ignores-names",
    rule: "R44",
    breaks: "a node that has the founder's name wrong creates a second cluster",
    rewrites: [{ file: "packages/replica/src/initial-members.ts", from: "found.node === target.node", to: "true" }],
    killer: byTest(simulation, "one cluster forms"),
  },
  {
    name: "reservation-outlives-founder",
    rule: "R44",
    breaks: "the cluster never forms after its founder was wiped",
    rewrites: [{ file: adoption, from: "existing.token !== token && ", to: "" }],
    killer: byTest(simulation, "one cluster forms"),
  },
  {
    name: "founder-releases-any-reservation",
    rule: "R44",
    breaks: "two nodes create a cluster from the same list",
    rewrites: [
      { file: bootstrap, from: "reservation.list.join() === canonicalMemberList(members).join()", to: "false" },
    ],
    killer: byTest(mistakes, "do not both create a cluster"),
  },
  {
    name: "founder-serves-before-commit",
    rule: "R44",
    breaks: "the founder serves alone if adding the initial members is aborted",
    rewrites: [{ file: adoption, from: "decidersOf(configuration).some(", to: "membersOf(configuration).some(" }],
    killer: byTest(mistakes, "does not prevent it: b, joining"),
  },
  {
    name: "address-update-moves-one-member",
    rule: "R44",
    breaks: "members that have swapped addresses can never record them",
    rewrites: [{ file: "packages/replica/src/address-update.ts", from: "displaced !== undefined;", to: "false;" }],
    killer: byTest(simulation, "swapped addresses converge"),
  },
  {
    name: "displaced-member-must-respond",
    rule: "R44",
    breaks: "a member cannot record the address of one that is down",
    rewrites: [{ file: "packages/membership/src/coordinator/probing.ts", from: "!isDisplaced ||", to: "true ||" }],
    killer: byTest(simulation, "swapped addresses converge"),
  },
  {
    name: "member-moved-to-load-balancer",
    rule: "R44",
    breaks: "the only active voter records its --join URL for the member that responds there",
    rewrites: [{ file: "apps/node/src/start/joining/moved-members.ts", from: "others.every(", to: "others.some(" }],
    killer: byTest("apps/node/src/start/joining/moved-members.test.ts", "does not record a load balancer"),
  },
];
