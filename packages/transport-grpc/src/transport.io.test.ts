import { connect } from "node:http2";
import { Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { eventually } from "@quorate/harness/wait";
import { exchangeMethod } from "@quorate/protos/contract";
import type { PeerConnection } from "@quorate/replica";
import { frameWith, transportSuite } from "@quorate/replica/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { GrpcTestbed, advanceUntil } from "./testbed.test-support.ts";
import { encodeFrame } from "./codec/encode.ts";
import { encodeHandshake, outdatedPeerAdvice } from "./hello.ts";
import { rejectCall } from "./incoming.ts";
import {
  cleanUp,
  hello,
  isKind,
  acceptMessage,
  openTestbed,
  openFakePeer,
  openInbox,
  openRawStream,
  openTcpProxy,
  requestFrame,
  waitForPeerUp,
} from "./peers.test-support.ts";

beforeEach(useEventLoopClock);

transportSuite({ describe, it }, async () => {
  const testbed = new GrpcTestbed();
  return {
    clock: testbed.clock,
    start: (receive, address) => testbed.start(address === undefined ? { receive } : { receive, address }),
    stop: () => testbed.stop(),
  };
});

afterEach(cleanUp);

it.each([
  [0.25, 1],
  [4, 8],
])("with frames of %d MiB, an incoming peer connection gets HTTP/2 windows of %d MiB", async (frameMiB, windowMiB) => {
  const peer = await openTestbed().start({ limits: { frameBytesMax: frameMiB * 2 ** 20 } });
  const connection = connect(peer.address);
  try {
    const { path } = exchangeMethod;
    const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers" };
    // Open more streams than the number of unacknowledged SETTINGS frames that a connection allows.
    for (let stream = 0; stream < 20; stream++) connection.request(headers).on("error", () => undefined);
    // Check both the per-stream window and the connection window.
    await eventually(() => {
      expect(connection.remoteSettings.initialWindowSize).toBe(windowMiB * 2 ** 20);
      expect(connection.state.remoteWindowSize).toBe(windowMiB * 2 ** 20);
    });
  } finally {
    connection.destroy();
  }
});

describe("the handshake", () => {
  it("gives each end the other's identity", async () => {
    const testbed = openTestbed();
    const [a, b] = [await testbed.start({ node: "a" }), await testbed.start({ node: "b" })];
    a.transport.connect(b.address).send(requestFrame(1));
    const [atA, atB] = await Promise.all([a.waitForEvent(isKind("peer-up")), b.waitForEvent(isKind("peer-up"))]);
    const common = { protocol: 3, speaks: 9, cluster: "c1" };
    expect(atA).toMatchObject({ direction: "outgoing", hello: { ...common, node: "b", store: "store-b" } });
    expect(atB).toMatchObject({ direction: "incoming", hello: { ...common, node: "a", process: "process-a" } });
  });

  it("exchanges the highest supported protocol version, and admits a peer with a later one", async () => {
    const testbed = openTestbed();
    const links: PeerConnection[] = [];
    const [a, b] = [
      await testbed.start({ node: "a" }),
      await testbed.start({ receive: (_, from) => links.push(from) }),
    ];
    const link = a.transport.connect(b.address);
    expect(link.protocol).toBeUndefined();
    link.send(requestFrame(1));
    await eventually(() => expect(links.map(({ protocol }) => protocol)).toEqual([9]));
    await waitForPeerUp(a, "outgoing");
    expect(link.protocol).toBe(9);
    expect([link.localProtocol, links[0]?.localProtocol]).toEqual([9, 9]);
    openRawStream(b, encodeHandshake({ ...hello, speaks: 10 })).write(encodeFrame(requestFrame(1)));
    await eventually(() => expect(links.map(({ protocol }) => protocol)).toEqual([9, 10]));
    const later = a.transport.connect(await openFakePeer({ ...hello, speaks: 10 }, () => undefined));
    later.send(requestFrame(1));
    await eventually(() => expect(later.protocol).toBe(10));
  });

  it.each([8, undefined])("refuses a caller that speaks version %s, and tells both ends what to do", async (speaks) => {
    const inbox = openInbox();
    const peer = await openTestbed().start({ receive: inbox.receive });
    const stream = openRawStream(peer, encodeHandshake({ ...hello, speaks }));
    stream.write(encodeFrame(requestFrame(1)));
    // A caller that gets a handshake takes the attempt for a success, and redials without a backoff.
    const first = await new Promise((resolve) => stream.on("metadata", resolve).on("error", resolve));
    const reason = `raw supports peer protocol versions up to ${speaks ?? 3}, but version 9 is required; ${outdatedPeerAdvice}`;
    expect(first).toMatchObject({ code: status.FAILED_PRECONDITION, details: reason });
    expect(peer.events).toMatchObject([{ kind: "refused", direction: "incoming", reason }]);
    expect(inbox.frames).toEqual([]);
  });

  it("rejects a peer with a different handshake version, and reports the reason to it", async () => {
    const peer = await openTestbed().start({ node: "a" });
    const stream = openRawStream(peer, encodeHandshake({ ...hello, protocol: 99 }));
    const error = await new Promise<ServiceError>((resolve) => stream.on("error", resolve));
    expect(error.code).toBe(status.FAILED_PRECONDITION);
    expect(error.details).toContain("raw uses version 99");
    expect(error.metadata.get("quorate-reason")).toEqual(["PROTOCOL_MISMATCH"]);
    expect(peer.events).toMatchObject([{ kind: "refused", direction: "incoming", reason: error.details }]);
  });

  it("rejects a stream whose handshake header is missing or undecodable", async () => {
    const peer = await openTestbed().start();
    const broken = new Metadata();
    broken.set("quorate-hello-bin", Buffer.of(0xff, 0xff));
    for (const metadata of [new Metadata(), broken]) {
      const stream = openRawStream(peer, metadata);
      const error = await new Promise<ServiceError>((resolve) => stream.on("error", resolve));
      expect(error.details).toContain("did not send a valid");
    }
    expect(peer.events.map(({ kind }) => kind)).toEqual(["refused", "refused"]);
  });

  it.each([
    ["a different handshake version", { protocol: 4 }, "run the same release"],
    ["peer protocol version 8", { speaks: 8 }, outdatedPeerAdvice],
  ])("sends no frames to a server with %s, and reports it once", async (_, versions, advice) => {
    const testbed = openTestbed();
    const a = await testbed.start({ limits: { backoffMaxMs: 20 } });
    let streams = 0;
    let frames = 0;
    const address = await openFakePeer({ ...hello, ...versions }, (call) => {
      streams++;
      call.on("data", () => frames++);
    });
    const link = a.transport.connect(address);
    await advanceUntil(
      () => streams >= 3,
      () => link.send(requestFrame(1)),
    );
    expect(frames).toBe(0);
    expect(a.events.filter(isKind("refused"))).toMatchObject([{ direction: "outgoing", reason: link.failure }]);
    expect(link.failure).toContain(advice);
    expect(a.events.filter(isKind("peer-up"))).toEqual([]);
  });

  it("reports a server that refuses this node's protocol version", async () => {
    const a = await openTestbed().start();
    const refuse = (call: Parameters<typeof rejectCall>[0]) =>
      rejectCall(call, status.FAILED_PRECONDITION, "PROTOCOL_MISMATCH", outdatedPeerAdvice);
    a.transport.connect(await openFakePeer(undefined, refuse)).send(requestFrame(1));
    const event = await a.waitForEvent(({ kind }) => kind === "refused" || kind === "peer-down");
    expect(event).toMatchObject({ kind: "refused", reason: expect.stringContaining(outdatedPeerAdvice) });
  });
});

describe("malformed frames", () => {
  it("are dropped and reported without ending the stream", async () => {
    const inbox = openInbox();
    const peer = await openTestbed().start({ receive: inbox.receive });
    const stream = openRawStream(peer, encodeHandshake(hello));
    stream.write(Buffer.of(0xff, 0xff, 0xff));
    stream.write(encodeFrame(requestFrame(1)).subarray(0, -3));
    stream.write(encodeFrame(requestFrame(2)));
    await inbox.until((frames) => frames.length > 0);
    expect(inbox.frames).toEqual([requestFrame(2)]);
    expect(peer.events.filter(isKind("malformed"))).toHaveLength(2);
  });

  it("end only their own stream if they exceed the size limit", async () => {
    const inbox = openInbox();
    const peer = await openTestbed().start({ receive: inbox.receive, limits: { frameBytesMax: 1_000 } });
    const large = openRawStream(peer, encodeHandshake(hello));
    large.write(encodeFrame(requestFrame(1, new Uint8Array(100_000))));
    const error = await new Promise<ServiceError>((resolve) => large.on("error", resolve));
    expect(error.code).toBe(status.RESOURCE_EXHAUSTED);
    openRawStream(peer, encodeHandshake(hello)).write(encodeFrame(requestFrame(2)));
    await inbox.until((frames) => frames.length > 0);
    expect(inbox.frames).toEqual([requestFrame(2)]);
  });
});

describe("large frames", () => {
  it("are split, and arrive in order", async () => {
    const inbox = openInbox();
    const testbed = openTestbed();
    const a = await testbed.start({ limits: { frameBytesMax: 2_000 } });
    const b = await testbed.start({ receive: inbox.receive });
    const messages = Array.from({ length: 50 }, (_, index) => acceptMessage(index, new Uint8Array(300)));
    a.transport.connect(b.address).send(frameWith(messages));
    await inbox.until((frames) => frames.flatMap((frame) => frame.messages).length === 50);
    expect(inbox.frames.flatMap((frame) => frame.messages)).toEqual(messages);
    expect(inbox.frames.length).toBeGreaterThan(8);
    expect(Math.max(...inbox.frames.map((frame) => encodeFrame(frame).length))).toBeLessThanOrEqual(2_000);
  });

  it("lose only a message that alone exceeds the size limit, which is reported as dropped", async () => {
    const inbox = openInbox();
    const testbed = openTestbed();
    const a = await testbed.start({ limits: { frameBytesMax: 2_000 } });
    const b = await testbed.start({ receive: inbox.receive });
    const [small, large] = [acceptMessage(1, new Uint8Array(0)), acceptMessage(2, new Uint8Array(3_000))];
    a.transport.connect(b.address).send(frameWith([large, small]));
    await inbox.until((frames) => frames.length > 0);
    expect(inbox.frames).toEqual([frameWith([small])]);
    expect(a.events.filter(isKind("dropped"))).toMatchObject([{ frames: 1, reason: expect.stringContaining("2000") }]);
  });

  it("are dropped and reported, without throwing, if they contain a number that cannot be encoded", async () => {
    const testbed = openTestbed();
    const [a, b] = [await testbed.start(), await testbed.start()];
    a.transport.connect(b.address).send({ ...requestFrame(1), epoch: 2 ** 53 });
    expect(a.events).toMatchObject([{ kind: "dropped", reason: expect.stringContaining("9007199254740992") }]);
  });
});

describe("closing the transport", () => {
  it("ends all streams, and both ends report peer-down", async () => {
    const testbed = openTestbed();
    const [a, b] = [await testbed.start({ node: "a" }), await testbed.start({ node: "b" })];
    a.transport.connect(b.address).send(requestFrame(1));
    b.transport.connect(a.address).send(requestFrame(1));
    await Promise.all([a, b].flatMap((peer) => [waitForPeerUp(peer, "incoming"), waitForPeerUp(peer, "outgoing")]));
    await a.transport.close();
    expect(a.events.filter(isKind("peer-down"))).toHaveLength(2);
    await Promise.all(
      (["incoming", "outgoing"] as const).map((direction) =>
        b.waitForEvent((event) => event.kind === "peer-down" && event.direction === direction),
      ),
    );
  });

  it("finishes within its timeout if a peer does not respond", async () => {
    const testbed = openTestbed();
    const a = await testbed.start({ limits: { closeMs: 100 } });
    const b = await testbed.start();
    const proxy = await openTcpProxy(b.address);
    a.transport.connect(proxy.address).send(requestFrame(1));
    await a.waitForEvent(isKind("peer-up"));
    proxy.freeze();
    const started = performance.now();
    await a.transport.close();
    expect(performance.now() - started).toBeLessThan(1_000);
  });

  it("causes new streams to be rejected with UNAVAILABLE", async () => {
    const peer = await openTestbed().start();
    await peer.transport.close();
    const stream = openRawStream(peer, encodeHandshake(hello));
    const error = await new Promise<ServiceError>((resolve) => stream.on("error", resolve));
    expect(error.code).toBe(status.UNAVAILABLE);
  });
});
