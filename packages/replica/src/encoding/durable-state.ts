import {
  type ConfigurationHistory,
  type Configuration,
  type ConfigurationEntry,
  type Member,
  newestLevel,
  decidersOf,
} from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import { type Ballot, type StoreId, assert, isBallot, zeroBallot } from "@quorate/synod";
import { decodeHistoryEntry, encodeHistoryEntry } from "./configuration-codec.ts";
import { formatVersion } from "./envelope.ts";
import type { Sighting } from "../api/frame.ts";
import type { MetaName, StoreHead } from "../api/ports.ts";
import type { RestoreOrigin, Stage } from "../api/replica.ts";
import { decodeText, encodeText } from "./text.ts";

/** A bootstrapping node's durable claim on a store, which keeps the store from forming or joining another cluster. */
export interface Reservation {
  /** The bootstrap token. */
  readonly token: string;
  /** The initial members. */
  readonly list: readonly string[];
  /** The store that is bootstrapping the cluster. */
  readonly former: StoreId;
}

/** A store's durable identity. */
export interface Identity {
  /** The store's random id. */
  readonly store: StoreId;
  /** The name of the node that formatted the store. A stored identity may lack it. */
  readonly formattedBy?: string | undefined;
  /** The cluster's id, or undefined if the store belongs to no cluster. */
  readonly cluster: string | undefined;
  /**
   * The initial members that this store has yet to commit while it bootstraps a cluster. It serves no clients until
   * then.
   */
  readonly forming: { readonly token: string; readonly list: readonly string[] } | undefined;
  /** The claim of a node that is bootstrapping a cluster with this store, if any. */
  readonly reservation: Reservation | undefined;
  /**
   * Set when the store learns that a configuration excluded it. It is stored because that configuration may have been
   * skipped, or may later be truncated from the history (T2).
   */
  readonly retired?: Retirement | undefined;
  /** Set if this store's cluster was created in it by a restore (R25). */
  readonly origin?: RestoreOrigin | undefined;
  /** Set if this store has created a second cluster in the place of a lost one. It never opens again (R56). */
  readonly claim?: Claim | undefined;
}

/** Another cluster's record of a member at this node's address (R56). */
export interface Claim {
  readonly cluster: string;
  /** The store that the cluster expects. */
  readonly store: StoreId;
  /** The member's name. Undefined until a caller has sent its configuration. */
  readonly member?: string | undefined;
  /** The addresses of the other members. */
  readonly others: readonly string[];
}

/** Why a store is retired: it was removed as a member, or the change that would have added it was aborted. */
export interface Retirement {
  /** True for a former member, and false after an aborted join. */
  readonly removed: boolean;
}

/** A replica's durable state, apart from its registers. */
export interface DurableState {
  /** The store's identity. */
  readonly identity: Identity;
  /** The chosen configurations that this store adopted and retains, oldest first (R3, T4). */
  readonly history: ConfigurationHistory;
  /** The highest durable batch sequence numbers that each other store has reported to this one (R19). */
  readonly seen: ReadonlyMap<StoreId, readonly Sighting[]>;
  /** The promise floor: the implied promise of every absent register (R14). It never decreases. */
  readonly floor: Ballot;
  /** The format level that this store has recorded. It is at least that of every adopted configuration (R26). */
  readonly level: number;
}

const identityName: MetaName = "identity";
const seenName: MetaName = "seen";
const floorName: MetaName = "floor";
const ceilingName: MetaName = "ceiling";
const historyPrefix = "link/";

/** The name and encoded value of a metadata record. */
export type MetaEntry = readonly [MetaName, Uint8Array];

export function encodeIdentityMeta(identity: Identity): MetaEntry {
  return [identityName, encodeText(JSON.stringify({ format: formatVersion, ...identity }))];
}

export function encodeHistoryMeta(link: ConfigurationEntry): MetaEntry {
  return [historyEntryName(link), encodeHistoryEntry(link)];
}

export function historyEntryName({ configuration }: ConfigurationEntry): MetaName {
  return `${historyPrefix}${String(configuration.epoch).padStart(16, "0")}`;
}

export function encodeSeenBatches(seen: ReadonlyMap<StoreId, readonly Sighting[]>): MetaEntry {
  return [seenName, encodeText(JSON.stringify([...seen]))];
}

export function encodeFloorMeta(floor: Ballot): MetaEntry {
  return [floorName, encodeText(JSON.stringify(floor))];
}

export function encodeCeilingMeta(ceiling: Ballot): MetaEntry {
  return [ceilingName, encodeText(JSON.stringify(ceiling))];
}

/** Returns the ballot that covers every promise that an earlier process kept only in memory (M13). */
export function readCeiling(meta: StoreHead["meta"]): Ballot {
  return decodeBallot(meta, ceilingName);
}

