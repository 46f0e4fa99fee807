import type { Ballot, ProposerId, StoreId } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { ScanPage } from "../change.ts";
import { enterJoint } from "../configuration.ts";
import { createStableConfig, parseMembers, toConfigurationId } from "../roles.test-support.ts";
import { isValidScanPage, mergeScanPages, remaindersOf } from "./merge.ts";

/**
 * Builds a scan page. `a1 b2` means keys a and b, accepted at ballot counters 1 and 2 in epoch 6; `a1@7` is in epoch 7.
 */
function parsePage(text: string, end?: string, { digest = false }: { digest?: boolean } = {}): ScanPage {
  const entries = text.split(" ").filter((each) => each !== "");
  const ballots = entries.map((each): Ballot => {
    const [counter = "", epoch = "6"] = each.slice(1).split("@");
    return { epoch: Number(epoch), counter: Number(counter), proposer: "p" as ProposerId };
  });
  const values = entries.map((each) => new TextEncoder().encode(`value of ${each}`));
  return { keys: entries.map(([key = ""]) => key), ballots, values: digest ? undefined : values, end, total: 9 };
}

const joint = enterJoint(createStableConfig("s1 s2 s3"), parseMembers("s2 s3 s4"), toConfigurationId("c8"));

function mergeAndDescribe(pages: Readonly<Record<string, ScanPage>>) {
  const { copies, lacking, bound, rounds, bytes } = mergeScanPages(
    new Map(Object.entries(pages) as [StoreId, ScanPage][]),
    joint,
  );
  const formatCopies = ({ keys, ballots }: typeof copies) =>
    keys.map((key, index) => `${key}${ballots[index]?.counter}`).join(" ");
  return {
    bound,
    rounds: [...rounds.keys()],
    bytes,
    copies: formatCopies(copies),
    lacking: [...lacking].map(([store, lacks]) => `${store}: ${formatCopies(lacks)}`),
  };
}

const digest = { digest: true };

describe("merging scan pages by highest ballot (R6)", () => {
  it("reports no missing copies if all stores have the same ballots", () => {
    const result = mergeAndDescribe({ s1: parsePage("a1 b2"), s2: parsePage("a1 b2", undefined, digest) });
    expect(result).toEqual({ bound: undefined, copies: "a1 b2", lacking: ["s1: ", "s2: "], rounds: [], bytes: 24 });
  });

  it("picks the highest ballot, and reports the stores that have a lower one or lack the key", () => {
    const result = mergeAndDescribe({
      s1: parsePage("a3 b2 c1"),
      s2: parsePage("a1 c1", undefined, digest),
      s3: parsePage("b2", undefined, digest),
    });
    expect(result).toMatchObject({ copies: "a3 b2 c1", lacking: ["s1: ", "s2: a3 b2", "s3: a3 c1"], rounds: [] });
  });

  it("schedules a Paxos round for a key whose highest ballot always has a transaction record (M10)", () => {
    const s1 = { ...parsePage("a3 b2"), recorded: ["a", "b"] };
    const s2 = { ...parsePage("a1 b2", undefined, digest), recorded: ["b"] };
    expect(mergeAndDescribe({ s1, s2 })).toMatchObject({ copies: "", rounds: ["a", "b"] });
  });

  it("copies a value that one store has without a record, also to the stores that still have one (M10)", () => {
    const result = mergeAndDescribe({
      s1: { ...parsePage("a3"), recorded: ["a"] },
      s2: parsePage("a3", undefined, digest),
    });
    expect(result).toMatchObject({ copies: "a3", lacking: ["s1: a3", "s2: "], rounds: [] });
  });

  it("schedules a Paxos round for a key whose highest ballot appears only in a page without values", () => {
    const result = mergeAndDescribe({ s1: parsePage("a1 b2"), s2: parsePage("a3 b2 c1", undefined, digest) });
    expect(result).toMatchObject({ copies: "b2", lacking: ["s1: ", "s2: "], rounds: ["a", "c"] });
  });

  it("compares epochs before counters", () => {
    const result = mergeAndDescribe({ s1: parsePage("a1@7"), s2: parsePage("a9", undefined, digest) });
    expect(result).toMatchObject({ copies: "a1", lacking: ["s1: ", "s2: a1"] });
  });
});

