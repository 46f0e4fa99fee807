import { once } from "node:events";
import { type Socket, connect } from "node:net";
import { connect as connectSecurely } from "node:tls";
import { eventually } from "@quorate/harness/wait";
import { afterEach, expect, it } from "vitest";
import { openCertificates } from "../net/tls/certificates.ts";
import { createRestFixture } from "./rest.test-support.ts";
import { type HttpServer, createHttpServer } from "./server.ts";

/** This exceeds the test timeout, so a test fails if the shutdown waits for one of the connections. */
const stopMs = 60_000;
const testOptions = { timeout: 9_000 };

const sockets: Socket[] = [];
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

/** Opens a connection, sends the text and records what it receives. */
async function connectAndSend(
  port: number,
  text: string | Buffer,
): Promise<{ readonly socket: Socket; received: string }> {
  const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
  sockets.push(socket);
  await once(socket, "connect");
  const caller = { socket, received: "" };
  socket.setEncoding("utf8").on("data", (part: string) => {
    caller.received += part;
  });
  socket.write(text);
  return caller;
}

async function listenOnFreePort(server: HttpServer): Promise<number> {
  return await server.listenAt({ host: "127.0.0.1", port: 0 });
}

it(
  "HTTP shutdown waits for a request in progress, and closes idle connections and those with incomplete headers",
  testOptions,
  async () => {
    const { node, options } = createRestFixture();
    const server = createHttpServer(node, options);
    const port = await listenOnFreePort(server);
    const head = "HTTP/1.1\r\nhost: localhost\r\n";
    const idle = await connectAndSend(port, `GET /livez ${head}\r\n`);
    await eventually(() => expect(idle.received).toContain("200 OK"));
    idle.socket.write("GET /li");
    const others = [await connectAndSend(port, ""), await connectAndSend(port, `GET /livez ${head}`), idle];
    const upload = await connectAndSend(port, `PUT /v1/kv/k ${head}expect: 100-continue\r\ncontent-length: 5\r\n\r\n`);
    await eventually(() => expect(upload.received).toContain("100 Continue"));
    const gone = others.map(({ socket }) => once(socket, "end"));
    const stopped = server.stop(stopMs);
    await Promise.all(gone);
    upload.socket.write("value");
    await Promise.all([stopped, once(upload.socket, "end")]);
    expect(upload.received).toContain("201 Created");
  },
);

it(
  "HTTPS shutdown does not wait for connections that are before, during or just after the TLS handshake",
  testOptions,
  async () => {
    const { node, options } = createRestFixture();
    const none = { certFile: undefined, keyFile: undefined, trustedCaFile: undefined, certAuth: false, auto: false };
    const peers = { ...none, allowedNames: undefined };
    const tls = { clients: { ...none, auto: true }, peers, minVersion: "TLSv1.2" } as const;
    const certificates = await openCertificates({ name: "n1", tls }, node.log);
    const server = createHttpServer(node, { ...options, certificates });
    const port = await listenOnFreePort(server);
    await connectAndSend(port, "");
    await connectAndSend(port, Buffer.from([22, 3, 1]));
    const ready = connectSecurely({ port, host: "127.0.0.1", rejectUnauthorized: false });
    sockets.push(ready);
    await once(ready, "secureConnect");
    await server.stop(stopMs);
  },
);

it(
  "an HTTPS server stops without waiting for a client that never starts the handshake, and closes half-closed connections",
  testOptions,
  async () => {
    const { node, options } = createRestFixture();
    const none = { certFile: undefined, keyFile: undefined, trustedCaFile: undefined, certAuth: false, auto: false };
    const peers = { ...none, allowedNames: undefined };
    const tls = { clients: { ...none, auto: true }, peers, minVersion: "TLSv1.2" } as const;
    const certificates = await openCertificates({ name: "n1", tls }, node.log);
    const server = createHttpServer(node, { ...options, certificates });
    const port = await server.listenAt({ host: "127.0.0.1", port: 0 });
    // The listener of a second address leaves connections half open.
    const second = await server.listenAt({ host: "127.0.0.1", port: 0 });
    const [silent, gone] = [connect(port, "127.0.0.1").resume(), connect(second, "127.0.0.1").resume()];
    sockets.push(silent, gone);
    gone.end();
    await once(gone, "close");
    await Promise.all([once(silent, "close"), server.stop(100)]);
  },
);
