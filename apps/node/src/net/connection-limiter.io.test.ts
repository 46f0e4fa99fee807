// @isolated: replaces globals
import { once } from "node:events";
import { type AddressInfo, type Server, type Socket, connect, createServer } from "node:net";
import { pino } from "pino";
import { hangMs, withTimeout } from "@quorate/harness/wait";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ConnectionLimiter, type ConnectionSlot } from "./connection-limiter.ts";

const clientSockets: Socket[] = [];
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
  for (const socket of clientSockets.splice(0)) socket.destroy();
  server.close();
});

/** Opens a connection that sends the data, unless it is empty, and returns the slot that the limiter gives it. */
async function connectAndAdmit(
  limiter: ConnectionLimiter,
  data = "a word",
): Promise<{ readonly place: ConnectionSlot; readonly socket: Socket }> {
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  client.on("error", () => undefined);
  clientSockets.push(client);
  const [socket] = (await once(server, "connection")) as [Socket];
  if (data !== "") {
    client.write(data);
    await once(socket, "data");
  }
  return { place: limiter.admit(socket), socket };
}

it("a connection above the client limit can be evicted for a new one after a second, unless it belongs to a peer", async () => {
  const limiter = new ConnectionLimiter({ clients: 1, spare: 2 }, pino({ level: "silent" }));
  const served = await connectAndAdmit(limiter);
  const [node, rejected] = [await connectAndAdmit(limiter), await connectAndAdmit(limiter)];
  expect([served.place, node.place, rejected.place]).toEqual(["served", "spare", "spare"]);
  limiter.markAsPeer(`${node.socket.remoteAddress}:${node.socket.remotePort}`);
  expect((await connectAndAdmit(limiter)).place).toBe("none");
  now += 1_000;
  expect((await connectAndAdmit(limiter)).place).toBe("spare");
  expect([served, node, rejected].map(({ socket }) => socket.destroyed)).toEqual([false, false, true]);
});

it("waitUntilClosed destroys connections that are still open at the timeout", async () => {
  const limiter = new ConnectionLimiter({ clients: 1, spare: 2 }, pino({ level: "silent" }));
  const { socket } = await connectAndAdmit(limiter);
  await limiter.waitUntilClosed(10);
  expect(socket.destroyed).toBe(true);
});

it("waitUntilClosed does not wait for a connection that has sent nothing", async () => {
  const limiter = new ConnectionLimiter({ clients: 1, spare: 2 }, pino({ level: "silent" }));
  const { socket } = await connectAndAdmit(limiter, "");
  await withTimeout("the connection to close", hangMs, limiter.waitUntilClosed(2 * hangMs));
  expect(socket.destroyed).toBe(true);
});
