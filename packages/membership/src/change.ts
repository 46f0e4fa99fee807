import type { Ballot, StoreId } from "@quorate/synod";
import type { ChangeAssessment } from "./assessment.ts";
import type { ChangeIdentity } from "./change-record.ts";
import type {
  AbortReason,
  Configuration,
  ConfigurationId,
  ConfigurationEntry,
  Member,
  NodeId,
} from "./configuration.ts";
import type { Role } from "./roles.ts";

/** A requested member. Its store id is discovered by probing the address. */
export interface Target {
  /** The node's name. */
  readonly node: NodeId;
  /** The URL at which peers reach the node. */
  readonly address: string;
  /**
   * The requested role. Default: the role of the existing member with this name, or `voter` for a new one. A suspended
   * voter that stays in the list is restored, so `suspended` means the same as `voter`.
   */
  readonly role?: Role | undefined;
}

/** A request to change the cluster's members or format level. */
export interface ChangeRequest {
  /**
   * The complete list of members that the cluster should have. An entry with the name and address of an existing member
   * keeps that member, unless it is listed in `replace`.
   */
  readonly target: readonly Target[];
  /** Nodes in `target` that must join with a new store, even if their name and address match an existing member. */
  readonly replace: readonly NodeId[];
  /**
   * Also replaces each member of `target` whose node turns out to have a blank store (R58). To find out, the change waits
   * up to `graceMs` for members that do not answer.
   */
  readonly replaceWiped?: boolean | undefined;
  /**
   * The identity under which the change is recorded. The request is rejected if one of the recorded changes has its id,
   * or if the format level is below 8 (R57). Default: the id of the joint configuration.
   */
  readonly identity?: ChangeIdentity | undefined;
  /** Only probe the nodes and validate the request, without changing anything. */
  readonly dryRun: boolean;
  /** If set, the request is rejected if another membership change has begun since this epoch, or it lies ahead. */
  readonly expectedEpoch: number | undefined;
  /**
   * Commit even if a new member lacks data that a majority of the new members has, or if the cluster would then lose
   * its quorum on one more failure (R31). It also admits a node without TLS to a cluster with TLS. By default, such a
   * change is rejected or aborted.
   */
  readonly allowDegraded?: boolean | undefined;
  /**
   * Raise the format level to the newest that this release supports (R26). A no-op if it is already the newest.
   * `target` must list the current members.
   */
  readonly upgrade?: boolean | undefined;
}

/** Random ids for the configurations that one coordinator may propose. No other coordinator may use them. */
export interface ConfigurationIds {
  /** The id of the joint configuration. */
  readonly joint: ConfigurationId;
  /** The id of the stable configuration that commits the change. */
  readonly stable: ConfigurationId;
  /** The id of the stable configuration that aborts the change. */
  readonly aborted: ConfigurationId;
}

/**
 * The phase of a membership change, named as in the `ChangeProgress` message. COMMITTING chooses the successor of the
 * joint configuration: the new members, or the old ones in an abort. ADOPTING distributes it to the members.
 */
export type Phase = "PROBING" | "JOINT" | "CATCH_UP" | "COMMITTING" | "ADOPTING" | "DONE" | "ABORTED";

/** The progress of a membership change. */
export interface Progress {
  /** The current phase. */
  readonly phase: Phase;
  /** The epoch of the configuration in which the change is running. */
  readonly epoch: number;
  /** The number of keys processed so far. It grows by a batch at a time. */
  readonly keysDone: number;
  /** The estimated total number of keys, based on the stores' own counts. */
  readonly keysTotal: number;
  /** The approximate bytes of keys and values copied so far. The catch-up `identity` counts none. */
  readonly bytesDone: number;
  /** In the phase CATCH_UP, the recent growth of `bytesDone`, once the host has measured it. */
  readonly bytesPerSecond?: number;
  /** In the phase CATCH_UP, the time that the remaining keys take at the recent rate. Absent while none are copied. */
  readonly remainingMs?: number;
  /** The names of the requested members. */
  readonly target: readonly NodeId[];
  /** The id of the change's record, from the phase JOINT on (R57). */
  readonly changeId?: string;
  /** Set on the coordinator while the phases COMMITTING and ADOPTING restore the old members. */
  readonly isAborting?: true;
  /** In the phase DONE, the new members that have not adopted the configuration yet or did not answer, if any. */
  readonly silent?: readonly NodeId[];
  /** In the phase DONE of a dry run, what the change would do. */
  readonly preview?: Pick<ChangeAssessment, "failuresTolerated"> & {
    /** The voters that would receive a copy of the data. */
    readonly copyTo: readonly NodeId[];
    /** The new members, if the host has not assessed them. */
    readonly members?: readonly Member[];
  };
}

