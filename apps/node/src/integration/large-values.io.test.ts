import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { credentials } from "@grpc/grpc-js";
import { connect } from "@quorate/client";
import type { Change } from "@quorate/replica";
import { clients } from "@quorate/protos/contract";
import { hangMs } from "@quorate/harness/wait";
import { afterEach, describe, expect, it } from "vitest";
import { createHttpServer } from "../http/server.ts";
import { createIdleMetrics } from "../telemetry/metrics.test-support.ts";
import { planWith } from "@quorate/services/store/admission/gate.test-support";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { startGrpcServer } from "../grpc/server.test-support.ts";

type Bytes = Uint8Array<ArrayBuffer>;
const value: Bytes = new Uint8Array(200_000).fill(1);
const count = 8;
/** Enough memory for two large values. */
const bytesMax = 9 * value.length;
const memory = planWith({ receiving: bytesMax, largeKeys: bytesMax, unmeasured: 1 });

/** Delays each operation on a large value, and records how many of them run concurrently. */
class SlowReplica extends MemoryReplica {
  maxConcurrent = 0;
  #running = 0;

  override change<Output>(key: string, change: Change<Output>, deadline: number) {
    return this.#runDelayed(key, () => super.change(key, change, deadline));
  }

  override read(key: string, deadline: number) {
    return this.#runDelayed(key, () => super.read(key, deadline));
  }

  async #runDelayed<Result>(key: string, operation: () => Promise<Result>): Promise<Result> {
    if (key.endsWith("small")) return await operation();
    this.maxConcurrent = Math.max(this.maxConcurrent, ++this.#running);
    await sleep(20);
    this.#running--;
    return await operation();
  }
}

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

/** Starts one node, and returns a client for each of its interfaces. */
async function startNode(requestTimeoutMs = hangMs) {
  const replica = new SlowReplica();
  const changes = { valueBytesMax: value.length, requestTimeoutMs, memory };
  const node = memoryNode(replica, changes);
  const { limiter, port } = await startGrpcServer(node);
  const metrics = createIdleMetrics();
  const http = createHttpServer(node, { metrics, draining: () => false, pageFolder: "/there/is/no/page", limiter });
  const target = `127.0.0.1:${port}`;
  const url = `http://127.0.0.1:${await http.listenAt({ host: "127.0.0.1", port: 0 })}/v1/kv/`;
  const kv = new clients.KV(target, credentials.createInsecure());
  const client = connect({ endpoints: [`http://${target}`], timeoutMs: hangMs });
  cleanups.push(() => http.stop(100));
  cleanups.push(
    () => kv.close(),
    () => client.close(),
  );
  const callUnary = <Reply>(send: (callback: (error: Error | null, response?: Reply) => void) => unknown) =>
    new Promise<Reply | undefined>((resolve, reject) => {
      send((error, response) => (error === null ? resolve(response) : reject(error)));
    });
  const callRest = async (key: string, init: RequestInit = {}): Promise<Uint8Array> => {
    const response = await fetch(url + key, init);
    if (!response.ok) throw new Error(await response.text());
    return new Uint8Array(await response.arrayBuffer());
  };
  const toStream = (bytes: Bytes) => new Blob([bytes]).stream();
  const edges = {
    "a call": {
      put: (key: string, bytes: Bytes) => callUnary((done) => kv.put({ key, value: bytes }, done)),
      get: async (key: string) =>
        (await callUnary<{ readonly value?: Uint8Array }>((done) => kv.get({ key }, done)))?.value,
    },
    "a session": {
      put: (key: string, bytes: Bytes) => client.put(key, bytes),
      get: async (key: string) => (await client.get(key))?.value,
    },
    REST: {
      put: (key: string, body: Bytes) => callRest(key, { method: "PUT", body }),
      get: (key: string) => callRest(key),
    },
    "REST in chunks": {
      put: (key: string, bytes: Bytes) =>
        callRest(key, { method: "PUT", body: toStream(bytes), duplex: "half" } as RequestInit),
      get: (key: string) => callRest(key),
    },
  };
  return { node, replica, edges, target };
}

it("gives a connection a flow control window that a busy session cannot fill, so that renewals pass it", async () => {
  const connection = connectHttp2(`http://${(await startNode()).target}`);
  cleanups.push(() => connection.destroy());
  for (const method of ["Lease/KeepAlive", "Session/Operate"]) {
    const headers = { ":method": "POST", ":path": `/quorate.v1.${method}`, "content-type": "application/grpc" };
    await once(connection.request(headers).end(Buffer.alloc(5)).resume(), "close");
  }
  expect(connection.state.remoteWindowSize).toBeGreaterThan(2 * Number(connection.remoteSettings.initialWindowSize));
});

describe.each(["a call", "a session", "REST", "REST in chunks"] as const)(
  "memory admission for large values over %s",
  (transport) => {
    it("limits concurrent large reads and writes without delaying small ones", async () => {
      const { replica, edges } = await startNode();
      const { put, get } = edges[transport];
      const keys = Array.from({ length: count }, (_, index) => `k${index}`);
      const puts = Promise.all(keys.map((key) => put(key, value)));
      await put("small", Uint8Array.of(1));
      await puts;
      expect(replica.maxConcurrent).toBeLessThanOrEqual(2);
      replica.maxConcurrent = 0;
      const values = await Promise.all(keys.map(get));
      expect(values.every((each) => each !== undefined && Buffer.compare(value, each) === 0)).toBe(true);
      expect(replica.maxConcurrent).toBeLessThanOrEqual(2);
    });
  },
);

describe.each(["a call", "REST"] as const)("exhausted memory over %s", (transport) => {
  it("rejects a large value at the timeout, and accepts it once memory is free", async () => {
    const { node, edges } = await startNode(400);
    const { put } = edges[transport];
    const busy = node.gate.retain(bytesMax);
    await expect(put("k", value)).rejects.toThrow(/overloaded \(lane receiving\)/);
    busy.release();
    await put("k", value);
  });
});
