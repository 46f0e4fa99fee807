import type { ListPart } from "@quorate/protos/codecs";
import type { KeyRange, ListedEntry, Listing } from "@quorate/replica";
import { compareKeys, keyAfter, withPrefix } from "@quorate/replica/internal";
import { ServiceError } from "../base/error.ts";
import type { Caller } from "./caller.ts";
import { type Rights, type Span, coversPrefix } from "./rights.ts";

interface Query extends ListPart {
  /** The prefix of the listed registers: `kv/` or `machine/NAME/`. */
  readonly namespace: string;
  /** After this time on the `now` clock, the page ends with the entries found so far. */
  readonly softDeadline: number;
  readonly bytesMax: number;
}

/** Overrides part of a query. `range` replaces the prefix. */
export interface RangePart extends Partial<ListPart> {
  readonly range?: KeyRange;
}

/** A listing, with the continuation token of a snapshot. */
export interface MarkedListing extends Listing {
  readonly mark?: string | undefined;
}

/** The bounds on the number of registers per read. A read below the minimum would cost the same. */
const readLimitMin = 100;
const readLimitMax = 1_000;

/**
 * Lists one page of the registers that a caller may read. If the readable part has several spans (keys or prefixes),
 * the whole range from the first to the last is scanned, so thousands of spans cost no more than a few. Only readable
 * entries determine the content and the end of the page, so neither reveals other keys.
 */
export async function listReadable(
  caller: Caller,
  query: Query,
  now: () => number,
  list: (part: RangePart) => Promise<MarkedListing>,
): Promise<MarkedListing> {
  const { namespace, prefix, reverse, snapshot } = query;
  const { rights } = caller;
  // An empty page would claim that the range has no keys.
  if (rights === undefined)
    throw new ServiceError("UNAUTHENTICATED", "listing keys or instances requires valid credentials");
  const spans = rights.within("read", namespace + prefix);
  if (coversPrefix(spans, namespace + prefix)) return await list({});
  const [only] = spans;
  if (only?.isPrefix === true && spans.length === 1) return await list({ prefix: only.on.slice(namespace.length) });
  if (snapshot) {
    throw new ServiceError(
      "PERMISSION_DENIED",
      "cannot list a snapshot, because you may read only parts of this prefix; request a prefix that you may read entirely",
    );
  }
  return await listSpans(rights, reverse ? spans.toReversed() : spans, query, now, list);
}

async function listSpans(
  rights: Rights,
  spans: readonly Span[],
  { namespace, after, limit, reverse, softDeadline, bytesMax }: Query,
  now: () => number,
  list: (part: RangePart) => Promise<MarkedListing>,
): Promise<Listing> {
  const entries: ListedEntry[] = [];
  let [bytes, at, cursor] = [0, 0, after === "" ? undefined : namespace + after];
  for (;;) {
    while (cursor !== undefined && at < spans.length && isBeforeCursor(spans[at] as Span, cursor, reverse)) at++;
    const [first, last] = [spans[at], spans.at(-1)];
    if (first === undefined || last === undefined) return { entries, next: undefined };
    const range = reverse ? { from: last.on, end: endOf(first) } : { from: first.on, end: endOf(last) };
    // Read one extra entry, which shows whether this is the last page.
    const wanted = first.isPrefix ? limit + 1 - entries.length : 0;
    const readLimit = Math.max(readLimitMin, wanted, Math.min(spans.length - at, readLimitMax));
    const found = await list({ range, after: cursor?.slice(namespace.length) ?? "", limit: readLimit });
    for (const entry of found.entries) {
      if (!rights.allows("read", entry.key)) continue;
      bytes += entry.key.length + entry.current.payload.length;
      if (entries.length >= limit || (entries.length > 0 && bytes > bytesMax)) return partialPage(entries);
      entries.push(entry);
    }
    if (found.next === undefined) return { entries, next: undefined };
    if (entries.length > 0 && now() > softDeadline) return partialPage(entries);
    cursor = found.next;
  }
}

function partialPage(entries: readonly ListedEntry[]): Listing {
  return { entries, next: entries.at(-1)?.key };
}

/** The exclusive end of the key range of a span. */
export function endOf({ on, isPrefix }: Span): string | undefined {
  return isPrefix ? withPrefix(on).end : keyAfter(on);
}

/** Whether a span lies entirely before the position at which the listing continues. */
function isBeforeCursor({ on, isPrefix }: Span, cursor: string, reverse: boolean): boolean {
  if (isPrefix && cursor.startsWith(on)) return false;
  const order = compareKeys(on, cursor);
  return reverse ? order >= 0 : order <= 0;
}