/** Timeouts, in milliseconds, and rate limits of a membership change. Safety does not depend on them. */
export interface ChangeLimits {
  /** How long to wait for new nodes and the required majorities to answer the initial probe. */
  readonly probeMs: number;
  /**
   * The change is aborted if a new member, or a majority of the new members, is unreachable for this long during the
   * joint phase (R10, R31).
   */
  readonly reachMs: number;
  /** How long to wait for the remaining new members after a majority has adopted the configuration (R11). */
  readonly graceMs: number;
  /** The interval at which an unanswered request is repeated. For copies it backs off, up to `reachMs`. */
  readonly retryMs: number;
  /**
   * The catch-up strategy. `copy` copies values, and falls back to an identity round (a Paxos round that rewrites the
   * current value) for keys that it cannot copy. `identity`, the reference implementation, runs a round for every key.
   */
  readonly catchUp: "copy" | "identity";
  /** The maximum number of keys copied per second, which limits the impact on client latency. */
  readonly copyKeysPerSecond: number;
  /** The maximum number of bytes copied per second. */
  readonly copyBytesPerSecond: number;
  /**
   * The bytes of copies and rounds that may be in flight (R54). A host that measures its links replaces it in the state
   * between two steps. Default: 4 MiB.
   */
  readonly copyWindowBytes?: number;
}

/** A node's description of itself, in reply to a probe (R10). */
export interface ProbeResponse {
  /** The node's name. */
  readonly node: NodeId;
  /** The id of the node's store. */
  readonly store: StoreId;
  /** The store's membership stage. Only a `blank` store, which is formatted but unused, may join. */
  readonly stage: "blank" | "member" | "retired";
  /** The cluster the store belongs to, if any. */
  readonly cluster: string | undefined;
  /** The base version of the node's wire and storage formats. */
  readonly version: number;
  /** The newest format level that the node's release supports (R26). Default: 1. */
  readonly level?: number;
  /** Present if the node was started as a witness. It must not join as a voter. */
  readonly role?: "witness";
  /** Present if the node's disk is too full to accept new data. */
  readonly isFull?: true;
  /** The id of the process that answered, if the host knows it. */
  readonly process?: string;
}

/** One page of a store's keys. */
export interface Page {
  /** The keys, in code point order. */
  readonly keys: readonly string[];
  /** Whether this is the last page. */
  readonly last: boolean;
  /** The total number of registers in the store. */
  readonly total: number;
}

/** The values that one store last accepted for some keys, including tombstones, as parallel arrays. */
export interface Copies {
  /** The keys. */
  readonly keys: readonly string[];
  /** The ballot at which each key's value was accepted. */
  readonly ballots: readonly Ballot[];
  /** The accepted value of each key. */
  readonly values: readonly Uint8Array[];
}

/**
 * The values that a store accepted for a range of keys, in key order, as parallel arrays. The range starts after the
 * requested key and includes `end`.
 */
export interface ScanPage {
  /** The keys that have an accepted value. */
  readonly keys: readonly string[];
  /** The ballot at which each key's value was accepted. */
  readonly ballots: readonly Ballot[];
  /** The accepted values. Undefined in a digest, where ballots suffice because a ballot identifies one value (R15). */
  readonly values: readonly Uint8Array[] | undefined;
  /** In a digest, the size of each value in bytes. Without it, the rounds for these keys are limited only by count. */
  readonly sizes?: readonly number[];
  /**
   * The inclusive upper bound of the scanned key range, which need not be a stored key. Undefined if the range is
   * unbounded.
   */
  readonly end: string | undefined;
  /** The total number of registers in the store. */
  readonly total: number;
  /** A checksum of the keys and ballots. If it equals the requester's checksum, the keys and ballots are omitted. */
  readonly sum?: number;
  /**
   * The keys whose value may have a transaction record. Such a value must not be copied, because it may belong to a
   * transaction that is not chosen (M10). Only the pages for a membership change have this field.
   */
  readonly recorded?: readonly string[];
}

/** The reason why a membership change was rejected. */
export interface ChangeRejection {
  /** The stable reason code. */
  readonly reason:
    | "MEMBER_UNREACHABLE"
    | "MEMBER_EXISTS"
    | "MEMBER_OUTDATED"
    | "STORE_MISMATCH"
    | "CLUSTER_ID_MISMATCH"
    | "NO_QUORUM"
    | "UNSAFE_RECONFIG"
    | "EPOCH_MISMATCH"
    | "RECONFIG_IN_PROGRESS"
    | "INVALID_ARGUMENT";
  /** A human-readable explanation. */
  readonly detail: string;
}

/** The final result of a membership change. */
export type ChangeResult =
  | { readonly kind: "done"; readonly link: ConfigurationEntry }
  | { readonly kind: "refused"; readonly refusal: ChangeRejection }
  /** The change was aborted. `link` is the resulting stable configuration, which has the old members. */
  | { readonly kind: "aborted"; readonly link: ConfigurationEntry; readonly detail: string }
  /**
   * The joint configuration may or may not have been chosen. If it was, another member finishes or aborts the change.
   */
  | { readonly kind: "unknown"; readonly detail: string };

/**
 * An action that the coordinator asks its host to perform. An effect is repeated until its event arrives or the
 * coordinator moves on, so all effects are idempotent. The host must run `consult` and `decide` in order through the
 * configuration register's single queue, and drop duplicates of queued or running ones (R15).
 */
