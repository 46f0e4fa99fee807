// @isolated: uses the state of the process
import { connect, createServer, type Server, type Socket } from "node:net";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { findSocketInode } from "./socket-owner.ts";
import { createPeerProxies, type PeerProxies } from "./peer-proxies.ts";

const DEADLINE_MS = 5_000;
let proxies: PeerProxies;
let server: Server;
let sockets: Socket[];

beforeEach(async () => {
  proxies = createPeerProxies();
  // The node "far" is an echo server.
  server = createServer((socket) => socket.on("error", () => undefined).pipe(socket));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  sockets = [];
});
afterEach(() => {
  for (const socket of sockets) socket.destroy();
  proxies[Symbol.dispose]();
  server.close();
});

async function dial(): Promise<Socket> {
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("no port");
  const url = await proxies.openProxy("far", address.port);
  const socket = connect({ port: Number(new URL(url).port), host: "127.0.0.1", noDelay: true });
  socket.on("error", () => undefined);
  sockets.push(socket);
  await new Promise((resolve) => socket.once("connect", resolve));
  return socket;
}

async function roundTripMs(socket: Socket): Promise<number> {
  const startedAt = performance.now();
  socket.write("ping");
  await waitForData(socket);
  return performance.now() - startedAt;
}

function waitForData(socket: Socket): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error("nothing arrived")), DEADLINE_MS);
    socket.once("data", () => {
      clearTimeout(timer);
      resolve();
    });
  });
}

describe("PeerProxies", () => {
  it("does not delay or drop traffic from a process that is not a node", async () => {
    const socket = await dial();
    proxies.delay("near", "far", 1_000_000);
    proxies.isolate("far");
    await roundTripMs(socket);
  });

  it("delays traffic between two nodes in both directions", async () => {
    proxies.registerProcess("near", process.pid);
    const socket = await dial();
    await roundTripMs(socket);
    proxies.delay("far", "near", 40);
    expect(await roundTripMs(socket)).toBeGreaterThanOrEqual(80);
    expect(await roundTripMs(socket)).toBeGreaterThanOrEqual(80);
  });

  it("silently drops the traffic of an isolated node, and resets its connections when the partition heals", async () => {
    const nonNodeSocket = await dial();
    await roundTripMs(nonNodeSocket);
    proxies.registerProcess("near", process.pid);
    const socket = await dial();
    await roundTripMs(socket);
    proxies.isolate("far");
    let received = "";
    socket.on("data", (bytes) => (received += bytes.toString()));
    const closed = new Promise((resolve) => socket.once("close", resolve));
    socket.write("lost");
    // Round trips on another connection give the dropped bytes time to arrive if they were forwarded.
    for (let count = 0; count < 5; count++) await roundTripMs(nonNodeSocket);
    expect(received).toBe("");
    proxies.heal();
    await closed;
    expect(received).toBe("");
    await roundTripMs(await dial());
  });
});

it("findSocketInode finds the socket between two ports in /proc/net/tcp", () => {
  const table = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0100007F:1F90 0100007F:C350 01 00000000:00000000 00:00000000 00000000     0        0 111 1 0 20 4 30 10 -1
   1: 0100007F:C350 0100007F:1F90 01 00000000:00000000 00:00000000 00000000     0        0 222 1 0 20 4 30 10 -1
`;
  expect(findSocketInode(table, 50_000, 8_080)).toBe("222");
  expect(findSocketInode(table, 50_001, 8_080)).toBeUndefined();
});
