import type { Ballot, Register, StoreId } from "@quorate/synod";
import { type Frame, type Message, type RequestBody, requestKinds } from "./frame.ts";

/**
 * The interfaces through which a replica uses its environment. None has a default: the host supplies all of them, so
 * that the same code runs on a real disk and network, in a browser and in virtual time.
 */

/**
 * The name of a metadata record. The replica encodes these records, and the store persists them with the registers.
 * Most are small, but one can be as large as a batch.
 */
export type MetaName = string;

/** A record of the index of pending work (R46). The replica encodes it, and the key is never empty. */
export type IndexRecord = readonly [key: string, value: string];

/** A set of writes that a store applies atomically and durably. */
export interface StoreBatch {
  /** The registers to write. An undefined register removes the key. */
  readonly registers: readonly (readonly [key: string, register: Register | undefined])[];
  /** The metadata records to write. An undefined value removes the record. */
  readonly meta: readonly (readonly [name: MetaName, value: Uint8Array | undefined])[];
  /** The index records to write, if the store has {@link AcceptorStore.listIndex}. Undefined removes a record. */
  readonly index?: readonly (readonly [key: string, value: string | undefined])[];
  /** The highest ballot counter that the replica has seen (R20). It is stored with the batch's sequence number. */
  readonly counter: number;
  /**
   * The number of registers after this batch. The caller counts them, so the store only needs to persist the number.
   */
  readonly registersTotal: number;
  /**
   * If present, permanently raises the store's format level (R26). A release that does not support the level must
   * refuse to open the store.
   */
  readonly level?: number;
  /**
   * Makes a series of batches atomic. After a batch sets this to true, and until one sets it to false, reopening the
   * store erases it. A store that ignores this field keeps the batches written before a crash.
   */
  readonly isUnfinished?: boolean;
}

/** The state that a store reports when it is opened. */
export interface StoreHead {
  /** The sequence number of the last durable batch, or 0 if the store has never been written (R19). */
  readonly sequence: number;
  /** The number of registers: the `registersTotal` of the last batch. */
  readonly registers: number;
  /** The highest ballot counter, as stored with the last batch. */
  readonly counter: number;
  /** All metadata records. */
  readonly meta: ReadonlyMap<MetaName, Uint8Array>;
  /** The last storage format level that a batch recorded. Default: 1. */
  readonly level?: number;
}

/** One page of a store's registers. */
export interface StorePage {
  /** The keys and their registers, in key order. */
  readonly entries: readonly (readonly [key: string, register: Register])[];
  /** Whether this is the last page. */
  readonly last: boolean;
}

/** A point-in-time view of a store, unaffected by later writes. */
export interface StoreSnapshot {
  /**
   * Like {@link AcceptorStore.list}. Resolves with undefined once the snapshot is closed or lost, as when the store is
   * closed.
   */
  list(after: string | undefined, entriesMax: number, bytesMax: number, end?: string): Promise<StorePage | undefined>;
  /** Releases the snapshot. */
  close(): Promise<void>;
}

/**
 * The state of a store's free disk space. With `low`, only writes that free space or serve existing data are allowed.
 * With `none`, any write would make the store fail.
 */
export type FreeSpace = "ample" | "low" | "none";

/**
 * The durable storage of an acceptor. Batches are atomic, and are applied in call order. `write` resolves only after
 * the batch is durable (R18). A record that fails its integrity check is a storage error (R19). After any storage error
 * every method must reject, and the replica stops instead of serving from memory.
 */
