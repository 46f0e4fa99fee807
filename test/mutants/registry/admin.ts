import { type Mutant, bySimulator, byTest } from "../mutant.ts";

const membership = "packages/membership/src";
const admin = "packages/replica/src/admin";
const byService = (test: string) => byTest(`${admin}/cluster-service.test.ts`, test);

/** Mutants of change records, wiped members, changes of addresses and the expected epoch. */
export const adminService: readonly Mutant[] = [
  {
    name: "change-id-reused",
    rule: "R57",
    breaks: "a change begins although a recorded one has its id",
    rewrites: [
      { file: `${membership}/plan.ts`, from: "findChange(current, identity.id)", to: 'findChange(current, "")' },
    ],
    killer: byService("is rejected by the replica itself"),
  },
  {
    name: "retry-starts-another-change",
    rule: "R57",
    breaks: "a retry on a lagging member is rejected instead of reporting its change",
    rewrites: [{ file: `${admin}/change-once.ts`, from: "if (hasBegun()) break;", to: "" }],
    killer: byService("finds the change through a member that has missed it"),
  },
  {
    name: "abort-not-recorded",
    rule: "R57",
    breaks: "an aborted change is reported as done",
    rewrites: [{ file: `${membership}/configuration.ts`, from: ", ...recordAbort(from, reason) }", to: " }" }],
    killer: bySimulator(),
  },
  {
    name: "records-not-inherited",
    rule: "R57",
    breaks: "a commit or a backup drops the records",
    rewrites: [{ file: `${membership}/configuration.ts`, from: "{ ...records, ...child,", to: "{ ...child," }],
    killer: bySimulator(),
  },
  {
    name: "records-below-level-8",
    rule: "R26, R57",
    breaks: "changes are recorded while the previous release may be a member",
    rewrites: [{ file: `${membership}/level.ts`, from: "changeRecords: 8", to: "changeRecords: 7" }],
    killer: byService("is refused at the previous release's format level"),
  },
  {
    name: "commit-reported-as-done",
    rule: "R11, R57",
    breaks: "a member reports DONE while only it has adopted the new members",
    rewrites: [{ file: `${admin}/results.ts`, from: "current - 1) > epoch", to: "current) > epoch" }],
    killer: byService("is not DONE before a majority"),
  },
  {
    name: "wiped-member-kept",
    rule: "R58",
    breaks: "a member list succeeds without waiting for the node that has lost its store",
    rewrites: [{ file: `${membership}/coordinator/coordinator.ts`, from: "isOpen: true", to: "isOpen: false" }],
    killer: byService("fills a wiped member again"),
  },
  {
    name: "silent-member-not-reported",
    rule: "R58",
    breaks: "a member list that changes nothing hides the members that are down",
    rewrites: [
      { file: `${membership}/coordinator/probing.ts`, from: "stage.wiped === undefined ? []", to: "true ? []" },
    ],
    killer: byService("changes nothing if a member is only down"),
  },
  {
    name: "wiped-member-without-tls",
    rule: "R31, R58",
    breaks: "a wiped member receives the data unencrypted",
    rewrites: [
      {
        file: `${membership}/coordinator/probing.ts`,
        from: "state.allowDegraded ? undefined : checkEnc",
        to: "true ? undefined : checkEnc",
      },
    ],
    killer: byTest(`${membership}/coordinator/wiped-members.test.ts`, "without TLS"),
  },
  {
    name: "move-copies-keys",
    rule: "R59",
    breaks: "a change of addresses processes every key",
    rewrites: [
      {
        file: `${membership}/coordinator/in-joint.ts`,
        from: "if (keepsStores(stage.link.configuration))",
        to: "if (false)",
      },
    ],
    killer: byService("changes a URL without reading or copying a key"),
  },
  {
    name: "replacement-skips-catch-up",
    rule: "R6, R59",
    breaks: "any change that keeps the number of members copies nothing",
    rewrites: [{ file: `${membership}/commit-rule.ts`, from: " && members.every(isKept)", to: "" }],
    killer: bySimulator(),
  },
  {
    name: "backup-invalidates-expected-epoch",
    rule: "R57",
    breaks: "a backup makes a conditional change fail",
    rewrites: [{ file: `${membership}/plan.ts`, from: "(since <= expected &&", to: "(epoch <= expected &&" }],
    killer: byService("stays valid after a backup"),
  },
  {
    name: "backup-restarts-probing",
    rule: "R57",
    breaks: "frequent backups keep a change from starting",
    rewrites: [
      { file: `${membership}/coordinator/probing.ts`, from: ": followBackup(stage, event.link)", to: ": stage" },
    ],
    killer: byService("stays valid if a backup is taken at reconfig-probe"),
  },
  {
    name: "expected-epoch-ignores-changes",
    rule: "G4, R57",
    breaks: "a delayed request undoes a later change",
    rewrites: [{ file: `${membership}/plan.ts`, from: "(since <= expected &&", to: "(" }],
    killer: byService("stays valid after a backup"),
  },
];
