import type { StoreId } from "@quorate/synod";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Part } from "../listing/page-requests.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { Follower } from "./follower.ts";
import { Gate } from "./gate.ts";
import { Payloads } from "./payloads.ts";

const [a, b, c] = ["a", "b", "c"] as StoreId[] as [StoreId, StoreId, StoreId];

/** Creates a learner for an empty range. `runs` holds the current notification run of each subscribed member. */
function followerWith(runs: Map<StoreId, number>) {
  const clock = createManualClock();
  const parts: Part[] = [];
  const settled: string[] = [];
  const lacksReports: (boolean | undefined)[] = [];
  let [echo, answered] = [1, 1];
  let isCut = false;
  const follower = new Follower({
    range: { from: "x", end: "y" },
    number: 1,
    streams: {
      runs: () => new Map(runs),
      isHeard: (store, run, number) => runs.get(store) === run && number <= answered,
      hasQuorum: () => runs.size >= 2,
      isPossible: true,
      echo: () => ++echo,
    },
    finder: {
      read: () => {},
      settled: (_, mayLackReports) => {
        lacksReports.push(mayLackReports);
        settled.push("settled");
        return Promise.resolve();
      },
      size: 0,
    },
    lister: {
      pass: (_, part) => {
        parts.push(part);
        if (isCut) return Promise.reject(new Error("no quorum"));
        return Promise.resolve({ found: [], upTo: undefined, stores: [a, b] });
      },
    },
    payloads: new Payloads(1_000),
    proposals: { get: () => undefined },
    passes: new Gate(1),
    clock,
    nextPosition: () => 1,
    position: () => 0,
    onChange: () => {},
  });
  onTestFinished(() => follower.stop());
  follower.start();
  const answer = async () => {
    answered = echo;
    follower.look();
    await clock.settle();
  };
  const cut = (isNow: boolean): void => {
    isCut = isNow;
  };
  return { follower, clock, parts, settled, lacksReports, answer, cut };
}

describe("RangeLearner", () => {
  it("scans only the members that have acknowledged the subscription", async () => {
    const { clock, parts } = followerWith(new Map([a, b].map((store) => [store, 1])));
    await clock.settle();
    expect([a, b, c].map((store) => parts[0]?.among?.(store))).toEqual([true, true, false]);
  });

  it("assumes that reports may be missing after a scan, but not after a subscription round trip", async () => {
    const { follower, clock, lacksReports, answer } = followerWith(new Map([a, b].map((store) => [store, 1])));
    await clock.settle();
    follower.mark(
      () => {},
      () => true,
    );
    await clock.settle();
    await answer();
    expect(lacksReports).toEqual([true, false]);
  });

  it("rescans after a notification gap at a scanned member, but not at any other member", async () => {
    const runs = new Map([a, b, c].map((store) => [store, 1]));
    const { follower, clock, parts } = followerWith(runs);
    await clock.advance(1_000);
    runs.set(c, 2);
    follower.look();
    await clock.advance(1_000);
    expect(parts).toHaveLength(1);
    runs.set(b, 2);
    follower.look();
    await clock.advance(1_000);
    expect(parts).toHaveLength(2);
  });

  it("grants a progress request once the members have responded and their reports are resolved", async () => {
    const { follower, clock, settled, answer } = followerWith(new Map([a, b].map((store) => [store, 1])));
    await clock.settle();
    settled.length = 0;
    let isGranted = false;
    follower.mark(
      () => (isGranted = true),
      () => true,
    );
    await clock.advance(1_000);
    expect([isGranted, settled]).toEqual([false, []]);
    await answer();
    expect([isGranted, settled]).toEqual([true, ["settled"]]);
  });

  it("drops the progress requests of watchers that left while there was no quorum", async () => {
    const { follower, clock, cut } = followerWith(new Map());
    cut(true);
    const granted: string[] = [];
    follower.mark(
      () => granted.push("gone"),
      () => false,
    );
    follower.mark(
      () => granted.push("there"),
      () => true,
    );
    await clock.advance(1_000);
    cut(false);
    await clock.advance(1_000);
    expect(granted).toEqual(["there"]);
  });
});
