import { sleep } from "@quorate/primitives";
import {
  type Clock,
  type FrameReceiver,
  type NodeId,
  type PeerConnection,
  type Transport,
  defaultReplicaLimits,
  openReplica,
} from "@quorate/replica";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { type Services, createServices } from "@quorate/services";
import { RpcServer, inProcessConnection } from "@quorate/services/internal";
import { payloadLimits } from "@quorate/services/values";
import { decodeFrame, encodeFrame } from "@quorate/transport-grpc";
import { requiredProtocol } from "../../packages/replica/src/api/ports.ts";
import { seededRandom } from "../../packages/replica/src/test-support/cluster.test-support.ts";

export type Connection = ReturnType<typeof inProcessConnection>;

const names = ["a", "b", "c"] as NodeId[];
const ignore = (): void => {};

/** Starts three voters on stores in memory, and connects to the first. */
export async function startCluster(clock: Clock): Promise<Connection> {
  const transportOf = createNetwork(clock);
  const nodes = await Promise.all(names.map((name, seed) => startNode(name, seed, clock, transportOf(name))));
  const first = nodes.at(0)!;
  const target = names.map((node) => ({ node, address: node }));
  await first.replica().form();
  await first.replica().reconfigure({ target, replace: [], expectedEpoch: undefined, dryRun: false }, ignore, 30_000);
  // The work that follows a change of members must not be counted.
  await sleep(clock, 20_000);
  return inProcessConnection(new RpcServer(first));
}

async function startNode(name: NodeId, seed: number, clock: Clock, transport: Transport): Promise<Services> {
  const random = seededRandom(seed);
  const log = { debug: ignore, info: ignore, warn: ignore, error: console.error };
  const services = createServices({ name, clock, random, log });
  const replica = await openReplica({
    node: name,
    address: name,
    store: createMemoryStore(createMemoryDisk()),
    transport,
    clock,
    random,
    limits: { ...defaultReplicaLimits, ...payloadLimits(services.valueBytesMax) },
    observe: (event) => void (event.kind === "fatal" && console.error(event.error)),
    failpoint: () => Promise.resolve(),
    ...services.replicaOptions,
  });
  services.start(replica);
  return services;
}

/** Frames pass through the codec of real nodes. The memory network would copy them field by field instead. */
function createNetwork(clock: Clock): (address: string) => Transport {
  const receivers = new Map<string, FrameReceiver>();
  const links = new Map(names.map((name) => [name as string, new Map<string, PeerConnection>()]));
  const linkOf = (from: string, to: string): PeerConnection => links.get(from)!.get(to)!;
  for (const [from, own] of links) {
    for (const to of names) {
      own.set(to, {
        protocol: requiredProtocol,
        localProtocol: requiredProtocol,
        send(frame) {
          const bytes = encodeFrame(frame);
          clock.defer(() => receivers.get(to)?.(decodeFrame(bytes), linkOf(to, from)));
        },
      });
    }
  }
  return (address) => ({
    connect: (to) => linkOf(address, to),
    listen: (receive) => void receivers.set(address, receive),
    close: () => Promise.resolve(),
  });
}
