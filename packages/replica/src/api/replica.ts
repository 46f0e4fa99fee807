import type { ChangeLimits, Configuration, Link, NodeId, Progress, Target } from "@quorate/membership";
import type { Ballot, ProposerId, StoreId } from "@quorate/synod";
import type { Applied, Change, Current } from "./change.ts";
import type { Command, Commands } from "./command.ts";
import type { Cut } from "./cut.ts";
import type { Delays } from "./delays.ts";
import type { ListQuery, ListedEntry, Listing, SnapshotPart, SnapshotQuery } from "./listing.ts";
import type { AcceptorStore, Clock, Failpoint, Observer, Random, Room, Transport } from "./ports.ts";
import type { MemberStanding } from "./standing.ts";
import type { Transform } from "./transaction.ts";
import type { Watch, WatchQuery } from "./watching.ts";

/** Bounds and patience of a replica. No defaults: apps/node states them. */
export interface ReplicaLimits {
  readonly change: ChangeLimits;
  /** The longest key in UTF-8 bytes, and the longest payload in bytes. */
  readonly keyBytesMax: number;
  readonly payloadBytesMax: number;
  /** Frames are split above this. */
  readonly frameBytesMax: number;
  /** A page of a listing. */
  readonly pageBytesMax: number;
  readonly pageEntriesMax: number;
  /** The memory for registers that an acceptor has at hand, and for promises of a proposer. Dropping either is safe. */
  readonly cachedRegistersBytesMax: number;
  readonly cachedPromisesBytesMax: number;
  /** More memory for registers, outside the heap, for a store that has more than those at hand; none unless given. */
  readonly packedRegistersBytesMax?: number;
  /**
   * The memory for questions to this store that wait while its disk is busy; further ones are dropped. 64 MiB unless
   * given.
   */
  readonly waitingBytesMax?: number;
  /** Operations waiting in this process; beyond it OVERLOADED. */
  readonly pendingOperationsMax: number;
  /** How long a round waits for a quorum before it is given up and retried at a higher ballot. */
  readonly roundMs: number;
  /** Bounds of the jittered backoff after a conflict. */
  readonly backoffMinMs: number;
  readonly backoffMaxMs: number;
  /**
   * How long a deleted key is left alone before it is collected, and again before it leaves the stores; a promise that
   * no value followed stays some rounds longer. Safety does not depend on it, but an operation in doubt for longer may
   * be answered unknown (R17).
   */
  readonly settleMs: number;
  /** How often a member looks at the configuration register and at a running change (R9). */
  readonly watchMs: number;
  /** How fast a store compares itself with the others (R29); 256 registers a second unless given. */
  readonly repair?: Tempo;
  /**
   * How many links of the configuration chain the store retains from format level 4 on (T4); 256 unless given. A member
   * that is further behind jumps to the latest configuration.
   */
  readonly retainedLinks?: number;
}

export interface ReplicaOptions {
  readonly node: NodeId;
  /** The URL peers reach this node at. */
  readonly address: string;
  readonly store: AcceptorStore;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly limits: ReplicaLimits;
  readonly observe: Observer;
  readonly failpoint: Failpoint;
  /** Hears what took long. */
  readonly delays?: Delays;
  /** Told of what this node's store has of some registers, without asking anybody. */
  readonly attention?: Attention;
  /** Makes the changes that other nodes forward; without it nothing is forwarded here. */
  readonly commands?: Commands;
  /** The level of formats at which a cluster begins that this node forms (R26). The newest one unless given. */
  readonly firstLevel?: number;
  /** Awaited once the store is open and locked, before any peer hears of it. If it rejects, so does the opening. */
  readonly beforeVoting?: () => Promise<void>;
}

/** Who wants to hear of some registers, such as those in which something ends by time (R24). */
export interface Attention {
  /** With which their keys begin. */
  readonly prefix: string;
  /** One more. */
  readonly key?: string;
  /** Of keys that begin so, those are told that have a tag, and those that had one. */
  readonly taggedPrefix?: string;
  /**
   * The store has written this durably, or found it when it was opened. It need not be chosen, and what is chosen may pass
   * this store by. `isOwn`: a round of this process wrote it, and may write it again at the least cost.
   */
  readonly stored: (key: string, current: Current | undefined, isOwn: boolean) => void;
}

/**
 * blank: formatted, not in any configuration. forming: it formed a cluster and does not serve before the
 * initial list is committed. joining: named by a joint configuration only. member. retired: a chosen
 * configuration left it out; `removed` tells an ex-member from an aborted joiner.
 */
export type Stage =
  | { readonly kind: "blank" }
  | { readonly kind: "forming" }
  | { readonly kind: "joining" }
  | { readonly kind: "member" }
  | { readonly kind: "retired"; readonly removed: boolean };

