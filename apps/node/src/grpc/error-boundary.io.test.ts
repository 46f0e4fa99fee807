import { Client, Server, credentials } from "@grpc/grpc-js";
import type { ServiceError } from "@grpc/grpc-js";
import { services } from "@quorate/protos/contract";
import { hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { affectsOneRequest, sanitizeStatus } from "./error-boundary.ts";
import { bindFreePort } from "./server.test-support.ts";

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

describe("affectsOneRequest", () => {
  const errorWithStack = (...frames: string[]): Error => {
    const error = new Error("unexpected");
    error.stack = ["Error: unexpected", ...frames.map((frame) => `    at ${frame}`)].join("\n");
    return error;
  };
  const library = "Call.sendStatus (/app/node_modules/@grpc/grpc-js/build/src/server-interceptors.js:745:100)";

  it("is true for an uncaught error thrown while reading a request or writing a response", () => {
    expect(affectsOneRequest(errorWithStack("encodeURI (<anonymous>)", library))).toBe(true);
    expect(
      affectsOneRequest(errorWithStack("node:internal/http2/core:1:1", "a (/app/apps/node/dist/grpc/adapter.js:1:1)")),
    ).toBe(true);
    for (const root of ["/app/packages/services/src", "/app/node_modules/@quorate/services/dist"]) {
      expect(affectsOneRequest(errorWithStack(`flush (${root}/api/rpc/session-responses.js:1:1)`))).toBe(true);
      expect(affectsOneRequest(errorWithStack(`expire (${root}/leases/expiry.js:1:1)`))).toBe(false);
    }
    expect(affectsOneRequest(errorWithStack("reply (/app/node_modules/fastify/lib/reply.js:1:1)"))).toBe(true);
  });

  it("is false if consensus or storage code is on the stack, or the origin is unknown", () => {
    expect(affectsOneRequest(errorWithStack("store (/app/packages/store-level/dist/store.js:1:1)"))).toBe(false);
    expect(
      affectsOneRequest(errorWithStack(library, "tick (/app/node_modules/@quorate/replica/dist/tick.js:1:1)")),
    ).toBe(false);
    expect(affectsOneRequest(errorWithStack("open (/app/apps/node/dist/start/open.js:1:1)"))).toBe(false);
    expect(affectsOneRequest(errorWithStack("node:internal/fs:1:1"))).toBe(false);
    expect(affectsOneRequest("a text")).toBe(false);
  });
});
