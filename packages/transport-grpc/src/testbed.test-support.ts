import { randomBytes } from "node:crypto";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import type { Clock, FrameReceiver, ProposerId, StoreId } from "@quorate/replica";
import { type GrpcTransport, type TransportEvent, type TransportLimits, createGrpcTransport } from "./index.ts";
import { peerServerOptions } from "./options.ts";
import { systemClock as clock } from "./system.ts";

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
  waitForEvent(test: (event: TransportEvent) => boolean): Promise<TransportEvent>;
  stop(): Promise<void>;
}

export interface PeerOptions {
  readonly receive?: FrameReceiver;
  readonly address?: string;
  readonly node?: string;
  readonly process?: string;
  readonly limits?: Partial<TransportLimits>;
}

/** Starts peers with real sockets on loopback. Call `stop` after the test. */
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
  const { events, event: waitForEvent, onEvent } = createEventRecorder();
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
    onEvent,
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
  return new Promise((resolve, reject) => {
    server.bindAsync(host, ServerCredentials.createInsecure(), (error, port) => {
      if (error === null) resolve(port);
      else reject(error);
    });
  });
}

function createEventRecorder() {
  const events: TransportEvent[] = [];
  const waiting = new Set<(event: TransportEvent) => void>();
  const onEvent = (event: TransportEvent): void => {
    events.push(event);
    for (const onNextEvent of waiting) onNextEvent(event);
  };
  const waitForEvent = (test: (event: TransportEvent) => boolean): Promise<TransportEvent> => {
    const known = events.find(test);
    if (known !== undefined) return Promise.resolve(known);
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error(`no such event among ${JSON.stringify(events)}`)), 5_000);
      const onNextEvent = (next: TransportEvent): void => {
        if (!test(next)) return;
        waiting.delete(onNextEvent);
        clearTimeout(timer);
        resolve(next);
      };
      waiting.add(onNextEvent);
    });
  };
  return { events, event: waitForEvent, onEvent };
}
