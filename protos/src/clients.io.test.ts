import { createRequire } from "node:module";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import type * as Grpc from "@grpc/grpc-js";
import { hangMs } from "@quorate/harness/wait";
import { describe, expect, it, onTestFinished } from "vitest";
import { clients, services } from "./index.ts";
import type { KVHandlers } from "./gen/messages.ts";

/** Loads a second copy of grpc-js, as a nested node_modules directory would provide. */
function loadSecondGrpcCopy(): typeof Grpc {
  const require = createRequire(import.meta.url);
  const kept = { ...require.cache };
  for (const file of Object.keys(require.cache)) if (file.includes("/grpc-js/")) delete require.cache[file];
  const copy = require("@grpc/grpc-js") as typeof Grpc;
  Object.assign(require.cache, kept);
  return copy;
}

describe("the gRPC client classes", () => {
  it("accept credentials and metadata from another copy of grpc-js", async () => {
    const server = new Server();
    onTestFinished(() => server.forceShutdown());
    const Get: KVHandlers["Get"] = ({ metadata }, reply) => {
      reply(null, { revision: metadata.get("who").join(), value: metadata.get("raw-bin").at(0)! });
    };
    server.addService(services.KV, { Get });
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) => {
        if (error === null) resolve(bound);
        else reject(error);
      });
    });

    const other = loadSecondGrpcCopy();
    expect(other.Metadata).not.toBe((await import("@grpc/grpc-js")).Metadata);
    const kv = new clients.KV(`127.0.0.1:${port}`, other.credentials.createInsecure());
    onTestFinished(() => kv.close());
    const metadata = new other.Metadata();
    metadata.set("who", "me");
    metadata.set("raw-bin", Buffer.of(0, 255));
    const result = await new Promise((resolve) => {
      const deadline = Date.now() + hangMs;
      kv.get({ key: "k" }, metadata, { deadline }, (error, response) => resolve(error ?? response));
    });
    expect(result).toMatchObject({ revision: "me", value: Buffer.of(0, 255) });
  });

  it("reject an argument that is not a credentials object", () => {
    for (const nothing of [undefined, null, {}]) {
      expect(() => new clients.KV("127.0.0.1:1", nothing as never)).toThrow("credentials");
    }
  });
});
