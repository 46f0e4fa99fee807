import type { ScanPage } from "@quorate/membership";
import { type StoreId, isQuorum } from "@quorate/synod";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import { keyAfter } from "../content/ranges.ts";
import type { Exchange } from "../rounds/exchange.ts";
import type { QuorumContext } from "../rounds/phase.ts";

/** The range that a pass requests: a limited number of registers above `after` and below `end`. */
export interface Part {
  readonly after: string;
  readonly end?: string | undefined;
  readonly entriesMax: number;
  /** Selects the stores to ask. Default: all voters. */
  readonly among?: ((store: StoreId) => boolean) | undefined;
}

export interface AskingOptions {
  readonly self: StoreId;
  readonly exchange: Pick<Exchange, "request">;
  readonly clock: Clock;
  /** The timeout for the pages of a quorum. */
  readonly roundMs: number;
}

/** The fraction of the timeout to wait for the local store before the peers are queried without its checksum. */
const ownShare = 1 / 8;

/**
 * Requests the pages of a quorum, including the local store if it responds. The result is undefined after a round
 * timeout or, if too many stores rejected the request, after `backoffMs`.
 *
 * The local store is read first, and the others return only a checksum if they match it. Each page still includes
 * everything that its store had accepted before the pass began.
 */
export function askPages(
  { self, exchange, clock, roundMs }: AskingOptions,
  { members: all, context, quorum }: QuorumContext,
  { among, ...part }: Part,
  { deadline, restMs }: { readonly deadline: number; readonly restMs: number },
): Promise<ReadonlyMap<StoreId, ScanPage> | undefined> {
  return new Promise((resolve) => {
    const members = among === undefined ? all : all.filter(({ store }) => among(store));
    const pages = new Map<StoreId, ScanPage>();
    const refusing = new Set<StoreId>();
    const forgets: (() => void)[] = [];
    let areOthersAsked = false;
    const left = Math.max(0, Math.min(roundMs, deadline - clock.now()));
    const isEnough = (): boolean => isQuorum(quorum, [...pages.keys()]);
    const end = (): void => {
      for (const forget of forgets) forget();
      resolve(isEnough() ? pages : undefined);
    };
    const askOthers = (): void => {
      if (areOthersAsked) return;
      areOthersAsked = true;
      const others = members.filter(({ store }) => store !== self);
      const own = pages.get(self);
      const question = own === undefined ? scan(part, false) : comparison(own, part);
      forgets.push(exchange.request(others, context, question, (store, body) => hear(store, body, own)));
    };
    const hear = (store: StoreId, body: ResponseBody, own?: ScanPage): void => {
      if (body.kind === "scanned") pages.set(store, own === undefined ? body.page : completed(body.page, own));
      else refusing.add(store);
      if (store === self) askOthers();
      // Wait for the local store too: without its values, every key would need an individual read.
      if (isEnough() && (pages.has(self) || refusing.has(self))) return end();
      const willing = members.flatMap((member) => (refusing.has(member.store) ? [] : [member.store]));
      // The rejecting stores may have adopted a newer configuration, which this node will learn shortly.
      if (body.kind !== "scanned" && !isQuorum(quorum, willing)) forgets.push(clock.after(Math.min(restMs, left), end));
    };
    forgets.push(clock.after(left, end), clock.after(left * ownShare, askOthers));
    const own = members.filter(({ store }) => store === self);
    forgets.push(exchange.request(own, context, scan(part, true), hear));
    if (own.length === 0) askOthers();
  });
}

type ScanBody = Extract<FencedBody, { readonly kind: "scan" }>;

function scan({ after, end, entriesMax }: Part, values: boolean): ScanBody {
  return { kind: "scan", after, values, entriesMax, ...(end === undefined ? {} : { end }) };
}

/**
 * Builds a scan request that asks whether a store has the same keys and ballots as this page, within the page's range.
 */
function comparison({ keys, end, sum }: ScanPage, part: Part): ScanBody {
  const covered = { ...part, end: end === undefined ? part.end : keyAfter(end), entriesMax: Math.max(1, keys.length) };
  return { ...scan(covered, false), ...(sum === undefined ? {} : { sum }) };
}

/**
 * Converts the response to a checksum request into a full page. If the checksums match, it shares the local page's keys
 * and ballots.
 */
function completed(page: ScanPage, { keys, ballots, end, sum }: ScanPage): ScanPage {
  const isSame = sum !== undefined && page.sum === sum && page.end === undefined;
  // Keys beyond the end of the local page were not compared.
  const { end: reached = end } = page;
  return isSame ? { ...page, keys, ballots, end } : { ...page, end: reached };
}
