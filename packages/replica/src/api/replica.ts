import type {
  ChangeLimits,
  ChangeRequest,
  Configuration,
  FailoverLimits,
  ConfigurationEntry,
  Member,
  NodeId,
  ProbeResponse,
  Progress,
  Role,
  Target,
} from "@quorate/membership";
import type { Ballot, ProposerId, StoreId } from "@quorate/synod";
import type { Applied, Change, Command, Commands, Current } from "./change.ts";
import type { ChangeAssessor } from "./change-assessor.ts";
import type { BackupSnapshot } from "./backup-snapshot.ts";
import type { Delays } from "./delays.ts";
import type { ListQuery, ListedEntry, Listing, SnapshotPart, SnapshotQuery } from "./listing.ts";
import type { AcceptorStore, Clock, Failpoint, Observer, Random, FreeSpace, Transport } from "./ports.ts";
import type { IndexStatus, Indexer, LocalIndex } from "./local-index.ts";
import type { Intents } from "./intents.ts";
import type { PeerChannel, PeerChannelHandler } from "./peer-channel.ts";
import type { MemberReplicationLag } from "./replication-lag.ts";
import type { Contents, TransactOptions, Transform } from "./transaction.ts";
import type { Watch, WatchQuery } from "./watching.ts";

/** The size limits and timeouts of a replica. */
export interface ReplicaLimits {
  /** The timeouts and rate limits of membership changes. */
  readonly change: ChangeLimits;
  /** The maximum key length, in UTF-8 bytes. */
  readonly keyBytesMax: number;
  /** The maximum value size, in bytes. */
  readonly payloadBytesMax: number;
  /** Returns a lower maximum value size for some keys. Default: `payloadBytesMax` for all. */
  readonly payloadBytesMaxOf?: ((key: string) => number) | undefined;
  /** Frames larger than this many bytes are split. */
  readonly frameBytesMax: number;
  /** The maximum size of one page that is listed from the store, in bytes. */
  readonly pageBytesMax: number;
  /** The maximum number of entries in one page that is listed from the store. */
  readonly pageEntriesMax: number;
  /** The size of the acceptor's register cache, in bytes. */
  readonly cachedRegistersBytesMax: number;
  /** The size of the proposer's promise cache, in bytes. Eviction does not affect safety. */
  readonly cachedPromisesBytesMax: number;
  /** The size of an additional off-heap register cache, in bytes. Default: 0. */
  readonly packedRegistersBytesMax?: number;
  /**
   * The memory limit for promises on absent keys, which need no sync, in bytes (M13). With 0, every promise is written
   * to the store. Default: 4 MiB.
   */
  readonly volatilePromisesBytesMax?: number;
  /** The round trip to the nearest voter above which a conditional accept replaces a prepare phase (R50). Default: 10 ms. */
  readonly conditionalAcceptsAboveMs?: number;
  /** The memory limit for requests that wait for the disk, in bytes. Further requests are dropped. Default: 64 MiB. */
  readonly waitingBytesMax?: number;
  /**
   * The number of entries that a window over the index of pending work keeps in memory (R46). An entry with a long key
   * counts as several. Default: 4,096.
   */
  readonly windowEntriesMax?: number;
  /**
   * The memory limit for snapshots of ranges, in bytes: their comparisons, and the overwritten values that they still
   * need (L8). Default: 32 MiB.
   */
  readonly listViewsBytesMax?: number;
  /** The maximum number of pending operations. Further operations are rejected with OVERLOADED. */
  readonly pendingOperationsMax: number;
  /** Selects the keys whose reads and changes are admitted up to twice `pendingOperationsMax`. Default: none. */
  readonly hasPriority?: ((key: string) => boolean) | undefined;
  /** How long a round waits for a quorum before it is retried with a higher ballot. */
  readonly roundMs: number;
  /** The pause before a round is retried after a ballot conflict. */
  readonly backoffMinMs: number;
  /** The upper bound of the jittered pause after any other failed round, which is at most four times `backoffMinMs`. */
  readonly backoffMaxMs: number;
  /**
   * The delay before each of the two steps that garbage-collect a deleted key. A promise without a value is kept a few
   * rounds longer. Safety does not depend on this, but an operation that stays in doubt for longer may end with an
   * unknown outcome (R17).
   */
  readonly settleMs: number;
  /** The interval at which a member checks the configuration register and any running membership change (R9). */
  readonly watchMs: number;
  /** The rate of anti-entropy repair (R29). Default: 256 registers per second. */
  readonly repair?: RepairRate;
  /**
   * The number of configurations that the store retains (T4). A member that lags further skips
   * to the latest configuration. Default: 256.
   */
  readonly retainedLinks?: number;
  /**
   * The timing for suspending a failed voter and for restoring it, used only with a witness (W8, W9). Default: a
   * failure timeout of `roundMs`, and a delay of 2 to 60 timeouts before the voter is restored.
   */
  readonly failover?: FailoverLimits;
  /** Makes every transaction of this node take locks, for tests and benchmarks (M14). Default: false. */
  readonly alwaysLocks?: boolean;
}

