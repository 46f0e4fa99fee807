import type { Ballot, ProposerId, StoreId } from "@quorate/synod";
import { beforeEach, describe, expect, it } from "vitest";
import type { ChangeEvent, ChangeLimits, Effect, ScanPage } from "../change.ts";
import { type ChangeState, progressOf, stepName } from "./change-state.ts";
import { type ChangeStep, resumeChange, stepChange } from "./coordinator.ts";
import { type Joint, enterJoint, membersOf } from "../configuration.ts";
import { ballot, configurationIds, limits, member, members, createStableEntry } from "./fake-cluster.test-support.ts";

const copying: ChangeLimits = { ...limits, catchUp: "copy" };

const noRateLimit = { copyKeysPerSecond: Number.POSITIVE_INFINITY, copyBytesPerSecond: Number.POSITIVE_INFINITY };

let state: ChangeState;
let emitted: Effect[];
let nowMs: number;

function recordStep(step: ChangeStep): void {
  state = step.state;
  emitted.push(...step.effects);
}

function sendEvent(event: ChangeEvent): void {
  recordStep(stepChange(state, event, nowMs));
}

/** Resumes a joint configuration that all members have adopted, and runs until the catch-up's first request. */
function beginCatchUp(
  old: string,
  target: string,
  overrides: Partial<ChangeLimits> = {},
  allowDegraded = false,
): Joint {
  const { configuration } = createStableEntry(old);
  const joint = enterJoint(configuration, members(target), "j8" as never);
  const link = { configuration: joint, ballot: ballot(7, 1) };
  recordStep(
    resumeChange({
      joint: link,
      abort: false,
      allowDegraded,
      self: member("1").store,
      ids: configurationIds("x"),
      limits: { ...copying, ...overrides },
      now: nowMs,
    }),
  );
  sendEvent({ kind: "decided", link });
  for (const { store } of membersOf(joint)) sendEvent({ kind: "adopted", store, epoch: 8 });
  if (joint.kind !== "joint") throw new Error("not joint");
  return joint;
}

beforeEach(() => {
  emitted = [];
  nowMs = 0;
});

/** Removes the emitted effects of one kind, and returns their descriptions. */
function takeEffects(kind: Effect["kind"]): readonly string[] {
  const found = emitted.flatMap((effect): string[] => {
    if (effect.kind !== kind) return [];
    if (effect.kind === "scan")
      return [`${effect.values ? "values" : "digest"} ${effect.after ?? ""}@${effect.member.store}`];
    if (effect.kind === "fill") return [`${effect.batch}: ${effect.copies.keys.join(" ")}@${effect.member.store}`];
    if (effect.kind === "copy") return [effect.keys.join(" ")];
    return [effect.kind];
  });
  emitted = emitted.filter((effect) => effect.kind !== kind);
  return found;
}

function sendScanPage(
  store: string,
  keys: string,
  { end, values = false, epoch = 7, after }: { end?: string; values?: boolean; epoch?: number; after?: string } = {},
): void {
  const names = keys.split(" ").filter((key) => key !== "");
  const ballotOf = (key: string): Ballot => ({ epoch, counter: key.length, proposer: "p" as ProposerId });
  const page: ScanPage = {
    keys: names,
    ballots: names.map(ballotOf),
    values: values ? names.map(() => new Uint8Array(10)) : undefined,
    end,
    total: 5,
  };
  sendEvent({ kind: "scanned", store: member(store).store, after, page });
}

function acknowledgeBatch(store: string, batch: number, ...refused: string[]): void {
  sendEvent({ kind: "filled", store: member(store).store, batch, refused });
}

