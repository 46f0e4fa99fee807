import { setTimeout as sleep } from "node:timers/promises";
import { once } from "node:events";
import http2 from "node:http2";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it, onTestFinished } from "vitest";
import { frame } from "../../apps/etcd/src/server/grpc-frames.ts";
import { type Method, methods } from "../../apps/etcd/src/wire/methods.ts";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { startGateways } from "./support/gateways.ts";

const loadMs = 60_000;

/** Returns a function that makes a gRPC call, and resolves with whether it succeeded. Decoding would delay the renewals. */
function connect(url: string): (name: keyof typeof methods, message: object) => Promise<boolean> {
  const session = http2.connect(url, { maxSessionMemory: 1_000, settings: { initialWindowSize: 2 ** 22 } });
  session.on("error", () => undefined).on("connect", () => session.setLocalWindowSize(2 ** 26));
  onTestFinished(() => session.destroy());
  return async (name, message) => {
    const { path, request } = methods[name] as Method<object, object>;
    const stream = session.request({ ":method": "POST", ":path": path, "content-type": "application/grpc" });
    let status: unknown;
    stream.on("trailers", (trailers) => (status = trailers["grpc-status"]));
    await once(stream.resume().end(frame(request.encode(message))), "close").catch(() => undefined);
    return status === "0";
  };
}

/** Renews a 5 s lease as etcd's clients do, and resolves with the duration of the slowest renewal. */
async function holdLease(url: string, onGranted: () => void): Promise<number> {
  const post = async (path: string, body: object): Promise<unknown> =>
    await (await fetch(`${url}/v3/lease/${path}`, { method: "POST", body: JSON.stringify(body) })).json();
  const { ID } = (await post("grant", { TTL: 5 })) as { readonly ID: string };
  onGranted();
  let slowestMs = 0;
  for (const endsAt = performance.now() + loadMs; performance.now() < endsAt; await sleep(5_000 / 3)) {
    const startedAt = performance.now();
    expect(await post("keepalive", { ID })).toMatchObject({ result: { TTL: "5" } });
    slowestMs = Math.max(slowestMs, performance.now() - startedAt);
  }
  return Math.round(slowestMs);
}

async function expectLeasesSurvive(
  urls: readonly string[],
  callers: number,
  call: (caller: number) => Promise<boolean>,
) {
  const granted = Promise.withResolvers<void>();
  let [isOver, completed] = [false, 0];
  const holding = Promise.all(urls.map((url) => holdLease(url, granted.resolve))).finally(() => (isOver = true));
  const load = Array.from({ length: callers }, async (_, caller) => {
    await granted.promise;
    while (!isOver) if (await call(caller)) completed++;
  });
  const [slowestMs] = await Promise.all([holding, ...load]);
  console.info(`${callers} callers completed ${completed} calls; the slowest renewals took ${slowestMs.join(", ")} ms`);
  expect(completed).toBeGreaterThan(callers);
}

it("a 5 s lease at each gateway survives a minute of large lists, and one of large writes", async () => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
    const urls = (await startGateways(cluster)).map(({ url }) => url);
    const call = connect(urls[0] ?? "");
    const put = (key: string, bytes: number) => ({ key: Buffer.from(key), value: Buffer.alloc(bytes, key) });
    await mapConcurrently([...Array(800).keys()], 8, async (page) => {
      const success = Array.from({ length: 125 }, (_, index) => ({ requestPut: put(`k${page}/${index}`, 500) }));
      expect(await call("txn", { success })).toBe(true);
    });
    await expectLeasesSurvive(urls, 24, () => call("range", { key: Buffer.from("k"), rangeEnd: Buffer.from("l") }));
    await expectLeasesSurvive(urls, 300, (caller) => call("put", put(`large${caller}`, 100_000)));
  });
});
