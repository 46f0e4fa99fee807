import { connect } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { frame } from "../../apps/etcd/src/server/grpc-frames.ts";
import { toJson } from "../../apps/etcd/src/server/json-codec.ts";
import { type Method, methods } from "../../apps/etcd/src/wire/methods.ts";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { connectTo } from "./support/connection.ts";
import { startGateways } from "./support/gateways.ts";

const durationMs = 1_000 * Number(process.env["ETCD_OVERLOAD_SECONDS"] ?? 60);
const ttl = 5;
const renewalIntervalMs = 1_000;

/** Makes a call, and resolves with whether it succeeded. */
type Caller = () => Promise<boolean>;

/** Half of the callers use gRPC, and half JSON. They discard the responses, so that this process stays responsive. */
function createCallers(url: string, count: number, name: "put" | "range", message: object): Caller[] {
  const { path, request } = methods[name] as Method<object, object>;
  const encoded = request.encode(message);
  const encodings = [
    [path, "application/grpc", frame(encoded)],
    [`/v3/kv/${name}`, "application/json", Buffer.from(toJson(request.type, encoded))],
  ] as const;
  return encodings.flatMap(([route, type, body]) => {
    const session = connect(url, { maxSessionMemory: 1_000, settings: { initialWindowSize: 2 ** 22 } });
    session.on("error", () => {}).on("connect", () => session.setLocalWindowSize(2 ** 24));
    onTestFinished(() => session.destroy());
    const caller: Caller = () =>
      new Promise((resolve) => {
        let isOk = false;
        const stream = session.request({ ":method": "POST", ":path": route, "content-type": type });
        stream.on("response", (headers) => (isOk = headers[":status"] === 200 && !("grpc-status" in headers)));
        stream.on("error", () => resolve(false)).on("close", () => resolve(isOk));
        stream.resume().end(body);
      });
    return Array.from({ length: count / 2 }, () => caller);
  });
}

async function post(url: string, path: string, body: object): Promise<unknown> {
  return await (await fetch(`${url}/v3/${path}`, { method: "POST", body: JSON.stringify(body) })).json();
}

/** Renews a lease through each gateway while the callers repeat their calls. */
async function expectLeasesToSurvive(
  label: string,
  urls: readonly string[],
  callers: readonly Caller[],
): Promise<void> {
  const leases = await Promise.all(urls.map((url) => post(url, "lease/grant", { TTL: ttl })));
  const endsAt = performance.now() + durationMs;
  let [completed, slowestMs] = [0, 0];
  const load = callers.map(async (caller) => {
    while (performance.now() < endsAt) if (await caller()) completed++;
  });
  const holders = urls.map(async (url, index) => {
    while (performance.now() < endsAt) {
      await sleep(renewalIntervalMs);
      const startedAt = performance.now();
      const renewing = post(url, "lease/keepalive", leases[index] as object);
      const checking = fetch(`${url}/health`).then((response) => response.json());
      expect(await Promise.all([renewing, checking])).toMatchObject([
        { result: { TTL: `${ttl}` } },
        { health: "true" },
      ]);
      slowestMs = Math.max(slowestMs, performance.now() - startedAt);
    }
  });
  await Promise.all([...load, ...holders]);
  process.stdout.write(`${completed} ${label}; slowest renewal or health check: ${Math.round(slowestMs)} ms\n`);
  expect(completed).toBeGreaterThanOrEqual(callers.length / 2);
  // A client gives up a lease that has not been confirmed for its TTL.
  expect(slowestMs).toBeLessThan(ttl * 1_000 - renewalIntervalMs);
}

it("renewed leases survive saturating large lists and large writes", () =>
  withCluster(
    { names: ["n1", "n2", "n3"], flags: [] },
    async (cluster) => {
      const urls = (await startGateways(cluster)).map(({ url }) => url);
      const first = urls.at(0) as string;
      const [connection, value] = [connectTo(first), Buffer.alloc(500)];
      for (let round = 0; round < 50; round++) {
        const writes = Array.from({ length: 20 }, (_, txn) => {
          const keys = [...Array(100).keys()].map((index) => Buffer.from(`a/${round}/${txn}/${index}`));
          return connection.call("txn", { success: keys.map((key) => ({ requestPut: { key, value } })) });
        });
        await Promise.all(writes);
      }
      const range = { key: Buffer.from("a"), rangeEnd: Buffer.from("b") };
      await expectLeasesToSurvive("lists", urls, createCallers(first, 24, "range", range));
      const put = { key: Buffer.from("k"), value: Buffer.alloc(100_000) };
      const writers = urls.flatMap((url) => createCallers(url, 300, "put", put));
      await expectLeasesToSurvive("puts", urls, writers);
    },
    2 * durationMs + 180_000,
  ));
