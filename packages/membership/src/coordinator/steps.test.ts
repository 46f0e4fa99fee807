import { describe, expect, it } from "vitest";
import type { Effect, Page } from "../change.ts";
import { progressOf, stepName, stepNames } from "./change-state.ts";
import { type ChangeStep, beginChange, resumeChange, stepChange } from "./coordinator.ts";
import { type ConfigurationId, type ConfigurationEntry, enterJoint, leaveJoint } from "../configuration.ts";
import {
  ballot,
  cluster,
  configurationIds,
  limits,
  member,
  members,
  createChangeRequest,
  createStableEntry,
} from "./fake-cluster.test-support.ts";

// Tests of individual coordinator steps that the scenario transcripts do not cover well.

const current = createStableEntry("1 2 3");
const joint: ConfigurationEntry = {
  configuration: enterJoint(current.configuration, members("1 2 3 4"), "joint-a" as ConfigurationId),
  ballot: ballot(7, 2),
};
const self = member("1").store;
const common = { self, ids: configurationIds("a"), limits, now: 0 };

function beginChangeTo(names: string): ChangeStep {
  return beginChange({ ...common, current, request: createChangeRequest(names), cluster, version: 1 });
}

/** Resumes a change whose joint configuration is chosen, and has the named stores adopt it. */
function resumeAndAdopt(names: string): ChangeStep {
  const step = resumeChange({ ...common, joint, abort: false });
  return sendAdopted(stepChange(step.state, { kind: "decided", link: joint }, 0), names);
}

function sendAdopted(from: ChangeStep, names: string): ChangeStep {
  return members(names).reduce(
    ({ state }, { store }) => stepChange(state, { kind: "adopted", store, epoch: 8 }, 0),
    from,
  );
}

function sendPage(from: ChangeStep, name: string, page: Partial<Page>, after?: string): ChangeStep {
  const fullPage: Page = { keys: [], last: true, total: 0, ...page };
  return stepChange(from.state, { kind: "paged", store: member(name).store, after, page: fullPage }, 0);
}

function copiedKeysIn(effects: readonly Effect[]): readonly (readonly string[])[] {
  return effects.flatMap((effect) => (effect.kind === "copy" ? [effect.keys] : []));
}

describe("catching up new members by rewriting each key in a Paxos round (R5)", () => {
  it("starts only after majorities of both sets and the coordinator have adopted the joint configuration", () => {
    expect(stepName(resumeAndAdopt("1 2").state)).toBe("reconfig-adopt-joint");
    expect(stepName(resumeAndAdopt("2 3 4").state)).toBe("reconfig-adopt-joint");
    expect(stepName(resumeAndAdopt("1 2 4").state)).toBe("reconfig-list");
  });

  it("copies keys only up to the lowest end of the majority's pages", () => {
    const half = sendPage(resumeAndAdopt("1 2 3 4"), "1", { keys: ["a", "d"], last: false, total: 9 });
    const step = sendPage(half, "2", { keys: ["b", "c", "e"], last: false, total: 9 });
    expect(copiedKeysIn(step.effects)).toEqual([["a", "b", "c", "d"]]);
  });

  it("copies all listed keys if every store has returned its last page", () => {
    const step = sendPage(sendPage(resumeAndAdopt("1 2 3 4"), "3", { keys: ["b"] }), "2", { keys: ["a", "c"] });
    expect(copiedKeysIn(step.effects)).toEqual([["a", "b", "c"]]);
  });

  it("ignores pages from joining members, pages of another range, unsorted pages and duplicates", () => {
    let step = sendPage(resumeAndAdopt("1 2 3 4"), "1", { keys: ["a"] });
    step = sendPage(step, "4", { keys: ["x"] });
    step = sendPage(step, "2", { keys: ["x"] }, "a");
    step = sendPage(step, "2", { keys: ["y", "x"] });
    step = sendPage(step, "1", { keys: ["a", "x"] });
    expect(stepName(step.state)).toBe("reconfig-list");
    expect(copiedKeysIn(sendPage(step, "2", {}).effects)).toEqual([["a"]]);
  });

  it("copies at most 256 keys at a time, and reports each batch", () => {
    const keys = Array.from({ length: 300 }, (_, index) => `k${String(index).padStart(3, "0")}`);
    let step = sendPage(sendPage(resumeAndAdopt("1 2 3 4"), "1", { keys, total: 300 }), "2", { keys, total: 300 });
    expect(copiedKeysIn(step.effects)).toEqual([keys.slice(0, 256)]);
    for (const key of keys.slice(0, 256)) step = stepChange(step.state, { kind: "copied", key }, 0);
    expect(copiedKeysIn(step.effects)).toEqual([keys.slice(256)]);
    expect(progressOf(step.state)).toMatchObject({ phase: "CATCH_UP", keysDone: 256, keysTotal: 300 });
    for (const key of keys.slice(256)) step = stepChange(step.state, { kind: "copied", key }, 0);
    expect(stepName(step.state)).toBe("reconfig-decide-stable");
  });

  it("retries only the unfinished keys, and only after retryMs", () => {
    let step = sendPage(sendPage(resumeAndAdopt("1 2 3 4"), "1", { keys: ["a", "b"] }), "2", { keys: ["a", "b"] });
    step = stepChange(step.state, { kind: "copied", key: "a" }, 100);
    expect(copiedKeysIn(step.effects)).toEqual([]);
    expect(copiedKeysIn(stepChange(step.state, { kind: "tick" }, limits.retryMs - 1).effects)).toEqual([]);
    expect(copiedKeysIn(stepChange(step.state, { kind: "tick" }, limits.retryMs).effects)).toEqual([["b"]]);
  });
});

