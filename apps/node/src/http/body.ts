import type { IncomingMessage, ServerResponse } from "node:http";
import type { FastifyRequest } from "fastify";
import { smallBytes } from "@quorate/services/base/byte-budget";
import { type Connection, connectionOf } from "./connection.ts";
import { HttpError } from "./problem.ts";
import type { Services } from "@quorate/services/assembly/services";

/** How long a body of a known length may pause: its sender has it, unless the length is wrong. */
const pauseMsMax = 30_000;
/** The same for one in chunks, which may be the output of a program that still works. */
const chunkPauseMsMax = 5 * 60_000;

/** The body of a request, whole. Rejects with an {@link HttpError} for one that is too large, or not what was announced. */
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

/** Undefined if there is memory for so many bytes at once. Rejects with OVERLOADED if there is none in time. */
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
      const problem = `only ${progress} of the body came, and then nothing for ${pauseMs / 1_000} s`;
      refuse(new HttpError(408, "INVALID_ARGUMENT", problem));
    };
    // Most bodies came with their head, and need no timer.
    const pause = payload.complete ? undefined : setTimeout(giveUp, pauseMs);
    const onData = (chunk: Buffer): void => {
      // Nobody knows the length of a body in chunks: until it is large it may be the first words of a long work.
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
    // Nobody is left to read this.
    const onClose = (): void => refuse(new HttpError(400, "INVALID_ARGUMENT", "the connection ended within the body"));
    const settle = (): void => {
      clearTimeout(pause);
      connection.onBroken = undefined;
      payload.off("data", onData).off("end", onEnd).off("close", onClose);
      // What still comes is read and dropped: a connection closed meanwhile would take the answer with it.
      payload.resume();
    };
    connection.onBroken = refuse;
    payload.on("error", onClose).on("close", onClose).on("end", onEnd).on("data", onData);
  });
}

function tooLarge(actual: string, limit: number): HttpError {
  const detail = `the body has ${actual} bytes; at most ${limit} are allowed (--max-value-bytes)`;
  return new HttpError(413, "VALUE_TOO_LARGE", detail);
}