/** Options for {@link openReplica}. */
export interface ReplicaOptions {
  /** This node's name, which must be unique in the cluster. */
  readonly node: NodeId;
  /** The URL at which peers reach this node. */
  readonly address: string;
  /** The durable storage. It must not be open yet. */
  readonly store: AcceptorStore;
  /** The network to the other replicas. */
  readonly transport: Transport;
  /** The source of time. */
  readonly clock: Clock;
  /** The source of randomness. */
  readonly random: Random;
  /** The size limits and timeouts. */
  readonly limits: ReplicaLimits;
  /** Receives events for metrics and logs, including fatal errors. */
  readonly observe: Observer;
  /** The hook at which tests can stop the process. */
  readonly failpoint: Failpoint;
  /** Reports slow operations. */
  readonly delays?: Delays;
  /** Subscribes to writes to this node's own store. */
  readonly attention?: WriteSubscription;
  /** Decodes changes that other nodes forward to this one. Without it, this node applies no forwarded changes. */
  readonly commands?: Commands;
  /** Serves the requests that other nodes send with {@link Replica.relay}. */
  readonly onRelay?: PeerChannelHandler;
  /** Judges the membership changes that this node coordinates. Without it, only the responses to this node count. */
  readonly changeAssessor?: ChangeAssessor;
  /** Returns the current memory limit for all watches, in bytes. Beyond it, watches fail with OVERLOADED. Default: 1 GiB. */
  readonly watchBytesMax?: () => number;
  /**
   * The initial format level of a cluster that this node forms. Default: the newest level. A level below
   * `oldestServedLevel` is only for tests of the raise (R26).
   */
  readonly firstLevel?: number;
  /**
   * How long a blank store listens before it creates a cluster, so that the members of an existing one can call a store
   * that this node has lost (R56). They need about twice `limits.watchMs`. Default: 0.
   */
  readonly foundingWaitMs?: number | undefined;
  /** Declares that a cluster which this node creates is about to receive this data, and may replace its cluster (R56). */
  readonly restoresFrom?: RestoreOrigin | undefined;
  /** Declares that this node must not hold data: a membership change that adds it as a voter is rejected. */
  readonly role?: "witness" | undefined;
  /** Declares that this node must not become a member: a membership change that adds it is rejected. */
  readonly neverJoins?: boolean | undefined;
  /**
   * Awaited after the store is opened and locked, and before any peer is contacted. If it rejects, so does {@link
   * openReplica}. `member` is the store's entry in its last configuration, if it has one.
   */
  readonly beforeVoting?: (member?: Member) => Promise<void>;
}

/** A subscription to the local store's writes of selected keys, such as those of leases and alarms (R24). */
export interface WriteSubscription {
  /** Selects all keys with this prefix. */
  readonly prefix: string;
  /** Selects one additional key. */
  readonly key?: string;
  /** Selects the keys with this prefix whose value has, or had, a metadata tag. */
  readonly taggedPrefix?: string;
  /**
   * A predicate for the keys that the other fields do not select. It is called for every write, so it must be cheap.
   */
  readonly selects?: (key: string, isTagged: boolean) => boolean;
  /** Adds queues to {@link Replica.index}. Without it, the whole store is read at startup to find the selected keys. */
  readonly indexer?: Indexer | undefined;
  /**
   * Called when the store has durably written a selected key, or finds one at startup. The value is not necessarily
   * chosen, and a chosen value may never reach this store. `isOwn` is true if this process proposed the value, and so
   * can write the key again most cheaply.
   */
  readonly stored: (key: string, current: Current | undefined, isOwn: boolean) => void;
}

