import { once } from "node:events";
import { type OutgoingHttpHeaders, connect } from "node:http2";
import { gzipSync } from "node:zlib";
import { status } from "@grpc/grpc-js";
import { eventually, hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos/codecs";
import { laneOf, planWith } from "@quorate/services/store/admission/gate.test-support";
import { Permit } from "@quorate/services/internal";
import { ManualClock } from "@quorate/services/store/base/manual-clock.test-support";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { startGrpcServer } from "./server.test-support.ts";

const { Put } = services.KV;
const message = Put.requestSerialize({ key: "k", value: Buffer.alloc(40_000) });
const bytes = message.length;
const frame = Buffer.concat([Buffer.alloc(5), message]);
frame.writeUInt32BE(bytes, 1);
const bytesMax = 4 * bytes;

/** Connects to a node whose timers fire only when the test advances the clock. */
async function start() {
  const clock = new ManualClock();
  const changes = {
    clock,
    memory: planWith({ receiving: bytesMax }),
    valueBytesMax: bytes,
    requestTimeoutMs: 100 * hangMs,
  };
  const replica = new MemoryReplica();
  const node = memoryNode(replica, changes);
  const { port } = await startGrpcServer(node);
  const connection = connect(`http://127.0.0.1:${port}`);
  onTestFinished(() => connection.destroy());
  await once(connection, "connect");
  const open = (headers: OutgoingHttpHeaders = {}) => {
    const stream = connection
      .request({ ":method": "POST", ":path": Put.path, "content-type": "application/grpc", ...headers })
      .resume();
    const code = new Promise<number>((resolve) => {
      const read = ({ "grpc-status": text }: OutgoingHttpHeaders): void => void (text && resolve(Number(text)));
      stream.on("response", read).on("trailers", read);
    });
    /** Resolves when the node has received the data, which the response to a later ping shows. */
    const send = async (data: Buffer): Promise<void> => {
      await new Promise((resolve) => stream.write(data, resolve));
      await new Promise((resolve) => connection.ping(resolve));
      await clock.settle();
    };
    return { stream, code, send };
  };
  const expectHeld = (held: number) =>
    eventually(async () => {
      await clock.settle();
      expect(laneOf(node, "receiving")).toMatchObject({ bytes: held, waiting: 0 });
    });
  return { clock, replica, node, open, expectHeld };
}

/** Returns a function that expires the deadline of a call with a timeout of an hour. grpc-js uses a global timer. */
function interceptDeadline(): () => void {
  const spy = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => spy.mockRestore());
  return () => spy.mock.calls.find(([, delayMs]) => delayMs === 3_600_000)![0]();
}

describe("the memory of a large unary request whose stream stays open", () => {
  it("is returned at the deadline", async () => {
    const { open, expectHeld } = await start();
    const expire = interceptDeadline();
    const { code, send } = open({ "grpc-timeout": "1H" });
    await send(frame.subarray(0, 100));
    await expectHeld(bytes);
    expire();
    expect(await code).toBe(status.DEADLINE_EXCEEDED);
    await expectHeld(0);
  });

  it("is not kept if the call ended while it waited", async () => {
    const { node, open, expectHeld } = await start();
    const expire = interceptDeadline();
    const busy = node.gate.retain(bytesMax);
    const { code, send } = open({ "grpc-timeout": "1H" });
    await send(frame.subarray(0, 100));
    await eventually(() => expect(laneOf(node, "receiving").waiting).toBe(1));
    expire();
    expect(await code).toBe(status.DEADLINE_EXCEEDED);
    busy.release();
    await expectHeld(0);
  });

  it("is not taken for a message that is too large", async () => {
    const { open, expectHeld } = await start();
    const { code, send } = open();
    await send(Buffer.of(0, 0x7f, 0, 0, 0));
    expect(await code).toBe(status.RESOURCE_EXHAUSTED);
    await expectHeld(0);
  });

  it.each([
    ["within its message", 100],
    ["after its message", frame.length],
  ])("is returned if the request stalls %s", async (_, length) => {
    const { clock, open, expectHeld } = await start();
    const { code, send } = open();
    await send(frame.subarray(0, length));
    await expectHeld(bytes);
    await clock.advance(30_000);
    await expectHeld(0);
    expect(await code).toBe(status.INVALID_ARGUMENT);
  });

  it("is kept while a slow upload makes progress", async () => {
    const { clock, open, expectHeld } = await start();
    const { stream, code, send } = open();
    for (let offset = 0; offset < frame.length; offset += 10_000) {
      await send(frame.subarray(offset, offset + 10_000));
      await clock.advance(29_000);
    }
    stream.end();
    expect(await code).toBe(status.OK);
    await expectHeld(0);
  });

  it("is kept for five minutes while other uploads occupy the connection", async () => {
    const { clock, open, expectHeld } = await start();
    await open().send(frame.subarray(0, 100));
    for (let waitedMs = 0; waitedMs < 300_000; waitedMs += 30_000) {
      const other = open();
      other.stream.end(frame);
      expect(await other.code).toBe(status.OK);
      await expectHeld(bytes);
      await clock.advance(30_000);
    }
    await expectHeld(0);
  });
});