describe("bulk copy catch-up", () => {
  it("requests values from the local store, and only keys and ballots from the other stores of a minimal old majority", () => {
    beginCatchUp("1 2 3", "1 2 3 4");
    expect(takeEffects("scan")).toEqual(["values @s1", "digest @s2"]);
    expect(stepName(state)).toBe("reconfig-list");
  });

  it("copies keys only to the joining member if the scanned members have them, then commits", () => {
    beginCatchUp("1 2 3", "1 2 3 4");
    sendScanPage("1", "a b", { values: true });
    expect(takeEffects("fill")).toEqual([]);
    sendScanPage("2", "a b");
    expect(takeEffects("fill")).toEqual(["0: a b@s4"]);
    expect(stepName(state)).toBe("reconfig-copy");
    acknowledgeBatch("4", 0);
    expect(stepName(state)).toBe("reconfig-decide-stable");
    expect(progressOf(state)).toMatchObject({ keysDone: 2, keysTotal: 5, bytesDone: 22 });
  });

  it("does not count an existing member that lacks keys towards the new majority until it acknowledges their copies (R6)", () => {
    beginCatchUp("1 2 3", "1 2 4");
    sendScanPage("1", "a b", { values: true });
    sendScanPage("2", "a");
    expect(takeEffects("fill")).toEqual(["0: b@s2", "0: a b@s4"]);
    acknowledgeBatch("2", 0);
    expect(stepName(state)).toBe("reconfig-copy");
    acknowledgeBatch("4", 0);
    expect(stepName(state)).toBe("reconfig-decide-stable");
  });

  it("does not commit while the keys are on an old majority but not on a new majority (R6)", () => {
    beginCatchUp("1 2 3", "3 4 5");
    sendScanPage("1", "a", { values: true });
    // n3 stays in the cluster, so it is scanned rather than n2.
    expect(takeEffects("scan")).toEqual(["values @s1", "digest @s3"]);
    sendScanPage("3", "a");
    nowMs += limits.reachMs - 1;
    sendEvent({ kind: "reached", store: member("4").store });
    sendEvent({ kind: "reached", store: member("5").store });
    expect(stepName(state)).toBe("reconfig-copy");
    acknowledgeBatch("5", 0);
    expect(stepName(state)).toBe("reconfig-copy");
    acknowledgeBatch("4", 0);
    expect(stepName(state)).toBe("reconfig-decide-stable");
  });

  it("rewrites a key with a Paxos round if a store rejected its copy (R7)", () => {
    beginCatchUp("1 2 3", "1 2 3 4");
    sendScanPage("1", "a b", { values: true, epoch: 8 });
    sendScanPage("2", "a b", { epoch: 8 });
    acknowledgeBatch("4", 0, "b", "unheard-of");
    expect(takeEffects("copy")).toEqual(["b"]);
    expect(stepName(state)).toBe("reconfig-copy");
    sendEvent({ kind: "copied", key: "b" });
    expect(stepName(state)).toBe("reconfig-decide-stable");
    expect(progressOf(state)).toMatchObject({ keysDone: 2 });
  });

  it("rewrites a key with a Paxos round if no scanned page has its value, and copies the other keys", () => {
    beginCatchUp("1 2 3", "1 2 3 4");
    sendScanPage("1", "a", { values: true });
    sendScanPage("2", "a b");
    expect([takeEffects("fill"), takeEffects("copy")]).toEqual([["0: a@s4"], ["b"]]);
    acknowledgeBatch("4", 0);
    expect(stepName(state)).toBe("reconfig-copy");
    sendEvent({ kind: "copied", key: "b" });
    expect(stepName(state)).toBe("reconfig-decide-stable");
  });
});

describe("unacknowledged copy batches", () => {
  /** Returns the times at which each batch is sent from now until `endMs`, while all members respond to heartbeats. */
  function recordBatchSendTimes(endMs: number): ReadonlyMap<string, readonly number[]> {
    const sent = new Map<string, number[]>();
    for (; ; nowMs += 125) {
      for (const name of ["1", "2"]) sendEvent({ kind: "reached", store: member(name).store });
      for (const fill of takeEffects("fill")) sent.set(fill, [...(sent.get(fill) ?? []), nowMs]);
      if (nowMs >= endMs) return sent;
    }
  }

  it("are resent with exponential backoff, capped at reachMs", () => {
    beginCatchUp("1", "1 2", noRateLimit);
    sendScanPage("1", "a", { values: true });
    const times = [0, 500, 1_500, 3_500, 7_500, 15_500, 25_500, 35_500];
    expect(limits).toMatchObject({ retryMs: 500, reachMs: 10_000 });
    expect(recordBatchSendTimes(40_000)).toEqual(new Map([["0: a@s2", times]]));
  });

  it("pass their retry interval on to the next batch, slightly shortened but at least retryMs", () => {
    beginCatchUp("1", "1 2", noRateLimit);
    sendScanPage("1", "a", { values: true, end: "a" });
    recordBatchSendTimes(2_000);
    // The retry interval of the first batch is now 2 s.
    sendScanPage("1", "b", { values: true, end: "b", after: "a" });
    expect(recordBatchSendTimes(3_625).get("1: b@s2")).toEqual([2_000, 3_500]);
    for (const batch of [0, 1]) acknowledgeBatch("2", batch);
    nowMs = 4_000;
    sendScanPage("1", "c", { values: true, after: "b" });
    expect(recordBatchSendTimes(5_000).get("2: c@s2")).toEqual([4_000, 4_500]);
  });
});

