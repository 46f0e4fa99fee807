import { Client, Metadata, Server, credentials } from "@grpc/grpc-js";
import type { ServiceError } from "@grpc/grpc-js";
import { services } from "@quorate/protos/contract";
import { hangMs } from "@quorate/harness/wait";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { connectClient } from "../integration/client.test-support.ts";
import { sanitizeStatus } from "./error-boundary.ts";
import { bindFreePort, startGrpcServer } from "./server.test-support.ts";

/** Returns the error that a client receives when a handler sends these details without sanitizing them. */
async function receiveError(details: string): Promise<ServiceError | null> {
  const server = new Server({ interceptors: [sanitizeStatus] });
  server.addService(
    { Get: services.KV.Get },
    { Get: (_: unknown, reply: (error: object) => void) => reply({ code: 9, details }) },
  );
  const port = await bindFreePort(server);
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
  const { path, requestSerialize, responseDeserialize } = services.KV.Get;
  try {
    return await new Promise((resolve) => {
      const deadline = { deadline: Date.now() + hangMs };
      client.makeUnaryRequest(path, requestSerialize, responseDeserialize, { key: "k" }, deadline, resolve);
    });
  } finally {
    client.close();
    server.forceShutdown();
  }
}

describe("sanitizeStatus", () => {
  it("replaces a lone surrogate in the status text", async () => {
    await expect(receiveError("half \ud83d")).resolves.toMatchObject({ code: 9, details: "half \ufffd" });
  });

  it("truncates a long non-ASCII status text", async () => {
    const error = await receiveError("漢".repeat(10_000));
    expect(error).toMatchObject({ code: 9, details: expect.stringMatching(/^漢{200,}…$/) });
  });
});

// An exception that escaped would fail the run as an unhandled error.
describe("R28: an exception fails only its own call", () => {
  const fail = (): never => {
    throw new Error("injected");
  };

  async function startNode() {
    onTestFinished(() => void vi.restoreAllMocks());
    const replica = new MemoryReplica();
    const node = memoryNode(replica);
    const { port } = await startGrpcServer(node);
    const client = connectClient(`http://127.0.0.1:${port}`, { discovery: false });
    await client.put("k", "v");
    return { node, client };
  }

  it("in grpc-js, before the handler starts", async () => {
    const { client } = await startNode();
    const parse = vi.spyOn(Metadata, "fromHttp2Headers").mockImplementationOnce(fail);
    expect(await client.auth.isEnabled()).toBe(false);
    expect(parse.mock.results[0]?.type).toBe("throw");
  });

  it("while the status is sent", async () => {
    const { client } = await startNode();
    const encode = vi.spyOn(Metadata.prototype, "toHttp2Headers").mockImplementationOnce(fail);
    await expect(client.leases.status("none")).rejects.toMatchObject({ reason: "LEASE_NOT_FOUND" });
    expect(encode.mock.results[0]?.type).toBe("throw");
  });

  it("while a session reads a request", async () => {
    const { node, client } = await startNode();
    vi.spyOn(node.inFlight, "begin").mockImplementationOnce(fail);
    await expect(client.put("k", "w")).rejects.toMatchObject({ reason: "INTERNAL", outcome: "unknown" });
    await client.put("k", "x");
  });

  it("while a session encodes a response", async () => {
    const { node, client } = await startNode();
    Object.assign(node.replica().internal, { dominantOwner: vi.fn<() => undefined>().mockImplementationOnce(fail) });
    await expect(client.put("k", "w")).rejects.toMatchObject({ reason: "INTERNAL", outcome: "unknown" });
    expect(await client.get("k")).toMatchObject({ version: 2 });
  });
});
