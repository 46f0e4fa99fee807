import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { Content } from "../encoding/envelope.ts";
import { PayloadCache, ProposalCache } from "./payload-cache.ts";
import { Staging } from "./staging.ts";
import { View } from "./view.ts";
import { Watcher } from "./watcher.ts";

const ballotAt = (counter: number): Ballot =>
  counter === 0 ? zeroBallot : { epoch: 1, counter, proposer: "p" as ProposerId };

/** The content at revision `counter`. The last transaction, if any, replaced revision `previous`. */
function contentAt(counter: number, transaction?: string, previous = 0): Content {
  const content = { ballot: ballotAt(counter), index: 0, version: 1, payload: Uint8Array.of(counter) };
  const stamp = transaction && { transaction, previous: { ballot: ballotAt(previous), index: 0 } };
  return stamp ? { ...content, stamp } : content;
}

/** A range in which the keys a, b and c are published at revision 1. */
function createStagedRange(payloadBytesMax = 1e6) {
  let position = 0;
  const nextPosition = () => ++position;
  const [view, proposals, payloads] = [
    new View(nextPosition),
    new ProposalCache(1e6),
    new PayloadCache(payloadBytesMax),
  ];
  const staging = new Staging({ view, proposals, payloads, nextPosition, isBypassed: false });
  const learn = (key: string, content?: Content) =>
    staging.learn(key, { accepted: content?.ballot ?? zeroBallot, content }, position);
  /** Runs a barrier, during which `learning` is called, and returns the published revisions. */
  const runBarrier = (learning = (): unknown => undefined): string => {
    const number = staging.beginBarrier();
    learning();
    staging.endBarrier(number);
    return publishedRevisions();
  };
  const publishedRevisions = () =>
    view
      .presentKeys()
      .map((key) => `${key}${view.get(key)?.content.ballot.counter}`)
      .join(" ");
  for (const key of ["a", "b", "c"]) learn(key, contentAt(1));
  return { view, staging, proposals, learn, barrier: runBarrier, shown: publishedRevisions };
}

