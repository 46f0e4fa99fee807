import { Socket } from "node:net";
import { fileURLToPath } from "node:url";
import { connect } from "@quorate/client";
import { type Cluster, startCluster, runCommand } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { connectRawNode } from "./support/raw.ts";

let cluster: Cluster;
let base = "";

beforeAll(async () => {
  cluster = await startCluster({ names: ["n1", "n2", "n3"], flags: [] });
  base = cluster.node("n1").info.httpUrl;
});

afterAll(() => cluster?.close());

afterEach(({ task }) => {
  if (task.result?.state === "fail") console.error(cluster.logs());
});

describe("/v1/kv/{key}", () => {
  it("uses the percent-decoded rest of the path as the key", async () => {
    const client = connect({ endpoints: cluster.endpoints("n2"), timeoutMs: hangMs });
    expect((await sendRequest("PUT", "/v1/kv/a%2Fb/c%20d/%C3%A9", { body: "deep" })).status).toBe(201);
    expect(Buffer.from((await client.get("a/b/c d/é"))?.value ?? []).toString()).toBe("deep");
    client.close();
    await expectProblem(await sendRequest("GET", "/v1/kv/"), 400, "INVALID_ARGUMENT");
    await expectProblem(await sendRequest("GET", "/v1/kv/%ff"), 400, "INVALID_ARGUMENT");
  });

  it("writes nothing if the request body is truncated", async () => {
    const { hostname, port } = new URL(base);
    const socket = new Socket();
    socket.connect(Number(port), hostname);
    socket.write("PUT /v1/kv/cut HTTP/1.1\r\nhost: localhost\r\ncontent-length: 100\r\n\r\nonly this");
    await new Promise<void>((resolve) => socket.end(() => resolve()));
    socket.destroy();
    expect((await sendRequest("GET", "/v1/kv/cut")).status).toBe(404);
  });
});

describe("a PUT with curl", () => {
  const file = fileURLToPath(import.meta.url);

  it.each<[string, readonly string[], string, string | undefined]>([
    [
      "a Content-Length in characters instead of bytes",
      ["-X", "PUT", "-H", "content-length: 4", "-d", "café", "/v1/kv/c1"],
      "400",
      undefined,
    ],
    [
      "a Content-Length that is one byte short",
      ["-X", "PUT", "-H", "content-length: 11", "-d", "Müller GmbH", "/v1/kv/c1"],
      "400",
      undefined,
    ],
    ["the node as its HTTP proxy", ["-x", "", "-X", "PUT", "-d", "green", "/v1/kv/c2"], "201", "green"],
    ["a resumed upload", ["-T", file, "-C", "6", "/v1/kv/c3"], "400", undefined],
    ["an unescaped question mark", ["-X", "PUT", "-d", "v", "/v1/kv/c4?id=1"], "400", undefined],
    [
      "an unsupported Content-Encoding",
      ["-X", "PUT", "-H", "content-encoding: gzip", "-d", "v", "/v1/kv/c5"],
      "415",
      undefined,
    ],
    ["a foreign Host header", ["-X", "PUT", "-H", "host: evil.example", "-d", "v", "/v1/kv/c6"], "421", undefined],
    [
      "a foreign Origin header",
      ["-X", "PUT", "-H", "origin: http://evil.example", "-d", "v", "/v1/kv/c7"],
      "403",
      undefined,
    ],
  ])("with %s returns a status that matches whether the value was stored", async (_, curlArgs, status, value) => {
    const [path = ""] = curlArgs.slice(-1);
    const options = ["-sS", "--max-time", `${hangMs / 1_000}`, "-w", "%{http_code}", "-o", "/dev/null"];
    const args = [...options, ...curlArgs.slice(0, -1).map((word) => (word === "" ? base : word)), `${base}${path}`];
    const { code, stdout } = await runCommand("curl", args);
    expect([code, stdout]).toEqual([0, status]);
    const stored = await sendRequest("GET", path.replace(/\?.*/, ""));
    expect(stored.status === 200 ? await stored.text() : undefined).toBe(value);
  });
});

describe("operational endpoints", () => {
  it("serve the members, the status and Prometheus metrics", async () => {
    const { clusterId } = cluster.node("n1").info;
    const members = (await (await sendRequest("GET", "/v1/members")).json()) as { members: { name: string }[] };
    expect(members).toMatchObject({ clusterId, joint: false });
    expect(members.members.map(({ name }) => name).toSorted()).toEqual(["n1", "n2", "n3"]);
    expect(await (await sendRequest("GET", "/v1/status")).json()).toMatchObject({
      name: "n1",
      clusterId,
      stage: "member",
    });
    const metrics = await (await sendRequest("GET", "/metrics")).text();
    expect(metrics).toMatch(/^quorate_cluster_epoch \d+$/m);
    expect(metrics).toMatch(/^quorate_cluster_joint 0$/m);
    expect(metrics).toMatch(/^quorate_disk_batch_fsync_duration_seconds_count \d+$/m);
    expect(metrics).toMatch(/^quorate_proposer_requests_total\{op="change",outcome="applied"\} \d+$/m);
    await expectProblem(await sendRequest("GET", "/v1/nothing"), 404, "NOT_FOUND");
    await expectProblem(await sendRequest("POST", "/v1/members"), 405, "METHOD_NOT_ALLOWED");
  });

  it("serve grpc.health.v1 and gRPC reflection", async () => {
    const client = connect({ endpoints: [cluster.node("n1").info.grpcUrl], timeoutMs: hangMs });
    expect(await client.health(cluster.node("n1").info.grpcUrl)).toBe("serving");
    client.close();
    const node = connectRawNode(cluster.node("n1").info.grpcUrl);
    const unserved = await node.send("/quorate.v1.KV/Unheard", Buffer.alloc(0));
    expect(unserved).toMatchObject({ kind: "broken", code: "UNIMPLEMENTED" });
    // A request for the list of services, field 7.
    const reflected = await node.send(
      "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
      Buffer.of(0x3a, 0x01, 0x2a),
    );
    node.close();
    expect(reflected.kind === "answered" && reflected.response.toString()).toContain("quorate.v1.KV");
  });

  it("report a node without a quorum as live but not ready", async () => {
    expect((await sendRequest("GET", "/readyz")).status).toBe(200);
    for (const name of ["n2", "n3"]) cluster.node(name).pause();
    try {
      const readiness = await sendRequest("GET", "/readyz");
      expect((await sendRequest("GET", "/livez")).status).toBe(200);
      expect(readiness.status).toBe(503);
      expect(readiness.headers.get("content-type")).toBe("application/problem+json");
      expect(readiness.headers.get("retry-after")).toMatch(/^\d+$/);
    } finally {
      for (const name of ["n2", "n3"]) cluster.node(name).resume();
    }
    const isReady = async () => (await sendRequest("GET", "/readyz")).status === 200 || undefined;
    await eventually("readiness", isReady);
  });
});

function sendRequest(method: string, path: string, init: RequestInit = {}): Promise<Response> {
  return fetch(`${base}${path}`, { ...init, method, signal: AbortSignal.timeout(hangMs) });
}

async function expectProblem(response: Response, status: number, reason: string): Promise<void> {
  expect(response.headers.get("content-type")).toBe("application/problem+json");
  const problem: unknown = await response.json();
  expect(problem).toMatchObject({ status, reason, outcome: "not-applied" });
  expect(Object.keys(problem as object)).toEqual(expect.arrayContaining(["type", "title", "detail"]));
  expect(response.status).toBe(status);
}
