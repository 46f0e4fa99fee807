import type { ServerDuplexStream } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { decodeFrame } from "./codec/decode.ts";
import {
  cleanUp,
  hello,
  isKind,
  openTestbed,
  openFakePeer,
  openInbox,
  openTcpProxy,
  openSilentServer,
  requestFrame,
  waitForPeerUp,
} from "./peers.test-support.ts";
import { advanceUntil } from "./testbed.test-support.ts";

beforeEach(useEventLoopClock);

afterEach(cleanUp);

/** Timeouts that are longer than any test, so that a test cannot pass by waiting for one of them. */
const longTimeouts = { handshakeMs: 60_000, backoffMinMs: 60_000, backoffMaxMs: 60_000, keepaliveMs: 60_000 };

describe("transport with a slow or unreachable peer", () => {
  it("bounds the queue of a peer that does not read, drops its oldest frames, and delays no other peer", async () => {
    const testbed = openTestbed();
    const queueBytesMax = 4 * 1024 * 1024;
    const a = await testbed.start({ limits: { queueBytesMax, frameBytesMax: 512 * 1024 } });
    const stuck: ServerDuplexStream<Buffer, Buffer>[] = [];
    const link = a.transport.connect(await openFakePeer(hello, (call) => stuck.push(call)));
    link.send(requestFrame(0));
    await a.waitForEvent(isKind("peer-up"));
    const frames = 2_000;
    const value = new Uint8Array(10_000);
    for (let number = 1; number <= frames; number++) {
      link.send(requestFrame(number, value));
      if (number % 50 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    const inbox = openInbox();
    const b = await testbed.start({ receive: inbox.receive });
    a.transport.connect(b.address).send(requestFrame(1));
    await inbox.until((arrived) => arrived.length === 1);
    const dropped = a.events.reduce((sum, event) => sum + (event.kind === "dropped" ? event.frames : 0), 0);
    // Frames that were neither dropped nor queued are in socket buffers and flow control windows.
    expect(dropped * value.length).toBeGreaterThan(frames * value.length - queueBytesMax - 6 * 1024 * 1024);
    // When the peer reads again, it receives the first frames, then a gap, then the newest frames.
    const received: number[] = [];
    const last = new Promise<void>((resolve) => {
      for (const call of stuck) {
        call.on("data", (bytes: Buffer) => {
          received.push(decodeFrame(bytes).durable);
          if (received.length === frames + 1 - dropped) resolve();
        });
      }
    });
    await last;
    const gap = received.findIndex((number, index) => number !== index);
    expect(received.slice(gap)).toEqual(
      Array.from({ length: received.length - gap }, (_, index) => gap + dropped + index),
    );
    expect(received.at(-1)).toBe(frames);
  });

  it("reports peer-down after the handshake timeout if the peer accepts the connection but sends nothing", async () => {
    const a = await openTestbed().start({ limits: { handshakeMs: 50 } });
    const silent = await openSilentServer();
    a.transport.connect(silent.address).send(requestFrame(1));
    const down = await a.waitForEvent(isKind("peer-down"));
    expect(down).toMatchObject({ address: silent.address, reason: "no answer within 50 ms" });
    await silent.untilClosed(1);
  });

  it("detects a silently dead outgoing connection by keepalive", async () => {
    const testbed = openTestbed();
    const a = await testbed.start({ limits: { keepaliveMs: 100, keepaliveTimeoutMs: 100 } });
    const b = await testbed.start();
    const proxy = await openTcpProxy(b.address);
    a.transport.connect(proxy.address).send(requestFrame(1));
    await a.waitForEvent(isKind("peer-up"));
    proxy.freeze();
    const started = performance.now();
    expect(await a.waitForEvent(isKind("peer-down"))).toMatchObject({ direction: "outgoing", address: proxy.address });
    expect(performance.now() - started).toBeLessThan(3_000);
  });

  it("resends on a new connection if the old one stalls, without reporting peer-down", async () => {
    const testbed = openTestbed();
    const inbox = openInbox();
    const a = await testbed.start({ limits: longTimeouts });
    const b = await testbed.start({ receive: inbox.receive });
    const proxy = await openTcpProxy(b.address);
    const link = a.transport.connect(proxy.address);
    link.send(requestFrame(1));
    await inbox.until((frames) => frames.length === 1);
    proxy.freeze();
    link.send(requestFrame(2));
    await inbox.until((frames) => frames.some(({ durable }) => durable === 2));
    expect(a.events.filter(({ kind }) => kind !== "peer-up")).toEqual([]);
  });

  it("delivers frames as soon as a partition heals, despite connection attempts stuck from before", async () => {
    const testbed = openTestbed();
    const inbox = openInbox();
    const a = await testbed.start({ limits: longTimeouts });
    const b = await testbed.start({ receive: inbox.receive });
    const proxy = await openTcpProxy(b.address);
    const link = a.transport.connect(proxy.address);
    link.send(requestFrame(1));
    await inbox.until((frames) => frames.length === 1);
    proxy.hold();
    await advanceUntil(
      () => proxy.held() > 1,
      () => link.send(requestFrame(2)),
    );
    proxy.release();
    await advanceUntil(
      () => inbox.frames.some(({ durable }) => durable === 3),
      () => link.send(requestFrame(3)),
    );
  });

  it("redials a peer that restarted and connected to this node, even with nothing to send", async () => {
    const testbed = openTestbed();
    const a = await testbed.start({ node: "n1", limits: longTimeouts });
    const b = await testbed.start({ node: "n2", limits: longTimeouts });
    const proxy = await openTcpProxy(b.address);
    a.transport.connect(proxy.address).send(requestFrame(1));
    await waitForPeerUp(a, "outgoing");
    proxy.freeze();
    const again = await testbed.start({ node: "n2", process: "another" });
    again.transport.connect(a.address).send(requestFrame(1));
    await advanceUntil(() => b.events.filter(isKind("peer-up")).length === 2);
  });

  it("keeps the stream of a peer that is slow but responds to health checks", async () => {
    const a = await openTestbed().start({ limits: longTimeouts });
    let [ended, healthChecks] = [0, 0];
    const address = await openFakePeer(
      hello,
      (call) => call.on("cancelled", () => ended++),
      () => healthChecks++,
    );
    const link = a.transport.connect(address);
    await advanceUntil(
      () => healthChecks === 3,
      () => link.send(requestFrame(1)),
    );
    expect(ended).toBe(0);
  });

  it("reaches a peer that accepts connections immediately but completes the handshake late", async () => {
    const a = await openTestbed().start({ limits: longTimeouts });
    const noop = (): void => undefined;
    const link = a.transport.connect(await openFakePeer(hello, noop, noop, 1_300));
    await advanceUntil(
      () => a.events.some(isKind("peer-up")),
      () => link.send(requestFrame(1)),
    );
  });

  it("detects a silently dead incoming connection by the server's keepalive", async () => {
    const testbed = openTestbed();
    const a = await testbed.start();
    const b = await testbed.start({ limits: { keepaliveMs: 100, keepaliveTimeoutMs: 100 } });
    const proxy = await openTcpProxy(b.address);
    a.transport.connect(proxy.address).send(requestFrame(1));
    await b.waitForEvent(isKind("peer-up"));
    proxy.freeze();
    expect(await b.waitForEvent(isKind("peer-down"))).toMatchObject({ direction: "incoming" });
  });

  it("reports peer-down once despite repeated attempts, and peer-up when the peer returns", async () => {
    const testbed = openTestbed();
    const a = await testbed.start();
    const b = await testbed.start();
    const link = a.transport.connect(b.address);
    link.send(requestFrame(1));
    await a.waitForEvent(isKind("peer-up"));
    await b.stop();
    await a.waitForEvent(isKind("peer-down"));
    await advanceUntil(
      () => a.events.filter(isKind("dropped")).length >= 3,
      () => link.send(requestFrame(2)),
    );
    const inbox = openInbox();
    await testbed.start({ address: b.address, receive: inbox.receive });
    await advanceUntil(
      () => inbox.frames.length > 0,
      () => link.send(requestFrame(3)),
    );
    const changes = a.events.map(({ kind }) => kind).filter((kind) => kind !== "dropped");
    expect(changes).toEqual(["peer-up", "peer-down", "peer-up"]);
  });

  it("delivers frames that were queued shortly before the peer came up", async () => {
    const inbox = openInbox();
    const testbed = openTestbed();
    const a = await testbed.start({ limits: longTimeouts });
    const b = await testbed.start();
    await b.stop();
    const link = a.transport.connect(b.address);
    link.send(requestFrame(1));
    await a.waitForEvent(isKind("peer-down"));
    await testbed.start({ address: b.address, receive: inbox.receive });
    link.send(requestFrame(2));
    await inbox.until((frames) => frames.length > 1);
    expect(inbox.frames).toEqual([requestFrame(1), requestFrame(2)]);
  });

  it("stops dialing once all queued frames have expired", async () => {
    const a = await openTestbed().start({ limits: { handshakeMs: 20, backoffMaxMs: 20 } });
    const silent = await openSilentServer();
    a.transport.connect(silent.address);
    a.transport.connect(silent.address).send(requestFrame(1));
    await a.waitForEvent(isKind("dropped"));
    const tried = silent.connections();
    // Wait for several times the maximum backoff, so that any further connection attempt would be seen.
    await new Promise((resolve) => setTimeout(resolve, 500));
    expect([silent.connections(), tried > 0]).toEqual([tried, true]);
  });

  it("reports peer-down with the reason if the address is not a valid URL", async () => {
    const a = await openTestbed().start();
    for (const address of ["", "nonsense", "ftp://127.0.0.1:1", "http://127.0.0.1:1/path"]) {
      a.transport.connect(address).send(requestFrame(1));
      expect(await a.waitForEvent((event) => event.kind === "peer-down" && event.address === address)).toMatchObject({
        reason: expect.stringContaining("must be a URL"),
      });
    }
  });
});