describe("upper bound of a merged range (R5)", () => {
  it("is the lowest end key of the scan pages, leaving later keys to the next range", () => {
    const result = mergeAndDescribe({ s1: parsePage("a1 b1 c1", "c"), s2: parsePage("a1 b1", "b", digest) });
    expect(result).toMatchObject({ bound: "b", copies: "a1 b1" });
  });

  it("is the page's end rather than its last key, because promise-only registers are not listed", () => {
    const result = mergeAndDescribe({ s1: parsePage("a1", "d"), s2: parsePage("a1 b1 c1 d1", undefined, digest) });
    expect(result).toMatchObject({ bound: "d", copies: "a1", rounds: ["b", "c", "d"] });
  });
});

describe("scan page validation", () => {
  it.each([
    ["has a key that is not above the cursor", parsePage("a1"), "a"],
    ["has unsorted keys", parsePage("b1 a1"), undefined],
    ["has a duplicate key", parsePage("a1 a2"), undefined],
    ["ends before its last key", parsePage("a1 c1", "b"), undefined],
    ["ends at the cursor", parsePage("", "a"), "a"],
    ["has a ballot from a later epoch", parsePage("a1@8"), undefined],
    ["has a ballot with epoch 0", parsePage("a1@0"), undefined],
    ["has fewer values than keys", { ...parsePage("a1 b1"), values: [] }, undefined],
    ["has fewer ballots than keys", { ...parsePage("a1 b1"), ballots: [] }, undefined],
    ["has a negative total", { ...parsePage("a1"), total: -1 }, undefined],
  ])("rejects a page that %s", (_, wrong, after) => {
    expect(isValidScanPage(wrong, after, 7)).toBe(false);
  });

  it("accepts empty pages, pages without values, and ballots of the current epoch", () => {
    for (const sound of [parsePage("b1 c2@7"), parsePage("", "b"), parsePage("b1", "c", digest), parsePage("")]) {
      expect(isValidScanPage(sound, "a", 7)).toBe(true);
    }
  });
});

it("keeps the rest of a page for the next range, unless it has no values and would shorten that range", () => {
  const pages = {
    s1: parsePage("a1 b2 c3", "c"),
    s2: parsePage("a1 b2 c3", "c", digest),
    s3: parsePage("a1", "b", digest),
  };
  const remainders = remaindersOf(new Map(Object.entries(pages) as [StoreId, ScanPage][]), "a");
  expect([...remainders]).toEqual([
    ["s1", parsePage("b2 c3", "c")],
    ["s2", parsePage("b2 c3", "c", digest)],
  ]);
});

describe("the limit on the bytes of a merged range (R54)", () => {
  const boundOf = (pages: Readonly<Record<string, ScanPage>>, configuration = joint) =>
    mergeScanPages(new Map(Object.entries(pages) as [StoreId, ScanPage][]), configuration, 30).bound;
  const all = parsePage("a1 b1 c1 d1");

  it("ends it before the copy that would exceed it", () => {
    expect(boundOf({ s1: all, s2: { ...all, values: undefined } })).toBe("b");
  });

  it("counts rounds by the sizes in a page without values, and admits one that exceeds it", () => {
    expect(boundOf({ s1: parsePage(""), s2: { ...all, values: undefined, sizes: [99, 1, 1, 1] } })).toBe("a");
  });

  it("ignores the values that every recipient has", () => {
    const shrinking = enterJoint(createStableConfig("s1 s2 s3"), parseMembers("s1 s2"), toConfigurationId("c8"));
    expect(boundOf({ s1: all, s2: { ...all, values: undefined } }, shrinking)).toBeUndefined();
  });
});
