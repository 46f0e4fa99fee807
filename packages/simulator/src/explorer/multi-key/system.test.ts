import { describe, expect, it } from "vitest";
import { directed } from "../system.ts";
import { explore } from "../explore.ts";
import { multiKeyScopes } from "../scopes/multi-key.ts";
import type { MultiKeyCore } from "./core.ts";
import * as faulty from "./faulty-cores.test-support.ts";
import { idsOf } from "./history.ts";
import type { MultiKeyState } from "./state.ts";
import { multiKeySystem } from "./system.ts";

const bounds = { statesMax: 100_000, depthMax: 1_000 };

function systemOf(name: string, core?: MultiKeyCore) {
  const scope = multiKeyScopes.find((each) => each.name === name);
  if (scope === undefined) throw new Error(`no scope ${name}`);
  return multiKeySystem(scope, core);
}

/** Turns off the check of backups, which could fail first, so that a fault must harm the running cluster. */
function withoutBackups(name: string, core: MultiKeyCore) {
  return { ...systemOf(name, core), invariant: () => undefined };
}

const lostWrite = "a committed write to x was lost";
const notAtomic = "the values are not atomic or not serializable";
const falseRejection = "P1 was reported as not applied but took effect";

describe("model of transactions in one accept", () => {
  it.each(["M overtaken", "M write skew"])("visits every state of the scope %s, and finds no violation", (name) => {
    expect(explore(systemOf(name), bounds)).toMatchObject({ ended: "fixpoint", violation: undefined });
  });

  // The model would also be safe if nothing could commit.
  it.each([
    ["applied before both writes", "M overtaken", "P1,Q2 P1,Q1"],
    ["rolled back", "M overtaken", "Q2 Q1"],
    ["applied under a new id after a timeout", "M write in doubt", "P2,P4 P4"],
  ])("reaches a state in which a transaction was %s", (_, name, wanted) => {
    const invariant = ({ history }: MultiKeyState) =>
      Object.values(history.value.logs).map(idsOf).join(" ") === wanted ? "reached" : undefined;
    expect(explore({ ...systemOf(name), invariant }, bounds).violation?.reason).toBe("reached");
  });
});

describe("model of transactions in one accept, with one rule broken", () => {
  it.each([
    ["M2: a store accepts only some keys", faulty.acceptsSomeKeys, "M overtaken", notAtomic],
    ["M3: a commit ignores a higher promise", faulty.commitsPastPromises, "M owner", lostWrite],
    ["M4: keys are reused before the transaction is finished", faulty.reusesKeysEarly, "M owner", lostWrite],
    ["M4: a record is forgotten before the transaction is finished", faulty.forgetsEarly, "M overtaken", lostWrite],
    ["M5: a round ignores the record", faulty.ignoresRecords, "M overtaken", notAtomic],
    ["M5: one committed mark counts as finished", faulty.trustsOneMark, "M overtaken", lostWrite],
    ["M6: recovery always rolls back", faulty.alwaysRollsBack, "M overtaken", lostWrite],
    ["M6: recovery never rolls back", faulty.neverRollsBack, "M overtaken", notAtomic],
    ["M7: a retry does not check first", faulty.retriesUnchecked, "M write in doubt", falseRejection],
    ["M7: the check does not rewrite an absent key", faulty.checksWithoutRewrite, "M in doubt", falseRejection],
    [
      "M7: proposals share the origin of single-key writes",
      faulty.sharesOrigin,
      "M write in doubt",
      "P1 was acknowledged but has not taken effect",
    ],
    ["M9: repair copies a register that has a record", faulty.repairsRecordedKeys, "M repair", notAtomic],
    ["M13: a restart does not raise the floor", faulty.restartsWithoutFloor, "M restart", lostWrite],
    ["R50: a restart loses the local promise", faulty.restartsWithoutFloor, "M conditional restart", lostWrite],
    ["R50: the proposer's store accepts first", faulty.acceptsLocallyFirst, "M conditional writes", lostWrite],
  ])("finds a counterexample for %s", (_, core, name, reason) => {
    expect(explore(withoutBackups(name, core), bounds).violation?.reason).toBe(reason);
  });

  it("finds a counterexample for M6: recovery drops the committed mark", () => {
    // The shortest counterexample is deep, so start where a recovery has found the finished transaction.
    const system = directed(withoutBackups("M rival recoveries", faulty.dropsMark), [
      "P sends accept x=[P1] y=[P1] as P1",
      "Q sends prepare y",
      "R sends prepare xy to recover P1, with its new ballot in place 2 from the top",
      "a handles accept x=[P1] y=[P1] as P1 from P",
      "b handles accept x=[P1] y=[P1] as P1 from P (quorum)",
      "a handles commit P1 from P",
      "b handles commit P1 from P (quorum)",
      "a handles prepare xy to recover P1 from R",
      "b handles prepare xy to recover P1 from R (quorum)",
      "R sends accept x=[P1] y=[P1] as P1",
      "a handles prepare y from Q",
      "b handles prepare y from Q (quorum)",
    ]);
    expect(explore(system, bounds).violation?.reason).toBe(lostWrite);
  });

  it("finds a counterexample for M11: a backup ignores the record", () => {
    expect(explore(systemOf("M overtaken", faulty.backsUpWithoutRecords), bounds).violation).toEqual({
      reason: `in a backup from a and b, ${notAtomic}`,
      steps: [
        "P sends accept x=[P1] y=[P1] as P1",
        "Q sends prepare y",
        "a handles accept x=[P1] y=[P1] as P1 from P",
        "b handles prepare y from Q",
        "c handles prepare y from Q (quorum)",
        "Q sends accept y=[Q1]",
        "a handles accept y=[Q1] from Q",
      ],
    });
  });
});
