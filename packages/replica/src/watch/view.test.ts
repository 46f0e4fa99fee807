import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { WatchFilter } from "../api/watching.ts";
import { View, wasPresentAt } from "./view.ts";

const ballotAt = (counter: number): Ballot => ({ epoch: 1, counter, proposer: "p" as ProposerId });

function createView(filter?: WatchFilter) {
  let position = 0;
  const view = new View(() => ++position, filter);
  const learn = (key: string, counter: number, payload: Uint8Array | undefined, requestedAt = position) =>
    view.learn(
      key,
      { accepted: ballotAt(counter), content: { ballot: ballotAt(counter), index: 0, version: 1, payload } },
      requestedAt,
    );
  const changesAfter = (after: number) =>
    view.changesAfter(after, 100_000).places.map(({ known: { key, isPresent } }) => `${isPresent ? "" : "-"}${key}`);
  return { view, learn, changes: changesAfter };
}

const anyPayload = new Uint8Array(1);

describe("the learned view of a key range", () => {
  it("returns the latest change of each key after any position", () => {
    const { view, learn, changes: changesAfter } = createView();
    learn("a", 1, anyPayload);
    learn("b", 2, anyPayload);
    learn("a", 3, anyPayload);
    learn("b", 4, undefined);
    learn("never there", 5, undefined);
    expect(changesAfter(0)).toEqual(["a", "-b"]);
    expect(changesAfter(2)).toEqual(["a", "-b"]);
    expect(changesAfter(3)).toEqual(["-b"]);
    expect(changesAfter(view.last)).toEqual([]);
  });

  it("ignores a state that is older than the known one", () => {
    const { learn, changes: changesAfter } = createView();
    learn("a", 5, undefined);
    learn("a", 4, anyPayload);
    learn("b", 4, anyPayload);
    learn("b", 3, undefined);
    expect(changesAfter(0)).toEqual(["b"]);
  });

  it("requires another read if a key was found absent by a request older than its last change", () => {
    const { view, learn, changes: changesAfter } = createView();
    const absent = { accepted: zeroBallot, content: undefined };
    learn("a", 1, anyPayload);
    expect(view.learn("a", absent, 0)).toBe(false);
    expect(changesAfter(0)).toEqual(["a"]);
    expect(view.learn("a", absent, 1)).toBe(true);
    expect(changesAfter(0)).toEqual(["-a"]);
  });

  it("reports no change for repeated content, but still rejects an older result that the key is absent", () => {
    const {
      view,
      learn,
      changes: changesAfter,
    } = createView({ name: "all", isAbsent: () => false, isRepeat: () => true });
    learn("a", 1, anyPayload);
    learn("a", 2, anyPayload);
    expect(changesAfter(1)).toEqual([]);
    expect(view.get("a")?.content.ballot).toEqual(ballotAt(2));
    expect(view.learn("a", { accepted: zeroBallot, content: undefined }, 1)).toBe(false);
  });

  it("knows whether a key existed at a position, even after later creations and deletions", () => {
    const { view, learn } = createView();
    for (const [counter, payload] of [anyPayload, undefined, anyPayload, undefined].entries())
      learn("a", counter + 1, payload);
    const known = view.get("a");
    expect([0, 1, 2, 3, 4].map((position) => known && wasPresentAt(known, position))).toEqual([
      false,
      true,
      false,
      true,
      false,
    ]);
  });

  it("remembers 10,000 deletions, and reports the position up to which it has forgotten them", () => {
    const { view, learn, changes: changesAfter } = createView();
    for (let index = 0; index <= 10_000; index++) {
      learn(`k${index}`, 2 * index + 1, anyPayload);
      learn(`k${index}`, 2 * index + 2, undefined);
    }
    expect(view.forgotten).toBe(2);
    expect(changesAfter(view.forgotten)).toHaveLength(10_000);
  });
});
