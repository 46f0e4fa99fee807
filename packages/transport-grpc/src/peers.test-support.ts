import { once } from "node:events";
import { type AddressInfo, type Socket, createServer } from "node:net";
import { Client, type Metadata, Server, credentials } from "@grpc/grpc-js";
import type { ClientDuplexStream, ServerDuplexStream, sendUnaryData } from "@grpc/grpc-js";
import { startProxy } from "@quorate/harness/network";
import { exchangeMethod, overBytes } from "@quorate/protos/contract";
import type { Frame, Message, ProposerId, StoreId } from "@quorate/replica";
import { frameWith } from "@quorate/replica/testing";
import { GrpcTestbed, type GrpcPeer, advanceUntil, listen } from "./testbed.test-support.ts";
import { type Hello, encodeHandshake } from "./hello.ts";

export const hello: Hello = {
  protocol: 3,
  speaks: 9,
  cluster: undefined,
  node: "raw",
  store: "store-raw" as StoreId,
  process: "process-raw" as ProposerId,
};

const healthMethod = overBytes("/grpc.health.v1.Health/Check", { requestStream: false, responseStream: false });

const cleanups: (() => unknown)[] = [];

/** Closes everything that the helpers in this file opened. Call it after each test. */
export async function cleanUp(): Promise<void> {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
}

export function openTestbed(): GrpcTestbed {
  const bed = new GrpcTestbed();
  cleanups.push(() => bed.stop());
  return bed;
}

/** Opens a stream of raw bytes to a peer, as a faulty or incompatible node would. */
export function openRawStream({ address }: GrpcPeer, metadata: Metadata): ClientDuplexStream<Buffer, Buffer> {
  const client = new Client(new URL(address).host, credentials.createInsecure());
  cleanups.push(() => client.close());
  const { path, requestSerialize, responseDeserialize } = exchangeMethod;
  const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
  stream.on("error", () => undefined);
  stream.on("data", () => undefined);
  return stream;
}

export function acceptMessage(number: number, value: Uint8Array): Message {
  const ballot = { epoch: 1, counter: 1, proposer: hello.process };
  return { kind: "question", attempt: number, body: { kind: "accept", key: "k", ballot, value, next: undefined } };
}

export function requestFrame(number: number, value: Uint8Array = new Uint8Array(0)): Frame {
  return frameWith([acceptMessage(number, value)], number);
}

/** Collects received frames, and lets a test wait until they satisfy a predicate. */
export function openInbox() {
  const frames: Frame[] = [];
  return {
    frames,
    receive: (frame: Frame): void => void frames.push(frame),
    until: (test: (frames: readonly Frame[]) => boolean) => advanceUntil(() => test(frames)),
  };
}

type EventKind = GrpcPeer["events"][number]["kind"];

export function isKind(kind: EventKind): (event: { readonly kind: EventKind }) => boolean {
  return (event) => event.kind === kind;
}

export function waitForPeerUp(peer: GrpcPeer, direction: "incoming" | "outgoing"): Promise<unknown> {
  return peer.waitForEvent((event) => event.kind === "peer-up" && event.direction === direction);
}

/** Starts a server that accepts connections but never sends anything. */
export async function openSilentServer() {
  const sockets: Socket[] = [];
  let closed = 0;
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on("error", () => undefined);
    socket.on("close", () => closed++);
    socket.resume();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  cleanups.push(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    connections: () => sockets.length,
    untilClosed: (count: number) => advanceUntil(() => closed >= count),
  };
}

/**
 * Starts a TCP proxy in front of a peer. `freeze` keeps the existing connections open but stops forwarding on them.
 * `hold` also does so for new connections, and `release` resumes forwarding for connections opened afterwards.
 */
export async function openTcpProxy(target: string) {
  const { url, link, close } = await startProxy(target);
  cleanups.push(close);
  let acceptedBefore = 0;
  return {
    address: url,
    freeze: () => link.freeze(),
    hold: (): void => {
      acceptedBefore = link.accepted;
      link.freeze();
      link.set({ kind: "half-open" });
    },
    /** The number of connections accepted since `hold`. */
    held: () => link.accepted - acceptedBefore,
    release: (): void => {
      link.freeze();
      link.heal();
    },
  };
}

/**
 * Starts a server that responds to each stream with `peerHello`, if any, after `handshakeDelayMs`, and passes the stream
 * to `serve`. It responds to health checks, and calls `onHealthCheck` for each.
 */
export async function openFakePeer(
  peerHello: Hello | undefined,
  serve: (call: ServerDuplexStream<Buffer, Buffer>) => void,
  onHealthCheck: () => void = () => undefined,
  handshakeDelayMs: number = 0,
): Promise<string> {
  const server = new Server();
  cleanups.push(() => server.forceShutdown());
  const Exchange = (call: ServerDuplexStream<Buffer, Buffer>): void => {
    call.on("error", () => undefined);
    const sendHello = (): void => peerHello && call.sendMetadata(encodeHandshake(peerHello));
    if (handshakeDelayMs === 0) sendHello();
    else setTimeout(sendHello, handshakeDelayMs);
    serve(call);
  };
  const Check = (_call: unknown, respond: sendUnaryData<Buffer>): void => {
    onHealthCheck();
    respond(null, Buffer.alloc(0));
  };
  server.addService({ Exchange: exchangeMethod, Check: healthMethod }, { Exchange, Check });
  return `http://127.0.0.1:${await listen(server, "127.0.0.1:0")}`;
}