/**
 * The membership stage of a node's store.
 *
 * - `blank`: formatted, but not in any configuration.
 * - `forming`: bootstrapping a cluster. It serves no clients until the initial members are committed.
 * - `joining`: being added by a membership change that is still in progress.
 * - `member`: a member of the cluster.
 * - `retired`: no longer in the configuration. `removed` is true for a former member, and false after an aborted join.
 */
export type Stage =
  | { readonly kind: "blank" }
  | { readonly kind: "forming" }
  | { readonly kind: "joining" }
  | { readonly kind: "member" }
  | { readonly kind: "retired"; readonly removed: boolean };

/** The data from which a cluster was restored. */
export interface RestoreOrigin {
  /** The id of the cluster that the data came from, if it is known. */
  readonly cluster?: string | undefined;
  /** The id of the backup, if the data came from one. */
  readonly backup?: string | undefined;
  /** The paths that the backup was read from. */
  readonly files?: readonly string[] | undefined;
}

/** A replica's local state, as returned by {@link Replica.status}. */
export interface ReplicaStatus {
  /** This node's name. */
  readonly node: NodeId;
  /** The id of this node's store. */
  readonly store: StoreId;
  /** The id of this process, which its ballots carry. */
  readonly process?: ProposerId;
  /** The cluster's id, or undefined if the store belongs to no cluster. */
  readonly cluster: string | undefined;
  /** Set if the cluster was created in this store by a restore. */
  readonly origin?: RestoreOrigin | undefined;
  /** The store's membership stage. */
  readonly stage: Stage;
  /** Why the initial cluster has not formed, and the remedy. */
  readonly bootstrapProblem?: string | undefined;
  /** This node's role in its configuration. Undefined if the store is blank or retired. */
  readonly role?: Role | undefined;
  /**
   * The members that have not responded to this node's heartbeats for the failover timeout. Present only with a
   * witness.
   */
  readonly unreachable?: readonly StoreId[] | undefined;
  /** The members, including this one, that last reported a disk too full for new data. Absent if there are none. */
  readonly full?: readonly StoreId[] | undefined;
  /** The latest configuration that this node has adopted. */
  readonly configuration: Configuration | undefined;
  /**
   * The latest epoch that this process knows a majority of its members to have adopted. The nodes that a change has
   * removed must keep running until this reaches the change's last epoch (R11). Default: 0.
   */
  readonly confirmedEpoch?: number;
  /** The progress of the running membership change, as coordinated by this node or as last announced to it. */
  readonly progress: Progress | undefined;
  /** A description of the result of the last membership change that this node coordinated. */
  readonly lastChange?: string | undefined;
  /** The format level that this store has recorded (R26). Default: 1. */
  readonly level?: number;
  /** The sequence number of the store's last durable batch. */
  readonly durableSequence: number;
  /** The number of registers in this store, including tombstones and internal registers. */
  readonly registers: number;
  /** The state of free disk space. Absent if the store does not report it. */
  readonly room?: FreeSpace;
  /** The estimated memory of the watches, the limit for new ones, and whether one was rejected in the last 30 s. */
  readonly watchMemory?: { readonly bytes: number; readonly bytesMax: number; readonly isRejecting: boolean };
  /** The number of operations in progress on this node. */
  readonly pendingOperations: number;
  /** The number of registers in this store that belong to an unfinished transaction (R23). Default: 0. */
  readonly held?: number;
  /** The number of backup snapshots that this store holds, and of backup requests queued on this node (R25). */
  readonly cuts?: { readonly snapshots: number; readonly waiting: number };
  /** The lists that have more pages, the snapshots of the store that they hold, and their memory (L8). */
  readonly lists?: { readonly open: number; readonly snapshots: number; readonly bytes: number };
  /** The state of the index of pending work (R46). */
  readonly index?: IndexStatus;
  /** The state of garbage collection. */
  readonly collection: CollectionStatus;
  /** The replication lag of each member, including this one. Empty during a membership change (R29). */
  readonly standings: readonly MemberReplicationLag[];
}

