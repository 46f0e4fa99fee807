import { beforeAll, describe, expect, it } from "vitest";
import { chooseSeed } from "../../tools/seed.ts";
import { runSeed } from "./run.ts";
import { disruptions, unreadableLogStep } from "./steps.ts";
import { type Subject, loadReleasedStore } from "./subject.ts";
import type { ViolationKind } from "./violation.ts";

const firstSeed = chooseSeed(process.env["SEED"]);

describe("the model test, on the store of release 0.6.0,", () => {
  let subject: Subject;
  beforeAll(async () => {
    subject = await loadReleasedStore("0.6.0");
  });

  it("finds a stale get, and a deleted key that returns in a listing", async () => {
    const missing = new Set<ViolationKind>(["stale get", "deleted key listed"]);
    // About one seed in 20 finds the first, and one in 100 the second.
    for (let seed = firstSeed; seed < firstSeed + 1_000 && missing.size > 0; seed++) {
      const { failure } = await runSeed(seed, { subject, hasUnreadableLogs: false });
      if (failure !== undefined) missing.delete(failure.violation.kind);
    }
    expect([...missing]).toEqual([]);
  });

  it("finds that a log is dropped if LevelDB cannot open it", async () => {
    let isFound = false;
    for (let seed = firstSeed; seed < firstSeed + 10 * disruptions.length && !isFound; seed++) {
      const { failure } = await runSeed(seed, { subject, hasUnreadableLogs: true });
      isFound = failure?.violation.kind === "wrong head" && failure.step.includes(unreadableLogStep.name);
    }
    expect(isFound).toBe(true);
  });
});
