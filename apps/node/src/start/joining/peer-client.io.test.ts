import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { describe, expect, it } from "vitest";
import { connectToPeer } from "./peer-client.ts";

describe("a request to an unreachable peer", () => {
  it.each([
    ["http://127.0.0.1:1", "ECONNREFUSED"],
    ["http://nowhere.invalid:1", "does not resolve"],
  ])("reports the cause for %s without grpc-js internals", async (url, cause) => {
    const peer = connectToPeer(url, new AbortController().signal);
    const error = (await peer.members().catch((thrown: unknown) => thrown)) as Error;
    peer.close();
    expect(error.message).toMatch(new RegExp(`^${url} cannot be reached: .*${cause}`));
    expect(error.message).not.toMatch(/Resolution note|Last error|dns:/);
  });
});

it("a request to a peer that closes the connection reports that cause", async () => {
  const server = createTcpServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const peer = connectToPeer(url, new AbortController().signal);
  await expect(peer.members()).rejects.toThrow(/ cannot be reached: the connection was closed$/);
  peer.close();
  server.close();
});

it("a request to a peer's HTTP port fails with NOT_GRPC and points to --listen-url", async () => {
  const server = createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const peer = connectToPeer(url, new AbortController().signal);
  await expect(peer.members()).rejects.toMatchObject({
    reason: "NOT_GRPC",
    message: expect.stringMatching(`^${url} is an HTTP/1.1 port, .*--listen-url`),
  });
  peer.close();
  server.close();
});
