import { randomBytes } from "node:crypto";
import { promisify } from "node:util";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import type { Clock, FrameReceiver, ProposerId, StoreId } from "@quorate/replica";
import { sleep } from "@quorate/primitives";
import { realClock as clock } from "@quorate/replica/test-support/real-clock.test-support";
import { type GrpcTransport, type TransportEvent, type TransportLimits, createGrpcTransport } from "./index.ts";
import type { PeerAuthentication } from "./authentication.ts";
import { peerServerOptions } from "./options.ts";

const limits: TransportLimits = {
  frameBytesMax: 4 * 1024 * 1024,
  queueBytesMax: 16 * 1024 * 1024,
  handshakeMs: 2_000,
  backoffMinMs: 10,
  backoffMaxMs: 200,
  keepaliveMs: 10_000,
  keepaliveTimeoutMs: 3_000,
  closeMs: 500,
};

export interface GrpcPeer {
  readonly address: string;
  readonly transport: GrpcTransport;
  readonly events: TransportEvent[];
  /** Resolves with the first past or future event that matches the predicate. Rejects after a timeout. */
  waitForEvent(test: (event: TransportEvent) => boolean): Promise<TransportEvent | undefined>;
  stop(): Promise<void>;
}

export interface PeerOptions {
  readonly receive?: FrameReceiver;
  readonly address?: string;
  readonly node?: string;
  readonly process?: string;
  readonly limits?: Partial<TransportLimits>;
  readonly authentication?: PeerAuthentication;
}

/** Starts peers with real sockets on loopback. Requires `useEventLoopClock`. Call `stop` after the test. */
export class GrpcTestbed {
  readonly clock: Clock = clock;
  readonly #peers: GrpcPeer[] = [];

  async start(options: PeerOptions = {}): Promise<GrpcPeer> {
    const peer = await startPeer(options);
    this.#peers.push(peer);
    return peer;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#peers.map((peer) => peer.stop()));
  }
}

async function startPeer(options: PeerOptions): Promise<GrpcPeer> {
  const { receive, address, node = "n1", process = `process-${node}`, limits: own } = options;
  const all = { ...limits, ...own };
  const events: TransportEvent[] = [];
  const waitForEvent: GrpcPeer["waitForEvent"] = async (test) => {
    await advanceUntil(() => events.some(test));
    return events.find(test);
  };
  const transport = createGrpcTransport({
    identity: () => ({
      cluster: "c1",
      node,
      store: `store-${node}` as StoreId,
      process: process as ProposerId,
    }),
    clock,
    random: { uint32: () => randomBytes(4).readUInt32LE() },
    limits: all,
    authentication: options.authentication,
    onEvent: (event) => events.push(event),
  });
  transport.listen(receive ?? (() => undefined));
  const server = new Server(peerServerOptions(all));
  const { definition, implementation } = transport.service();
  server.addService(definition, implementation);
  const port = await listen(server, address === undefined ? "127.0.0.1:0" : new URL(address).host);
  let stopped: Promise<void> | undefined;
  const stop = async (): Promise<void> => {
    await transport.close();
    server.forceShutdown();
  };
  return { address: `http://127.0.0.1:${port}`, transport, events, waitForEvent, stop: () => (stopped ??= stop()) };
}

export function listen(server: Server, host: string): Promise<number> {
  return promisify(server.bindAsync.bind(server))(host, ServerCredentials.createInsecure());
}

/**
 * Lets the event loop clock run until `done` returns true, and repeats `act` meanwhile. The limit is far below the
 * timeouts that tests set, so that they cannot pass by waiting for one.
 */
export async function advanceUntil(done: () => boolean, act?: () => void): Promise<void> {
  for (const deadline = clock.now() + 5_000; !done(); await sleep(clock, 5)) {
    if (clock.now() > deadline) throw new Error(`still false after 5 s of virtual time: ${String(done)}`);
    act?.();
  }
}