describe("commit proposal (R31)", () => {
  it("waits until the joining member responds to a heartbeat sent after the catch-up", () => {
    const proposesSuccessor = ({ effects }: ChangeStep) => effects.some(({ kind }) => kind === "decide");
    const { store } = member("4");
    let caughtUp = sendPage(sendPage(resumeAndAdopt("1 2 3 4"), "1", {}), "2", {});
    expect(stepName(caughtUp.state)).toBe("reconfig-decide-stable");
    for (const present of members("1 2 3")) {
      caughtUp = stepChange(caughtUp.state, { kind: "reached", store: present.store, phase: "COMMITTING" }, 0);
    }
    expect(proposesSuccessor(caughtUp)).toBe(false);
    const late = stepChange(caughtUp.state, { kind: "reached", store, phase: "CATCH_UP" }, 0);
    expect(proposesSuccessor(late)).toBe(false);
    expect(proposesSuccessor(stepChange(late.state, { kind: "reached", store, phase: "COMMITTING" }, 0))).toBe(true);
  });
});

describe("unresponsive new members (R10)", () => {
  it("cause an abort if only a minority of them responds for reachMs", () => {
    let step = resumeAndAdopt("1 2 3");
    const wide: ConfigurationEntry = {
      ...joint,
      configuration: enterJoint(current.configuration, members("4 5 6"), "joint-a" as ConfigurationId),
    };
    step = stepChange(resumeChange({ ...common, joint: wide, abort: false }).state, { kind: "decided", link: wide }, 0);
    for (let now = 0; now < limits.reachMs; now += limits.retryMs) {
      step = stepChange(step.state, { kind: "reached", store: member("4").store }, now);
      expect(stepName(step.state)).toBe("reconfig-adopt-joint");
    }
    step = stepChange(step.state, { kind: "reached", store: member("4").store }, limits.reachMs);
    expect(stepName(step.state)).toBe("reconfig-decide-abort");
  });

  it("cause no abort while a majority of them responds", () => {
    let step = resumeAndAdopt("1 2 4");
    for (let now = 0; now <= 3 * limits.reachMs; now += limits.reachMs - 1) {
      for (const name of ["1", "2", "4"])
        step = stepChange(step.state, { kind: "reached", store: member(name).store }, now);
      expect(stepName(step.state)).toBe("reconfig-list");
    }
  });
});

