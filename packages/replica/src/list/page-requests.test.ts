import type { Member, ScanPage } from "@quorate/membership";
import { type Ballot, type ProposerId, type StoreId, quorumOf } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import { createManualClock } from "../test-support/manual-clock.test-support.ts";
import { type PageRequestOptions, requestQuorumPages } from "./page-requests.ts";

const [a, b, c] = ["a", "b", "c"] as StoreId[] as [StoreId, StoreId, StoreId];
const members = [a, b, c].map((store) => ({ store }) as Member);
const quorumContext = { members, quorum: quorumOf([a, b, c]), context: {} } as unknown as Parameters<
  typeof requestQuorumPages
>[1];
const ballot: Ballot = { epoch: 1, counter: 5, proposer: "p" as ProposerId };
const own: ScanPage = { keys: ["k1", "k2"], ballots: [ballot, ballot], values: [], end: "k2", total: 9, sum: 77 };
const refused: ResponseBody = { kind: "refused", why: "stale", links: [] };
const roundMs = 1_000;

type ScanRequest = Extract<FencedBody, { readonly kind: "scan" }>;

/** Requests pages from fake stores that respond immediately, or never if `responseOf` returns undefined. */
function requestPages(responseOf: (store: StoreId, request: ScanRequest) => ResponseBody | undefined) {
  const clock = createManualClock();
  const asked: (readonly [StoreId, ScanRequest])[] = [];
  const exchange: PageRequestOptions["exchange"] = {
    request: (some, _context, body, onAnswer) => {
      for (const { store } of some) {
        asked.push([store, body as ScanRequest]);
        const response = responseOf(store, body as ScanRequest);
        if (response !== undefined) clock.defer(() => onAnswer(store, response));
      }
      return () => undefined;
    },
    notify: () => undefined,
    lastAttempt: 0,
    waits: new Set(),
  };
  const peers = { queueMovedAtMs: () => Number.NEGATIVE_INFINITY };
  const part = { after: "k0", end: "l", entriesMax: 2 };
  const times = { deadline: 60_000, backoffMs: 10 };
  const pages = requestQuorumPages({ self: a, exchange, peers, clock, roundMs }, quorumContext, part, times);
  const ended = pages.then((found) => ({ found, atMs: clock.now() }));
  return { clock, asked, ended };
}

describe("requesting pages from a quorum", () => {
  it("reads the local store first, and accepts a matching checksum from peers in place of a page", async () => {
    const same = { keys: [], ballots: [], values: undefined, end: undefined, total: 4, sum: 77 };
    const { clock, asked, ended } = requestPages((store) => ({ kind: "scanned", page: store === a ? own : same }));
    await clock.advance(1);
    const { found } = await ended;
    expect(asked.map(([store]) => store)).toEqual([a, b, c]);
    expect(asked[1]?.[1]).toMatchObject({ after: "k0", end: "k2\u0000", sum: 77, values: false });
    expect(found?.get(b)).toEqual({ ...same, keys: own.keys, ballots: own.ballots, end: "k2" });
  });

  it("does not treat a peer's page as identical if its checksum differs or it ends early", async () => {
    const pages = new Map([
      [b, { keys: [], ballots: [], values: undefined, end: undefined, total: 4, sum: 1 }],
      [c, { keys: [], ballots: [], values: undefined, end: "k1", total: 4, sum: 77 }],
    ]);
    for (const [other, page] of pages) {
      const { clock, ended } = requestPages((store) => {
        if (store === a) return { kind: "scanned", page: own };
        return store === other ? { kind: "scanned", page } : undefined;
      });
      await clock.advance(1);
      const { found } = await ended;
      expect(found?.get(other)).toEqual({ ...page, end: page.end ?? "k2" });
    }
  });

  it("gives up after the short backoff if too many stores reject the request", async () => {
    const { clock, ended } = requestPages((store) => (store === a ? { kind: "scanned", page: own } : refused));
    await clock.advance(roundMs);
    expect(await ended).toEqual({ found: undefined, atMs: 10 });
  });

  it("uses the peers' pages if the local store rejects the request or does not respond", async () => {
    for (const [isUnresponsive, atMs] of [
      [false, 0],
      [true, roundMs],
    ] as const) {
      const { clock, ended } = requestPages((store) => {
        if (store === a) return isUnresponsive ? undefined : refused;
        return { kind: "scanned", page: { ...own, values: undefined } };
      });
      await clock.advance(roundMs);
      const { found, atMs: endedAtMs } = await ended;
      expect([[...(found?.keys() ?? [])], endedAtMs]).toEqual([[b, c], atMs]);
    }
  });
});
