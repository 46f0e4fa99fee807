import {
  Metadata,
  type ServerErrorResponse,
  type ServerUnaryCall,
  type ServerWritableStream,
  type handleServerStreamingCall,
  type handleUnaryCall,
} from "@grpc/grpc-js";
import { type SessionOperation, encodeErrorDetails, errorDetailsKey, isMalformed } from "@quorate/protos/contract";
import type { TraceHeaders } from "@quorate/services/base/tracing";
import { nodeFor } from "@quorate/services/api/view";
import { bounded, deadlineOf } from "@quorate/services/base/deadline";
import { ServiceError, serviceErrorOf, wireStatus } from "@quorate/services/base/error";
import { header } from "./header.ts";
import { operate } from "@quorate/services/api/operate";
import type { RequestContext } from "@quorate/services/assembly/services";

/** Answers one request before `deadline`, a time of the node's clock. `own` is the node as the caller may see it. */
export type Unary<Request, Response> = (request: Request, deadline: number, own: RequestContext) => Promise<Response>;

/**
 * Answers one request before `deadline`, a time of the node's clock, with a stream whose last message is the result.
 * What is emitted on the way may be dropped.
 */
export type ServerStream<Request, Response> = (
  request: Request,
  emit: (response: Response) => void,
  deadline: number,
) => Promise<Response>;

/** The longest that a stream lasts, whatever its caller says: a day. */
const streamMsMax = 24 * 60 * 60 * 1000;

/** How many messages may wait for a slow reader; beyond it only the last one of the stream is queued. */
const unreadMax = 64;

/**
 * The one way a unary handler meets grpc-js: deadlines, malformed messages and thrown errors are dealt with
 * here. The deadline is the caller's, but at most `limitMs` away.
 */
export function unary<Request, Response>(
  node: RequestContext,
  handler: Unary<Request, Response>,
  limitMs: number = node.requestTimeoutMs,
): handleUnaryCall<Request, Response> {
  return (call, callback) => {
    const deadline = deadlineOf(node.clock, limitMs, callerMs(call));
    // A handler may also throw before its first await; both ways end here.
    const run = async (): Promise<Response> => handler(requestOf(call), deadline, nodeFor(node, call));
    const answer = node.tracing?.serve(call.getPath().slice(1), traceHeadersIn(call.metadata), run) ?? run();
    node.inFlight.track(bounded(node, deadline, answer)).then(
      (response) => callback(null, response),
      (error: unknown) => callback(errorResponse(node, call.getPath(), error)),
    );
  };
}

/** A unary handler that runs one operation, as a session does. */
export function operation<Request, Response>(
  node: RequestContext,
  operationOf: (request: Request) => SessionOperation,
): handleUnaryCall<Request, Response> {
  return unary(node, async (request, deadline, own) => {
    const { kind: _, ...answer } = await operate(own, operationOf(request), deadline);
    // The fields of an answer are those of the response.
    return { header: header(node), ...answer } as Response;
  });
}

/**
 * The one way a server-streaming handler meets grpc-js. A caller that goes away ends the stream, not the work. The
 * deadline is the caller's: how long a change of members takes depends on how much there is to copy.
 */
export function serverStream<Request, Response>(
  node: RequestContext,
  handler: ServerStream<Request, Response>,
): handleServerStreamingCall<Request, Response> {
  return (call) => {
    // Without a listener an error of the stream would end the process.
    call.on("error", (error) => node.log.debug({ err: error, method: call.getPath() }, "a stream broke"));
    const emit = (response: Response): void => {
      if (isOpen(call) && call.writableLength < unreadMax) call.write(response);
    };
    const deadline = deadlineOf(node.clock, streamMsMax, callerMs(call));
    const result = (async () => handler(requestOf(call), emit, deadline))();
    result.then(
      (last) => {
        if (!isOpen(call)) return;
        call.write(last);
        call.end();
      },
      (error: unknown) => {
        const response = errorResponse(node, call.getPath(), error);
        if (isOpen(call)) call.emit("error", response);
      },
    );
  };
}

/** An error as grpc-js sends it: code, message, and the trailers that name reason and outcome. */
export function errorResponse(node: RequestContext, method: string, thrown: unknown): ServerErrorResponse {
  const error = serviceErrorOf(thrown, node.random, (errorId, cause) =>
    node.log.error({ err: cause, errorId, method }, "internal error"),
  );
  const { code } = wireStatus[error.reason];
  const metadata = new Metadata();
  metadata.set("quorate-reason", error.reason);
  metadata.set("quorate-outcome", error.outcome);
  const { reason, message, metadata: facts } = error;
  metadata.set(errorDetailsKey, encodeErrorDetails({ code, message, reason, metadata: facts }));
  return { name: error.reason, message, code, details: message, metadata };
}

function traceHeadersIn(metadata: Metadata): TraceHeaders {
  return { traceparent: metadata.get("traceparent").map(String), tracestate: metadata.get("tracestate").map(String) };
}

function requestOf<Request>({
  request,
  metadata,
}: {
  readonly request: Request;
  readonly metadata: Metadata;
}): Request {
  if (isMalformed(request)) throw malformedError(request.malformed);
  if (metadata.get("idempotency-key").length === 0) return request;
  const detail = "idempotency-key is not supported as metadata; call KV.TxnOnce or Lease.PutOnce";
  throw new ServiceError("INVALID_ARGUMENT", detail, { field: "idempotency_key" });
}

/** What the sender of a message hears that cannot be decoded. */
export function malformedError({ message }: Error): ServiceError {
  return new ServiceError("INVALID_ARGUMENT", `the message cannot be decoded: ${message}`);
}

function callerMs(call: Pick<ServerUnaryCall<unknown, unknown>, "getDeadline">): number {
  const deadline = call.getDeadline();
  return Number(deadline) - Date.now();
}

function isOpen(call: ServerWritableStream<unknown, unknown>): boolean {
  return !call.cancelled && !call.destroyed && !call.writableEnded;
}
