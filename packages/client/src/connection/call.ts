import type { SessionFailure } from "@quorate/protos/contract";
import { responseMarginMs, silenceMs } from "../limits.ts";

/** How a call ended: with status OK, before the server started it, or with an error from the server or the connection. */
export type Ended = { readonly kind: "ok" } | { readonly kind: "unsent" } | SessionFailure;

/** The callbacks of a call. None is invoked synchronously from a method of the connection or the call. */
export interface CallEvents {
  /** A part of a message of this size has arrived. */
  arriving?(bytes: number): void;
  /** Receives one encoded response message. An exception ends the call with status INTERNAL. */
  message(bytes: Buffer): void;
  /** The send buffer has space again after `write` returned false. */
  drained?(): void;
  /** Invoked exactly once, as the last callback, also after `cancel`. */
  ended(how: Ended): void;
}

/** One gRPC call: a stream of encoded protobuf messages in each direction. */
export interface Call {
  /** Set if the call has to wait for its turn, which `drained` announces. */
  readonly startsBlocked?: boolean;
  /** Sends a request message. Returns false if the caller should wait for `drained` before it sends more. */
  write(message: Uint8Array): boolean;
  /** Ends the request stream. Responses continue to arrive. */
  end(): void;
  /** Applies backpressure to the server until `resume`. Messages already in flight may still be delivered. */
  pause(): void;
  /** Resumes the delivery of responses after `pause`. */
  resume(): void;
  /** Cancels the call on both ends. */
  cancel(): void;
}

/** Creates a failure that comes from the client or the connection, so it has no reason code and no outcome. */
export function createFailure(code: number, message: string): SessionFailure {
  return { kind: "error", code, message, reason: "", outcome: "", metadata: {} };
}

/** When an attempt whose connection is still transferring data is checked again. */
export function postponedDeadline(time: number, deadlineMax: number): number {
  return Math.min(time + silenceMs, deadlineMax);
}

/** The timeout to send to a node: slightly shorter than the client's, so that the node's error arrives in time. */
export function nodeTimeoutMs(limitMs: number): number {
  return Math.max(1, Math.floor(limitMs - Math.min(responseMarginMs, limitMs / 4)));
}