export interface AcceptorStore {
  /** Opens and checks the store, and returns its state. Called once, before any other method. */
  open(): Promise<StoreHead>;
  /** Returns the register of each key, in the same order, with undefined for absent keys. */
  get(keys: readonly string[]): Promise<readonly (Register | undefined)[]>;
  /**
   * Lists the registers after `after` in {@link compareKeys} order. A page has at most `entriesMax` entries and about
   * `bytesMax` bytes, but at least one entry if any remain. `end` is a hint: the store may end the listing before that
   * key.
   */
  list(after: string | undefined, entriesMax: number, bytesMax: number, end?: string): Promise<StorePage>;
  /**
   * Returns the highest keys in the range [`from`, `end`), in descending order. Without this method, a reverse listing
   * scans the range from its start.
   */
  lastKeys?(from: string, end: string | undefined, entriesMax: number): Promise<readonly string[]>;
  /**
   * Returns the first `entriesMax` index records in the range [`from`, `end`), in {@link compareKeys} order. Their keys
   * are separate from those of registers. Without this method and `getIndex`, the replica keeps the index in memory, and
   * reads the whole store at every start to build it.
   */
  listIndex?(from: string, end: string | undefined, entriesMax: number): Promise<readonly IndexRecord[]>;
  /** Returns the value of each index record, in the same order, with undefined for absent keys. */
  getIndex?(keys: readonly string[]): Promise<readonly (string | undefined)[]>;
  /**
   * Takes a snapshot as of the last written batch. It is never called during a write. A store without this method
   * cannot take part in backups (R25), and loses a long list if many of its keys are overwritten (L8).
   */
  snapshot?(): StoreSnapshot;
  /** Writes a batch and resolves with its sequence number once it is durable. */
  write(batch: StoreBatch): Promise<number>;
  /**
   * Makes a durable write that changes neither a record nor the sequence number. Without this method, a hung disk is
   * noticed only when a batch is written.
   */
  probe?(): Promise<void>;
  /**
   * Returns the state of free disk space. Called before each request is processed. Without this method, space is
   * assumed to be ample.
   */
  room?(): FreeSpace;
  /**
   * Returns roughly the size of the largest register that the store had when it was opened. Without this method, any
   * register that is not cached may have the maximum size, so fewer operations on such keys run at once.
   */
  largestBytesAtOpen?(): number;
  /**
   * Durably removes all records and resets the sequence number to 0. Used to reformat the store of a removed member
   * (R12).
   */
  erase(): Promise<void>;
  /** Finishes pending writes and closes the store. It may be called more than once. */
  close(): Promise<void>;
}

/** A connection to a peer. Frames may be silently lost, delayed, duplicated or reordered. */
export interface PeerConnection {
  /** Queues a frame for sending. It never throws or blocks, and drops the frame if the peer is unreachable. */
  send(frame: Frame): void;
  /**
   * The highest peer protocol version that the peer has announced. Undefined before the handshake. The replica ignores
   * the frames of a connection on which it is not at least 8.
   */
  readonly protocol?: number | undefined;
  /**
   * The highest peer protocol version that this end can encode and decode, which must be at least 8. Write it as a
   * literal, and announce the same number to the peer.
   */
  readonly localProtocol: number;
  /** The peer's store id. Null while disconnected, and undefined if the transport does not report it. */
  readonly store?: StoreId | null | undefined;
  /** Why the last attempt to connect failed, for error messages. Undefined while connected, or if it is unknown. */
  readonly failure?: string | undefined;
}

/** Handles a received frame. `from` is the connection on which to respond. */
export type FrameReceiver = (frame: Frame, from: PeerConnection) => void;

/**
 * The network between replicas. A transport must validate received frames, because the replica does not. It may deliver
 * only known message kinds, ballots that satisfy `isBallot`, valid configurations and well-formed Unicode keys, with a
 * value present if and only if there is an accepted ballot.
 */
export interface Transport {
  /**
   * Returns the connection to an address, always the same one for the same address. It connects on first use and
   * reconnects automatically.
   */
  connect(address: string): PeerConnection;
  /**
   * Registers the handler for all incoming frames, both requests and replies. Called once, before any frame is sent.
   */
  listen(receive: FrameReceiver): void;
  /** Closes all connections. Frames sent afterwards are dropped. */
  close(): Promise<void>;
}

