import { once } from "node:events";
import { type AddressInfo, type Server, type Socket, connect, createServer } from "node:net";
import { pino } from "pino";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ConnectionLimiter, type Place } from "./connection-limiter.ts";

const dialled: Socket[] = [];
let server: Server;
let now: number;

beforeEach(async () => {
  server = createServer();
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  now = 0;
  vi.spyOn(performance, "now").mockImplementation(() => now);
});
afterEach(() => {
  vi.restoreAllMocks();
  for (const socket of dialled.splice(0)) socket.destroy();
  server.close();
});

/** Opens a connection that sends the data, unless it is empty, and returns the slot that the limiter gives it. */
async function come(
  limiter: ConnectionLimiter,
  word = "a word",
): Promise<{ readonly place: Place; readonly socket: Socket }> {
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  client.on("error", () => undefined);
  dialled.push(client);
  const [socket] = (await once(server, "connection")) as [Socket];
  if (word !== "") {
    client.write(word);
    await once(socket, "data");
  }
  return { place: limiter.admit(socket), socket };
}

it("a rejected connection is evicted for a new one after a second, but a peer's connection is not", async () => {
  const limiter = new ConnectionLimiter({ clients: 1, spare: 2 }, pino({ level: "silent" }));
  const served = await come(limiter);
  const [node, refused] = [await come(limiter), await come(limiter)];
  expect([served.place, node.place, refused.place]).toEqual(["served", "spare", "spare"]);
  limiter.keep(`${node.socket.remoteAddress}:${node.socket.remotePort}`);
  expect((await come(limiter)).place).toBe("none");
  now += 1_000;
  expect((await come(limiter)).place).toBe("spare");
  expect([served, node, refused].map(({ socket }) => socket.destroyed)).toEqual([false, false, true]);
});

it("waitUntilClosed destroys connections that are still open at the timeout", async () => {
  const limiter = new ConnectionLimiter({ clients: 1, spare: 2 }, pino({ level: "silent" }));
  const { socket } = await come(limiter);
  await limiter.gone(10);
  expect(socket.destroyed).toBe(true);
});

it("waitUntilClosed does not wait for a connection that has sent nothing", async () => {
  const limiter = new ConnectionLimiter({ clients: 1, spare: 2 }, pino({ level: "silent" }));
  const { socket } = await come(limiter, "");
  await limiter.gone(60_000);
  expect(socket.destroyed).toBe(true);
});
