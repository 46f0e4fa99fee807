import { connect } from "node:net";
import { Readable } from "node:stream";
import type { NodeId } from "@quorate/membership";
import { OperationError } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import type { InjectOptions } from "fastify";
import { hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { type MemoryReplica, initialStatus } from "@quorate/services/testing/memory-node.test-support";
import { notAppliedProblem, createRestFixture } from "./rest.test-support.ts";
import { createHttpServer } from "./server.ts";

const storedEtag = (replica: MemoryReplica): string => `"${replica.registers.get("kv/k")?.revision}"`;

describe("the REST API for keys", () => {
  it("returns 201 on create, 204 on replace and delete, and 200 on read, with the revision as ETag", async () => {
    const { request, replica } = createRestFixture();
    const created = await request("PUT", "/v1/kv/k", { payload: "one" });
    expect(created).toMatchObject({ status: 201, headers: { etag: storedEtag(replica) } });
    const replaced = await request("PUT", "/v1/kv/k", { payload: "two" });
    expect(replaced).toMatchObject({ status: 204, headers: { etag: storedEtag(replica) } });
    expect(replaced.headers.etag).not.toBe(created.headers.etag);
    await expect(request("GET", "/v1/kv/k")).resolves.toMatchObject({
      status: 200,
      text: "two",
      type: "application/octet-stream",
      headers: { etag: replaced.headers.etag },
    });
    const deleted = await request("DELETE", "/v1/kv/k");
    expect(deleted).toMatchObject({ status: 204, text: "" });
    const missing = await request("GET", "/v1/kv/k");
    expect(missing).toMatchObject(notAppliedProblem(404, "KEY_NOT_FOUND"));
    // A missing key has no revision.
    for (const { headers } of [deleted, missing]) expect(headers).not.toHaveProperty("etag");
    await expect(request("DELETE", "/v1/kv/k")).resolves.toMatchObject(notAppliedProblem(404, "KEY_NOT_FOUND"));
  });

  it.each(["text/plain", "application/json", "application/x-www-form-urlencoded", "nonsense", undefined])(
    "stores a body with Content-Type %s as raw bytes",
    async (type) => {
      const { request, replica } = createRestFixture();
      const payload = Buffer.from([0, 255, 10, 13]);
      const headers = type === undefined ? {} : { "content-type": type };
      expect((await request("PUT", "/v1/kv/k", { payload, headers })).status).toBe(201);
      expect(replica.registers.get("kv/k")?.payload).toEqual(new Uint8Array(payload));
    },
  );

  it("stores an empty value", async () => {
    const { request } = createRestFixture();
    expect((await request("PUT", "/v1/kv/k")).status).toBe(201);
    await expect(request("GET", "/v1/kv/k")).resolves.toMatchObject({ status: 200, text: "" });
  });

  it("responds to HEAD like GET, without the body", async () => {
    const { request, replica } = createRestFixture();
    await request("PUT", "/v1/kv/k", { payload: "one" });
    await expect(request("HEAD", "/v1/kv/k")).resolves.toMatchObject({
      status: 200,
      text: "",
      headers: { etag: storedEtag(replica) },
    });
  });

  it.each([
    ["a%20b", "a b"],
    ["a/b/c", "a/b/c"],
    ["a%2Fb", "a/b"],
    ["%E2%82%AC", "€"],
    ["a%3Fb%23c%25", "a?b#c%"],
    ["a%2Bb+c", "a+b+c"],
    ["a//b/", "a//b/"],
  ])("decodes the path %s as the key %s", async (path, key) => {
    const { request, replica } = createRestFixture();
    expect((await request("PUT", `/v1/kv/${path}`, { payload: "v" })).status).toBe(201);
    expect([...replica.registers.keys()]).toEqual([`kv/${key}`]);
  });

  it.each([
    ["/v1/kv/", "INVALID_ARGUMENT"],
    ["/v1/kv/%zz", "INVALID_ARGUMENT"],
    ["/v1/kv/%ff", "INVALID_ARGUMENT"],
    [`/v1/kv/${"k".repeat(1_025)}`, "INVALID_ARGUMENT"],
  ])("rejects the path %s with 400", async (path, reason) => {
    const { request } = createRestFixture();
    await expect(request("GET", path)).resolves.toMatchObject(notAppliedProblem(400, reason));
  });

  it.each(["/v1/kv/%ff", "/v1/kv/%zz", "/v1/machines/icbm/%ff"])(
    "explains the invalid percent-encoding in %s",
    async (path) => {
      const { problem } = await createRestFixture().request("GET", path);
      expect(problem?.["detail"]).toContain("percent-encoded UTF-8");
    },
  );

  it("accepts a fully percent-encoded key of the maximum length", async () => {
    const { request } = createRestFixture();
    expect((await request("PUT", `/v1/kv/${"%6b".repeat(1_024)}`, { payload: "v" })).status).toBe(201);
  });

  it("rejects a value above the size limit with 413, also if it is chunked", async () => {
    const { request, replica } = createRestFixture();
    const tooLarge = await request("PUT", "/v1/kv/k", { payload: "v".repeat(1_025) });
    expect(tooLarge).toMatchObject(notAppliedProblem(413, "VALUE_TOO_LARGE"));
    expect(tooLarge.problem?.["detail"]).toContain("1024 bytes, got 1025");
    const inChunks = await request("PUT", "/v1/kv/k", {
      headers: { "transfer-encoding": "chunked" },
      payload: Readable.from([Buffer.alloc(1_000), Buffer.alloc(1_000)]),
    });
    expect(inChunks).toMatchObject(notAppliedProblem(413, "VALUE_TOO_LARGE"));
    expect(inChunks.problem?.["detail"]).toContain("1024 bytes, got more than 1024");
    expect((await request("PUT", "/v1/kv/k", { payload: "v".repeat(1_024) })).status).toBe(201);
    expect(replica.registers.size).toBe(1);
  });
});

describe("conditional requests", () => {
  type Case = ["PUT" | "DELETE", "there" | "missing", Record<string, string>, number, string | undefined];
  const cases: Case[] = [
    ["PUT", "there", { "if-match": '"r1"' }, 204, undefined],
    ["PUT", "there", { "if-match": '"r0", "r1"' }, 204, undefined],
    ["PUT", "there", { "if-match": "*" }, 204, undefined],
    ["PUT", "there", { "if-match": '"r0"' }, 412, "REVISION_MISMATCH"],
    ["PUT", "there", { "if-match": 'W/"r1"' }, 412, "REVISION_MISMATCH"],
    ["PUT", "missing", { "if-match": '"r1"' }, 412, "REVISION_MISMATCH"],
    ["PUT", "missing", { "if-match": "*" }, 412, "REVISION_MISMATCH"],
    ["PUT", "missing", { "if-none-match": "*" }, 201, undefined],
    ["PUT", "there", { "if-none-match": "*" }, 412, "KEY_EXISTS"],
    ["PUT", "there", { "if-none-match": '"r1"' }, 412, "REVISION_MISMATCH"],
    ["PUT", "there", { "if-none-match": 'W/"r1"' }, 412, "REVISION_MISMATCH"],
    ["PUT", "there", { "if-none-match": '"r0"' }, 204, undefined],
    ["PUT", "there", { "if-match": "r1" }, 400, "INVALID_ARGUMENT"],
    ["DELETE", "there", { "if-match": '"r1"' }, 204, undefined],
    ["DELETE", "there", { "if-match": '"r0"' }, 412, "REVISION_MISMATCH"],
    // Deleting a missing key returns 404 regardless of the precondition.
    ["DELETE", "missing", { "if-match": '"r1"' }, 404, "KEY_NOT_FOUND"],
    ["PUT", "there", { "if-match": '"a,b" ,, "r1"' }, 204, undefined],
    ["PUT", "there", { "if-match": '"r1",r2' }, 400, "INVALID_ARGUMENT"],
    ["PUT", "there", { "if-match": "" }, 400, "INVALID_ARGUMENT"],
  ];

  it.each<Case>(cases)(
    "%s of a key that is %s, with the headers %o, returns %d %s",
    async (method, state, template, status, reason) => {
      const { request, replica } = createRestFixture();
      if (state === "there") await request("PUT", "/v1/kv/k", { payload: "one" });
      const before = replica.registers.get("kv/k");
      // In the cases, r1 stands for the current revision.
      const headers = Object.fromEntries(
        Object.entries(template).map(([name, tags]) => [name, tags.replace("r1", before?.revision ?? "r1")]),
      );
      const response = await request(method, "/v1/kv/k", { headers, ...(method === "PUT" ? { payload: "two" } : {}) });
      expect(response).toMatchObject(reason === undefined ? { status } : notAppliedProblem(status, reason));
      if (reason !== undefined) expect(replica.registers.get("kv/k")).toEqual(before);
      if (status === 412 && before !== undefined) expect(response.headers["etag"]).toBe(storedEtag(replica));
    },
  );

  it("GET returns 304 if If-None-Match has the current revision, and 412 if If-Match does not", async () => {
    const { request, replica } = createRestFixture();
    await request("PUT", "/v1/kv/k", { payload: "one" });
    await expect(
      request("GET", "/v1/kv/k", { headers: { "if-none-match": storedEtag(replica) } }),
    ).resolves.toMatchObject({
      status: 304,
      text: "",
    });
    await expect(request("GET", "/v1/kv/k", { headers: { "if-none-match": '"r0"' } })).resolves.toMatchObject({
      status: 200,
    });
    await expect(request("GET", "/v1/kv/k", { headers: { "if-match": '"r0"' } })).resolves.toMatchObject(
      notAppliedProblem(412, "REVISION_MISMATCH"),
    );
    const both = { headers: { "if-match": storedEtag(replica), "if-none-match": storedEtag(replica) } };
    await expect(request("GET", "/v1/kv/k", both)).resolves.toMatchObject({ status: 304 });
    const missing = request("GET", "/v1/kv/missing", { headers: { "if-match": '"r1"' } });
    await expect(missing).resolves.toMatchObject(notAppliedProblem(404, "KEY_NOT_FOUND"));
  });
});

describe("HTTP caching", () => {
  it("marks responses no-cache and no-transform", async () => {
    const { request } = createRestFixture();
    await request("PUT", "/v1/kv/k", { payload: "one" });
    for (const path of ["/v1/kv/k", "/v1/kv/missing", "/v1/machines/icbm/a", "/v1/status", "/livez"]) {
      expect((await request("GET", path)).headers["cache-control"]).toBe("no-cache, no-transform");
    }
  });

  it("explains the 412 for a weak ETag in If-Match", async () => {
    const { request } = createRestFixture();
    await request("PUT", "/v1/kv/k", { payload: "one" });
    for (const method of ["GET", "PUT", "DELETE"] as const) {
      const response = await request(method, "/v1/kv/k", { headers: { "if-match": 'W/"r1"' } });
      expect(response).toMatchObject(notAppliedProblem(412, "REVISION_MISMATCH"));
      expect(response.problem?.["detail"]).toContain("W/");
    }
  });
});

describe("HTTP error responses", () => {
  it.each([
    [new OperationError("NO_QUORUM", "not-applied", "no"), 503, "not-applied"],
    [new OperationError("OUTCOME_UNKNOWN", "unknown", "no"), 504, "unknown"],
    [new OperationError("NOT_A_MEMBER", "not-applied", "no", { members: "http://a:1" }), 421, "not-applied"],
    [new Error("secret"), 500, "unknown"],
  ])("map %s to status %d with the outcome %s", async (failure, status, outcome) => {
    const { request, replica } = createRestFixture();
    replica.failure = failure;
    const response = await request("PUT", "/v1/kv/k", { payload: "v" });
    expect(response).toMatchObject({ status, problem: { status, outcome } });
    expect(response.text).not.toContain("secret");
    if (status === 503) expect(response.headers["retry-after"]).toBe("1");
  });

  it("report an operation that never completes as 504 with an unknown outcome", async () => {
    const { request, replica } = createRestFixture({ requestTimeoutMs: 50 });
    replica.change = () => new Promise(() => {});
    await expect(request("PUT", "/v1/kv/k", { payload: "v" })).resolves.toMatchObject({
      status: 504,
      problem: { reason: "OUTCOME_UNKNOWN", outcome: "unknown" },
    });
  });

  it.each<[InjectOptions["method"], string, number, string, string | undefined]>([
    ["GET", "/", 404, "NOT_FOUND", undefined],
    ["GET", "/v1/kvx/k", 404, "NOT_FOUND", undefined],
    ["PUT", "/v1/kv", 400, "INVALID_ARGUMENT", undefined],
    ["POST", "/v1/machines/icbm", 405, "METHOD_NOT_ALLOWED", "GET, HEAD"],
    ["POST", "/v1/kv/k", 405, "METHOD_NOT_ALLOWED", "GET, HEAD, PUT, DELETE"],
    ["GET", "/v1/machines/icbm/a/execute", 405, "METHOD_NOT_ALLOWED", "POST"],
    ["PUT", "/v1/members", 405, "METHOD_NOT_ALLOWED", "GET, HEAD"],
  ])("report the unmatched request %s %s as %d", async (method, path, status, reason, allow) => {
    const { request } = createRestFixture();
    const response = await request(method, path);
    expect(response).toMatchObject(notAppliedProblem(status, reason));
    expect(response.headers["allow"]).toBe(allow);
  });

  it.each([
    ["a request that is not HTTP", "nonsense\r\n\r\n", "Parse Error"],
    ["HTTP/1.1 without a Host header", "GET /livez HTTP/1.1\r\nconnection: close\r\n\r\n", "Host header"],
  ])("include a problem document for %s", async (_, request, detail) => {
    const { node, options } = createRestFixture();
    const server = createHttpServer(node, options);
    const port = await server.listenAt({ host: "127.0.0.1", port: 0 });
    try {
      const response = await new Promise<string>((resolve, reject) => {
        let text = "";
        const socket = connect(port, "127.0.0.1", () => socket.write(request));
        socket.setEncoding("utf8").setTimeout(hangMs, () => socket.destroy(new Error("no answer")));
        socket.on("data", (part: string) => {
          text += part;
        });
        socket.on("error", reject);
        socket.on("close", () => resolve(text));
      });
      expect(response).toMatch(/^HTTP\/1\.1 400 Bad Request\r\n(.+\r\n)*content-type: application\/problem\+json/);
      expect(response).toContain(detail);
    } finally {
      await server.stop(1_000);
    }
  });
});

describe("health and status endpoints", () => {
  it("/livez succeeds without a quorum, but /readyz fails", async () => {
    const { request, replica } = createRestFixture();
    expect((await request("GET", "/readyz")).status).toBe(200);
    replica.failure = new OperationError("NO_QUORUM", "not-applied", "no quorum answered in time");
    expect((await request("GET", "/livez")).status).toBe(200);
    const response = await request("GET", "/readyz");
    expect(response).toMatchObject(notAppliedProblem(503, "NO_QUORUM"));
    expect(response.problem?.["detail"]).toContain("quorum of n1");
  });

  it("/readyz fails before the node is a member and while it is draining", async () => {
    const { request, replica } = createRestFixture();
    replica.overrides.stage = { kind: "joining" };
    const joining = await request("GET", "/readyz");
    expect(joining).toMatchObject(notAppliedProblem(503, "NOT_READY"));
    expect(joining.problem?.["detail"]).toContain("is not committed");
    await expect(createRestFixture({}, true).request("GET", "/readyz")).resolves.toMatchObject(
      notAppliedProblem(503, "DRAINING"),
    );
  });

  it("/healthz fails until the node has caught up, but /readyz succeeds", async () => {
    const { request, replica } = createRestFixture();
    const { store } = replica.status();
    const own = { node: "n1" as NodeId, store, answers: true, missing: 7, comparedMs: 10 };
    replica.overrides.standings = [{ ...own, isBehind: true }];
    expect((await request("GET", "/readyz")).status).toBe(200);
    const behind = await request("GET", "/healthz");
    expect(behind).toMatchObject(notAppliedProblem(503, "NOT_READY"));
    expect(behind.problem?.["detail"]).toContain("7 keys");
    replica.overrides.standings = [
      { ...own, isBehind: false },
      { ...own, store: "store-n2" as StoreId, isBehind: true },
    ];
    expect((await request("GET", "/healthz")).status).toBe(200);
    replica.failure = new OperationError("NO_QUORUM", "not-applied", "no quorum answered in time");
    expect(await request("GET", "/healthz")).toMatchObject(notAppliedProblem(503, "NO_QUORUM"));
  });

  it("/v1/members and /v1/status return the node's view of the cluster", async () => {
    const { request } = createRestFixture();
    expect(JSON.parse((await request("GET", "/v1/members")).text)).toEqual({
      clusterId: initialStatus.cluster,
      epoch: 1,
      joint: false,
      members: [{ name: "n1", storeId: initialStatus.store, peerUrl: "http://127.0.0.1:4049", role: "voter" }],
      joining: [],
      standbys: [],
      failuresTolerated: 0,
      unreachable: [],
      diskFull: [],
      usesRoles: false,
    });
    expect(JSON.parse((await request("GET", "/v1/status")).text)).toMatchObject({
      name: "n1",
      clusterId: initialStatus.cluster,
      storeId: initialStatus.store,
      stage: "member",
      epoch: 1,
      members: 1,
      machines: ["icbm"],
      insecure: false,
      change: null,
      collection: { waiting: 0, blockedBy: [], collected: 0 },
    });
  });

  it("/v1/status shows the progress of a membership change, and null once it is done", async () => {
    const { request, replica } = createRestFixture();
    const target = ["n1", "n2"] as NodeId[];
    replica.overrides.progress = { phase: "CATCH_UP", epoch: 2, keysDone: 3, keysTotal: 5, bytesDone: 432, target };
    const fetchChangeStatus = async () => JSON.parse((await request("GET", "/v1/status")).text).change;
    expect(await fetchChangeStatus()).toEqual({
      phase: "CATCH_UP",
      epoch: 2,
      keysDone: 3,
      keysTotal: 5,
      bytesDone: 432,
      target,
    });
    replica.overrides.progress = { ...replica.overrides.progress, phase: "DONE" };
    expect(await fetchChangeStatus()).toBeNull();
  });

  it("/v1/members returns 503 if the node has not joined a cluster", async () => {
    const { request, replica } = createRestFixture();
    replica.overrides.configuration = undefined;
    await expect(request("GET", "/v1/members")).resolves.toMatchObject(notAppliedProblem(503, "NOT_READY"));
  });

  it("/metrics returns the Prometheus text format", async () => {
    const { request } = createRestFixture();
    const { type, text } = await request("GET", "/metrics");
    expect(type).toContain("text/plain; version=0.0.4");
    expect(text).toContain("quorate_cluster_epoch 1");
  });
});
