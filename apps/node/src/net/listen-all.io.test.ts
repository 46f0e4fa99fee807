import { once } from "node:events";
import { type AddressInfo, type Server, createServer } from "node:net";
import { Listener, listenOnAllAddresses } from "@quorate/client/listen";
import { afterEach, describe, expect, it } from "vitest";

const opened: { close(): unknown }[] = [];
afterEach(() => {
  for (const each of opened.splice(0)) each.close();
});

async function occupyPort(host: string): Promise<number> {
  const server: Server = createServer();
  opened.push(server);
  server.listen({ host, port: 0 });
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

function createListener(): Listener {
  const made = new Listener((socket) => socket.end(), { allowHalfOpen: false });
  opened.push(made);
  return made;
}

describe("listening on a URL", () => {
  it.each([
    ["127.0.0.1", "localhost"],
    ["127.0.0.1", "0.0.0.0"],
    ["0.0.0.0", "127.0.0.1"],
  ])("fails with EADDRINUSE if the port is bound on %s and requested on %s", async (other, host) => {
    const port = await occupyPort(other);
    await expect(createListener().listen({ host, port })).rejects.toMatchObject({ code: "EADDRINUSE" });
  });

  it("binds the same port on every address of the host", async () => {
    const bound: string[] = [];
    const port = await listenOnAllAddresses({ host: "localhost", port: 0 }, (address, wanted) => {
      bound.push(`${address} ${wanted}`);
      return Promise.resolve(7);
    });
    expect(port).toBe(7);
    expect(bound[0]).toMatch(/ 0$/);
    for (const further of bound.slice(1)) expect(further).toMatch(/ 7$/);
  });

  it("fails if the host's only address is unavailable", async () => {
    const absent = Object.assign(new Error("no such address"), { code: "EADDRNOTAVAIL" });
    await expect(listenOnAllAddresses({ host: "[::1]", port: 1 }, () => Promise.reject(absent))).rejects.toBe(absent);
  });
});