export interface ReplicaStatus {
  readonly node: NodeId;
  readonly store: StoreId;
  /** By which the ballots of this process can be told. */
  readonly process?: ProposerId;
  readonly cluster: string | undefined;
  readonly stage: Stage;
  /** The adopted configuration. */
  readonly configuration: Configuration | undefined;
  /** The change this node runs or last heard of, while joint or probing. */
  readonly progress: Progress | undefined;
  /** How the last change ended that this node coordinated, in words. */
  readonly lastChange?: string | undefined;
  /** The level of formats that this store has noted (R26); 1 where it is left out. */
  readonly level?: number;
  readonly durableSequence: number;
  readonly registers: number;
  /** How much the disk still takes; left out if the store cannot tell. */
  readonly room?: Room;
  readonly pendingOperations: number;
  /** Registers in this store that are part of a transaction that has not ended (R23); none where it is left out. */
  readonly held?: number;
  /** Snapshots that this store holds for backups, and this node's requests that wait for a cut (R25). */
  readonly cuts?: { readonly snapshots: number; readonly waiting: number };
  readonly collection: CollectionStatus;
  /** How far each member in force is behind, this one among them; none while two sets decide (R29). */
  readonly standings: readonly MemberStanding[];
}

/** The background collection of deleted keys (R14), as far as this node takes part in it. */
export interface CollectionStatus {
  /**
   * Deleted keys in this node's store that it knows of and that wait to be collected. The store may hold more of
   * them while it is still being looked through, after a start or when very many were deleted at once.
   */
  readonly waiting: number;
  /** Members without whose answer the last try ended; nothing is collected before they answer. Empty when all did. */
  readonly blockedBy: readonly NodeId[];
  /** Deleted keys that left this node's store since it started, whichever member collected them. */
  readonly collected: number;
}

/** Which registers of a store to show. */
export interface RegistersQuery {
  /** Only keys with this prefix; all for the empty text. */
  readonly prefix: string;
  /** Only keys above it, in the order of `compareKeys`. */
  readonly after: string | undefined;
  /** The most registers of a page; it may end earlier, by its size. */
  readonly entriesMax: number;
}

/** What a store holds of a register. A deleted key's revision is not shown, as it is shown nowhere. */
export type StoredContent =
  /** A promise that no value followed; the store drops it by itself. */
  | { readonly kind: "promise" }
  | { readonly kind: "value"; readonly revision: string; readonly version: number }
  /** Collection: not known of yet, waits for its turn or for members, or is being tried. */
  | { readonly kind: "deleted"; readonly collection: "unseen" | "waiting" | "trying" };

/** One register as one store has it: its value was accepted there, but need not be chosen. */
export interface StoredRegister {
  readonly key: string;
  readonly promised: Ballot;
  /** Zero where nothing was accepted. */
  readonly accepted: Ballot;
  /** Size of the accepted value with all that is kept beside the payload. */
  readonly bytes: number;
  readonly content: StoredContent;
  /** The payload, which may be a part of a larger buffer, and what was written with it; not there without one. */
  readonly payload?: Uint8Array;
  readonly tag?: string;
  /** What transactions have left there (R23): the one that holds it, with its home, and one that it was the home of. */
  readonly hold?: { readonly transaction: string; readonly home: string };
  /** The keys are those that the decided transaction may have to finish yet. */
  readonly note?: { readonly transaction: string; readonly keys: readonly string[] };
}

export interface RegisterPage {
  readonly registers: readonly StoredRegister[];
  /** Whether nothing follows this page. */
  readonly last: boolean;
}

/** What an administrator asks for: the whole set that shall be in force. */
export interface ReconfigureRequest {
  /** Members to have. An entry equal in node and address to a present member keeps it; `replace` forces a new store. */
  readonly target: readonly Target[];
  /** Nodes of the target whose store must be a new one, though name and address may be those of a member. */
  readonly replace: readonly NodeId[];
  /** Refuse unless the stable configuration in force has this epoch. */
  readonly expectedEpoch: number | undefined;
  /** Probe and check only; change nothing. */
  readonly dryRun: boolean;
  /**
   * Change the set even if a new member ends up without all data, or if one more failure would stop the cluster then
   * (R31). Unless this is set, such a change is refused, or aborted with the old set in force.
   */
  readonly allowDegraded?: boolean | undefined;
  /** Let the members, who stay as they are, use the newest formats (R26). Nothing happens if they do. */
  readonly upgrade?: boolean | undefined;
}

/**
 * One node's replica: an acceptor, a proposer, the configuration in force, and the coordinator of changes. All methods
 * reject with {@link OperationError}, `reformat` and `close` also with errors of the store; `deadline` is a time of the
 * clock port, infinity for none.
 */
