import { fileURLToPath } from "node:url";
import { connect, type QuorateError } from "@quorate/client";
import { type Cluster, quorate, startCluster } from "@quorate/harness";
import { services } from "@quorate/protos";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { exchangeBytes } from "./support/peer-stream.ts";
import { type RawResult, type RawNode, connectRawNode, fetchView } from "./support/raw.ts";

const MEBIBYTE = 1024 * 1024;
const machines = fileURLToPath(new URL("./support/fragile.ts", import.meta.url));

let cluster: Cluster;
/** A second cluster with a single node. */
let other: Cluster;
let n1: RawNode;
let grpcUrl = "";
let httpUrl = "";
let pids: readonly (number | undefined)[] = [];
/** The acknowledged keys and values, which are verified after every test. */
const acknowledged = new Map([
  ["first", "1"],
  ["second", "2"],
]);

beforeAll(async () => {
  const flags = ["--reconfig-timeout", "2s", "--machines", machines];
  [cluster, other] = await Promise.all([
    startCluster({ names: ["n1", "n2", "n3"], flags }),
    startCluster({ names: ["alone"], flags }),
  ]);
  ({ grpcUrl, httpUrl } = cluster.node("n1").info);
  n1 = connectRawNode(grpcUrl);
  pids = cluster.runningNodes().map(({ pid }) => pid);
  for (const [key, value] of acknowledged) await n1.call(services.KV.Put, { key, value: Buffer.from(value) });
  expect((await execute({ by: 1 })).kind).toBe("answered");
});

afterAll(async () => {
  n1?.close();
  await Promise.all([cluster?.close(), other?.close()]);
});

afterEach(async ({ task }) => {
  if (task.result?.state === "fail") console.error(cluster.logs());
  // After any bad input, the same processes must still be running with the same data.
  expect(cluster.runningNodes().map(({ pid }) => pid)).toEqual(pids);
  expect((await fetchView(grpcUrl)).members).toEqual(["n1", "n2", "n3"]);
  for (const [key, value] of acknowledged) {
    const response = await n1.call(services.KV.Get, { key });
    expect(response.kind === "answered" && response.response.value?.toString()).toBe(value);
  }
  const state = await n1.call(services.Machine.Get, { machine: "fragile", id: "one" });
  expect(state).toMatchObject({ kind: "answered", response: { stateJson: '{"count":1}' } });
});

describe("a node that enforces size limits", () => {
  it("rejects an oversized key with INVALID_ARGUMENT", async () => {
    const key = "k".repeat(1025);
    const value = Buffer.from("v");
    for (const method of [services.KV.Put, services.KV.Get, services.KV.Delete, services.KV.CompareAndSet]) {
      const response = await n1.call<object, unknown>(method, { key, value, absent: {} });
      expect(response).toEqual(grpcRejection("INVALID_ARGUMENT", "INVALID_ARGUMENT"));
    }
    expect(await callRest("PUT", `/v1/kv/${key}`, "v")).toEqual(restProblem(400, "INVALID_ARGUMENT"));
    expect((await cli("put", key, "v")).code).toBe(3);
    // The limit is in bytes, not characters.
    expect(await callRest("PUT", `/v1/kv/${encodeURIComponent("é".repeat(513))}`, "v")).toEqual(
      restProblem(400, "INVALID_ARGUMENT"),
    );
    const longest = "k".repeat(1024);
    expect((await callRest("PUT", `/v1/kv/${longest}`, "v")).status).toBe(201);
    expect((await cli("del", longest)).stdout).toBe("1\n");
  });

  it("rejects an empty key with INVALID_ARGUMENT", async () => {
    const empty = await n1.call(services.KV.Put, { key: "", value: Buffer.from("v") });
    expect(empty).toEqual(grpcRejection("INVALID_ARGUMENT", "INVALID_ARGUMENT"));
    expect(await callRest("PUT", "/v1/kv/", "v")).toEqual(restProblem(400, "INVALID_ARGUMENT"));
  });

  it("rejects an oversized value with VALUE_TOO_LARGE", async () => {
    const value = Buffer.alloc(MEBIBYTE + 1);
    expect(await n1.call(services.KV.Put, { key: "large", value })).toEqual(
      grpcRejection("INVALID_ARGUMENT", "VALUE_TOO_LARGE"),
    );
    const absent = await n1.call(services.KV.CompareAndSet, { key: "large", value, absent: {} });
    expect(absent).toEqual(grpcRejection("INVALID_ARGUMENT", "VALUE_TOO_LARGE"));
    expect(await callRest("PUT", "/v1/kv/large", value)).toEqual(restProblem(413, "VALUE_TOO_LARGE"));
    const put = await quorate(["put", "large", "-", "--endpoints", grpcUrl], { input: value });
    expect(put).toMatchObject({ code: 3, stdout: "" });
    expect(put.stderr).toContain("VALUE_TOO_LARGE");
    // A value of exactly the maximum size is accepted and replicated.
    expect((await callRest("PUT", "/v1/kv/large", value.subarray(1))).status).toBe(201);
    expect((await callRest("DELETE", "/v1/kv/large")).status).toBe(204);
  });

  it("rejects an oversized gRPC message with RESOURCE_EXHAUSTED before decoding it", async () => {
    const put = await n1.send("/quorate.v1.KV/Put", new Uint8Array(5 * MEBIBYTE));
    expect(put).toMatchObject({ kind: "broken", code: "RESOURCE_EXHAUSTED" });
    const exchanged = await exchangeBytes(grpcUrl, [Buffer.alloc(5 * MEBIBYTE)], { expectsEnd: true });
    expect(exchanged.code).toBe("RESOURCE_EXHAUSTED");
  });
});

