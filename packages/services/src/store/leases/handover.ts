import type { ProposedChange } from "@quorate/membership";
import { findMember, storesIn, votersIn } from "@quorate/membership/internal";
import { messageOf } from "@quorate/primitives";
import type { IndexEntry, IndexQuery } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import { decodeJson, encodeJson, encodeTagged, peerProtocol } from "../base/commands.ts";
import { awaitLocalRead, localIndex, requestDeadline } from "../base/context.ts";
import { startupEntry } from "../base/layer.ts";
import { isTrackedInMemory } from "./content.ts";
import type { LeaseContext } from "./permissions.ts";
import { ttlQueue } from "./ttl-expiry.ts";

// Passes the remaining time of leases and TTLs from the old voters to the new ones (R24). Only durations are sent, and
// they count from their arrival, so a countdown never ends sooner than on the voter that it came from.

type HandoverContext = Omit<LeaseContext, "caller">;

/** A request has the names of this many registers. */
const pageEntriesMax = 256;

/** How far a new voter has come in one queue of its index. The coordinator keeps it between requests. */
interface Cursor {
  readonly queue: string;
  readonly after?: IndexQuery["after"];
  /** The old voters that have responded so far. */
  readonly sources: readonly StoreId[];
  /** Ends the handover even if clients add entries faster than it proceeds. It is 0 at the end of the queue. */
  readonly pagesLeft?: number;
}

type Renewal = readonly [register: string, renewal: string];

/**
 * Lets each added voter adopt the countdowns of the old ones. One that fails to keeps its own, which end later, so a
 * failure is only logged.
 */
export async function handOverCountdowns(
  node: HandoverContext,
  change: Pick<ProposedChange, "old" | "new">,
): Promise<void> {
  const sources = storesIn(votersIn(change.old));
  const added = votersIn(change.new).filter(({ store }) => !sources.includes(store));
  const handovers = added.flatMap(({ node: member, store }) =>
    Object.entries({ leases: startupEntry.queue, TTLs: ttlQueue }).map(([what, queue]) =>
      handOverQueue(node, store, { queue, sources }).catch((error: unknown) =>
        node.log.warn(
          `${member} has not received the remaining time of all ${what}, so some may expire late: ${messageOf(error)}`,
        ),
      ),
    ),
  );
  await Promise.all(handovers);
}

/** Rejects with the cause if the new voter does not reach the end of the queue. */
async function handOverQueue(node: HandoverContext, store: StoreId, first: Cursor): Promise<void> {
  let cursor = first;
  while (cursor.pagesLeft !== 0) {
    const deadline = requestDeadline(node);
    const next = await (store === node.replica().status().store
      ? adoptPage(node, cursor, deadline)
      : ask<Cursor>(node, store, encodeTagged(peerProtocol.adoptCountdowns, cursor), deadline));
    if (next === undefined) throw new Error("it declined the request, or did not respond in time");
    cursor = next;
  }
  if (cursor.sources.length === 0) throw new Error("no old voter responded to it");
  if (cursor.after !== undefined) throw new Error("clients added them faster than they were handed over");
}

/** Serves the coordinator's request to adopt the next page of countdowns. */
export async function serveAdoption(
  node: HandoverContext,
  request: Uint8Array,
  _origin: StoreId,
  deadline: number,
): Promise<Uint8Array> {
  try {
    return encodeJson(await adoptPage(node, decodeJson<Cursor>(request.subarray(1)), deadline));
  } catch (error) {
    // The coordinator learns only that its request was declined.
    node.log.warn(`cannot adopt the remaining time of leases and TTLs: ${messageOf(error)}`);
    throw error;
  }
}

