import { type Mutant, byTest } from "../mutant.ts";

const folder = "packages/log/src/repair/";
const restore = "packages/services/src/assembly/restore.ts";
const [restoreTests, logTests] = ["packages/services/src/assembly/restore.test.ts", "test/log/rescue.test.ts"];

const withoutRepair = (name: string): Mutant["rewrites"] => [{ file: restore, from: `, ${name},`, to: "," }];

/** Mutants of the repair of rescued data. The rescue seeds of the client simulation also kill the first four. */
export const rescue: readonly Mutant[] = [
  {
    name: "restore-restarts-epochs",
    rule: "R25",
    breaks: "the revisions of a restored cluster are below those of the original",
    rewrites: [{ file: restore, from: "...options, firstEpoch, repair", to: "...options, repair" }],
    killer: byTest(restoreTests, "starts revisions above"),
  },
  {
    name: "rescue-keeps-log-gaps",
    rule: "R45",
    breaks: "a rescued log cannot be read beyond a missing batch",
    rewrites: [{ file: `${folder}log-repair.ts`, from: "await repairLogs(keys, report);", to: "" }],
    killer: byTest(logTests, "has consecutive old events"),
  },
  {
    name: "rescue-keeps-ring-gaps",
    rule: "R45",
    breaks: "old values of a rescued ring follow new ones",
    rewrites: [{ file: `${folder}log-repair.ts`, from: "await repairRings(keys, report, keepsRing);", to: "" }],
    killer: byTest(logTests, "has no old value after"),
  },
  {
    name: "rescue-keeps-orphaned-keys",
    rule: "R45",
    breaks: "a key whose lease was lost never expires",
    rewrites: withoutRepair("repairLeasedKeys"),
    killer: byTest(restoreTests, "that no lease would delete"),
  },
  {
    name: "rescue-keeps-unchosen-batch",
    rule: "R45",
    breaks: "a batch that lost its race is kept together with its retry",
    rewrites: [{ file: `${folder}logs.ts`, from: "this.#findUnchosen(batch)", to: "undefined" }],
    killer: byTest(logTests, "lost the race for its number"),
  },
  {
    name: "rescue-trims-machine-log",
    rule: "R45",
    breaks: "a log-based machine begins after its last surviving snapshot",
    rewrites: [{ file: `${folder}logs.ts`, from: "isMachine ? asMachine : asPlain", to: "asPlain" }],
    killer: byTest(logTests, "continues from a state that it had"),
  },
  {
    name: "rescue-keeps-lost-waiters",
    rule: "R45",
    breaks: "a rescued lock lists pages and leases that do not exist",
    rewrites: withoutRepair("repairLocks"),
    killer: byTest(restoreTests, "whose page and lease survive"),
  },
  {
    name: "rescue-selects-lost-code",
    rule: "R45",
    breaks: "a rescued cluster selects a deployment whose code is missing",
    rewrites: [{ file: restore, from: "[repairDeployments,", to: "[" }],
    killer: byTest(restoreTests, "both listed and stored"),
  },
  {
    name: "rescue-keeps-pending-failure",
    rule: "R45",
    breaks: "work is both pending and a failure, and runs twice",
    rewrites: withoutRepair("repairFailures"),
    killer: byTest(restoreTests, "whose work is still pending"),
  },
  {
    name: "rescue-omits-permits",
    rule: "R45",
    breaks: "a running effect does not count towards its concurrency limit",
    rewrites: [{ file: restore, from: "repairInstances]", to: "]" }],
    killer: byTest(restoreTests, "counts each running effect once"),
  },
];
