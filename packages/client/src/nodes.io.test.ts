import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Server, ServerCredentials, status } from "@grpc/grpc-js";
import { useEventLoopClock } from "@quorate/harness/clock";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { NodeRejection, findUnusedUrl } from "./fake-node.test-support.ts";
import { addHealthService } from "./connection/health.test-support.ts";
import { connectTo, rejectionOf, startUnresponsiveServer, startFakeNodes } from "./harness.test-support.ts";

beforeEach(useEventLoopClock);

describe("client.status", () => {
  it("returns the status of the given node, even if it is not one of the client's endpoints", async () => {
    const [used, other] = await startFakeNodes(2);
    const client = connectTo([used]);
    for (const node of [used, other]) {
      expect(await client.status(node.url)).toEqual({
        clusterId: "c1",
        member: node.name,
        epoch: 1,
        version: "1.2.3",
        storeId: `store-${node.name}`,
        stage: "member",
        joint: false,
        level: 0,
        storeLevel: 0,
        members: 0,
        registers: 0,
        durableSequence: 0,
        pendingOperations: 0,
        collection: { waiting: 0, blockedBy: [], collected: 0 },
        standings: [{ name: "n9", storeId: "s9", state: "whole", missing: 0, comparedMs: 12 }],
        insecure: false,
        machines: [],
      });
    }
    expect(client.endpoints).toEqual([used.url]);
  });

  it("fails immediately if the given node is unreachable, without failing over", async () => {
    const [node] = await startFakeNodes(1);
    const client = connectTo([node], { timeoutMs: 60_000 });
    expect(await rejectionOf(client.status(await findUnusedUrl()))).toMatchObject({ reason: "UNREACHABLE", code: 14 });
  });

  it("explains in the error that the URL serves HTTP/1.1 instead of gRPC", async () => {
    const server = createServer((_, response) => response.end());
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    onTestFinished(() => void server.close());
    const rest = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const client = connectTo([rest], { timeoutMs: 1_000 });
    const message = expect.stringContaining(`${rest} serves HTTP/1.1`);
    for (const error of await Promise.all(
      [client.status(rest), client.get("k"), client.put("k", "v")].map(rejectionOf),
    )) {
      expect(error).toMatchObject({ reason: "UNREACHABLE", outcome: "not-applied", message });
    }
  });

  it("fails with DEADLINE if the node never responds", async () => {
    const [node] = await startFakeNodes(1);
    node.paused = true;
    const client = connectTo([node]);
    for (const url of [await startUnresponsiveServer(), node.url]) {
      const error = await rejectionOf(client.status(url, { timeoutMs: 200 }));
      expect(error).toMatchObject({ reason: "DEADLINE", code: 4 });
      expect(error.message).not.toContain("status:");
    }
  });

  it("passes on the node's error, and rejects an invalid URL", async () => {
    const [node] = await startFakeNodes(1);
    node.on["Status"] = () => {
      throw new NodeRejection(status.UNAVAILABLE, "NOT_READY", "not-applied");
    };
    expect(await rejectionOf(connectTo([node]).status(node.url))).toMatchObject({ reason: "NOT_READY" });
    expect(await rejectionOf(connectTo([node]).status("nowhere"))).toMatchObject({ reason: "INVALID_ARGUMENT" });
  });
});

describe("client.health", () => {
  it.each([
    [[0x08, 1], "serving"],
    [[0x08, 2], "not-serving"],
    [[], "not-serving"],
  ])("decodes the grpc.health.v1 response %j as %s", async (bytes, health) => {
    const requests: Buffer[] = [];
    const server = new Server();
    addHealthService(server, (request) => {
      requests.push(request);
      return Buffer.from(bytes);
    });
    onTestFinished(() => server.forceShutdown());
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      );
    });
    const client = connectTo([`127.0.0.1:${port}`]);
    expect(await client.health(`http://127.0.0.1:${port}`)).toBe(health);
    expect(requests).toEqual([Buffer.alloc(0)]);
  });
});
