import { createSocket } from "node:dgram";
import { type EventEmitter, once } from "node:events";
import { createServer } from "node:net";

// The range and the UDP locks are those of apps/demo/src/ports.ts, which this package cannot import.
const [first, count] = [21_000, 11_000];

const isBound = (socket: EventEmitter): Promise<boolean> =>
  once(socket, "listening").then(
    () => true,
    (error: NodeJS.ErrnoException) => {
      if (error.code === "EADDRINUSE") return false;
      throw error;
    },
  );

/** Reserves a free loopback port, which neither the system nor another test takes while its node is down. */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < 1_000; attempt++) {
    const port = first + Math.floor(Math.random() * count);
    const [lock, server] = [createSocket("udp4").unref(), createServer()];
    if ((await isBound(lock.bind(port - count, "127.0.0.1"))) && (await isBound(server.listen(port, "127.0.0.1")))) {
      await once(server.close(), "close");
      return port;
    }
    lock.close();
  }
  throw new Error("no free port was found");
}