/** This node's view of the background garbage collection of deleted keys (R14). */
export interface CollectionStatus {
  /** The number of tombstones in this store that await collection. It may be too low until the index is ready. */
  readonly waiting: number;
  /**
   * The members that did not respond to the last garbage collection attempt. No tombstone is collected until they do.
   */
  readonly blockedBy: readonly NodeId[];
  /** The number of tombstones removed from this store since the node started, by any member's collector. */
  readonly collected: number;
}

/** Selects the registers that {@link Replica.inspect} returns. */
export interface RegistersQuery {
  /** Only keys with this prefix. An empty string selects all keys. */
  readonly prefix: string;
  /** Only keys after this one, in {@link compareKeys} order. */
  readonly after: string | undefined;
  /** The maximum number of registers. A page may have fewer if it reaches the size limit. */
  readonly entriesMax: number;
}

/** A summary of a stored register's content. A deleted key's revision is never exposed. */
export type StoredContent =
  /** A promise without a value. The store removes it automatically. */
  | { readonly kind: "promise" }
  | { readonly kind: "value"; readonly revision: string; readonly version: number }
  /**
   * A tombstone. `collection` tells whether the garbage collector has not reached it yet, has queued it or is removing
   * it.
   */
  | { readonly kind: "deleted"; readonly collection: "unseen" | "waiting" | "trying" };

/** One store's copy of a register. Its value was accepted by that store, but is not necessarily chosen. */
export interface StoredRegister {
  /** The register's key. */
  readonly key: string;
  /** The highest ballot promised. */
  readonly promised: Ballot;
  /** The ballot of the accepted value, or the zero ballot if there is none. */
  readonly accepted: Ballot;
  /** The size of the accepted value in bytes, including its metadata. */
  readonly bytes: number;
  /** Whether the register holds a value, a tombstone or only a promise. */
  readonly content: StoredContent;
  /** The payload, if there is one. It may be a view of a larger buffer. */
  readonly payload?: Uint8Array;
  /** The metadata stored with the payload, if any. */
  readonly tag?: string;
  /**
   * The transaction that has locked the key, if any. `home` is the key whose register decides whether it commits (R23).
   */
  readonly hold?: { readonly transaction: string; readonly home: string };
  /**
   * The commit record of a transaction that uses this key as its primary key. It lists the other keys that the
   * transaction may still have to update.
   */
  readonly note?: { readonly transaction: string; readonly keys: readonly string[] };
}

/** One page of the result of {@link Replica.inspect}. */
export interface RegisterPage {
  /** The registers, in key order. */
  readonly registers: readonly StoredRegister[];
  /** Whether this is the last page. */
  readonly last: boolean;
}

/** A request to change the cluster's members or format level. */
export type ReconfigureRequest = ChangeRequest;

/**
 * One node of a replicated key-value store: an acceptor, a proposer and a coordinator of membership changes.
 *
 * Methods reject with an {@link OperationError}; `reformat` and `close` may also reject with the store's errors. A
 * `deadline` is an absolute time as measured by {@link Clock.now}, or `Infinity` for none.
 */
