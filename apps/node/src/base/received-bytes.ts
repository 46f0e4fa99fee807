import type { Readable } from "node:stream";

// One turn of the event loop can read megabytes from each of many sockets before any timer runs.

let poller: { readonly everyBytes: number; readonly poll: () => void } | undefined;
let received = 0;

/** Calls `poll` whenever this thread has received this many more bytes. */
export function pollAfterReceiving(everyBytes: number, poll: () => void): void {
  poller = { everyBytes, poll };
  received = 0;
}

export function countReceived(bytes: number): void {
  if (poller === undefined || (received += bytes) < poller.everyBytes) return;
  received = 0;
  poller.poll();
}

/** Drops the rest of an upload, which is garbage like all that is received. */
export function discardInput(input: Readable): void {
  if (!input.readableEnded) input.off("data", countChunk).on("data", countChunk).resume();
}

function countChunk(chunk: Buffer): void {
  countReceived(chunk.length);
}