/**
 * Decodes the metadata records. Returns undefined for a store that was never formatted, and throws if they are invalid.
 */
export function readDurableState({ meta, level = 1 }: Pick<StoreHead, "meta" | "level">): DurableState | undefined {
  assert(
    level <= newestLevel,
    `the store uses format level ${level}; this release supports levels up to ${newestLevel}`,
  );
  const bytes = meta.get(identityName);
  if (bytes === undefined) {
    assert(meta.size === 0, "a store with metadata records must have an identity record");
    return undefined;
  }
  const { format, ...identity } = JSON.parse(decodeText(bytes)) as Identity & { readonly format: number };
  assert(
    format === formatVersion,
    `the store's identity record has format ${format}; this release supports format ${formatVersion}`,
  );
  const names = [...meta.keys()].filter((name) => name.startsWith(historyPrefix)).toSorted();
  const history = names.map((name) => decodeHistoryEntry(meta.get(name) ?? new Uint8Array()));
  for (const [index, { configuration }] of history.entries()) {
    const before = history[index - 1];
    assert(
      before === undefined || before.configuration.epoch + 1 === configuration.epoch,
      "stored configurations must have consecutive epochs (rule R3)",
    );
  }
  const seen = meta.get(seenName);
  const pairs = seen === undefined ? [] : (JSON.parse(decodeText(seen)) as [StoreId, Sighting[]][]);
  const { store, cluster, forming, reservation, retired, formattedBy, origin, claim } = identity;
  return {
    identity: { store, cluster, forming, reservation, retired, formattedBy, origin, claim },
    history,
    seen: new Map(pairs),
    floor: decodeBallot(meta, floorName),
    level,
  };
}

function decodeBallot(meta: StoreHead["meta"], name: MetaName): Ballot {
  const bytes = meta.get(name);
  if (bytes === undefined) return zeroBallot;
  const ballot = JSON.parse(decodeText(bytes)) as Ballot;
  assert(isBallot(ballot) && typeof ballot.proposer === "string", `the stored promise ${name} must be a valid ballot`);
  return ballot;
}

/** The state of a store that was never formatted, with its new id. */
export function createBlankState(store: StoreId, formattedBy?: string): DurableState {
  const identity = { store, cluster: undefined, forming: undefined, reservation: undefined, formattedBy };
  return { identity, history: [], seen: new Map(), floor: zeroBallot, level: 1 };
}

/** Returns the configuration that this store has adopted. */
export function adoptedConfiguration({ history }: DurableState): Configuration | undefined {
  return history.at(-1)?.configuration;
}

/** Returns the entry of a store in its last configuration. Undefined if it is blank or was removed. */
export function recordedMemberOf(head: StoreHead): Member | undefined {
  const state = readDurableState(head);
  const configuration = state && adoptedConfiguration(state);
  return state && configuration && findMember(configuration, state.identity.store);
}

/**
 * Caches the membership stage per configuration history, which is immutable. Every request checks the stage, nearly
 * every batch creates a new state, and each backup lengthens the history.
 */
const stages = new WeakMap<ConfigurationHistory, { readonly identity: Identity; readonly stage: Stage }>();

/** Returns a store's lifecycle stage (R12). */
export function stageOf({ identity, history }: Pick<DurableState, "identity" | "history">): Stage {
  const known = stages.get(history);
  if (known?.identity === identity) return known.stage;
  const stage = computeStage(identity, history);
  stages.set(history, { identity, stage });
  return stage;
}

function computeStage(identity: Identity, history: ConfigurationHistory): Stage {
  const configuration = history.at(-1)?.configuration;
  if (configuration === undefined) return { kind: "blank" };
  if (identity.retired !== undefined) return { kind: "retired", removed: identity.retired.removed };
  const includesStore = (link: ConfigurationEntry): boolean =>
    findMember(link.configuration, identity.store) !== undefined;
  // A store that was excluded once stays retired, even if a later configuration includes it again, because its data is
  // out of date. Entries before the first one that includes the store predate its membership and do not count. A store
  // whose identity lacks the `retired` flag has its whole history.
  const joined = history.findIndex(includesStore);
  if (joined < 0 || !history.slice(joined).every(includesStore)) {
    // If the store skipped epochs, the old member set of a joint configuration may be the only record that it was a
    // member (T3).
    return { kind: "retired", removed: history.some((link) => isCommitted(link.configuration, identity.store)) };
  }
  if (identity.forming !== undefined) return { kind: "forming" };
  return isCommitted(configuration, identity.store) ? { kind: "member" } : { kind: "joining" };
}

/** Whether a store is a committed member, and not one that a running change is still adding. */
export function isCommitted(configuration: Configuration, store: StoreId): boolean {
  return decidersOf(configuration).some((member) => member.store === store);
}
