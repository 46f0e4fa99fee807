import type { Ballot, StoreId } from "@quorate/synod";
import { type Frame, type Message, type RequestBody, requestKinds } from "./frame.ts";

/**
 * The interfaces through which a replica uses its environment. None has a default: the host supplies all of them, so
 * that the same code runs on a real disk and network, in a browser and in virtual time.
 */

export type {
  AcceptorStore,
  FreeSpace,
  IndexRecord,
  MetaName,
  StoreBatch,
  StoreHead,
  StorePage,
  StoreSnapshot,
} from "@quorate/synod/store";

/** A connection to a peer. Frames may be silently lost, delayed, duplicated or reordered. */
export interface PeerConnection {
  /** Queues a frame for sending. It never throws or blocks, and drops the frame if the peer is unreachable. */
  send(frame: Frame): void;
  /**
   * The highest peer protocol version that the peer has announced. Undefined before the handshake. The replica ignores
   * the frames of a connection on which it is not at least 9.
   */
  readonly protocol?: number | undefined;
  /**
   * The highest peer protocol version that this end can encode and decode, which must be at least 9. Write it as a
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
export const requiredProtocol = 9;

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