describe("Paxos rounds that rewrite keys which a bulk copy cannot copy", () => {
  const keys = Array.from({ length: 1_000 }, (_, index) => `k${String(index).padStart(4, "0")}`);
  let running: Set<string>;

  function collectRounds(): void {
    for (const line of takeEffects("copy")) for (const key of line.split(" ")) running.add(key);
  }

  function completeRound(key: string): void {
    running.delete(key);
    sendEvent({ kind: "copied", key });
    collectRounds();
  }

  beforeEach(() => {
    running = new Set();
    beginCatchUp("1 2 3", "1 2 3 4");
    // The keys appear only in a page without values, so each must be rewritten by a Paxos round.
    sendScanPage("1", "", { values: true });
    sendScanPage("2", keys.join(" "));
    collectRounds();
  });

  it("run back to back, at most 256 at a time", () => {
    const done: string[] = [];
    while (stepName(state) === "reconfig-copy" && nowMs < 60_000) {
      expect(running.size).toBeLessThanOrEqual(256);
      nowMs += 1;
      const ending = [...running];
      for (const key of ending) completeRound(key);
      done.push(...ending);
      if (ending.length === 0) sendEvent({ kind: "tick" });
      collectRounds();
    }
    expect(stepName(state)).toBe("reconfig-decide-stable");
    expect(done).toEqual(keys);
    expect(nowMs).toBeLessThan(limits.retryMs);
  });

  it("are not blocked by one slow round", () => {
    const [slow = ""] = keys;
    for (let left = keys.length; left > 1; left--) completeRound([...running].find((key) => key !== slow) ?? "none");
    expect([...running]).toEqual([slow]);
    completeRound(slow);
    expect(stepName(state)).toBe("reconfig-decide-stable");
  });

  it("are retried after retryMs, and no earlier, if they fail", () => {
    expect([...running]).toEqual(keys.slice(0, 256));
    completeRound("k0003");
    running.clear();
    nowMs = limits.retryMs - 1;
    sendEvent({ kind: "tick" });
    collectRounds();
    expect([...running]).toEqual([]);
    nowMs = limits.retryMs;
    sendEvent({ kind: "tick" });
    collectRounds();
    expect([...running]).toEqual(keys.slice(0, 257).filter((key) => key !== "k0003"));
  });
});

describe("restarted bulk copy", () => {
  it("ignores late acknowledgements of batches sent before the restart", () => {
    const configuration = beginCatchUp("1", "1 2");
    sendScanPage("1", "a", { values: true });
    expect(takeEffects("fill")).toEqual(["0: a@s2"]);
    // One store reports a later epoch that the configuration register does not confirm.
    sendEvent({ kind: "adopted", store: member("2").store, epoch: 9 });
    sendEvent({ kind: "decided", link: { configuration, ballot: ballot(7, 1) } });
    sendScanPage("1", "a b", { values: true });
    expect(takeEffects("fill")).toEqual(["1: a b@s2"]);
    acknowledgeBatch("2", 0);
    expect(stepName(state)).toBe("reconfig-copy");
    acknowledgeBatch("2", 1);
    expect(stepName(state)).toBe("reconfig-decide-stable");
  });
});

describe("bulk copy scans", () => {
  it("continue while earlier batches are in flight, until these fill the window (R5, R54)", () => {
    beginCatchUp("1", "1 2", { ...noRateLimit, copyWindowBytes: 44 });
    for (const [index, key] of ["a", "b", "c", "d"].entries()) {
      const after = ["", "a", "b", "c"][index];
      expect(takeEffects("scan")).toEqual([`values ${after}@s1`]);
      sendScanPage("1", key, { values: true, end: key, ...(after === "" ? {} : { after }) });
      expect(takeEffects("fill")).toEqual([`${index}: ${key}@s2`]);
    }
    expect(takeEffects("scan")).toEqual([]);
    acknowledgeBatch("2", 1);
    expect(takeEffects("scan")).toEqual(["values d@s1"]);
    // A late page of an earlier range is ignored.
    sendScanPage("1", "a b c d e", { values: true });
    sendScanPage("1", "", { values: true, after: "d" });
    for (const batch of [0, 3]) acknowledgeBatch("2", batch);
    expect(stepName(state)).toBe("reconfig-copy");
    acknowledgeBatch("2", 2);
    expect(stepName(state)).toBe("reconfig-decide-stable");
  });

  it("respect the limit on keys per second", () => {
    beginCatchUp("1", "1 2", { copyKeysPerSecond: 20 });
    takeEffects("scan");
    sendScanPage("1", "a b", { values: true, end: "b" });
    expect(emitted.find(({ kind }) => kind === "wake")).toEqual({ kind: "wake", atMs: 100 });
    expect(takeEffects("scan")).toEqual([]);
    nowMs = 99;
    sendEvent({ kind: "tick" });
    expect(takeEffects("scan")).toEqual([]);
    nowMs = 100;
    sendEvent({ kind: "tick" });
    expect(takeEffects("scan")).toEqual(["values b@s1"]);
  });

  it("respect the limit on bytes per second", () => {
    beginCatchUp("1", "1 2", { copyKeysPerSecond: 1_000_000, copyBytesPerSecond: 220 });
    sendScanPage("1", "a b", { values: true, end: "b" });
    expect(emitted.find(({ kind }) => kind === "wake")).toEqual({ kind: "wake", atMs: 100 });
  });
});

