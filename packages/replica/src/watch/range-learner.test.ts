import { Semaphore } from "@quorate/primitives";
import type { StoreId } from "@quorate/synod";
import { describe, expect, it, onTestFinished } from "vitest";
import type { PassRequest } from "../list/page-requests.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { RangeLearner } from "./range-learner.ts";
import { PayloadCache } from "./payload-cache.ts";

const [a, b, c] = ["a", "b", "c"] as StoreId[] as [StoreId, StoreId, StoreId];

/** Creates a learner for an empty range. `runs` holds the current notification run of each subscribed member. */
function createRangeLearner(runs: Map<StoreId, number>) {
  const clock = createManualClock();
  const parts: PassRequest[] = [];
  const settled: string[] = [];
  const lacksReports: (boolean | undefined)[] = [];
  let [echo, answered] = [1, 1];
  let isPartitioned = false;
  const follower = new RangeLearner({
    range: { from: "x", end: "y" },
    number: 1,
    streams: {
      runs: () => new Map(runs),
      hasAcknowledged: (store, run, number) => runs.get(store) === run && number <= answered,
      hasQuorum: () => runs.size >= 2,
      isSupported: true,
      requestAcknowledgement: () => ++echo,
    },
    commitDetector: {
      read: () => {},
      waitUntilLearned: (_, mayLackReports) => {
        lacksReports.push(mayLackReports);
        settled.push("settled");
        return Promise.resolve();
      },
      size: 0,
    },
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
  return { follower, clock, parts, settled, lacksReports, answer: acknowledgeRequest, cut: setPartitioned };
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
