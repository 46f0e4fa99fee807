import { once } from "node:events";
import { type AddressInfo, type Socket, connect, createServer } from "node:net";
import { onTestFinished } from "vitest";
import { forwardDelayed } from "../../apps/bench/src/relays/delay-pipe.ts";

/** Forwards connections to a local port until the test ends, delaying each chunk. Resolves with the proxy's URL. */
export async function startDelayingProxy(port: number, delayMs: (bytes: Buffer) => number): Promise<string> {
  const sockets = new Set<Socket>();
  const proxy = createServer({ noDelay: true, allowHalfOpen: true }, (near) => {
    const far = connect({ host: "127.0.0.1", port, noDelay: true, allowHalfOpen: true });
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from.on("error", () => to.destroy()));
      forwardDelayed(from, to, (bytes) => ({ delayMs: delayMs(bytes), isPartitioned: false }));
    }
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    proxy.close();
  });
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}