describe("handling the value chosen in the configuration register (R9)", () => {
  const deciding = ((): ChangeStep => {
    let step = beginChangeTo("1 2 3 4");
    const answer = {
      node: member("4").node,
      store: member("4").store,
      stage: "blank",
      cluster: undefined,
      version: 1,
    } as const;
    step = stepChange(step.state, { kind: "probed", address: "http://n4", answer }, 0);
    for (const name of ["1", "2"]) step = stepChange(step.state, { kind: "reached", store: member(name).store }, 0);
    expect(stepName(step.state)).toBe("reconfig-decide-joint");
    return step;
  })();
  const findFinishEffect = ({ effects }: ChangeStep): Effect | undefined =>
    effects.find(({ kind }) => kind === "finish");

  it("installs the successor if another coordinator already committed this joint configuration", () => {
    const link = {
      configuration: leaveJoint(joint.configuration, "stable-x" as ConfigurationId),
      ballot: ballot(8, 1),
    };
    const step = stepChange(deciding.state, { kind: "decided", link }, 0);
    expect(stepName(step.state)).toBe("reconfig-install");
  });

  it("rejects with EPOCH_MISMATCH if another change was committed", () => {
    const configuration = {
      ...current.configuration,
      epoch: 9,
      id: "s-x",
      parent: "j-x",
    } as ConfigurationEntry["configuration"];
    const step = stepChange(deciding.state, { kind: "decided", link: { configuration, ballot: ballot(8, 1) } }, 0);
    expect(findFinishEffect(step)).toMatchObject({
      result: { kind: "refused", refusal: { reason: "EPOCH_MISMATCH" } },
    });
  });

  it("rejects with EPOCH_MISMATCH many epochs later if the members are unchanged, else reports unknown (T4)", () => {
    const resultForSinceEpoch = (since: number) => {
      const lineage = { level: 4, since, joined: [7, 7, 7] };
      const configuration = { ...current.configuration, ...lineage, epoch: 500, id: "s-x" as ConfigurationId };
      const link = { configuration, ballot: ballot(499, 1) };
      return findFinishEffect(stepChange(deciding.state, { kind: "decided", link }, 0));
    };
    expect(resultForSinceEpoch(7)).toMatchObject({
      result: { kind: "refused", refusal: { reason: "EPOCH_MISMATCH" } },
    });
    expect(resultForSinceEpoch(9)).toMatchObject({ result: { kind: "unknown" } });
  });

  it("reports an unknown outcome if the cluster is past the last epoch of this change", () => {
    const configuration = {
      ...current.configuration,
      epoch: 11,
      id: "s-x",
      parent: "j-x",
    } as ConfigurationEntry["configuration"];
    const link = { configuration, ballot: ballot(10, 1) };
    expect(findFinishEffect(stepChange(deciding.state, { kind: "decided", link }, 0))).toMatchObject({
      result: { kind: "unknown" },
    });
    expect(findFinishEffect(stepChange(resumeAndAdopt("1").state, { kind: "decided", link }, 0))).toMatchObject({
      result: { kind: "unknown" },
    });
  });

  it("continues if the starting configuration is still chosen, unless an abort was requested", () => {
    expect(stepChange(deciding.state, { kind: "decided", link: current }, 0).effects).toEqual([]);
    const aborting = stepChange(deciding.state, { kind: "abort" }, 0);
    expect(aborting.effects).toEqual([{ kind: "consult", epoch: 7 }]);
    const step = stepChange(aborting.state, { kind: "decided", link: current }, 0);
    expect(findFinishEffect(step)).toMatchObject({ result: { kind: "aborted", link: current } });
  });
});

describe("membership change coordinator", () => {
  it("finishes immediately for a dry run of the current members, or if another change is in progress", () => {
    const dryRun = beginChange({
      ...common,
      current,
      request: createChangeRequest("3 2 1", { dryRun: true }),
      cluster,
      version: 1,
    });
    expect(dryRun.effects).toContainEqual({ kind: "finish", result: { kind: "done", link: current } });
    const second = beginChange({ ...common, current: joint, request: createChangeRequest("1"), cluster, version: 1 });
    expect(second.effects).toMatchObject([{ kind: "finish", result: { refusal: { reason: "RECONFIG_IN_PROGRESS" } } }]);
  });

  it("ignores events after it has finished", () => {
    const { state } = stepChange(beginChangeTo("1 2").state, { kind: "abort" }, 0);
    expect(stepName(state)).toBe("reconfig-done");
    expect(stepChange(state, { kind: "tick" }, 99_999)).toEqual({ state, effects: [] });
  });

  it("has a unique name for each step", () => {
    expect(new Set(stepNames).size).toBe(stepNames.length);
  });

  it("throws if resumed from a stable configuration", () => {
    expect(() => resumeChange({ ...common, joint: current, abort: false })).toThrow(
      "only a change in a joint configuration can be resumed",
    );
  });
});

it("a pause of the coordinator does not count towards the timeout of its probes", () => {
  const step = stepChange(beginChangeTo("1 2").state, { kind: "tick" }, 2 * limits.probeMs);
  expect(progressOf(step.state).phase).toBe("PROBING");
  expect(step.effects.map(({ kind }) => kind)).toEqual(["announce", "announce", "announce"]);
});

it("a first objection that arrives late rejects a change only if the next assessment repeats it (R31)", () => {
  let state: ChangeStep["state"] = { ...beginChangeTo("1 2").state, isAssessed: true };
  for (const { store } of members("1 2 3")) ({ state } = stepChange(state, { kind: "reached", store }, 0));
  for (let now = 0; now < 0.9 * limits.probeMs; now += limits.retryMs)
    ({ state } = stepChange(state, { kind: "tick" }, now));
  const objection = { kind: "assessed", step: "start", assessment: { objection: "2 cannot reach 1" } } as const;
  const first = stepChange(state, objection, 0.9 * limits.probeMs);
  expect(first.state.stage.kind).toBe("probing");
  const second = stepChange(first.state, objection, 0.95 * limits.probeMs);
  expect(second.effects).toMatchObject([{ kind: "finish", result: { refusal: { reason: "UNSAFE_RECONFIG" } } }]);
});