/** Serves a new voter's request for the remaining time of each renewal, which is null if this node has not seen it. */
export async function serveRemainingTimes(
  node: HandoverContext,
  request: Uint8Array,
  _origin: StoreId,
  deadline: number,
): Promise<Uint8Array> {
  const times = decodeJson<readonly Renewal[]>(request.subarray(1)).map(async ([register, renewal]) => {
    const leftMs = await (isTrackedInMemory(register) ? node.leaseExpiry : node.ttlExpiry).leftMs(register, renewal);
    return leftMs === undefined ? null : Math.ceil(leftMs);
  });
  return encodeJson(await awaitLocalRead(node, Promise.all(times), deadline));
}

async function adoptPage(node: HandoverContext, cursor: Cursor, deadline: number): Promise<Cursor> {
  const index = localIndex(node);
  const { queue, after, pagesLeft = 2 * Math.ceil(index.count(queue) / pageEntriesMax) } = cursor;
  const entries = await index.page({ queue, after, entriesMax: pageEntriesMax });
  const sources = await adoptEntries(node, entries, cursor.sources, deadline);
  const last = entries[pageEntriesMax - 1];
  if (last === undefined || sources.length === 0) return { queue, sources, pagesLeft: 0 };
  const { group, order, key } = last;
  return { queue, sources, after: { group, order, key }, pagesLeft: Math.max(0, pagesLeft - 1) };
}

/** Shortens each countdown to the shortest among the sources. Returns the sources that have responded. */
async function adoptEntries(
  node: HandoverContext,
  entries: readonly IndexEntry[],
  sources: readonly StoreId[],
  deadline: number,
): Promise<readonly StoreId[]> {
  const { leaseExpiry, ttlExpiry, clock } = node;
  const withRenewal = async (entry: IndexEntry) => {
    const countdown =
      entry.queue === ttlQueue ? await localIndex(node).dueOf(entry.key) : leaseExpiry.ages.get(entry.key);
    return countdown === undefined ? [] : [{ entry, renewal: countdown.renewal }];
  };
  const counted = (await Promise.all(entries.map(withRenewal))).flat();
  if (counted.length === 0) return sources;
  const renewals = counted.map(({ entry, renewal }): Renewal => [entry.key, renewal]);
  const request = encodeTagged(peerProtocol.remainingTimes, renewals);
  // A member often leaves because it is down, so most of the time is kept for the rest of the page.
  const askBy = clock.now() + (deadline - clock.now()) / 3;
  const endsAt = async (store: StoreId) => {
    const times = await ask<readonly (number | null)[]>(node, store, request, askBy);
    const nowMs = clock.now();
    return times?.map((leftMs) => nowMs + (leftMs ?? Number.POSITIVE_INFINITY));
  };
  const responses = await Promise.all(sources.map(endsAt));
  const shortened = counted.map(async ({ entry, renewal }, at) => {
    const leftMs = Math.min(...responses.map((ends) => ends?.[at] ?? Number.POSITIVE_INFINITY)) - clock.now();
    if (entry.queue === ttlQueue) await ttlExpiry.shorten(entry, renewal, leftMs);
    else leaseExpiry.shorten(entry.key, renewal, leftMs);
  });
  await Promise.all(shortened);
  return sources.filter((_, at) => responses[at] !== undefined);
}

/**
 * A node declines a request that the network has reordered, so it is asked up to three times. Nor can it be asked before
 * it has sent a frame, and a new voter has mostly received those of the coordinator alone, so a probe precedes each retry.
 */
async function ask<Response>(
  node: HandoverContext,
  store: StoreId,
  request: Uint8Array,
  deadline: number,
): Promise<Response | undefined> {
  for (let attempts = 0; attempts < 3 && node.clock.now() < deadline; attempts++) {
    if (attempts > 0) await probeMember(node, store, deadline);
    const response = await node.replica().relay.ask(store, request, deadline);
    if (response !== undefined) return decodeJson<Response>(response);
  }
  return undefined;
}

async function probeMember({ replica }: HandoverContext, store: StoreId, deadline: number): Promise<void> {
  const { configuration } = replica().status();
  const member = configuration && findMember(configuration, store);
  if (member !== undefined) await replica().probe(member.address, deadline);
}
