import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createHttp2Server } from "node:http2";
import { type AddressInfo, type Server, createServer as createTcpServer } from "node:net";
import { readCredentials } from "@quorate/client/tls";
import { expect, it, onTestFinished } from "vitest";
import { PeerClient } from "./peer-client.ts";

const encryptionFor = () => ({ isGiven: true, current: () => readCredentials({}) });

function createClient(url: string, signal = new AbortController().signal, ip?: string): PeerClient {
  return new PeerClient(url, { signal, encryptionFor }, undefined, ip);
}

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it.each([
  ["http://127.0.0.1:1", "ECONNREFUSED"],
  ["https://127.0.0.1:1", "ECONNREFUSED"],
  ["http://nowhere.invalid:1", "does not resolve"],
])("a request to the unreachable peer %s reports the cause", async (url, cause) => {
  await expect(createClient(url).members()).rejects.toThrow(new RegExp(`^${url} cannot be reached: .*${cause}`));
});

it("a request to a peer that closes the connection reports that cause", async () => {
  const url = await listen(createTcpServer((socket) => socket.destroy()));
  await expect(createClient(url).members()).rejects.toThrow(/ cannot be reached: the connection was closed$/);
});

it("a request to a peer's HTTP port fails with NOT_GRPC and points to --listen-url", async () => {
  const url = await listen(createServer((_, response) => response.end()));
  await expect(createClient(url).members()).rejects.toMatchObject({
    reason: "NOT_GRPC",
    message: expect.stringMatching(`^${url} is an HTTP/1.1 port, .*--listen-url`),
  });
});

it("a request to a silent peer times out and closes its connection", async () => {
  const server = createTcpServer((socket) => socket.resume());
  const closed = once(server, "connection").then(([socket]) => once(socket, "close"));
  await expect(createClient(await listen(server)).members()).rejects.toThrow(/the request timed out$/);
  await closed;
});

it("a change goes to the selected address under the URL's name, and ends when the node stops", async () => {
  const [server, stopping] = [createHttp2Server(), new AbortController()];
  const url = (await listen(server)).replace("127.0.0.1", "cluster.invalid");
  const change = createClient(url, stopping.signal, "127.0.0.1").reconfigure([], "1");
  const [, headers] = await once(server, "stream");
  expect(headers).toMatchObject({ ":authority": new URL(url).host });
  stopping.abort();
  await expect(change).rejects.toThrow(/the request was cancelled$/);
});