describe("a request that is complete while it waits for memory", () => {
  const compressed = gzipSync(Put.requestSerialize({ key: "k", value: Buffer.alloc(30_000) }));
  const whole = Buffer.concat([Buffer.of(1, 0, 0, 0, compressed.length), compressed]);

  async function startWaiting() {
    const started = await start();
    const { node, open } = started;
    const busy = node.gate.retain(bytesMax);
    const { stream, code } = open({ "grpc-encoding": "gzip" });
    stream.end(whole);
    await eventually(() => expect(laneOf(node, "receiving").waiting).toBe(1));
    // The request would have run by the time that two later ones are rejected.
    for (let count = 0; count < 2; count++) {
      const later = open({ "grpc-encoding": "gzip" });
      later.stream.end(Buffer.of(1, 0, 0, 0, 1, 0));
      expect(await later.code).toBe(status.INTERNAL);
    }
    await started.clock.settle();
    return { ...started, busy, code };
  }

  it("is not applied if it is refused", async () => {
    const { clock, replica, code } = await startWaiting();
    await clock.advance(100 * hangMs);
    expect(await code).toBe(status.RESOURCE_EXHAUSTED);
    expect(replica.deadlines).toEqual([]);
  });

  it("is applied once it is admitted", async () => {
    const { busy, replica, code, expectHeld } = await startWaiting();
    expect(replica.deadlines).toEqual([]);
    busy.release();
    await expectHeld(0);
    expect(await code).toBe(status.OK);
    expect(replica.deadlines).toHaveLength(1);
  });
});

it("refuses a call whose lane is full before grpc-js reads it, with the time to retry, and serves renewals", async () => {
  const { node, replica, open } = await start();
  const permits = Array.from({ length: 30_000 }, () => new Permit(1e9, () => {}));
  for (const permit of permits) node.gate.enter(permit, "keys");
  const { stream, code } = open();
  const [headers] = await once(stream.end(frame), "response");
  expect([await code, replica.deadlines, laneOf(node, "receiving").bytes]).toEqual([status.RESOURCE_EXHAUSTED, [], 0]);
  expect(headers).toMatchObject({ "quorate-outcome": "not-applied", "grpc-retry-pushback-ms": "250" });
  const renewal = open({ ":path": services.Lease.KeepAlive.path });
  renewal.stream.end(Buffer.alloc(5));
  expect(await renewal.code).toBe(status.INVALID_ARGUMENT);
});

it("sends the status of every upload that it refuses, and then ends the upload", async () => {
  const { node, open } = await start();
  node.gate.retain(bytesMax);
  const calls = Array.from({ length: 20 }, () => open());
  for (const { stream } of calls) stream.write(frame.subarray(0, -1));
  const [, ...refused] = calls;
  const ends = refused.map(({ stream, code }) => Promise.race([code, once(stream, "close").then(() => "no status")]));
  expect(new Set(await Promise.all(ends))).toEqual(new Set([status.RESOURCE_EXHAUSTED]));
  await eventually(() => expect(refused.every(({ stream }) => stream.closed)).toBe(true));
});
