import { type Socket, connect } from "node:net";
import { once } from "node:events";
import { afterEach, describe, expect, it } from "vitest";
import { ConnectionLimiter } from "../net/connection-limiter.ts";
import { createRestFixture } from "./rest.test-support.ts";
import { type HttpServer, createHttpServer } from "./server.ts";

const sockets: Socket[] = [];
let server: HttpServer;
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await server.stop(1_000);
});

describe("an HTTP server at its connection limit", () => {
  it("rejects a request on a further connection with 429, but still serves /livez", async () => {
    const { node, options } = createRestFixture();
    server = createHttpServer(node, { ...options, limiter: new ConnectionLimiter({ clients: 1, spare: 2 }, node.log) });
    const port = await server.listenAt({ host: "127.0.0.1", port: 0 });
    const upload = connect(port, "127.0.0.1");
    sockets.push(upload);
    upload.write("PUT /v1/kv/k HTTP/1.1\r\nhost: localhost\r\ncontent-length: 5\r\nexpect: 100-continue\r\n\r\n");
    await once(upload, "data");
    const response = await fetch(`http://127.0.0.1:${port}/v1/kv/k`);
    expect(response.status).toBe(429);
    expect(response.headers.get("connection")).toBe("close");
    expect(await response.json()).toMatchObject({ reason: "OVERLOADED", outcome: "not-applied" });
    expect((await fetch(`http://127.0.0.1:${port}/livez`)).status).toBe(200);
  });
});