describe("a node that receives malformed input", () => {
  const broken = '{"transition":"touch","input":{"by":1}';

  it("rejects invalid JSON with INVALID_ARGUMENT", async () => {
    const response = await n1.call(services.Machine.Execute, {
      machine: "fragile",
      id: "one",
      transition: "touch",
      inputJson: "{",
    });
    expect(response).toEqual(grpcRejection("INVALID_ARGUMENT", "INVALID_ARGUMENT"));
    for (const body of [broken, "", "[]", '{"input":{}}', '{"transition":"touch","input":{"by":1},"more":1}']) {
      expect(await callRest("POST", "/v1/machines/fragile/one/execute", body)).toEqual(
        restProblem(400, "INVALID_ARGUMENT"),
      );
    }
    expect((await cli("execute", "fragile", "one", "touch", "{")).code).toBe(3);
  });

  it("rejects a JSON number that would lose precision with INVALID_ARGUMENT", async () => {
    const input = '{"by":12345678901234567890}';
    const request = { machine: "fragile", id: "one", transition: "touch", inputJson: input };
    expect(await n1.call(services.Machine.Execute, request)).toEqual(
      grpcRejection("INVALID_ARGUMENT", "INVALID_ARGUMENT"),
    );
    const body = `{"transition":"touch","input":${input}}`;
    expect(await callRest("POST", "/v1/machines/fragile/one/execute", body)).toEqual(
      restProblem(400, "INVALID_ARGUMENT"),
    );
    const command = await cli("execute", "fragile", "one", "touch", input);
    expect(command.code).toBe(3);
    expect(command.stderr).toContain("12345678901234567890");
  });

  it("rejects invalid protobuf with INVALID_ARGUMENT in every service", async () => {
    // One field is longer than its message, and the other has an invalid wire type.
    const malformed = [Buffer.of(0x0a, 0x7f, 0x01), Buffer.of(0x0f, 0x01, 0x01)];
    const { KV, Machine, Cluster, Maintenance } = services;
    for (const { path } of [KV, Machine, Cluster, Maintenance].flatMap((service) => Object.values(service))) {
      const responses = await Promise.all(malformed.map((bytes) => n1.send(path, bytes)));
      for (const response of responses)
        expect(response, path).toEqual(grpcRejection("INVALID_ARGUMENT", "INVALID_ARGUMENT"));
    }
  });

  it("drops an invalid peer frame, and rejects a peer stream without a handshake", async () => {
    const garbage = await exchangeBytes(grpcUrl, [Buffer.from("not a frame at all"), Buffer.alloc(1000, 0xff)]);
    expect(garbage.code).toBe("still open");
    const unknown = await exchangeBytes(grpcUrl, [], { hello: false, expectsEnd: true });
    expect(unknown).toMatchObject({ code: "FAILED_PRECONDITION", reason: "PROTOCOL_MISMATCH" });
  });
});

