import type { Ballot, Brand, StoreId } from "@quorate/synod";

/** The name that an operator gives a node. The protocol identifies a member by its store id, not by this name (R12). */
export type NodeId = Brand<"NodeId">;

/**
 * The random id of a configuration. Two configurations with the same epoch and different ids are a fatal error (R3).
 */
export type ConfigurationId = Brand<"ConfigurationId">;

/** A member of the cluster. */
export interface Member {
  /** The node's name. */
  readonly node: NodeId;
  /** The id of the node's store, which identifies the member in quorums. */
  readonly store: StoreId;
  /** The URL at which peers and clients reach the node. */
  readonly address: string;
  /** The member's {@link Role}. Absent for a voter. Requires format level 4. */
  readonly role?: "witness" | "suspended";
}

/** Why a membership change was aborted. */
export interface AbortReason {
  /** The stable code: an operator's request, a silent node, data that a node did not store, or a failed safety check. */
  readonly cause: "REQUESTED" | "UNREACHABLE" | "COPY_FAILED" | "UNSAFE";
  /** Completes the message "the change was aborted". */
  readonly detail: string;
}

/** A membership change that has begun. Unless it is running or has `abort`, it was committed (R57). */
export interface ChangeRecord {
  /** The id that its requester chose, or else that of its joint configuration. */
  readonly id: string;
  /** The epoch of its joint configuration. */
  readonly epoch: number;
  /** The requester's summary of the request, by which it tells a retry from another use of the id. */
  readonly digest?: string;
  /** The requested members. */
  readonly members: readonly NodeId[];
  /** The members that join, with a new store or after a suspension. */
  readonly added: readonly NodeId[];
  /** The members whose store leaves. */
  readonly removed: readonly NodeId[];
  /** The members that keep their store at another address. */
  readonly moved: readonly NodeId[];
  /** Present if the change was aborted. */
  readonly abort?: AbortReason;
}

/** The fields shared by stable and joint configurations. */
interface ConfigurationBase {
  /** The configuration's sequence number. It starts at 1 and increases by one with each configuration. */
  readonly epoch: number;
  /** The configuration's random id. */
  readonly id: ConfigurationId;
  /** The id of the previous configuration. Undefined only for the first one. */
  readonly parent: ConfigurationId | undefined;
  /** The cluster's storage format level, which every member has recorded in its store (R26). Default: 1. */
  readonly level?: number;
  /** The first epoch with these members (R8, T1). Present from format level 4 on. */
  readonly since?: number;
  /**
   * For each member, in the order of `membersOf`, the first epoch of its uninterrupted membership (T1). Present from
   * format level 4 on.
   */
  readonly joined?: readonly number[];
  /** From format level 7 on, the value that `since` had when the cluster reached that level (R43). Default: 1. */
  readonly trustedSince?: number;
  /** From format level 8 on, the last membership changes, oldest first (R57). Absent if there are none. */
  readonly changes?: readonly ChangeRecord[];
}

/**
 * The membership epochs that a configuration carries, so that its predecessors can be deleted from the history (T1).
 */
export type Lineage = Pick<ConfigurationBase, "since" | "joined" | "trustedSince">;

/** A configuration with one set of members. A data quorum is a majority of its voters. */
export interface Stable extends ConfigurationBase {
  readonly kind: "stable";
  /** The members, in all roles. */
  readonly members: readonly Member[];
  /**
   * Present if this configuration marks a backup snapshot. It lists the majority of stores that snapshot their data
   * when they adopt the configuration (R25).
   */
  readonly cut?: readonly StoreId[];
}

/**
 * The transitional configuration of a membership change. A data quorum is a majority of both the old and the new voters.
 */
export interface Joint extends ConfigurationBase {
  readonly kind: "joint";
  /** The members before the change. */
  readonly old: readonly Member[];
  /** The members after the change. */
  readonly new: readonly Member[];
}

/** The cluster's membership at one epoch. */
export type Configuration = Stable | Joint;

/** An entry of the {@link ConfigurationHistory}: a chosen configuration and the ballot at which it was chosen (R3). */
export interface ConfigurationEntry {
  /** The chosen configuration. */
  readonly configuration: Configuration;
  /** The ballot at which it was chosen in the configuration register. */
  readonly ballot: Ballot;
}
