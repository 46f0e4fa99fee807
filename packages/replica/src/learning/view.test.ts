import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { WatchFilter } from "../api/watching.ts";
import { View, wasPresentAt } from "./view.ts";

const at = (counter: number): Ballot => ({ epoch: 1, counter, proposer: "p" as ProposerId });

function viewOf(filter?: WatchFilter) {
  let position = 0;
  const view = new View(() => ++position, filter);
  const learn = (key: string, counter: number, payload: Uint8Array | undefined, askedAt = position) =>
    view.learn(
      key,
      { accepted: at(counter), content: { ballot: at(counter), index: 0, version: 1, payload } },
      askedAt,
    );
  const changes = (after: number) =>
    view.after(after, 100_000).places.map(({ known: { key, isPresent } }) => `${isPresent ? "" : "-"}${key}`);
  return { view, learn, changes };
}

const some = new Uint8Array(1);

describe("the view of a range", () => {
  it("shows of each key its last change, from any position on", () => {
    const { view, learn, changes } = viewOf();
    learn("a", 1, some);
    learn("b", 2, some);
    learn("a", 3, some);
    learn("b", 4, undefined);
    learn("never there", 5, undefined);
    expect(changes(0)).toEqual(["a", "-b"]);
    expect(changes(2)).toEqual(["a", "-b"]);
    expect(changes(3)).toEqual(["-b"]);
    expect(changes(view.last)).toEqual([]);
  });

  it("takes nothing older than what it has, whenever it comes", () => {
    const { learn, changes } = viewOf();
    learn("a", 5, undefined);
    learn("a", 4, some);
    learn("b", 4, some);
    learn("b", 3, undefined);
    expect(changes(0)).toEqual(["b"]);
  });

  it("wants to know again where nothing was found and something has come meanwhile", () => {
    const { view, learn, changes } = viewOf();
    const nothing = { accepted: zeroBallot, content: undefined };
    learn("a", 1, some);
    expect(view.learn("a", nothing, 0)).toBe(false);
    expect(changes(0)).toEqual(["a"]);
    expect(view.learn("a", nothing, 1)).toBe(true);
    expect(changes(0)).toEqual(["-a"]);
  });

  it("reports no repeated content, but does not take an earlier answer that the key is absent", () => {
    const { view, learn, changes } = viewOf({ name: "all", isAbsent: () => false, isRepeat: () => true });
    learn("a", 1, some);
    learn("a", 2, some);
    expect(changes(1)).toEqual([]);
    expect(view.get("a")?.content.ballot).toEqual(at(2));
    expect(view.learn("a", { accepted: zeroBallot, content: undefined }, 1)).toBe(false);
  });

  it("knows whether a key was there at a position, though it came and went since", () => {
    const { view, learn } = viewOf();
    for (const [counter, payload] of [some, undefined, some, undefined].entries()) learn("a", counter + 1, payload);
    const known = view.get("a");
    expect([0, 1, 2, 3, 4].map((position) => known && wasPresentAt(known, position))).toEqual([
      false,
      true,
      false,
      true,
      false,
    ]);
  });

  it("remembers ten thousand deletions, and says from where on", () => {
    const { view, learn, changes } = viewOf();
    for (let index = 0; index <= 10_000; index++) {
      learn(`k${index}`, 2 * index + 1, some);
      learn(`k${index}`, 2 * index + 2, undefined);
    }
    expect(view.forgotten).toBe(2);
    expect(changes(view.forgotten)).toHaveLength(10_000);
  });
});