describe("error messages that quote the input", () => {
  const surrogatePair = "😀";
  const long = "漢".repeat(170);

  it("are delivered without crashing the node when the quoted text is long or is truncated inside a character", async () => {
    const inputs = [surrogatePair, `{"by":"${surrogatePair}`, `{"${"漢".repeat(5_000)}":1}`];
    for (const inputJson of inputs) {
      const request = { machine: "fragile", id: "one", transition: "touch", inputJson };
      expect(await n1.call(services.Machine.Execute, request)).toEqual(
        grpcRejection("INVALID_ARGUMENT", "INVALID_ARGUMENT"),
      );
    }
    expect(await execute({}, long)).toEqual(grpcRejection("NOT_FOUND", "UNKNOWN_MACHINE"));
    expect(await execute({}, "fragile", long)).toEqual(grpcRejection("NOT_FOUND", "UNKNOWN_TRANSITION"));
    const key = `${"k".repeat(62)}${surrogatePair}${surrogatePair}`;
    const request = { key, value: Buffer.from("v"), revision: "1.1.x" };
    expect(await n1.call(services.KV.CompareAndSet, request)).toEqual(
      grpcRejection("FAILED_PRECONDITION", "REVISION_MISMATCH"),
    );
    expect(await callRest("POST", "/v1/machines/fragile/one/execute", surrogatePair)).toEqual(
      restProblem(400, "INVALID_ARGUMENT"),
    );
  });
});

describe("state machine request validation", () => {
  it.each([
    ["an unknown machine", "unknown", "touch", { by: 1 }, "NOT_FOUND", "UNKNOWN_MACHINE", 404, 3],
    ["an unknown transition", "fragile", "fly", { by: 1 }, "NOT_FOUND", "UNKNOWN_TRANSITION", 404, 3],
    [
      "a transition that throws",
      "fragile",
      "touch",
      { by: -1 },
      "FAILED_PRECONDITION",
      "REJECTED_BY_TRANSITION",
      422,
      4,
    ],
    ["an input of the wrong shape", "fragile", "touch", { by: "x" }, "INVALID_ARGUMENT", "INVALID_ARGUMENT", 400, 3],
  ])(
    "rejects %s with the same reason over gRPC, REST and the CLI",
    async (_, machine, transition, input, code, reason, http, exit) => {
      expect(await execute(input, machine, transition)).toEqual(grpcRejection(code, reason));
      const body = JSON.stringify({ transition, input });
      expect(await callRest("POST", `/v1/machines/${machine}/one/execute`, body)).toEqual(restProblem(http, reason));
      const command = await cli("execute", machine, "one", transition, JSON.stringify(input));
      expect(command).toMatchObject({ code: exit, stdout: "" });
      expect(command.stderr).toContain(`[${reason}, outcome: not-applied]`);
    },
  );
});