export interface Replica {
  status(): ReplicaStatus;
  /**
   * Registers of this node's own store, for people who look into it: they are no answer of the cluster, and no quorum
   * is asked. Reserved keys are not shown. Rejects an invalid query with INVALID_ARGUMENT.
   */
  inspect(query: RegistersQuery): Promise<RegisterPage>;
  /**
   * Applies a change once: the answer follows its round's quorum (R16), and a retry never applies it twice (R17). With a
   * command, which stands for the same change, another node may be asked to apply it (Forwarding).
   */
  change<Output>(
    key: string,
    change: Change<Output>,
    deadline: number,
    command?: Command<Output>,
  ): Promise<Applied<Output>>;
  /**
   * A linearizable read: a quorum read, or an identity change where that does not settle it (R8). The payload may be a
   * part of a larger buffer.
   */
  read(key: string, deadline: number): Promise<Current | undefined>;
  /**
   * Lists keys with their contents (R21): each is what its register held at some moment during the call, and a key that
   * was there all the time is in. It may answer fewer than were asked for, with where to go on.
   */
  list(query: ListQuery, deadline: number): Promise<Listing>;
  /**
   * The same as of one instant (R21). RANGE_CHANGED if there was none at which all this held: begin anew then, also where
   * parts were answered already.
   */
  snapshot(query: SnapshotQuery, deadline: number): Promise<SnapshotPart>;
  /**
   * What some keys held at one instant, without those that were absent. RANGE_CHANGED if they change all the time,
   * VALUE_TOO_LARGE if several of them hold more than `bytesMax` together.
   */
  readTogether(keys: readonly string[], bytesMax: number, deadline: number): Promise<readonly ListedEntry[]>;
  /**
   * Changes several keys at one instant, as if nothing else happened meanwhile (R23). Resolves with the output of the run
   * whose decision was chosen. `onHome` is told before what the least of the keys has become, unless nobody can tell.
   * `onKey` is told so of every key that was asked for, mostly after the answer; of what nobody can tell, undefined. It is told
   * of none if nothing is written.
   */
  transact<Output>(
    keys: readonly string[],
    transform: Transform<Output>,
    deadline: number,
    onHome?: (home: Omit<Applied<unknown>, "output">) => void,
    onKey?: (key: string, became: Omit<Applied<unknown>, "output"> | undefined) => void,
  ): Promise<Output>;
  /** Tells what a range of keys holds, and from then on what changes in it (R22). */
  watch(query: WatchQuery): Watch;
  /**
   * Takes a cut through all registers, for a backup (R25). Close it when it is read. Concurrent requests queue or share a cut;
   * a request leaves the queue and rejects soon after `isWanted` returns false.
   */
  cut(deadline: number, isWanted?: () => boolean): Promise<Cut>;
  /**
   * The time of day in milliseconds since 1970 that the clocks of a majority of the members have passed, as far as this node has
   * heard of them lately (R24). Undefined while it has not heard enough, and where the clock port tells no time of day.
   */
  time?(): number | undefined;
  /**
   * The same, but later rather than earlier where a clock is wrong and another one not known: whatever is to happen some time
   * from now is set by this one, and due by the other.
   */
  timeAtMost?(): number | undefined;
  /** The size of a key's value, if this node has it in memory; undefined if it would have to read it. */
  sizeAtHand?(key: string): number | undefined;
  /** Makes a cluster of one (Birth). Refused unless the store is blank. Resolves with the cluster id. */
  form(): Promise<string>;
  /** The least named node of an initial list: forms, and keeps at it until the whole list is committed (Birth). */
  formWith(initial: InitialCluster): Promise<string>;
  /**
   * Changes the set of members; resolves with the stable link in force afterwards. At the deadline it rejects with
   * OUTCOME_UNKNOWN, and the change goes on by itself: `status()` tells how far it has come. A dry run, and what
   * was not begun by then, is not-applied.
   */
  reconfigure(request: ReconfigureRequest, onProgress: (progress: Progress) => void, deadline: number): Promise<Link>;
  /**
   * Abandons the change in progress; resolves with the stable link after it, which this node itself may not have
   * adopted yet. Rejects with EPOCH_MISMATCH if there is none, or if it was decided before. At the deadline it
   * rejects with OUTCOME_UNKNOWN, and the abort goes on by itself.
   */
  abort(deadline: number): Promise<Link>;
  /** Reformats a retired store with a new id, so that it can join again (R12). Refused for any other. */
  reformat(): Promise<void>;
  /** Takes no new operations and resolves when none is pending, or at the deadline. */
  drain(deadline: number): Promise<void>;
  /** Stops at once. Operations that are pending reject with their outcome. */
  close(): Promise<void>;
}

export interface InitialCluster {
  readonly members: readonly Target[];
  readonly token: string;
}

/** How fast a store compares itself. */
export interface Tempo {
  /** Registers of one range. */
  readonly entriesMax: number;
  /** The pause between two ranges while no register is known to be missing. */
  readonly everyMs: number;
  /** The pause between two ranges while registers may be missing. */
  readonly hurryMs: number;
}