/** The source of time for timeouts and delays. The safety of consensus does not depend on it. */
export interface Clock {
  /** Returns monotonic time in milliseconds. */
  now(): number;
  /** Runs `task` once, after at least `delayMs` as measured by `now()`. Returns a function that cancels it. */
  after(delayMs: number, task: () => void): () => void;
  /** Runs `task` at the end of the current tick of the event loop. */
  defer(task: () => void): void;
  /** Returns Unix time in milliseconds, which may jump. It is shared with the other members (R74). */
  wall?(): number;
}

/** The source of randomness for ids and jitter. */
export interface Random {
  /** Returns an integer in [0, 2^32). It must be unpredictable in production, because ids are generated from it. */
  uint32(): number;
}

/** An event that a replica reports for metrics, logs and visualization. Events do not affect its behaviour. */
export type ReplicaEvent =
  | { readonly kind: "frame-sent"; readonly messages: number }
  | { readonly kind: "batch-synced"; readonly operations: number; readonly durationMs: number }
  | {
      readonly kind: "operation";
      readonly operation: "read" | "change";
      readonly outcome: "applied" | "not-applied" | "unknown";
      readonly rounds: number;
      readonly durationMs: number;
    }
  /** Operations on one key were forwarded to another node, and were chosen, were declined or timed out. */
  | {
      readonly kind: "forwarded";
      readonly end: "chosen" | "declined" | "late";
      readonly operations: number;
      readonly durationMs: number;
    }
  /** A write, which had `timeoutMs` left, has waited while these processes took snapshots for their lists. */
  | {
      readonly kind: "write-paused";
      readonly keys: readonly string[];
      readonly processes: readonly string[];
      readonly durationMs: number;
      readonly timeoutMs: number;
    }
  | { readonly kind: "conflict"; readonly phase: "prepare" | "accept"; readonly highest: Ballot }
  | { readonly kind: "adopted"; readonly epoch: number; readonly joint: boolean }
  | { readonly kind: "retired"; readonly reason: "removed" | "aborted" }
  | { readonly kind: "absurd-counter"; readonly counter: number; readonly highest: number }
  /** A peer sent a configuration that is not a valid successor of this store's, and it was rejected (R3). */
  | { readonly kind: "unfit-link"; readonly epoch: number; readonly detail: string }
  | { readonly kind: "change"; readonly detail: string }
  /** The replica continues after an unexpected error in background work, or ignores a peer that it cannot work with. */
  | { readonly kind: "error"; readonly error: Error }
  | { readonly kind: "fatal"; readonly error: Error };

/** Receives a replica's events. */
export type Observer = (event: ReplicaEvent) => void;

/**
 * A hook that is awaited at named protocol steps, so that tests can stop the process there. In production it resolves
 * immediately.
 */
export type Failpoint = (name: string) => Promise<void>;

/**
 * The peer protocol version that both ends of a connection must support. It is not public, so that no codec can claim a
 * version that it does not implement.
 */
export const requiredProtocol = 8;

/** The version that has the messages `pause` and `view`. It is the newest one. */
export const listProtocol = 9;

/** Returns why this end of a connection cannot be used. Its codec could drop a field, such as a promise's record (M5). */
export function checkLocalProtocol({ localProtocol }: PeerConnection): string | undefined {
  if (localProtocol >= requiredProtocol) return undefined;
  const advice = `make it pass transportSuite, and set localProtocol: ${requiredProtocol} on every connection, also in wrappers`;
  return `the transport must implement peer protocol version ${requiredProtocol}, but its localProtocol is ${localProtocol}; ${advice}`;
}

/** Returns why the frames on a connection cannot be used (R26). A peer with a later version adapts to this end. */
export function checkProtocols(connection: PeerConnection): string | undefined {
  const { protocol } = connection;
  if (protocol !== undefined && protocol >= requiredProtocol) return checkLocalProtocol(connection);
  const advice = "update the peer's transport, and report the version in its handshake as the connection's protocol";
  return `the peer must support peer protocol version ${requiredProtocol}, but the connection's protocol is ${protocol}; ${advice}`;
}

/** Returns whether a message body is a request rather than a reply. */
export function isRequestBody(body: Message["body"]): body is RequestBody {
  return Object.hasOwn(requestKinds, body.kind);
}
