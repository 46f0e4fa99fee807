import type { IncomingMessage, ServerResponse } from "node:http";
import type { FastifyRequest } from "fastify";
import { type Services, smallBytes } from "@quorate/services/internal";
import { type Connection, connectionOf } from "./connection.ts";
import { HttpError } from "./problem.ts";

/** How long a body with a Content-Length may stall. A stall usually means that the length is wrong. */
const pauseMsMax = 30_000;
/** How long a chunked body may stall. It may be the output of a program that is still running. */
const chunkPauseMsMax = 5 * 60_000;

/** Reads the whole body. Rejects with an {@link HttpError} if it is too large, incomplete or stalled. */
export async function readBody(node: Services, request: FastifyRequest, payload: IncomingMessage): Promise<Buffer> {
  const limit = request.routeOptions.bodyLimit ?? 0;
  const announced = request.headers["content-length"];
  if (Number(announced ?? 0) > limit) throw tooLarge(announced ?? "", limit);
  const connection = connectionOf(payload.socket);
  const response = connection.responseTo(request.raw);
  const admit = (bytes: number): Promise<void> | undefined => admitted(node, bytes, response);
  if (Number(announced ?? 0) > smallBytes) await admit(Number(announced));
  return await collect(payload, connection, { limit, announced, admit });
}

/** Reserves memory until the response ends. Returns undefined if it is free now; rejects with OVERLOADED on timeout. */
function admitted(
  { arriving, clock, requestTimeoutMs }: Services,
  bytes: number,
  response: ServerResponse | undefined,
): Promise<void> | undefined {
  const give = (): void => arriving.give(bytes);
  const keep = (): void => {
    if (response === undefined || response.destroyed) give();
    else response.once("close", give);
  };
  const admission = arriving.take(bytes, clock.now() + requestTimeoutMs);
  if (admission !== undefined) return admission.then(keep);
  keep();
  return undefined;
}

interface Expected {
  readonly limit: number;
  readonly announced: string | undefined;
  readonly admit: (bytes: number) => Promise<void> | undefined;
}

function collect(
  payload: IncomingMessage,
  connection: Connection,
  { limit, announced, admit }: Expected,
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  return new Promise((resolve, reject) => {
    const refuse = (error: Error): void => {
      settle();
      reject(error);
    };
    const pauseMs = announced === undefined ? chunkPauseMsMax : pauseMsMax;
    const giveUp = (): void => {
      const progress = `${bytes}${announced === undefined ? "" : ` of ${announced}`} bytes`;
      const problem = `the request body stalled for ${pauseMs / 1_000} s after ${progress}; check Content-Length and retry`;
      refuse(new HttpError(408, "INVALID_ARGUMENT", problem));
    };
    // Most bodies arrive with their headers and need no timer.
    const pause = payload.complete ? undefined : setTimeout(giveUp, pauseMs);
    const onData = (chunk: Buffer): void => {
      // The length of a chunked body is unknown, so the maximum is reserved, but only once it has become large.
      const isLarge = announced === undefined && bytes <= smallBytes && bytes + chunk.length > smallBytes;
      bytes += chunk.length;
      pause?.refresh();
      if (bytes > limit) refuse(tooLarge(`more than ${limit}`, limit));
      else chunks.push(chunk);
      const admission = isLarge ? admit(limit) : undefined;
      if (admission === undefined) return;
      payload.pause();
      admission.then(() => payload.resume(), refuse);
    };
    const onEnd = (): void => {
      settle();
      resolve(Buffer.concat(chunks, bytes));
    };
    // The client has disconnected, so it never receives this error.
    const onClose = (): void =>
      refuse(new HttpError(400, "INVALID_ARGUMENT", "the connection closed before the request body was complete"));
    const settle = (): void => {
      clearTimeout(pause);
      connection.onBroken = undefined;
      payload.off("data", onData).off("end", onEnd).off("close", onClose);
      // Discard the rest of the body: closing with unread data would reset the connection and lose the response.
      payload.resume();
    };
    connection.onBroken = refuse;
    payload.on("error", onClose).on("close", onClose).on("end", onEnd).on("data", onData);
  });
}

function tooLarge(actual: string, limit: number): HttpError {
  const detail = `the request body must be at most ${limit} bytes, got ${actual}; --max-value-bytes sets the limit for values`;
  return new HttpError(413, "VALUE_TOO_LARGE", detail);
}
