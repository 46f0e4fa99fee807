import { EventEmitter } from "node:events";
import type { ClientHttp2Session } from "node:http2";
import { expect, it, onTestFinished, vi } from "vitest";
import { frame } from "../frames.ts";
import { slowMessageMs } from "../limits.ts";
import { Http2Call } from "./http2-call.ts";

/** Starts a call, and returns the stream on which the test emits the events of Node.js. */
function startCall() {
  const stream = new EventEmitter();
  const seen: string[] = [];
  const progress: boolean[] = [];
  const session = { request: () => stream } as unknown as ClientHttp2Session;
  const call = new Http2Call(
    session,
    {},
    {
      responded: () => seen.push("headers"),
      progressed: (isSlow) => progress.push(isSlow),
      message: (bytes) => seen.push(bytes.toString()),
      ended: ({ kind }) => seen.push(kind),
    },
  );
  return { call, stream, seen, progress };
}

it("delivers the messages that Node.js emits before the response headers", () => {
  const { stream, seen } = startCall();
  const second = frame(Buffer.from("second"));
  stream.emit("data", frame(Buffer.from("first")));
  stream.emit("data", second.subarray(0, 7));
  stream.emit("response", { ":status": 200 });
  stream.emit("data", second.subarray(7));
  stream.emit("trailers", { "grpc-status": "0" });
  stream.emit("close");
  expect(seen).toEqual(["headers", "first", "second", "ok"]);
});

it("R87: reports a message as slow only once it has been incomplete for a while", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { stream, progress } = startCall();
  const message = frame(Buffer.alloc(100));
  stream.emit("response", { ":status": 200 });
  for (const chunk of [
    message.subarray(0, 10),
    message.subarray(10, 20),
    message.subarray(20),
    message.subarray(0, 10),
  ]) {
    stream.emit("data", chunk);
    vi.advanceTimersByTime(slowMessageMs);
  }
  stream.emit("data", Buffer.concat([message.subarray(10), frame(Buffer.alloc(0))]));
  expect(progress).toEqual([false, true, false, true]);
});

it("ignores the body of an HTTP error that Node.js emits before its headers", () => {
  const { stream, seen } = startCall();
  stream.emit("data", frame(Buffer.from("body")));
  stream.emit("response", { ":status": 502 });
  expect(seen).toEqual(["headers"]);
});
