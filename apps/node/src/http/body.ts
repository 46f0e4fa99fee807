import type { IncomingMessage, ServerResponse } from "node:http";
import type { FastifyRequest } from "fastify";
import { type Services, smallBytes } from "@quorate/services/internal";
import { isPriorityCall } from "@quorate/services/values";
import { type Connection, connectionOf } from "./connection.ts";
import { HttpError } from "./problem.ts";

/** How long a body with a Content-Length may stall. A stall usually means that the length is wrong. */
const stallMsMax = 30_000;
/** How long a chunked body may stall. It may be the output of a program that is still running. */
const chunkStallMsMax = 5 * 60_000;

/** Reads the whole body. Rejects with an {@link HttpError} if it is too large, incomplete or stalled. */
export async function readBody(node: Services, request: FastifyRequest, payload: IncomingMessage): Promise<Buffer> {
  const limit = request.routeOptions.bodyLimit ?? 0;
  const contentLength = request.headers["content-length"];
  if (Number(contentLength ?? 0) > limit) throw bodyTooLargeError(contentLength ?? "", limit);
  const connection = connectionOf(payload.socket);
  const response = connection.responseTo(request.raw);
  const admit = (bytes: number): Promise<void> | undefined =>
    reserveMemory(node, bytes, response, isPriorityCall(`${request.method} ${request.routeOptions.url}`));
  if (Number(contentLength ?? 0) > smallBytes) await admit(Number(contentLength));
  return await collectBody(payload, connection, { limit, contentLength, admit });
}

/**
 * Reserves memory for a request body until the response ends. Returns undefined if the memory is available now; rejects
 * with OVERLOADED on timeout.
 */
function reserveMemory(
  { arriving, clock, requestTimeoutMs }: Services,
  bytes: number,
  response: ServerResponse | undefined,
  hasPriority: boolean,
): Promise<void> | undefined {
  const release = (): void => arriving.give(bytes);
  const releaseOnClose = (): void => {
    if (response === undefined || response.destroyed) release();
    else response.once("close", release);
  };
  const admission = arriving.take(bytes, clock.now() + requestTimeoutMs, hasPriority);
  if (admission !== undefined) return admission.then(releaseOnClose);
  releaseOnClose();
  return undefined;
}

interface BodyLimits {
  readonly limit: number;
  readonly contentLength: string | undefined;
  readonly admit: (bytes: number) => Promise<void> | undefined;
}

function collectBody(
  payload: IncomingMessage,
  connection: Connection,
  { limit, contentLength, admit }: BodyLimits,
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => {
      cleanUp();
      reject(error);
    };
    const stallMs = contentLength === undefined ? chunkStallMsMax : stallMsMax;
    const onStall = (): void => {
      const progress = `${bytes}${contentLength === undefined ? "" : ` of ${contentLength}`} bytes`;
      const problem = `the request body stalled for ${stallMs / 1_000} s after ${progress}; check Content-Length and retry`;
      fail(new HttpError(408, "INVALID_ARGUMENT", problem));
    };
    // Most bodies arrive with their headers and need no timer.
    const stallTimer = payload.complete ? undefined : setTimeout(onStall, stallMs);
    const onData = (chunk: Buffer): void => {
      // The length of a chunked body is unknown, so the maximum is reserved, but only once it has become large.
      const isLarge = contentLength === undefined && bytes <= smallBytes && bytes + chunk.length > smallBytes;
      bytes += chunk.length;
      stallTimer?.refresh();
      if (bytes > limit) fail(bodyTooLargeError(`more than ${limit}`, limit));
      else chunks.push(chunk);
      const admission = isLarge ? admit(limit) : undefined;
      if (admission === undefined) return;
      payload.pause();
      admission.then(() => payload.resume(), fail);
    };
    const onEnd = (): void => {
      cleanUp();
      resolve(Buffer.concat(chunks, bytes));
    };
    // The client has disconnected, so it never receives this error.
    const onClose = (): void =>
      fail(new HttpError(400, "INVALID_ARGUMENT", "the connection closed before the request body was complete"));
    const cleanUp = (): void => {
      clearTimeout(stallTimer);
      connection.onBroken = undefined;
      payload.off("data", onData).off("end", onEnd).off("close", onClose);
      // Discard the rest of the body: closing with unread data would reset the connection and lose the response.
      payload.resume();
    };
    connection.onBroken = fail;
    payload.on("error", onClose).on("close", onClose).on("end", onEnd).on("data", onData);
  });
}

function bodyTooLargeError(actual: string, limit: number): HttpError {
  const detail = `the request body must be at most ${limit} bytes, got ${actual}; --max-value-bytes sets the limit for values`;
  return new HttpError(413, "VALUE_TOO_LARGE", detail);
}
