import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { describe, expect, it } from "vitest";
import { neighbourAt } from "./peer-client.ts";

describe("a neighbour that cannot be reached", () => {
  it.each([
    ["http://127.0.0.1:1", "ECONNREFUSED"],
    ["http://nowhere.invalid:1", "does not resolve"],
  ])("%s is told in plain words", async (url, cause) => {
    const neighbour = neighbourAt(url, new AbortController().signal);
    const error = (await neighbour.members().catch((thrown: unknown) => thrown)) as Error;
    neighbour.close();
    expect(error.message).toMatch(new RegExp(`^${url} cannot be reached: .*${cause}`));
    expect(error.message).not.toMatch(/Resolution note|Last error|dns:/);
  });
});

it("a neighbour that ends connections is told in plain words", async () => {
  const server = createTcpServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const neighbour = neighbourAt(url, new AbortController().signal);
  await expect(neighbour.members()).rejects.toThrow(/ cannot be reached: the connection was closed$/);
  neighbour.close();
  server.close();
});

it("a neighbour's HTTP port is recognized", async () => {
  const server = createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const neighbour = neighbourAt(url, new AbortController().signal);
  await expect(neighbour.members()).rejects.toMatchObject({
    reason: "NOT_GRPC",
    message: expect.stringMatching(`^${url} is no peer's port .*--listen-url`),
  });
  neighbour.close();
  server.close();
});
