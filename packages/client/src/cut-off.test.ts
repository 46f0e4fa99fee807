import { type AddressInfo, type Socket, createConnection, createServer } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { clientOf, nodes } from "./harness.test-support.ts";

/**
 * A TCP proxy to a node. After `hold`, it accepts connections but forwards nothing. After `release`, it forwards only
 * new connections.
 */
async function relayTo(target: string) {
  const { hostname, port } = new URL(target);
  const sockets = new Set<Socket>();
  let isHolding = false;
  let held = 0;
  const server = createServer((near) => {
    sockets.add(near.on("error", () => undefined));
    if (isHolding) {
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
      isHolding = true;
      for (const socket of sockets) socket.unpipe().pause();
    },
    held: () => held,
    release: (): void => {
      isHolding = false;
    },
  };
}

it("completes a read sent during a partition once it heals, even if the old connection stays dead", async () => {
  const [node] = await nodes(1);
  const relay = await relayTo(node.url);
  // The fake node advertises no other URL, so all traffic goes through the proxy.
  const client = clientOf([relay.url], { timeoutMs: 60_000 });
  await client.put("k", "v");
  relay.hold();
  const read = client.get("k");
  await expect.poll(() => relay.held()).toBeGreaterThan(0);
  relay.release();
  expect(Buffer.from((await read)?.value ?? []).toString()).toBe("v");
  await client.put("k", "w");
});
