import type { Socket } from "node:net";
import { Readable } from "node:stream";
import { type Services, type Unsent, sliceBytes, smallBytes } from "@quorate/services/internal";
import type { FastifyReply } from "fastify";
import { onceResponseClosed } from "../net/response-close.ts";

/** Pipelined responses wait for each other, so those of a connection count together. */
const unsentBySocket = new WeakMap<Socket, Unsent>();

/** Counts a large response until it is written (R85). Returns the payload to send in its place. */
export function countResponse({ gate }: Services, reply: FastifyReply, payload: unknown): unknown {
  if (!(payload instanceof Uint8Array || typeof payload === "string") || payload.length <= smallBytes) return payload;
  const { socket, method } = reply.request.raw;
  if (method === "HEAD") return payload;
  const bytes = typeof payload === "string" ? Buffer.from(payload) : payload;
  const unsent = unsentBySocket.getOrInsertComputed(socket, () => gate.responses.open(() => socket.destroy()));
  onceResponseClosed(socket, reply.raw, unsent.add(bytes.length));
  if (bytes.length <= sliceBytes) return bytes;
  reply.header("content-length", bytes.length);
  return Readable.from(slicesOf(bytes, unsent));
}

/** Node.js reports only the end of a write, which would hide the progress of a slow link. */
function* slicesOf(bytes: Uint8Array, unsent: Unsent): Generator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += sliceBytes) {
    yield bytes.subarray(at, at + sliceBytes);
    unsent.progress(sliceBytes);
  }
}