export interface Replica {
  /** Returns this node's local state, without contacting other nodes. */
  status(): ReplicaStatus;
  /**
   * Returns this node's current role, or undefined if its store is blank or retired. It is cheap enough to call for every
   * request. A witness or suspended voter rejects data operations and `reconfigure` with NOT_READY.
   */
  role(): Role | undefined;
  /** Calls `listener` whenever the result of `role` changes. Returns a function that removes the listener. */
  onRoleChange(listener: (role: Role | undefined) => void): () => void;
  /**
   * Lists the registers in this node's own store, for debugging. No quorum is consulted, so the result may be stale or
   * not chosen. Reserved keys are omitted. Rejects an invalid query with INVALID_ARGUMENT.
   */
  inspect(query: RegistersQuery): Promise<RegisterPage>;
  /**
   * Applies a change to a key atomically. Resolves once a quorum has accepted the result (R16). Internal retries never
   * apply the change twice (R17). If `command` is given, it must encode the same change, which may then be forwarded to
   * another node.
   */
  change<Output>(
    key: string,
    change: Change<Output>,
    deadline: number,
    command?: Command<Output>,
  ): Promise<Applied<Output>>;
  /**
   * Reads a key linearizably, and resolves with undefined if it is absent. It uses a quorum read, and falls back to a
   * full round if that is inconclusive (R8). The payload may be a view of a larger buffer.
   */
  read(key: string, deadline: number): Promise<Current | undefined>;
  /**
   * Lists one page of a key range (R21). The page is not atomic: each entry was current at some moment during the call,
   * and every key that existed throughout the call is included. It may return fewer entries than requested; continue
   * from `next`.
   */
  list(query: ListQuery, deadline: number): Promise<Listing>;
  /**
   * Like {@link Replica.list}, but all parts together show the committed state at a single point in time between the first call
   * and the first entry (L1 to L8). Parts may be empty until then. If writes leave no such instant, new ones pause
   * briefly. Rejects with RANGE_CHANGED if the node that took the snapshot has lost it.
   */
  snapshot(query: SnapshotQuery, deadline: number): Promise<SnapshotPart>;
  /**
   * Reads several keys atomically, and omits absent ones. Busy keys are read in a read-only transaction.
   * Rejects with VALUE_TOO_LARGE if several values together exceed `bytesMax`.
   * See {@link TransactOptions} for `shouldYield`.
   */
  readTogether(
    keys: readonly string[],
    bytesMax: number,
    deadline: number,
    shouldYield?: () => boolean,
  ): Promise<readonly ListedEntry[]>;
  /**
   * Runs a serializable transaction on `keys`, and resolves with the output of the run of `transform` that committed
   * (R23).
   */
  transact<Output>(
    keys: readonly string[],
    transform: Transform<Output>,
    deadline: number,
    options?: TransactOptions,
  ): Promise<Output>;
  /** Sends requests to the member that coordinates conflicting transactions. */
  readonly relay: PeerChannel;
  /** The index of pending work in this node's store (R46). */
  readonly index: LocalIndex;
  /**
   * Requests the identity and stage of the node at an address, which need not be a member. Resolves with undefined if
   * it does not respond by the deadline.
   */
  probe(address: string, deadline: number): Promise<ProbeResponse | undefined>;
  /** Watches a key range. The watch reports the current contents, then subsequent changes (R22). */
  watch(query: WatchQuery): Watch;
  /**
   * Takes a consistent snapshot of all registers, for a backup (R25). Close it after reading. Concurrent requests are
   * queued or share a snapshot. A queued request rejects soon after `isWanted` returns false.
   */
  cut(deadline: number, isWanted?: () => boolean): Promise<BackupSnapshot>;
  /**
   * Returns the cluster time: the Unix time in milliseconds that a majority of the members' clocks has reached, based
   * on recent reports (R74). Undefined if there are too few reports, or if the clock has no `wall` method.
   */
  time(): number | undefined;
  /**
   * Returns an upper estimate of {@link Replica.time}, which differs if one member's clock is wrong and another's is
   * unknown. Compute an expiry time from this value, and compare it with `time()`.
   */
  timeAtMost(): number | undefined;
  /**
   * Creates a single-member cluster and resolves with its id. Rejects with STORE_MISMATCH unless the store is blank, and
   * if another cluster expects a member at this address. If that cluster calls only later, the replica stops with this
   * error, and its store does not open again (R56).
   */
  form(): Promise<string>;
  /**
   * Bootstraps a cluster with the given members and resolves with its id. Call it only on the member with the lowest
   * name. It retries until all members are committed. Until then, another call replaces the list.
   */
  formWith(initial: InitialCluster): Promise<string>;
  /**
   * Calls {@link formWith} if this node is the founder, and otherwise checks that the founder is running. Repeat it on
   * every initial member until that is a member; {@link ReplicaStatus.bootstrapProblem} reports what it waits for.
   */
  tryBootstrap(initial: InitialCluster): Promise<void>;
  /**
   * Changes the cluster's members, and resolves with the resulting stable configuration. At the deadline it rejects
   * with OUTCOME_UNKNOWN while the change continues in the background; `status()` reports its progress. A dry run, or a
   * change that had not started by the deadline, is `not-applied`.
   */
  reconfigure(
    request: ReconfigureRequest,
    onProgress: (progress: Progress) => void,
    deadline: number,
  ): Promise<ConfigurationEntry>;
  /**
   * Aborts the running membership change, and resolves with the resulting stable configuration, which this node may not
   * have adopted yet. Rejects with EPOCH_MISMATCH if no change is running or it has already been committed. At the
   * deadline it rejects with OUTCOME_UNKNOWN while the abort continues in the background.
   */
  abort(deadline: number): Promise<ConfigurationEntry>;
  /**
   * Erases a retired store and gives it a new id, so that the node can join again (R12). Rejects in any other stage.
   * It first waits a limited time for the operations in progress.
   */
  reformat(): Promise<void>;
  /**
   * Stops accepting operations, and resolves when the pending ones have finished or the deadline is reached. In a
   * cluster of two voters and a witness, this voter then lets the other continue alone, so that writes do not pause
   * when it stops (W8).
   */
  drain(deadline: number): Promise<void>;
  /** Stops the replica immediately. Pending operations reject with their outcome. */
  close(): Promise<void>;
  /** For `@quorate/services` only. Any release may change it. */
  readonly internal: ReplicaInternals;
}

