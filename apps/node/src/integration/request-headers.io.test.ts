import { Client, Metadata, credentials, status as grpcStatus } from "@grpc/grpc-js";
import { hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos/contract";
import { expect, it, onTestFinished } from "vitest";
import { allRoutes } from "../http/routes/all.ts";
import { startTestServers, tokenOf } from "./interfaces.test-support.ts";

const paths = Object.values(services)
  .filter((service) => service !== services.Peer)
  .flatMap((service) => Object.values(service as Record<string, { readonly path: string }>).map(({ path }) => path));

const routes = allRoutes({} as never);

/** Calls an RPC with one message, and returns the reason and the outcome of its error, or OK. */
async function callRpc(port: number, path: string, headers: Record<string, string>, message: Buffer = Buffer.alloc(0)) {
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
  onTestFinished(() => client.close());
  const metadata = new Metadata();
  for (const [key, value] of Object.entries(headers)) metadata.set(key, value);
  const same = (bytes: Buffer): Buffer => bytes;
  const stream = client.makeBidiStreamRequest(path, same, same, metadata, { deadline: Date.now() + hangMs });
  const result = new Promise<string>((resolve) => {
    stream.on("error", () => {}).on("data", () => resolve("OK"));
    stream.on("status", ({ code, metadata: trailers }) =>
      resolve(
        code === grpcStatus.OK
          ? "OK"
          : ["quorate-reason", "quorate-outcome"].map((key) => trailers.get(key)[0]).join(" "),
      ),
    );
  });
  stream.end(message);
  return await result.finally(() => stream.cancel());
}

function urlOf(path: string): string {
  return path.replaceAll(/:\w+|\*/g, "a");
}

it.each(["other", ""])("every RPC and route rejects a call that expects the cluster %j", async (id) => {
  const { port, http } = await startTestServers({});
  const headers = { "quorate-cluster-id": id };
  for (const path of paths) expect(await callRpc(port, path, headers), path).toBe("CLUSTER_ID_MISMATCH not-applied");
  for (const { method, path } of routes) {
    const response = await http.inject({ method, url: urlOf(path), headers });
    expect(response.statusCode, `${method} ${path}`).toBe(421);
    expect(response.json()).toMatchObject({ reason: "CLUSTER_ID_MISMATCH", outcome: "not-applied" });
  }
});

it("a write is applied only if it names the node's cluster", async () => {
  const { port, http } = await startTestServers({});
  const { clusterId } = (await http.inject("/v1/members")).json<{ clusterId: string }>();
  const { Put } = services.KV;
  for (const [id, status] of [["other", 404] as const, [clusterId, 200] as const]) {
    const headers = { "quorate-cluster-id": id };
    await callRpc(port, Put.path, headers, Put.requestSerialize({ key: "grpc" }));
    await http.inject({ method: "PUT", url: "/v1/kv/rest", headers, payload: "v" });
    for (const key of ["grpc", "rest"]) expect((await http.inject(`/v1/kv/${key}`)).statusCode).toBe(status);
  }
});

it("a mismatch is reported before authentication, and names the cluster only to its users", async () => {
  const { http, enable } = await startTestServers({});
  const { clusterId } = (await http.inject("/v1/members")).json<{ clusterId: string }>();
  await enable();
  const send = (token: string) =>
    http.inject({ url: "/v1/kv/a", headers: { "quorate-cluster-id": "other", authorization: `Bearer ${token}` } });
  const stranger = await send("unknown");
  expect(stranger.statusCode).toBe(421);
  expect(stranger.body).not.toContain(clusterId);
  expect((await send(tokenOf("root"))).json()).toMatchObject({ metadata: { expected: "other", found: clusterId } });
});

it("every route that writes honours an idempotency key, or rejects it", async () => {
  const { http } = await startTestServers({});
  const headers = { "idempotency-key": "k" };
  for (const route of routes) {
    if (route.method === "GET" || ("operation" in route && route.operation.acceptsIdempotencyKey)) continue;
    const payload = route.body?.json === undefined ? "" : JSON.stringify(route.body.json.example);
    const response = await http.inject({ method: route.method, url: urlOf(route.path), headers, payload });
    expect(response.json(), `${route.method} ${route.path}`).toMatchObject({
      status: 400,
      outcome: "not-applied",
      metadata: { field: "idempotency_key" },
    });
  }
});

it("an RPC that writes rejects an idempotency key in its metadata, unless its request has the same key", async () => {
  const { port } = await startTestServers({});
  const { Auth, Autopilot, Cluster, Deployment, Effect, KV, Lease } = services;
  const send = (path: string, message?: Buffer) => callRpc(port, path, { "idempotency-key": "k" }, message);
  const write = (idempotencyKey: string) => KV.Write.requestSerialize({ key: "a", idempotencyKey });
  const rejected = "INVALID_ARGUMENT not-applied";
  for (const { path } of [Deployment.Rollback, Cluster.Upgrade, Cluster.Abort, Autopilot.Pause, Effect.Poll])
    expect(await send(path), path).toBe(rejected);
  expect(await send(Lease.Grant.path, Lease.Grant.requestSerialize({ ttlMs: 60_000 }))).toBe(rejected);
  expect(await send(Auth.Change.path, Auth.Change.requestSerialize({ addToken: "root" }))).toBe(rejected);
  expect(await send(KV.Write.path, write("another"))).toBe(rejected);
  expect(await send(KV.Write.path, write("k"))).toBe("OK");
  expect(await send(Cluster.MemberList.path)).toBe("OK");
});
