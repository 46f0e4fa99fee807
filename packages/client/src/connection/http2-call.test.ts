import { EventEmitter } from "node:events";
import type { ClientHttp2Session } from "node:http2";
import { expect, it } from "vitest";
import { frame } from "../frames.ts";
import { Http2Call } from "./http2-call.ts";

/** Starts a call, and returns the stream on which the test emits the events of Node.js. */
function startCall() {
  const stream = new EventEmitter();
  const seen: string[] = [];
  const session = { request: () => stream } as unknown as ClientHttp2Session;
  const call = new Http2Call(
    session,
    {},
    {
      responded: () => seen.push("headers"),
      progressed: () => {},
      message: (bytes) => seen.push(bytes.toString()),
      ended: ({ kind }) => seen.push(kind),
    },
  );
  return { call, stream, seen };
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

it("ignores the body of an HTTP error that Node.js emits before its headers", () => {
  const { stream, seen } = startCall();
  stream.emit("data", frame(Buffer.from("body")));
  stream.emit("response", { ":status": 502 });
  expect(seen).toEqual(["headers"]);
});