/** The tuning hints and shortcuts of a replica that the services use. They are not part of its interface. */
export interface ReplicaInternals {
  /** Returns these fields of the status without computing the others. */
  membership(): Pick<ReplicaStatus, "cluster" | "configuration">;
  /** Asks a majority for the configuration, which brings the status up to date. Gives up at the deadline; never rejects. */
  refreshConfiguration(deadline: number): Promise<void>;
  /**
   * Like {@link Replica.change}, for a step that determines the outcome of an operation in progress. It also runs while the node drains,
   * and after its suspension or removal, as the rounds of any operation in progress do.
   */
  changeInProgress<Output>(key: string, change: Change<Output>, deadline: number): Promise<Applied<Output>>;
  /**
   * Reads several keys atomically without locking them (R23). Resolves with undefined if they change meanwhile, if more
   * than one is absent, or if `isWanted` returns false. `isWanted` is first given this node's unconfirmed copies, so that
   * an unwanted read sends no messages. It must not modify them.
   */
  readWithoutLocks(
    keys: readonly string[],
    deadline: number,
    isWanted?: (contents: Contents) => boolean,
  ): Promise<Contents | undefined>;
  /** Whether phases time out because too many members are silent. It only explains waits and reports health. */
  hasLostQuorum(): boolean;
  /** Orders writes behind the read-modify-writes that they would starve. */
  readonly intents: Intents;
  /**
   * Resolves with the durations of the local store's last two syncs. Unless one ended less than `ageMsMax` ago, it first
   * waits for a new one, or for the replica to stop. If that sync hangs, this node stops responding to probes and
   * heartbeats. Never rejects.
   */
  probeDisk(ageMsMax: number): Promise<readonly [previousMs: number, lastMs: number]>;
  /** Returns the size of a key's value if it is cached on this node, and undefined otherwise. */
  sizeAtHand(key: string): number | undefined;
  /** Returns how large a value in this node's store may be, or Infinity if that is unknown. This is a hint. */
  sizeAtMost(): number;
  /**
   * Whether a transaction on these keys is expected to take one round trip whichever node wrote them last, and a round
   * trip costs more than the transaction's syncs (R50). This is a hint.
   */
  usesConditionalAccept(keys: readonly string[]): boolean;
  /**
   * Returns the member to which this node currently forwards most of its writes. Undefined if there is none, or if it
   * forwards few writes.
   */
  dominantOwner(): Member | undefined;
}

/** The initial members of a cluster, for {@link Replica.formWith}. */
export interface InitialCluster {
  /** All initial members, including this node. */
  readonly members: readonly Target[];
  /** Identifies this bootstrap. A node that is reserved for one token rejects other founders with another token. */
  readonly token: string;
}

/** The rate at which anti-entropy repair compares a store with the other members. */
export interface RepairRate {
  /** The maximum number of registers compared in one step. */
  readonly entriesMax: number;
  /** The pause between steps while no register is known to be missing. */
  readonly everyMs: number;
  /** The pause between steps while registers may be missing. */
  readonly hurryMs: number;
}
