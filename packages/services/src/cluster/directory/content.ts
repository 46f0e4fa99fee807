import { type Configuration, type Member, membersOf } from "@quorate/membership";
import { findMember } from "@quorate/membership/internal";
import { ServiceError } from "../../store/base/error.ts";

// The stored form of the directory, and its changes (G1). All entries share one register, so each change is one
// compare-and-set, and concurrent registrations cannot take the same name. Pure.

/**
 * The register of the node directory. It is outside the prefixes that clients can reach (`kv/`, `machine/` and
 * `time/`).
 */
export const directoryRegister = "directory/nodes";

/** The maximum number of standbys. */
export const standbysMax = 128;
/** The maximum number of entries for stopped standbys and replaced voters. Beyond it, the oldest is dropped. */
export const absentMax = 128;
/** How long a stopped standby or replaced voter may register again with its own token. */
export const absentMsMax: number = 30 * 24 * 60 * 60 * 1000;
/** How long the replacement of a member may take to start after the member was invited to return. */
const invitationMs = 60_000;

/** One node in the directory. */
export interface DirectoryEntry {
  /**
   * - `standby`: a node that is not a member, and proxies calls.
   * - `member`: a member that has a zone or proxies calls. The configuration has its role.
   * - `absent`: a standby that has stopped, or a voter that was replaced. It is not listed, and may register again.
   */
  readonly kind: "standby" | "member" | "absent";
  readonly name: string;
  readonly url: string;
  readonly store: string;
  readonly zone?: string | undefined;
  /** The names of the state machines that a standby hosts. */
  readonly machines?: readonly string[] | undefined;
  /** Set for a standby that must not be promoted. The standby also enforces it itself. */
  readonly neverPromote?: true | undefined;
  /** The hash of the token with which the node authenticates. */
  readonly tokenHash?: string | undefined;
  /** Set by a voter that receives no heartbeats from this standby. A running standby clears it through any voter. */
  readonly isSuspect?: true;
  /** The cluster time at which an absent node became absent (R74). */
  readonly sinceMs?: number;
}

export type Entries = readonly DirectoryEntry[];

/** What a node declares about itself. */
export interface Registration extends Omit<DirectoryEntry, "kind" | "isSuspect" | "sinceMs"> {
  /** Whether the node is a member according to its own configuration. */
  readonly isMember?: boolean;
}

export function encodeDirectory(cluster: string, entries: Entries): Uint8Array {
  return Buffer.from(JSON.stringify({ cluster, entries }));
}

/** Decodes the directory. Entries that another cluster wrote, as after a restore, are ignored. */
export function decodeDirectory(payload: Uint8Array | undefined, cluster: string | undefined): Entries {
  if (payload === undefined) return [];
  const stored = JSON.parse(Buffer.from(payload).toString()) as { cluster: string; entries: Entries };
  return stored.cluster === cluster ? stored.entries : [];
}

/** Whether a store is a member, and not merely being added. */
export function isCommittedMember(configuration: Configuration, store: string): boolean {
  const members = configuration.kind === "stable" ? configuration.members : configuration.old;
  return members.some((member) => member.store === store);
}

/** Whether a deregistered standby keeps its token, and the current cluster time. */
export interface Retention {
  readonly keepsToken: boolean;
  readonly nowMs: number;
}

/** A member or standby, and the URL at which it should respond. */
export type Claim = Pick<DirectoryEntry, "store" | "url">;

/**
 * The members that have either the name or the URL of the registering node, but not both. If both match, the node is
 * that member and has lost its store.
 */
export function conflictingMembers(node: Registration, configuration: Configuration): readonly Member[] {
  return membersOf(configuration).filter(
    (member) => member.store !== node.store && (member.node === node.name) !== (member.address === node.url),
  );
}

/** The entry that has the store or token of a node, but another name or URL. The node has moved, or is a copy. */
export function findEntryWithSameIdentity(entries: Entries, node: Registration): DirectoryEntry | undefined {
  return entries.find(
    ({ kind, name, url, store, tokenHash }) =>
      kind !== "absent" &&
      (store === node.store || (tokenHash !== undefined && tokenHash === node.tokenHash)) &&
      (name !== node.name || url !== node.url),
  );
}

/** Returns the nodes that prevent a registration if they still respond at their URLs. */
export function conflictingClaims(
  entries: Entries,
  node: Registration,
  configuration: Configuration,
): readonly Claim[] {
  if (isCommittedMember(configuration, node.store)) return [];
  return [
    ...conflictingMembers(node, configuration).map(({ store, address }) => ({ store, url: address })),
    ...entries.filter(
      ({ kind, name, url, store }) =>
        kind === "standby" && store !== node.store && name === node.name && url === node.url,
    ),
  ];
}

/**
 * Adds or updates the entry of a node. A standby supersedes an entry with its name or URL if that entry is evidently
 * its own, or if `isAlive` returns false for it. Throws if the name or URL is taken, or if the node is a removed
 * member.
 *
 * `responded` has the results of probing {@link conflictingClaims}, by store. A standby may have the name or URL of a
 * member that did not respond, so that it can replace that member.
 */
