import type { IncomingMessage } from "node:http";
import { connect } from "node:net";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { eventually, hangMs } from "@quorate/harness/wait";
import { laneOf, planWith } from "@quorate/services/store/admission/gate.test-support";
import { ManualClock } from "@quorate/services/store/base/manual-clock.test-support";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { pollAfterReceiving } from "../base/received-bytes.ts";
import { createRestFixture } from "./rest.test-support.ts";
import { createRoutes } from "./server.ts";

const bytes = 20_000;
const bytesMax = 20 * bytes;
const head = (key: string, framing = `content-length: ${bytes}`) =>
  `PUT /v1/kv/${key} HTTP/1.1\r\nhost: localhost\r\n${framing}\r\n\r\n`;
const put = (key: string) => head(key) + "x".repeat(bytes);

/** Connects to a node whose timers fire only when the test advances the clock. */
async function start() {
  const clock = new ManualClock();
  const changes = {
    clock,
    memory: planWith({ receiving: bytesMax }),
    valueBytesMax: 2 * bytes,
    requestTimeoutMs: 100 * hangMs,
  };
  const { node, options, replica } = createRestFixture(changes);
  const server = createRoutes(node, options);
  const requests: IncomingMessage[] = [];
  server.server.on("request", (request) => void requests.push(request));
  const { port } = new URL(await server.listen({ host: "127.0.0.1", port: 0 }));
  const socket = connect(Number(port), "127.0.0.1");
  onTestFinished(async () => {
    socket.destroy();
    server.server.closeAllConnections();
    await server.close();
  });
  let received = "";
  socket.on("data", (part) => (received += part.toString()));
  const statuses = () => [...received.matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, status]) => status);
  const until = (assert: () => void) => eventually(() => clock.settle().then(assert));
  const expectHeld = (held: number) =>
    until(() => expect(laneOf(node, "receiving")).toMatchObject({ bytes: held, waiting: 0 }));
  /** Sends a request while the budget is exhausted. Returns a function that frees the budget. */
  const sendQueued = async (text: string) => {
    const busy = node.gate.retain(bytesMax);
    socket.write(text);
    await until(() => expect(laneOf(node, "receiving").waiting).toBe(1));
    return () => busy.release();
  };
  return { clock, replica, requests, socket, statuses, until, expectHeld, sendQueued };
}

describe("the memory of a large REST body", () => {
  it.each(["a reset", "a CONNECT request"])("is returned once if pipelined puts are cut off by %s", async (cause) => {
    const { replica, socket, expectHeld } = await start();
    vi.spyOn(replica, "change").mockReturnValue(new Promise(() => {}));
    socket.write(put("a") + put("b") + put("c"));
    await expectHeld(3 * bytes);
    if (cause === "a reset") socket.resetAndDestroy();
    else socket.end("CONNECT localhost:1 HTTP/1.1\r\nhost: localhost\r\n\r\n");
    await expectHeld(0);
  });

  it("is not kept for a client that disconnects while it waits", async () => {
    const { requests, socket, until, expectHeld, sendQueued } = await start();
    const free = await sendQueued(`${head("a")}x`);
    socket.end();
    await until(() => expect(requests[0]?.socket.readableEnded).toBe(true));
    free();
    await expectHeld(0);
  });

  it("is not taken for a client that disconnects while an earlier put of the key runs", async () => {
    const { replica, requests, socket, statuses, until, expectHeld } = await start();
    const gate = Promise.withResolvers<void>();
    const change = replica.change.bind(replica);
    vi.spyOn(replica, "change").mockImplementation((...args) => gate.promise.then(() => change(...args)));
    socket.end(`${put("a")}${head("a")}x`);
    await until(() => expect(requests[1]?.socket.readableEnded).toBe(true));
    gate.resolve();
    await until(() => expect(statuses()).toEqual(["201", "400"]));
    await expectHeld(0);
  });

  it("is granted to a complete put although the next one is cut off", async () => {
    const { requests, socket, statuses, until, expectHeld, sendQueued } = await start();
    const free = await sendQueued(put("a"));
    socket.end(`${head("b")}x`);
    await until(() => expect(requests[0]?.complete).toBe(true));
    free();
    await until(() => expect(statuses()).toEqual(["201", "400"]));
    await expectHeld(0);
  });

  it.each([
    ["a Content-Length", `${head("a")}x`, bytes, 30_000],
    ["chunks", `${head("a", "transfer-encoding: chunked")}ffff\r\n${"x".repeat(bytes)}`, 2 * bytes, 300_000],
  ])("is returned if a body with %s stalls, not counting the wait for it", async (_, text, held, stallMs) => {
    const { clock, requests, statuses, until, expectHeld, sendQueued } = await start();
    const free = await sendQueued(text);
    await clock.advance(2 * stallMs);
    free();
    await expectHeld(held);
    await until(() => expect(requests[0]?.socket.bytesRead).toBe(text.length));
    await clock.advance(stallMs - 1);
    await expectHeld(held);
    await clock.advance(1);
    await until(() => expect(statuses()).toEqual(["408"]));
    await expectHeld(0);
  });

  it("is kept while a slow upload makes progress", async () => {
    const { clock, requests, socket, statuses, until, expectHeld } = await start();
    socket.write(head("a"));
    await expectHeld(bytes);
    for (let part = 1; part <= 4; part++) {
      await clock.advance(29_000);
      socket.write("x".repeat(bytes / 4));
      await until(() => expect(requests[0]?.socket.bytesRead).toBe(head("a").length + (part * bytes) / 4));
    }
    await until(() => expect(statuses()).toEqual(["201"]));
  });
});

it.each([
  ["is stored", put("a"), "201", bytes],
  ["is too large", head("a", "content-length: 500000") + "x".repeat(500_000), "413", 400_000],
  ["has no route", head("a", "content-length: 500000").replace("/kv", "/no") + "x".repeat(500_000), "404", 400_000],
])("an upload that %s counts toward the next garbage collection", async (_, text, status, countedBytes) => {
  const poll = vi.fn<() => void>();
  pollAfterReceiving(countedBytes, poll);
  onTestFinished(() => pollAfterReceiving(Number.POSITIVE_INFINITY, poll));
  const { socket, statuses, until } = await start();
  socket.write(text);
  await until(() => expect([statuses(), poll.mock.calls.length]).toEqual([[status], 1]));
});

it("an idle connection does not keep the body of its last request", async () => {
  const { requests, socket, statuses, until, expectHeld } = await start();
  socket.write(head("a"));
  await expectHeld(bytes);
  const chunks: WeakRef<Buffer>[] = [];
  requests[0]?.on("data", (chunk: Buffer) => chunks.push(new WeakRef(chunk)));
  socket.write("x".repeat(bytes));
  await until(() => expect(statuses()).toEqual(["201"]));
  setFlagsFromString("--expose-gc");
  await until(() => {
    (runInNewContext("gc") as () => void)();
    expect(new Set(chunks.map((chunk) => chunk.deref()))).toEqual(new Set([undefined]));
  });
});