describe("requests that the cluster rejects", () => {
  it("adding a node of another cluster fails with CLUSTER_ID_MISMATCH", async () => {
    const { grpcUrl: peerUrl } = other.node("alone").info;
    const response = await changeMembership(services.Cluster.MemberAdd, { name: "alone", peerUrl });
    expect(response).toEqual(grpcRejection("FAILED_PRECONDITION", "CLUSTER_ID_MISMATCH"));
    expect((await cli("member", "add", "alone", "--peer-urls", peerUrl)).code).toBe(4);
  });

  it("a put by a client that is pinned to another cluster fails with CLUSTER_ID_MISMATCH", async () => {
    const client = connect({ endpoints: [grpcUrl], clusterId: other.node("alone").info.clusterId });
    const failure = await client.put("first", "changed").catch((error: QuorateError) => error);
    client.close();
    expect(failure).toMatchObject({ reason: "CLUSTER_ID_MISMATCH", outcome: "not-applied" });
  });

  it("a membership change with a stale epoch fails with EPOCH_MISMATCH", async () => {
    const options = { expectedEpoch: 1 };
    const response = await changeMembership(services.Cluster.MemberRemove, { name: "n3", options });
    expect(response).toEqual(grpcRejection("FAILED_PRECONDITION", "EPOCH_MISMATCH"));
    expect((await cli("member", "remove", "n3", "--expected-epoch", "1")).code).toBe(4);
  });

  it("adding a duplicate member fails with MEMBER_EXISTS", async () => {
    const peerUrl = "http://127.0.0.1:1";
    const named = await changeMembership(services.Cluster.MemberAdd, { name: "n2", peerUrl });
    expect(named).toEqual(grpcRejection("ALREADY_EXISTS", "MEMBER_EXISTS"));
    const addressed = await changeMembership(services.Cluster.MemberAdd, {
      name: "n9",
      peerUrl: cluster.node("n2").info.grpcUrl,
    });
    expect(addressed).toEqual(grpcRejection("ALREADY_EXISTS", "MEMBER_EXISTS"));
    expect((await cli("member", "add", "n2", "--peer-urls", peerUrl)).code).toBe(4);
  });

  it("removing an unknown member fails with MEMBER_NOT_FOUND", async () => {
    const response = await changeMembership(services.Cluster.MemberRemove, { name: "n9" });
    expect(response).toEqual(grpcRejection("NOT_FOUND", "MEMBER_NOT_FOUND"));
    expect((await cli("member", "remove", "n9")).code).toBe(4);
  });

  it("adding an unreachable member fails with MEMBER_UNREACHABLE", async () => {
    const peerUrl = "http://127.0.0.1:1";
    const response = await changeMembership(services.Cluster.MemberAdd, { name: "n9", peerUrl });
    expect(response).toEqual(grpcRejection("FAILED_PRECONDITION", "MEMBER_UNREACHABLE"));
    const added = await cli("member", "add", "n9", "--peer-urls", peerUrl);
    expect(added.code).toBe(4);
    expect(added.stderr).toContain("n9");
  });

  it("removing the last member fails with LAST_MEMBER", async () => {
    const alone = connectRawNode(other.node("alone").info.grpcUrl);
    const response = await alone.stream(services.Cluster.MemberRemove, { name: "alone" }, () => undefined);
    alone.close();
    expect(response).toEqual(grpcRejection("FAILED_PRECONDITION", "LAST_MEMBER"));
    const command = await quorate(["member", "remove", "alone", "--endpoints", other.node("alone").info.grpcUrl]);
    expect(command.code).toBe(4);
    const empty = await changeMembership(services.Cluster.Reconfigure, { members: [] });
    expect(empty).toEqual(grpcRejection("INVALID_ARGUMENT", "INVALID_ARGUMENT"));
  });

  it("a removal that would lose the quorum fails with UNSAFE_RECONFIG", async () => {
    // Without n2 the new set would be n1 and n3, of which only n1 responds.
    cluster.node("n3").pause();
    try {
      const response = await changeMembership(services.Cluster.MemberRemove, { name: "n2" });
      expect(response).toEqual(grpcRejection("FAILED_PRECONDITION", "UNSAFE_RECONFIG"));
      const removed = await cli("member", "remove", "n2");
      expect(removed.code).toBe(4);
      expect(removed.stderr).toContain("n3");
    } finally {
      cluster.node("n3").resume();
    }
  });
});

function grpcRejection(code: string, reason: string): RawResult<never> {
  return { kind: "refused", code, reason, outcome: "not-applied" };
}

function execute(input: object, machine = "fragile", transition = "touch"): Promise<RawResult<unknown>> {
  return n1.call(services.Machine.Execute, { machine, id: "one", transition, inputJson: JSON.stringify(input) });
}

function changeMembership<Request, Response>(
  method: Parameters<typeof n1.stream<Request, Response>>[0],
  request: Request,
): Promise<RawResult<undefined>> {
  return n1.stream(method, request, () => undefined);
}

function cli(...args: readonly string[]): ReturnType<typeof quorate> {
  return quorate([...args, "--endpoints", grpcUrl]);
}

/** Sends a REST request. Returns its status and, for a problem document, the reason and outcome. */
async function callRest(method: string, path: string, body?: string | Buffer<ArrayBuffer>): Promise<Partial<Problem>> {
  const response = await fetch(`${httpUrl}${path}`, { method, ...(body === undefined ? {} : { body }) });
  const text = await response.text();
  if (response.headers.get("content-type") !== "application/problem+json") return { status: response.status };
  const { type, title, status, detail, reason, outcome } = JSON.parse(text) as Record<string, unknown>;
  expect([typeof type, typeof title, typeof detail]).toEqual(["string", "string", "string"]);
  expect(status).toBe(response.status);
  return { status: response.status, reason: String(reason), outcome: String(outcome) };
}

interface Problem {
  readonly status: number;
  readonly reason: string;
  readonly outcome: string;
}

function restProblem(status: number, reason: string): Problem {
  return { status, reason, outcome: "not-applied" };
}
