import { slowLinkMs } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import { smallBytes } from "../../store/admission/cost.ts";
import { type ErrorReason, ServiceError, wireStatus } from "../../store/base/error.ts";
import type { ClientCall, Connect, Ending, Metadata, NodeConnection } from "./port.ts";

/** How long past its timeout a call waits for the server's own error, which is more informative than a timeout. */
const marginMs = 250;

/** How much longer a relayed call waits while its connection is transferring data, and how often it checks that. */
export const transferMsMax = 120_000;
export const transferCheckMs = 200;

/** The size of the largest message that a voter accepts. */
export const requestBytesMax: number = 4 * 1024 * 1024;

/** The client side of an RPC's definition. */
export interface UnaryMethod<Request, Response> {
  readonly path: string;
  readonly requestSerialize: (request: Request) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Response;
}

/** A unary call in progress. */
export interface UnaryCall<Response> {
  /** Rejects with a ServiceError, whose outcome is `not-applied` only if that is certain (R16). */
  readonly response: Promise<Response>;
  readonly cancel: () => void;
}

/** The node that a call is sent to, and the connection to it. */
export interface Callee {
  readonly clock: Clock;
  readonly connection: NodeConnection;
  /** The node's name or URL, for error messages. */
  readonly name: string;
}

/** Calls `onLate` once a response is overdue and cannot be waiting behind a transfer. Returns a function that cancels this. */
export function startCallTimer({ clock, connection }: Callee, timeoutMs: number, onLate: () => void): () => void {
  let waitedMs = 0;
  const check = (): void => {
    if (connection.isTransferring !== true || waitedMs >= transferMsMax) return onLate();
    waitedMs += transferCheckMs;
    cancel = clock.after(transferCheckMs, check);
  };
  let cancel = clock.after(Math.max(0, timeoutMs) + marginMs, check);
  return () => cancel();
}

export function callUnary<Request, Response>(
  callee: Callee,
  method: UnaryMethod<Request, Response>,
  request: Request,
  timeoutMs: number,
  metadata: Metadata,
): UnaryCall<Response> {
  const { connection, name } = callee;
  let call: ClientCall | undefined;
  const response = new Promise<Response>((resolve, reject) => {
    const message = method.requestSerialize(request);
    let received: Response | undefined;
    const cancelTimer = startCallTimer(callee, timeoutMs, () => {
      // A connection that has stalled may not deliver the end of a cancelled call.
      reject(outcomeUnknownError(name, "the request timed out"));
      call?.cancel();
    });
    const events = {
      message: (bytes: Buffer) => void (received = method.responseDeserialize(bytes)),
      ended(ending: Ending) {
        cancelTimer();
        if (ending.kind !== "ok") reject(toCallError(ending, name));
        else if (received === undefined) reject(outcomeUnknownError(name, "the call ended without a response"));
        else resolve(received);
      },
    };
    // The voter's timeout also runs while the request is uploaded.
    const voterMs = Math.max(1, Math.floor(timeoutMs)) + (message.length > smallBytes ? slowLinkMs(message.length) : 0);
    call = connection.call(method.path, voterMs, events, metadata);
    call.write(message);
    call.end();
  });
  return { response, cancel: () => call?.cancel() };
}

/** Connects, or resolves with undefined after `timeoutMs`. */
export async function connectWithin(
  clock: Clock,
  attempt: ReturnType<Connect>,
  timeoutMs: number,
): Promise<NodeConnection | undefined> {
  const cancelTimer = clock.after(timeoutMs, attempt.cancel);
  const connection = await attempt.ready;
  cancelTimer();
  return connection;
}

const grpcUnimplemented = 12;

/** The error for a call to the node `name` that did not end with OK. */
export function toCallError(ending: Exclude<Ending, { readonly kind: "ok" }>, name: string): ServiceError {
  if (ending.kind === "unsent") return new ServiceError("NOT_READY", `the connection to ${name} is closed`);
  const { code, reason, message, metadata, outcome } = ending;
  if (reason === "" && code === grpcUnimplemented) {
    const next = "update all members, then run `quorate upgrade`";
    return new ServiceError("MEMBER_OUTDATED", `${name} runs a release that does not support this call; ${next}`);
  }
  if (reason === "") return outcomeUnknownError(name, message);
  const parsedOutcome = outcome === "applied" || outcome === "not-applied" ? outcome : "unknown";
  // A newer release may have reasons that this one cannot encode.
  if (!Object.hasOwn(wireStatus, reason))
    return new ServiceError("INTERNAL", `${reason}: ${message}`, metadata, parsedOutcome);
  return new ServiceError(reason as ErrorReason, message, metadata, parsedOutcome);
}

/** The error for a request that exceeds {@link requestBytesMax}. */
export function requestTooLargeError(bytes: number): ServiceError {
  const message = `a relayed request must be at most ${requestBytesMax} bytes, got ${bytes}; send it to a voter`;
  return new ServiceError("VALUE_TOO_LARGE", message, { limit: String(requestBytesMax) });
}

/** The error for a call that may have run. */
export function outcomeUnknownError(name: string, cause: string): ServiceError {
  return new ServiceError("OUTCOME_UNKNOWN", `${name} did not respond to the relayed call: ${cause}`, {}, "unknown");
}