describe("holding back watch events until their transaction is complete (R32)", () => {
  it("publishes a single-key write immediately, even while a transaction on other keys is staged", () => {
    const { learn, barrier: runBarrier, shown: publishedRevisions } = createStagedRange();
    learn("a", contentAt(2, "t", 1));
    learn("c", contentAt(2));
    expect(publishedRevisions()).toBe("a1 b1 c2");
    runBarrier();
    learn("a", contentAt(3, "t", 1));
    expect(publishedRevisions()).toBe("a3 b1 c2");
  });

  it("publishes a transaction only after a catch-up pass that began after one of its writes was learned", () => {
    const { learn, barrier: runBarrier } = createStagedRange();
    expect(runBarrier(() => learn("a", contentAt(2, "t", 1)))).toBe("a1 b1 c1");
    expect(runBarrier(() => learn("b", contentAt(2, "t", 1)))).toBe("a2 b2 c1");
  });

  it("publishes one more transaction after every catch-up pass while transactions overlap", () => {
    const { learn, barrier: runBarrier } = createStagedRange();
    learn("a", contentAt(2, "t2", 1));
    for (let counter = 2; counter < 9; counter++) {
      const shown = runBarrier(() => {
        learn("b", contentAt(counter, `t${counter}`, counter - 1));
        learn("a", contentAt(counter + 1, `t${counter + 1}`, counter));
      });
      expect(shown).toBe(`a${counter} b${counter} c1`);
    }
  });

  it("holds back a complete transaction that follows an incomplete one on the same key", () => {
    const { learn, barrier: runBarrier } = createStagedRange();
    learn("c", contentAt(3, "u", 1));
    expect(runBarrier(() => [learn("b", contentAt(2, "t", 1)), learn("b", contentAt(3, "u", 2))])).toBe("a1 b1 c1");
    expect(runBarrier(() => learn("a", contentAt(2, "t", 1)))).toBe("a2 b3 c3");
  });

  it("holds back a transaction whose other write may be among missed states", () => {
    const { learn, barrier: runBarrier } = createStagedRange();
    learn("a", contentAt(2, "t", 1));
    expect(runBarrier(() => learn("b", contentAt(3, "u", 2)))).toBe("a1 b1 c1");
    runBarrier(() => learn("c", contentAt(3, "u", 1)));
    expect(runBarrier()).toBe("a2 b3 c3");
  });

  it("holds back missed states that may include a transaction which is held back", () => {
    const { learn, barrier: runBarrier } = createStagedRange();
    learn("c", contentAt(4, "v", 3));
    expect(runBarrier(() => [learn("b", contentAt(2, "t", 1)), learn("b", contentAt(3, "u", 2))])).toBe("a1 b1 c1");
    expect(runBarrier(() => learn("a", contentAt(2, "t", 1)))).toBe("a2 b3 c4");
  });

  it("recovers skipped key versions from the accept requests that the local store received", () => {
    const { learn, barrier: runBarrier, proposals } = createStagedRange();
    proposals.add("b", contentAt(2, "t", 1));
    learn("a", contentAt(2, "t", 1));
    expect(runBarrier(() => learn("b", contentAt(3, "u", 2)))).toBe("a2 b2 c1");
  });

  it.each([
    { after: "absent", content: undefined, shown: "b2 c1" },
    { after: "created again", content: contentAt(5), shown: "a5 b2 c1" },
  ])("holds back a deletion whose stamp was garbage-collected: the key is $after", ({ content, shown }) => {
    const { staging, learn, barrier: runBarrier } = createStagedRange();
    staging.onProposed("a", ballotAt(3), { ...contentAt(2, "t", 1), payload: undefined });
    expect(runBarrier(() => learn("a", content))).toBe("a1 b1 c1");
    runBarrier(() => learn("b", contentAt(2, "t", 1)));
    expect(runBarrier()).toBe(shown);
  });

  it("merges states and evicts payloads while no catch-up pass completes", () => {
    const { view, learn, barrier: runBarrier } = createStagedRange(1_000);
    const contents = Array.from({ length: 200 }, (_, index) => contentAt(index + 2, `t${index}`, index + 1));
    learn("b", contentAt(2, "t0", 1));
    for (const content of contents) learn("a", content);
    expect(runBarrier()).toBe("a201 b2 c1");
    expect(view.get("b")?.content.payload).toBeUndefined();
  });
});

describe("grouping of watch events (R32)", () => {
  function watch(view: View, after: number) {
    const watcher = new Watcher({
      rangeLearner: { view, requestProgress: (grant) => grant() },
      keysOnly: true,
      after,
      formatPosition: String,
      loadPayload: () => Promise.resolve(undefined),
      onClose: () => {},
    });
    return async () =>
      ((await watcher.next()) ?? []).map((event) =>
        "key" in event ? event.key + (event.more ? "+" : "") : event.kind,
      );
  }

  it("groups events if a later write has moved part of a transaction behind other changes", async () => {
    const { view, learn, barrier: runBarrier } = createStagedRange();
    const next = watch(view, 0);
    expect(await next()).toEqual(["a", "b", "c", "synced"]);
    learn("a", contentAt(2, "t", 1));
    runBarrier(() => learn("b", contentAt(2, "t", 1)));
    learn("c", contentAt(3));
    learn("a", contentAt(3, "t", 1));
    expect(await next()).toEqual(["b+", "c+", "a"]);
    learn("c", contentAt(4));
    learn("a", contentAt(4, "t", 1));
    expect(await next()).toEqual(["c", "a"]);
  });

  it("completes a transaction's group after a watch is resumed in the middle of it", async () => {
    const { view, learn, barrier: runBarrier } = createStagedRange();
    learn("a", contentAt(2, "t", 1));
    runBarrier(() => learn("b", contentAt(2, "t", 1)));
    learn("c", contentAt(3));
    learn("b", contentAt(3, "t", 1));
    expect(await watch(view, view.get("a")?.at ?? 0)()).toEqual(["c+", "b", "synced"]);
  });
});
