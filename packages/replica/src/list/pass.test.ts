import type { ScanPage } from "@quorate/membership";
import { type Ballot, type ProposerId, type StoreId, quorumOf } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { mergeQuorumPages } from "./pass.ts";

const [a, b, c] = ["a", "b", "c"] as StoreId[] as [StoreId, StoreId, StoreId];
const context = { self: a, epoch: 2, since: 2, quorum: quorumOf([a, b, c]) };
const all = { from: "k", end: "l" };
const ballotAt = (counter: number, epoch = 2): Ballot => ({ epoch, counter, proposer: "p" as ProposerId });

/**
 * Builds a page with these keys and ballots. `end` is set unless it is the last page, and only the local store's page
 * has values.
 */
function buildPage(
  accepted: Readonly<Record<string, Ballot>>,
  { end, own = false }: { end?: string; own?: boolean } = {},
) {
  const keys = Object.keys(accepted);
  const values = own ? keys.map((key) => new TextEncoder().encode(key)) : undefined;
  return { keys, ballots: Object.values(accepted), values, end, total: 9 } satisfies ScanPage;
}

const mergeAndDescribe = (pages: ReadonlyMap<StoreId, ScanPage>) => {
  const { found, upTo } = mergeQuorumPages(pages, all, context);
  return { found: found.map(({ key, value }) => `${key} ${value === undefined ? "to be read" : "stands"}`), upTo };
};

describe("merging the pages of a quorum (R21)", () => {
  it("treats a value as chosen only if a quorum accepted the same ballot since the last membership change", () => {
    const own = buildPage(
      { k1: ballotAt(5), k2: ballotAt(5), k3: ballotAt(5, 1), k4: ballotAt(7), k5: ballotAt(4) },
      { own: true },
    );
    const other = buildPage({ k1: ballotAt(5), k2: ballotAt(6), k3: ballotAt(5, 1), k4: ballotAt(5), k6: ballotAt(4) });
    expect(
      mergeAndDescribe(
        new Map([
          [a, own],
          [b, other],
        ]),
      ),
    ).toEqual({
      found: ["k1 stands", "k2 to be read", "k3 to be read", "k4 to be read", "k5 to be read", "k6 to be read"],
      upTo: undefined,
    });
  });

  it("does not treat a value as chosen if its ballot is from a later epoch than the request", () => {
    const own = buildPage({ k1: ballotAt(5), k2: ballotAt(5, 3) }, { own: true });
    const found = ["k1 stands", "k2 to be read"];
    const other = buildPage({ k1: ballotAt(5), k2: ballotAt(5, 3) });
    for (const theirs of [other, { ...other, keys: own.keys }]) {
      const pages = new Map([
        [a, own],
        [b, theirs],
      ]);
      expect(mergeAndDescribe(pages)).toEqual({ found, upTo: undefined });
    }
  });

  it("stops at the lowest page end, because that store may have more keys", () => {
    const own = buildPage({ k1: ballotAt(5), k4: ballotAt(5) }, { own: true });
    const short = buildPage({ k1: ballotAt(5), k2: ballotAt(5) }, { end: "k2" });
    expect(
      mergeAndDescribe(
        new Map([
          [a, own],
          [b, short],
        ]),
      ),
    ).toEqual({ found: ["k1 stands", "k2 to be read"], upTo: "k2" });
    const behind = buildPage({ k1: ballotAt(5), l1: ballotAt(5) }, { end: "l1" });
    expect(
      mergeAndDescribe(
        new Map([
          [a, own],
          [b, behind],
        ]),
      ).upTo,
    ).toBeUndefined();
  });
});
