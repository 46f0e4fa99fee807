import type { IncomingMessage } from "node:http";
import type { FastifyRequest } from "fastify";
import { type LaneName, type Services, Permit, fixedLaneOf, smallBytes } from "@quorate/services/internal";
import { countReceived, discardInput } from "../base/received-bytes.ts";
import { StallTimer, longStallMsMax, stallMsMax } from "../net/stall-timer.ts";
import { routeOf } from "./adapter.ts";
import { type Exchange, connectionOf } from "./connection.ts";
import { HttpError } from "./problem.ts";
import { onceResponseClosed } from "../net/response-close.ts";

const chunkBytes = 128 * 1024;

/** Reads the whole body. Rejects with an {@link HttpError} if it is too large, incomplete or stalled. */
export async function readBody(node: Services, request: FastifyRequest, payload: IncomingMessage): Promise<Buffer> {
  const limit = request.routeOptions.bodyLimit ?? 0;
  const contentLength = request.headers["content-length"];
  if (Number(contentLength ?? 0) > limit) throw bodyTooLargeError(contentLength ?? "", limit);
  const connection = connectionOf(payload.socket);
  // The client may have left while the request waited for its predecessor or for authorization.
  const earlierError = payload.destroyed ? disconnectedError() : connection.bodyErrorOf(request.raw);
  if (earlierError !== undefined) throw earlierError;
  const exchange = connection.exchangeOf(request.raw);
  const route = routeOf(request);
  const lane = route !== undefined && "operation" in route ? fixedLaneOf(route.operation) : undefined;
  const admit = (bytes: number): Promise<void> | undefined => reserveMemory(node, bytes, exchange, lane);
  return await collectBody(node, payload, exchange, { limit, contentLength, admit });
}

/**
 * Reserves memory for a request body until the response ends or the connection closes. Returns undefined if the memory
 * is available now; rejects with the gate's refusal on timeout.
 */
function reserveMemory(
  { gate, clock, requestTimeoutMs }: Services,
  bytes: number,
  exchange: Exchange | undefined,
  lane: LaneName | undefined,
): Promise<void> | undefined {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const permit = new Permit(clock.now() + requestTimeoutMs / 2, (refusal) => (refusal ? reject(refusal) : resolve()));
  // A paused request has read a chunk from its socket.
  permit.waitingBytes += Math.min(bytes, chunkBytes);
  gate.receive(permit, lane, bytes);
  const isAdmitted = permit.lane !== undefined && permit.wait === undefined;
  if (exchange === undefined) permit.release();
  else onceResponseClosed(exchange.request.socket, exchange.response, () => permit.release());
  return isAdmitted ? undefined : promise;
}

interface BodyLimits {
  readonly limit: number;
  readonly contentLength: string | undefined;
  readonly admit: (bytes: number) => Promise<void> | undefined;
}

function collectBody(
  { clock }: Services,
  payload: IncomingMessage,
  exchange: Exchange | undefined,
  { limit, contentLength, admit }: BodyLimits,
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => {
      cleanUp();
      reject(error);
    };
    // A chunked body may be the output of a program that is still running.
    const stallMs = contentLength === undefined ? longStallMsMax : stallMsMax;
    const onStall = (): void => {
      const progress = `${bytes}${contentLength === undefined ? "" : ` of ${contentLength}`} bytes`;
      const problem = `the request body stalled for ${stallMs / 1_000} s after ${progress}; check Content-Length and retry`;
      fail(new HttpError(408, "INVALID_ARGUMENT", problem));
    };
    // Most bodies arrive with their headers and need no timer.
    const stallTimer = payload.complete ? undefined : new StallTimer(clock, stallMs, onStall);
    const onData = (chunk: Buffer): void => {
      // The length of a chunked body is unknown, so the maximum is reserved, but only once it has become large.
      const isLarge = contentLength === undefined && bytes <= smallBytes && bytes + chunk.length > smallBytes;
      bytes += chunk.length;
      countReceived(chunk.length);
      stallTimer?.refresh();
      if (bytes > limit) return fail(bodyTooLargeError(`more than ${limit}`, limit));
      chunks.push(chunk);
      if (isLarge) pauseUntil(admit(limit), payload, stallTimer)?.catch(fail);
    };
    const onEnd = (): void => {
      cleanUp();
      resolve(Buffer.concat(chunks, bytes));
    };
    const onClose = (): void => fail(disconnectedError());
    const cleanUp = (): void => {
      stallTimer?.stop();
      if (exchange !== undefined) exchange.onBroken = undefined;
      // An idle connection keeps its last request, and any of these listeners would keep the body with it.
      payload.off("data", onData).off("end", onEnd).off("close", onClose).off("error", onClose).on("error", ignore);
      // Discard the rest of the body: closing with unread data would reset the connection and lose the response.
      discardInput(payload);
    };
    // The listeners come before the wait for memory, during which the client may disconnect.
    if (exchange !== undefined) exchange.onBroken = fail;
    payload.on("error", onClose).on("close", onClose).on("end", onEnd).on("data", onData);
    if (Number(contentLength ?? 0) > smallBytes)
      pauseUntil(admit(Number(contentLength)), payload, stallTimer)?.catch(fail);
  });
}

/** Stops reading while a body waits for memory. That time is not a stall of the client. */
function pauseUntil(
  admission: Promise<void> | undefined,
  payload: IncomingMessage,
  stallTimer: StallTimer | undefined,
): Promise<void> | undefined {
  if (admission === undefined) return undefined;
  payload.pause();
  stallTimer?.suspend();
  return admission.then(() => {
    stallTimer?.refresh();
    payload.resume();
  });
}

/** The client has disconnected, so it never receives this error. */
function disconnectedError(): HttpError {
  return new HttpError(400, "INVALID_ARGUMENT", "the connection closed before the request body was complete");
}

function bodyTooLargeError(actual: string, limit: number): HttpError {
  const detail = `the request body must be at most ${limit} bytes, got ${actual}; --max-value-bytes sets the limit for values`;
  return new HttpError(413, "VALUE_TOO_LARGE", detail);
}

function ignore(): void {}