export type Effect =
  /** Ask the node at this address to identify itself. Event: `probed`. */
  | { readonly kind: "probe"; readonly target: Target }
  /** Send a heartbeat with the change's progress to a member, at the current epoch. Event: `reached`. */
  | { readonly kind: "announce"; readonly member: Member; readonly progress: Progress }
  /**
   * Run a Paxos round at `epoch` that reads the configuration register and gets its value chosen unchanged (R9). Event:
   * `decided` or `undecided`.
   */
  | { readonly kind: "consult"; readonly epoch: number }
  /**
   * Replace the configuration `from` with `to`, in a round at the epoch of `from` (R9). Event: `decided` or
   * `undecided`.
   */
  | { readonly kind: "decide"; readonly from: ConfigurationId; readonly to: Configuration }
  /** Write the chosen configuration to a store's register, without adopting it (R10). Event: `installed`. */
  | { readonly kind: "install"; readonly link: ConfigurationEntry; readonly member: Member }
  /**
   * Ask a store to adopt the chosen configuration (R3). Event: `adopted`. The host's own store is included, and comes
   * last if it is leaving the cluster.
   */
  | { readonly kind: "adopt"; readonly link: ConfigurationEntry; readonly member: Member }
  /** List one page of keys after `after`, from a store at exactly this epoch (R5). Event: `paged`. */
  | { readonly kind: "list"; readonly epoch: number; readonly member: Member; readonly after: string | undefined }
  /**
   * Read one page of accepted values after `after`, or its digest, from a store at exactly this epoch (R5). Event:
   * `scanned`.
   */
  | {
      readonly kind: "scan";
      readonly epoch: number;
      readonly member: Member;
      readonly after: string | undefined;
      readonly values: boolean;
    }
  /** Ask a store to write copies of values that other stores accepted, durably (R6, R7). Event: `filled`. */
  | {
      readonly kind: "fill";
      readonly epoch: number;
      readonly member: Member;
      readonly batch: number;
      readonly copies: Copies;
    }
  /** Ask a member to record a format level durably, before any configuration uses it (R26). Event: `noted`. */
  | { readonly kind: "note"; readonly member: Member; readonly level: number }
  /** Deliver an additional `tick` at this time of the host's clock. */
  | { readonly kind: "wake"; readonly atMs: number }
  /**
   * Rewrite each key's current value in a Paxos round under the joint quorum. Event: `copied` for each key, once the
   * `holders` also have its value (R31).
   */
  | {
      readonly kind: "copy";
      readonly epoch: number;
      readonly keys: readonly string[];
      readonly holders: readonly Member[];
      /** The approximate size of each key and its value, in bytes. Only a catch-up by copying knows them. */
      readonly sizes?: readonly number[];
    }
  /** Report progress to the client that requested the change. */
  | { readonly kind: "progress"; readonly progress: Progress }
  /** Report the result. This is the last effect of a change. */
  | { readonly kind: "finish"; readonly result: ChangeResult };

/**
 * An input to the coordinator: a reply to one of its effects, an abort request, or a `tick`, which the host must
 * deliver at least every `retryMs`. Replies may be reordered, lost or duplicated. The host must deliver only replies
 * from the store and epoch that the effect addressed (R2, R12).
 */
export type ChangeEvent =
  | { readonly kind: "tick" }
  /** A request to abort the change, by default from an operator. */
  | { readonly kind: "abort"; readonly reason?: AbortReason | undefined }
  | { readonly kind: "probed"; readonly address: string; readonly answer: ProbeResponse }
  | { readonly kind: "unreachable"; readonly address: string; readonly detail: string }
  /** A store answered a heartbeat. `phase` is that heartbeat's phase, and defaults to the latest one. */
  | { readonly kind: "reached"; readonly store: StoreId; readonly phase?: Phase; readonly isFull?: boolean }
  /**
   * The chosen value of the configuration register, whichever coordinator proposed it. The host also sends this when it
   * adopts a configuration during the change.
   */
  | { readonly kind: "decided"; readonly link: ConfigurationEntry }
  | { readonly kind: "undecided"; readonly detail: string }
  | { readonly kind: "installed"; readonly store: StoreId }
  /** A store adopted `epoch`, which may be later than the one requested. */
  | { readonly kind: "adopted"; readonly store: StoreId; readonly epoch: number }
  | { readonly kind: "paged"; readonly store: StoreId; readonly after: string | undefined; readonly page: Page }
  | { readonly kind: "scanned"; readonly store: StoreId; readonly after: string | undefined; readonly page: ScanPage }
  /**
   * A store has durably written a batch of copies, except for the `refused` keys, which have a higher promise or value
   * in the current epoch (R7).
   */
  | { readonly kind: "filled"; readonly store: StoreId; readonly batch: number; readonly refused: readonly string[] }
  | { readonly kind: "copied"; readonly key: string }
  /**
   * A store has durably recorded the format level. Releases that do not support the level can no longer open the store.
   */
  | { readonly kind: "noted"; readonly store: StoreId; readonly level: number };

/** The change events of the given kinds. */
export type EventOf<Kind extends ChangeEvent["kind"]> = Extract<ChangeEvent, { readonly kind: Kind }>;
