import { Semaphore } from "@quorate/primitives";
import { type StoreId, zeroBallot } from "@quorate/synod";
import { describe, expect, it, onTestFinished } from "vitest";
import { configurationKey, keyAfter } from "../encoding/keys.ts";
import type { PassRequest } from "../list/page-requests.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { RangeLearner } from "./range-learner.ts";
import { PayloadCache } from "./payload-cache.ts";

const [a, b, c] = ["a", "b", "c"] as StoreId[] as [StoreId, StoreId, StoreId];

/** A watch of one key, and how the members respond to its reads. */
interface SingleKey {
  readonly key: string;
  readonly responders: readonly StoreId[];
  readonly agree: boolean;
}

/** Creates a learner for an empty range. `runs` holds the current notification run of each subscribed member. */
function createRangeLearner(runs: Map<StoreId, number>, single?: SingleKey) {
  const clock = createManualClock();
  const parts: PassRequest[] = [];
  const reads: string[] = [];
  const settled: string[] = [];
  const lacksReports: (boolean | undefined)[] = [];
  let [echo, answered] = [1, 1];
  let isPartitioned = false;
  const follower = new RangeLearner({
    ignoreOperationError: () => undefined,
    range: single === undefined ? { from: "x", end: "y" } : { from: single.key, end: keyAfter(single.key) },
    number: 1,
    streams: {
      runs: () => new Map(runs),
      hasAcknowledged: (store, run, number) => runs.get(store) === run && number <= answered,
      hasQuorum: () => runs.size >= 2,
      isQuorumKnown: true,
      requestAcknowledgement: () => ++echo,
    },
    commitDetector: {
      read: () => {},
      readFromQuorum: (key, _, options) => {
        reads.push(key);
        for (const store of single?.responders ?? []) options?.onResponse?.(store, true);
        return Promise.resolve(single?.agree ? { accepted: zeroBallot, content: undefined } : undefined);
      },
      waitUntilLearned: (_, mayLackReports) => {
        lacksReports.push(mayLackReports);
        settled.push("settled");
        return Promise.resolve();
      },
      size: 0,
    },
    missedKeys: { read: () => Promise.resolve() },
    host: { cachedValueSize: (key) => (key === "uncached" ? undefined : 0) },
    lister: {
      scanQuorum: (_, part) => {
        parts.push(part);
        if (isPartitioned) return Promise.reject(new Error("no quorum"));
        return Promise.resolve({ found: [], upTo: undefined, stores: [a, b] });
      },
    },
    payloads: new PayloadCache(1_000),
    proposals: { get: () => undefined },
    scanSlots: new Semaphore(1),
    clock,
    nextPosition: () => 1,
    position: () => 0,
    onChange: () => {},
  });
  onTestFinished(() => follower.stop());
  follower.start();
  const acknowledgeRequest = async () => {
    answered = echo;
    follower.wake();
    await clock.settle();
  };
  const setPartitioned = (isNow: boolean): void => {
    isPartitioned = isNow;
  };
  return { follower, clock, parts, reads, settled, lacksReports, answer: acknowledgeRequest, cut: setPartitioned };
}

describe("RangeLearner", () => {
  it("scans only the members that have acknowledged the subscription", async () => {
    const { clock, parts } = createRangeLearner(new Map([a, b].map((store) => [store, 1])));
    await clock.settle();
    expect([a, b, c].map((store) => parts[0]?.among?.(store))).toEqual([true, true, false]);
  });

  it("assumes that accept notifications may be missing after a scan, but not after a subscription round trip", async () => {
    const {
      follower,
      clock,
      lacksReports,
      answer: acknowledgeRequest,
    } = createRangeLearner(new Map([a, b].map((store) => [store, 1])));
    await clock.settle();
    follower.requestProgress(
      () => {},
      () => true,
    );
    await clock.settle();
    await acknowledgeRequest();
    expect(lacksReports).toEqual([true, false]);
  });

  it("rescans after a notification gap at a scanned member, but not at any other member", async () => {
    const runs = new Map([a, b, c].map((store) => [store, 1]));
    const { follower, clock, parts } = createRangeLearner(runs);
    await clock.advance(1_000);
    runs.set(c, 2);
    follower.wake();
    await clock.advance(1_000);
    expect(parts).toHaveLength(1);
    runs.set(b, 2);
    follower.wake();
    await clock.advance(1_000);
    expect(parts).toHaveLength(2);
  });

  it("grants a progress request once the members have responded and their reports are resolved", async () => {
    const {
      follower,
      clock,
      settled,
      answer: acknowledgeRequest,
    } = createRangeLearner(new Map([a, b].map((store) => [store, 1])));
    await clock.settle();
    settled.length = 0;
    let isGranted = false;
    follower.requestProgress(
      () => (isGranted = true),
      () => true,
    );
    await clock.advance(1_000);
    expect([isGranted, settled]).toEqual([false, []]);
    await acknowledgeRequest();
    expect([isGranted, settled]).toEqual([true, ["settled"]]);
  });

  it("drops the progress requests of watchers that left while there was no quorum", async () => {
    const { follower, clock, cut: setPartitioned } = createRangeLearner(new Map());
    setPartitioned(true);
    const granted: string[] = [];
    follower.requestProgress(
      () => granted.push("gone"),
      () => false,
    );
    follower.requestProgress(
      () => granted.push("there"),
      () => true,
    );
    await clock.advance(1_000);
    setPartitioned(false);
    await clock.advance(1_000);
    expect(granted).toEqual(["there"]);
  });
});

describe("RangeLearner of a single key", () => {
  const agreed = { key: "x", responders: [a, b], agree: true };

  async function countScans(single: SingleKey): Promise<number> {
    const { clock, parts } = createRangeLearner(new Map([a, b].map((store) => [store, 1])), single);
    await clock.settle();
    return parts.length;
  }

  it("reads the key instead of scanning, and again after a notification gap at a member that responded", async () => {
    const runs = new Map([a, b, c].map((store) => [store, 1]));
    const { follower, clock, parts, reads } = createRangeLearner(runs, agreed);
    await clock.settle();
    const readCounts = [reads.length];
    for (const store of [c, b]) {
      runs.set(store, 2);
      follower.wake();
      await clock.advance(1_000);
      readCounts.push(reads.length);
    }
    expect({ readCounts, parts }).toEqual({ readCounts: [1, 1, 2], parts: [] });
  });

  it("scans if a member responded to the read before it acknowledged the subscription", async () => {
    expect(await countScans({ ...agreed, responders: [a, c] })).toBe(1);
  });

  it("scans if the members disagree", async () => {
    expect(await countScans({ ...agreed, agree: false })).toBe(1);
  });

  it("scans if the key is not cached", async () => {
    expect(await countScans({ ...agreed, key: "uncached" })).toBe(1);
  });

  it("does not read a reserved key", async () => {
    expect(await countScans({ ...agreed, key: configurationKey })).toBe(1);
  });
});
