import { type AddressInfo, type Socket, createConnection, createServer } from "node:net";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { connectTo, startFakeNodes } from "./harness.test-support.ts";

/**
 * A TCP proxy to a node. After `hold`, it accepts connections but forwards nothing. After `release`, it forwards only
 * new connections.
 */
async function startTcpProxy(target: string) {
  const { hostname, port } = new URL(target);
  const sockets = new Set<Socket>();
  let isPartitioned = false;
  let held = 0;
  const server = createServer((near) => {
    sockets.add(near.on("error", () => undefined));
    if (isPartitioned) {
      held++;
      return;
    }
    const far = createConnection(Number(port), hostname);
    sockets.add(far.on("error", () => undefined));
    near.pipe(far).pipe(near);
  });
  await new Promise<void>((resolve) => {
    server.listen(0, "127.0.0.1", resolve);
  });
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    hold: (): void => {
      isPartitioned = true;
      for (const socket of sockets) socket.unpipe().pause();
    },
    held: () => held,
    release: (): void => {
      isPartitioned = false;
    },
  };
}

it("a read sent during a network partition completes once the partition heals, even if the old connection stays dead", async () => {
  const [node] = await startFakeNodes(1);
  const proxy = await startTcpProxy(node.url);
  // The fake node advertises no other URL, so all traffic goes through the proxy.
  const client = connectTo([proxy.url], { timeoutMs: 60_000 });
  await client.put("k", "v");
  proxy.hold();
  const read = client.get("k");
  await eventually(() => expect(proxy.held()).toBeGreaterThan(0));
  proxy.release();
  expect(Buffer.from((await read)?.value ?? []).toString()).toBe("v");
  await client.put("k", "w");
});
