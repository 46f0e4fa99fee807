import { once } from "node:events";
import { type ClientHttp2Session, type ServerHttp2Stream, createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished, vi } from "vitest";
import { frame } from "../frames.ts";
import { keepaliveMs, keepaliveTimeoutMs } from "../limits.ts";
import type { Ended } from "./call.ts";
import { http2Transport } from "./http2-transport.ts";

// These tests use the real http2 module, whose behaviour on a closed connection differs between versions of Node.js.

/** Connects to a server that responds when the test lets it. */
async function connectToServer() {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const connection = (await http2Transport().connect(url).ready)!;
  onTestFinished(() => {
    connection.destroy();
    server.close();
  });
  const start = () => {
    const { promise: ended, resolve } = Promise.withResolvers<Ended["kind"]>();
    const messages: Buffer[] = [];
    const call = connection.call("/any", undefined, {
      message: (bytes) => messages.push(bytes),
      ended: ({ kind }) => resolve(kind),
    });
    call.write(new Uint8Array(1));
    call.end();
    return { call, ended, messages };
  };
  const startAndAccept = async () => {
    const started = start();
    const [stream] = (await once(server, "stream")) as [ServerHttp2Stream];
    return { ...started, stream: stream.on("error", () => {}).resume() };
  };
  const { session } = connection as unknown as { readonly session: ClientHttp2Session };
  return { connection, session, start, startAndAccept };
}

function respond(stream: ServerHttp2Stream): void {
  stream.respond({}, { waitForTrailers: true });
  stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).end(frame(new Uint8Array(1)));
}

it("after GOAWAY, a new call is unsent, and one in progress completes", async () => {
  const { connection, start, startAndAccept } = await connectToServer();
  const earlier = await startAndAccept();
  earlier.stream.session?.close();
  await eventually("the GOAWAY", () => !connection.isOpen);
  expect(await start().ended).toBe("unsent");
  respond(earlier.stream);
  expect(await earlier.ended).toBe("ok");
});

it("a call on a destroyed connection is unsent", async () => {
  const { connection, start } = await connectToServer();
  connection.destroy();
  expect(await start().ended).toBe("unsent");
});

it("a connection that has used its last stream id closes, and the excess call is unsent", async () => {
  const { connection, session, start, startAndAccept } = await connectToServer();
  (session as unknown as { setNextStreamID(id: number): void }).setNextStreamID(2 ** 31 - 1);
  const last = await startAndAccept();
  expect([await start().ended, connection.isOpen]).toEqual(["unsent", false]);
  respond(last.stream);
  expect(await last.ended).toBe("ok");
});

it("a paused call that the server has completed ends when it is cancelled", async () => {
  const { connection, startAndAccept } = await connectToServer();
  const { call, ended, stream } = await startAndAccept();
  call.pause();
  respond(stream);
  await once(stream, "close");
  // The reply follows the end of the stream.
  await new Promise<void>((resolve) => connection.ping(resolve));
  let hasEnded = false;
  void ended.then(() => (hasEnded = true));
  call.cancel();
  await eventually("the end of the call", () => hasEnded);
});

it("a connection whose ping is unanswered stays open while data arrives, and closes when it is silent", async () => {
  const { connection, session, startAndAccept } = await connectToServer();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  // On a slow link, the reply waits behind the responses.
  vi.spyOn(session, "ping").mockReturnValue(true);
  const { stream, messages } = await startAndAccept();
  stream.respond();
  vi.advanceTimersByTime(keepaliveMs);
  for (let count = 1; count <= 3; count++) {
    stream.write(frame(new Uint8Array(1)));
    await eventually(() => expect(messages).toHaveLength(count));
    vi.advanceTimersByTime(keepaliveTimeoutMs);
    expect(connection.isOpen).toBe(true);
  }
  vi.advanceTimersByTime(keepaliveTimeoutMs);
  expect(connection.isOpen).toBe(false);
});
