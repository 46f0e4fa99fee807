// @isolated: replaces globals
import { connectWith } from "@quorate/client/local";
import type { Simulation } from "@quorate/simulator/services";
import { expect, it } from "vitest";
import type { Gateway } from "../../apps/etcd/src/gateway/api.ts";
import { openGateway } from "../../apps/etcd/src/gateway/gateway.ts";
import { methods } from "../../apps/etcd/src/wire/methods.ts";
import { Bandwidth } from "../../packages/simulator/src/world/bandwidth.ts";
import type { ClientProcess } from "./context.ts";
import { sleep } from "./globals.ts";
import { withHealthyCluster } from "./healthy-cluster.ts";

interface Load {
  readonly bytesPerMs: number;
  readonly callers: number;
  readonly forMs: number;
  readonly valueBytes?: number;
  readonly roundTripMs?: number;
  readonly hasWatchers?: boolean;
}

/** How long a message between gateways waits in a full link. The rest of the nodes' traffic waits at its sender. */
const sharedQueueMs = 100;

/** Starts a gateway beside each node. They share the links of their nodes, but have their own connections. */
async function openGateways(
  { time, cluster }: Simulation,
  hosts: readonly ClientProcess[],
  { bytesPerMs, roundTripMs }: Required<Pick<Load, "bytesPerMs" | "roundTripMs">>,
): Promise<{ readonly gateways: readonly Gateway[]; readonly links: Bandwidth }> {
  const links = (cluster.network.bandwidth = new Bandwidth(bytesPerMs));
  const travel = (from: number, to: number, message: Uint8Array): Promise<void> => {
    const direction = `${cluster.nodes.at(from)!.address}>${cluster.nodes.at(to)!.address}`;
    const queuedMs = links.admit(direction, { messages: [message] } as never, time.nowMs) ?? Infinity;
    const delayMs = Math.min(queuedMs, sharedQueueMs + (2 * message.length) / bytesPerMs) + roundTripMs / 2;
    return new Promise((resolve) => void time.after(delayMs, resolve, hosts[to]));
  };
  const gateways: Gateway[] = [];
  for (const [index, host] of hosts.entries()) {
    const transport = async (url: string, request: Uint8Array): Promise<Uint8Array> => {
      const to = Number(url);
      await travel(index, to, request);
      const response = await hosts.at(to)!.spawn(() => gateways.at(to)!.servePeer(request));
      await travel(to, index, response);
      return response;
    };
    // These are the settings of a member's client.
    const { client } = connectWith(
      { ...host.transport, allowEtcdKeys: true },
      { endpoints: host.endpoints, discovery: false, timeoutMs: 2_000 },
    );
    const options = { client, transport, namespace: "test", name: `g${index}`, clientUrls: [], peerUrl: String(index) };
    gateways.push(await host.spawn(() => openGateway({ ...options, onError() {}, onFatal() {} })));
  }
  return { gateways, links };
}

/** Puts large values through three gateways on real replicas, beside one caller of small puts at each. */
async function measure({ bytesPerMs, callers, forMs, valueBytes = 100_000, roundTripMs = 2, hasWatchers }: Load) {
  const result = { puts: 0, failed: 0, writerChanges: 0, copies: 0, slowestEventMs: 0 };
  await withHealthyCluster({ roundTripMs, hasDefaultLimits: true }, async (simulation, hosts) => {
    const { time } = simulation;
    const { gateways, links } = await openGateways(simulation, hosts, { bytesPerMs, roundTripMs });
    const acknowledgedAt = new Map<number, number>();
    const send: Parameters<Gateway["watch"]>[0]["send"] = ({ events = [] }) => {
      for (const { kv } of events) {
        const delayMs = time.nowMs - (acknowledgedAt.get(kv?.modRevision ?? 0) ?? time.nowMs);
        result.slowestEventMs = Math.max(result.slowestEventMs, delayMs);
      }
      return true;
    };
    const { encode, decode } = methods.watch.request;
    const all = decode(encode({ createRequest: { key: Buffer.of(0), rangeEnd: Buffer.of(0) } }));
    for (const gateway of hasWatchers === true ? gateways : []) await gateway.watch({ send, fail() {} }).handle(all);
    await time.sleep(1_000);

    const countChanges = (): number => Math.max(...gateways.map(({ metrics }) => metrics.writerChanges));
    const [endMs, earlierChanges, earlierBytes] = [time.nowMs + forMs, countChanges(), links.sentBytes];
    const repeatPut = async (caller: number): Promise<void> => {
      const isSmall = caller >= callers;
      const { request } = methods.put;
      const put = request.encode({ key: Buffer.from(`k${caller}`), value: new Uint8Array(isSmall ? 10 : valueBytes) });
      for (; time.nowMs < endMs; await sleep(isSmall ? 200 : 50)) {
        const response = await gateways
          .at(caller % 3)!
          .calls.put(request.decode(put))
          .catch(() => undefined);
        if (response === undefined) result.failed++;
        else acknowledgedAt.set(response.header.revision, time.nowMs);
        if (response !== undefined && !isSmall) result.puts++;
      }
    };
    await Promise.all(Array.from({ length: callers + 3 }, (_, n) => hosts.at(n % 3)!.spawn(() => repeatPut(n))));
    result.writerChanges = countChanges() - earlierChanges;
    // The last checkpoint counts too.
    await time.sleep(2_000);
    result.copies = (links.sentBytes - earlierBytes) / (result.puts * valueBytes);
    await Promise.all(gateways.map((gateway, index) => hosts.at(index)!.spawn(() => gateway.close())));
  });
  return result;
}

const fast = { bytesPerMs: 125_000 };
const slow = { bytesPerMs: 2_000 };

it.for<Load>([
  { ...fast, callers: 3, forMs: 2_000 },
  { ...fast, callers: 24, forMs: 400, hasWatchers: true },
  { ...slow, callers: 3, forMs: 8_000, hasWatchers: true },
  { ...slow, callers: 24, forMs: 20_000 },
])("a value of 100 kB crosses a link at most five times, with one writer and no failure: %j", async (load) => {
  const result = await measure(load);
  expect(result).toMatchObject({ failed: 0, writerChanges: 0 });
  // Each value must reach two other voters.
  expect(result.copies).toBeGreaterThan(2);
  expect(result.copies).toBeLessThanOrEqual(5);
});

it("puts of 1 MB over slow links succeed with one writer", async () => {
  const result = await measure({ ...slow, callers: 3, forMs: 12_000, valueBytes: 1_000_000, hasWatchers: true });
  expect(result).toMatchObject({ failed: 0, writerChanges: 0 });
});

it("a watcher gets a large value within three round trips of its response", async () => {
  const { slowestEventMs } = await measure({ ...fast, callers: 1, forMs: 2_000, roundTripMs: 20, hasWatchers: true });
  expect(slowestEventMs).toBeGreaterThan(0);
  // The next poll may have yet to reach the writer, and the read takes another.
  expect(slowestEventMs).toBeLessThan(3 * 20);
});