export function withRegistration(
  entries: Entries,
  { isMember = false, ...node }: Registration,
  configuration: Configuration,
  isAlive: (entry: DirectoryEntry) => boolean,
  responded: ReadonlyMap<string, boolean> = new Map(),
  retention: Retention = { keepsToken: false, nowMs: 0 },
): Entries {
  const others = entries.filter(({ store }) => store !== node.store);
  if (isCommittedMember(configuration, node.store)) {
    const invitations = entries.filter(({ store, kind }) => store === node.store && kind === "absent");
    const isNeeded = node.zone !== undefined || node.tokenHash !== undefined;
    return [
      ...others,
      ...invitations,
      ...(isNeeded ? [{ ...node, kind: "member", machines: undefined, neverPromote: undefined } as const] : []),
    ];
  }
  // A member that has not learned of its removal would otherwise regain its rights, and overwrite the entry that lets
  // it return as a standby (G8).
  if (isMember) throw new ServiceError("STORE_MISMATCH", `store ${node.store} of ${node.name} is no longer a member`);
  const isPartialMatch = (name: string, url: string): boolean => (name === node.name) !== (url === node.url);
  const member = conflictingMembers(node, configuration).find(({ store }) => responded.get(store) !== false);
  if (member !== undefined) throw conflictError("MEMBER_EXISTS", node, `member ${member.node}`, member.address);
  const hasSameToken = ({ tokenHash }: DirectoryEntry): boolean =>
    tokenHash !== undefined && tokenHash === node.tokenHash;
  const standbys = others.filter((entry) => entry.kind === "standby" && !hasSameToken(entry));
  const rival = standbys.find(
    (entry) => responded.get(entry.store) === true || (isPartialMatch(entry.name, entry.url) && isAlive(entry)),
  );
  if (rival !== undefined) throw conflictError("NAME_EXISTS", node, `standby ${rival.name}`, rival.url);
  const isSuperseded = (entry: DirectoryEntry): boolean =>
    !isCommittedMember(configuration, entry.store) && (hasSameToken(entry) || entry.name === node.name);
  // Addresses are reused. The node that had this URL may return at another one, and needs its token then.
  const isDisplaced = ({ url, store }: DirectoryEntry): boolean =>
    url === node.url && !isCommittedMember(configuration, store);
  const kept = withoutStandbys(
    others.filter((entry) => !isSuperseded(entry)),
    isDisplaced,
    retention,
  );
  if (kept.filter(({ kind }) => kind === "standby").length >= standbysMax) {
    const message = `a cluster can have at most ${standbysMax} standbys; stop one, or connect this process as a client`;
    throw new ServiceError("OVERLOADED", message, { limit: String(standbysMax) });
  }
  return [...kept, { ...node, kind: "standby" }];
}

function conflictError(
  reason: "MEMBER_EXISTS" | "NAME_EXISTS",
  node: Registration,
  owner: string,
  url: string,
): ServiceError {
  const conflict = `${node.name} at ${node.url} conflicts with ${owner} at ${url}`;
  return new ServiceError(reason, `a standby needs its own name and URL, but ${conflict}; change the name or the URL`);
}

/**
 * Deregisters the standbys that match `isGone`. While authentication is disabled, a node needs no token to return, and
 * its token is dropped: a hidden credential must not outlive `auth enable`.
 */
export function withoutStandbys(
  entries: Entries,
  isGone: (entry: DirectoryEntry) => boolean,
  { keepsToken, nowMs }: Retention,
): Entries {
  return evictOldestAbsent(
    entries.flatMap((entry): Entries => {
      if (entry.kind !== "standby" || !isGone(entry)) return [entry];
      const { name, url, store, tokenHash } = entry;
      return keepsToken ? [{ kind: "absent", name, url, store, tokenHash, sinceMs: nowMs }] : [];
    }),
  );
}

/** Marks standbys as suspect. */
export function markSuspectStandbys(entries: Entries, isSilent: (entry: DirectoryEntry) => boolean): Entries {
  return entries.map((entry) => (entry.kind === "standby" && isSilent(entry) ? { ...entry, isSuspect: true } : entry));
}

/** Records that a member may return as a standby once it is replaced (G8). */
export function withInvitation(
  entries: Entries,
  member: Member,
  tokenHash: string | undefined,
  nowMs: number,
): Entries {
  const { node: name, address: url, store } = member;
  const others = entries.filter((entry) => entry.store !== store || entry.kind !== "absent");
  return evictOldestAbsent([...others, { kind: "absent", name, url, store, tokenHash, sinceMs: nowMs }]);
}

/** Updates the entries after membership changes, and drops those that have expired, if the cluster time is known. */
export function reconcileEntries(entries: Entries, configuration: Configuration, nowMs: number | undefined): Entries {
  if (configuration.kind === "joint") return entries;
  return entries.flatMap((entry): Entries => {
    const isMember = findMember(configuration, entry.store as Member["store"]) !== undefined;
    if (entry.kind === "member") return isMember ? [entry] : [];
    const { name, url, store, zone, tokenHash } = entry;
    if (entry.kind === "standby") return [isMember ? { kind: "member", name, url, store, zone, tokenHash } : entry];
    if (nowMs === undefined) return [entry];
    return nowMs - (entry.sinceMs ?? 0) < (isMember ? invitationMs : absentMsMax) ? [entry] : [];
  });
}

function evictOldestAbsent(entries: Entries): Entries {
  const absent = entries
    .filter(({ kind }) => kind === "absent")
    .toSorted((a, b) => (b.sinceMs ?? 0) - (a.sinceMs ?? 0));
  const evicted = new Set(absent.slice(absentMax));
  return entries.filter((entry) => !evicted.has(entry));
}
