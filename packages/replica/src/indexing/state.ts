import { wasLastOpenedWithIndex } from "../acceptor/start-history.ts";
import type { Indexer } from "../api/local-index.ts";
import type { AcceptorStore, StoreBatch, StoreHead } from "../api/ports.ts";
import { compareKeys } from "../encoding/keys.ts";
import { decodeText, encodeText } from "../encoding/text.ts";
import { indexFormat } from "./items.ts";
import { spanOf } from "./positions.ts";
import { RenewalJournal, journalPrefix } from "./renewal-journal.ts";

/** How far the index has been built. */
export type BuildState =
  /** The records of an outdated index are being deleted. */
  | { readonly phase: "clearing" }
  /** The index covers the keys up to and including `upTo`, of which the build has read `done`. */
  | { readonly phase: "building"; readonly upTo: string; readonly done: number }
  | { readonly phase: "complete" };

export const buildStart: BuildState = { phase: "building", upTo: "", done: 0 };

/** The state of the index when a store is opened. */
export interface IndexState {
  readonly version: string;
  readonly build: BuildState;
  readonly counts: ReadonlyMap<string, number>;
  readonly journal: RenewalJournal;
  /** See `CountdownClock.stamp`. */
  readonly stamp: string | undefined;
}

type Meta = StoreBatch["meta"][number];

const buildName = "index";
const stampName = "index-stamp";
const countPrefix = "index/";

export type IndexingStore = Required<Pick<AcceptorStore, "getIndex" | "listIndex">>;

export function storesIndex(store: AcceptorStore): store is AcceptorStore & IndexingStore {
  return typeof store.getIndex === "function" && typeof store.listIndex === "function";
}

/** Returns the state of a store's index, and the records that the first batch must write to discard an outdated one. */
export async function openIndexState(
  store: AcceptorStore,
  head: StoreHead,
  indexer: Indexer | undefined,
): Promise<{ readonly state: IndexState; readonly meta: readonly Meta[] }> {
  const version = `${indexFormat}/${indexer?.version ?? ""}`;
  const isBlank = head.sequence === 0;
  const empty = { version, counts: new Map(), journal: new RenewalJournal(), stamp: undefined };
  if (!storesIndex(store))
    return { state: { ...empty, build: isBlank ? { phase: "complete" } : buildStart }, meta: [] };
  const stored = readIndexState(head.meta);
  if (stored?.version === version && wasLastOpenedWithIndex(head) && (await hasRecords(store, stored)))
    return { state: stored, meta: [] };
  const build: BuildState = { phase: isBlank ? "complete" : "clearing" };
  // These names include the journal's.
  const outdated = [...head.meta.keys()].filter((name) => name.startsWith(countPrefix));
  const deletions = outdated.map((name): Meta => [name, undefined]);
  return { state: { ...empty, build, stamp: stored?.stamp }, meta: [encodeBuildMeta(version, build), ...deletions] };
}

/** A program that does not know index records may have copied only the registers and the metadata to this store. */
async function hasRecords(store: IndexingStore, { counts }: IndexState): Promise<boolean> {
  const ends = [...counts.keys()].map((queue) => spanOf({ queue }).end);
  return ends.length === 0 || !(await store.getIndex(ends)).includes(undefined);
}

/** Decodes the metadata records of an index, which may be outdated. */
export function readIndexState(meta: StoreHead["meta"]): IndexState | undefined {
  const [record, stamp] = [meta.get(buildName), meta.get(stampName)];
  if (record === undefined) return undefined;
  const counts = new Map<string, number>();
  for (const [name, value] of meta) {
    if (name.startsWith(countPrefix) && !name.startsWith(journalPrefix))
      counts.set(name.slice(countPrefix.length), Number(decodeText(value)));
  }
  const { version, build } = JSON.parse(decodeText(record)) as Pick<IndexState, "version" | "build">;
  return { version, build, counts, journal: new RenewalJournal(meta), stamp: stamp && decodeText(stamp) };
}

/** Whether the index has the entries of this key. */
export function isCovered(build: BuildState, key: string): boolean {
  return build.phase === "complete" || (build.phase === "building" && compareKeys(key, build.upTo) <= 0);
}

export function encodeBuildMeta(version: string, build: BuildState): Meta {
  return [buildName, encodeText(JSON.stringify({ version, build }))];
}

export function encodeCountMeta(queue: string, count: number | undefined): Meta {
  return [countPrefix + queue, count === undefined ? undefined : encodeText(String(count))];
}

export function encodeStampMeta(stamp: string): Meta {
  return [stampName, encodeText(stamp)];
}
