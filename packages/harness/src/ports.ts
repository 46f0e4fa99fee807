import { createSocket } from "node:dgram";
import { type EventEmitter, once } from "node:events";
import { createServer } from "node:net";

/** Below the ephemeral port range, so that the system does not reassign the port of a node that is down. */
const PORTS = { first: 21_000, count: 11_000 };
const ATTEMPTS = 1_000;
const HOST = "127.0.0.1";

/**
 * A free loopback port, for nodes that restart on it or must know each other's URLs in advance. Until this process
 * exits, no other call returns the same port, in any process.
 */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const port = PORTS.first + Math.floor(Math.random() * PORTS.count);
    if ((await tryReservePort(port)) && (await isFree(port))) return port;
  }
  throw new Error(`no free port was found in ${ATTEMPTS} attempts`);
}

/**
 * Reserves a TCP port by binding a UDP port as a lock, which the system releases however the process ends. The UDP port
 * has a different number, because some servers listen on both TCP and UDP.
 */
async function tryReservePort(port: number): Promise<boolean> {
  const socket = createSocket("udp4").unref();
  const isReserved = await isBound(socket.bind(port - PORTS.count, HOST));
  if (!isReserved) socket.close();
  return isReserved;
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, HOST);
  if (!(await isBound(server))) return false;
  await once(server.close(), "close");
  return true;
}

async function isBound(socket: EventEmitter): Promise<boolean> {
  try {
    await once(socket, "listening");
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EADDRINUSE") return false;
    throw error;
  }
}