describe("bulk copy with an unresponsive store", () => {
  it("retries the scan on all old members, and then prefers those that responded", () => {
    beginCatchUp("1 2 3", "1 2 3 4", noRateLimit);
    takeEffects("scan");
    sendScanPage("1", "a", { values: true, end: "a" });
    nowMs = limits.retryMs;
    sendEvent({ kind: "tick" });
    expect(takeEffects("scan")).toEqual(["digest @s2", "digest @s3"]);
    sendScanPage("3", "a", { end: "a" });
    expect(takeEffects("scan")).toEqual(["values a@s1", "digest a@s3"]);
  });

  /** Delivers heartbeat responses from n1, n2 and n3 every second until `endMs`. */
  function sendHeartbeatsUntil(endMs: number): void {
    for (; nowMs < endMs; nowMs += 1_000) {
      for (const name of ["1", "2", "3"]) sendEvent({ kind: "reached", store: member(name).store });
    }
  }

  it("waits for a joining member even if a majority has the batch, and aborts after reachMs (R31)", () => {
    beginCatchUp("1 2 3", "1 2 3 4 5");
    sendScanPage("1", "a", { values: true });
    sendScanPage("2", "a");
    acknowledgeBatch("4", 0);
    sendHeartbeatsUntil(limits.reachMs);
    // Three of five stores hold the batch.
    expect(stepName(state)).toBe("reconfig-copy");
    sendEvent({ kind: "reached", store: member("4").store });
    expect(stepName(state)).toBe("reconfig-decide-abort");
    expect(state.stage).toMatchObject({
      task: { reason: { cause: "UNREACHABLE", detail: expect.stringContaining("n5 at http://n5 did not answer") } },
    });
  });

  it("stops waiting for a joining member after graceMs if allowDegraded is set", () => {
    beginCatchUp("1 2 3", "1 2 3 4 5", {}, true);
    sendScanPage("1", "a", { values: true });
    sendScanPage("2", "a");
    acknowledgeBatch("4", 0);
    expect(stepName(state)).toBe("reconfig-copy");
    sendHeartbeatsUntil(limits.graceMs + 1);
    expect(stepName(state)).toBe("reconfig-decide-stable");
  });

  it("reaches a majority by copying to an existing member instead of the joining one if allowDegraded is set", () => {
    beginCatchUp("1 2 3", "1 2 3 4", {}, true);
    sendScanPage("1", "a", { values: true });
    sendScanPage("2", "a");
    expect(takeEffects("fill")).toEqual(["0: a@s4"]);
    nowMs = limits.retryMs;
    sendEvent({ kind: "tick" });
    expect(takeEffects("fill")).toEqual(["0: a@s3", "0: a@s4"]);
    acknowledgeBatch("3", 0);
    sendHeartbeatsUntil(limits.graceMs + 1_000);
    expect(stepName(state)).toBe("reconfig-decide-stable");
  });

  it("eventually aborts if a joining member responds to heartbeats but stores no copies", () => {
    beginCatchUp("1 2 3", "1 2 3 4");
    sendScanPage("1", "a", { values: true });
    sendScanPage("2", "a");
    for (; stepName(state) === "reconfig-copy" && nowMs < 600_000; nowMs += 1_000) {
      for (const name of ["1", "2", "3", "4"]) sendEvent({ kind: "reached", store: member(name).store });
    }
    expect(stepName(state)).toBe("reconfig-decide-abort");
    expect(nowMs).toBeLessThan(70_000);
  });
});

describe("scan page filtering", () => {
  it("ignores pages from stores outside the old set, pages of another range, and malformed pages", () => {
    beginCatchUp("1 2 3", "1 2 4");
    sendScanPage("1", "a", { values: true });
    sendScanPage("4", "a");
    sendScanPage("2", "b", { after: "a" });
    sendScanPage("2", "b a");
    sendEvent({
      kind: "scanned",
      store: "stranger" as StoreId,
      after: undefined,
      page: { keys: [], ballots: [], values: undefined, end: undefined, total: 0 },
    });
    expect(takeEffects("fill")).toEqual([]);
    sendScanPage("2", "a");
    expect(takeEffects("fill")).toEqual(["0: a@s4"]);
  });
});
