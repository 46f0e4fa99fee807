import { connect } from "@quorate/client";
import { Network } from "@quorate/harness/network";
import { freePort } from "@quorate/harness/ports";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { startContention } from "./support/contention.ts";
import { longTimeoutFlags } from "./support/flags.ts";

const names = ["n1", "n2", "n3"];

it.each([20, 80, 300])("contention does not stall a membership change, with n3 at %i ms", async (roundTripMs) => {
  const network = new Network();
  onTestFinished(() => network.close());
  await withEmptyCluster({ flags: longTimeoutFlags }, async (cluster) => {
    const start = async (name: string, flags: readonly string[]) => {
      const port = await freePort();
      const [url, peerUrl] = [`http://127.0.0.1:${port}`, await network.openProxy(name, port)];
      const node = await cluster.start(name, [...flags, "--listen-url", url, "--advertise-url", peerUrl]);
      network.registerProcess(name, node.pid ?? 0);
      if (name !== "n3") network.delay(name, "n3", roundTripMs / 2);
      const client = connect({ endpoints: [url], discovery: false, timeoutMs: hangMs });
      onTestFinished(() => client.close());
      return { name, node, client, peerUrl };
    };
    const first = await start("n1", ["--form"]);
    const clients = [first.client];
    for (const name of names.slice(1)) {
      const { client, peerUrl } = await start(name, ["--standby"]);
      await first.client.addMember(name, peerUrl);
      clients.push(client);
    }
    /** Returns the time to add and to remove a member through each node. */
    const measure = async (prefix: string): Promise<number[]> => {
      const times: number[] = [];
      for (const [index, client] of clients.entries()) {
        const { name, node, peerUrl } = await start(`${prefix}${index}`, ["--standby"]);
        for (const change of [() => client.addMember(name, peerUrl), () => client.removeMember(name)]) {
          await cluster.settle("n1");
          const startedAt = performance.now();
          await change();
          times.push(Math.round(performance.now() - startedAt));
        }
        await node.stop();
      }
      return times;
    };
    const idle = await measure("idle");
    const load = startContention(clients, false);
    await load.progress();
    const loaded = await measure("loaded");
    await load.stopAndVerify();
    console.info(`at ${roundTripMs} ms: ${idle.join(", ")} ms without load, ${loaded.join(", ")} ms with it`);
    for (const [index, idleMs] of idle.entries()) expect(loaded[index]).toBeLessThanOrEqual(3 * idleMs + 1_000);
  });
});
