import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { expectIdle } from "./support/resources.ts";

const names = ["n1", "n2", "n3"];
const keys = 2_000;

async function countKeys(client: Client): Promise<number> {
  let count = 0;
  for await (const page of (await client.backup()).entries) {
    count += page.filter(({ key }) => key.startsWith("kv/")).length;
  }
  return count;
}

it("interrupted and concurrent backups crash no node and leave no snapshot open", async () => {
  await withCluster({ names, flags: longTimeoutFlags }, async (cluster) => {
    const clients = names.map((name) => connect({ endpoints: cluster.endpoints(name), timeoutMs: hangMs }));
    onTestFinished(() => clients.forEach((client) => client.close()));
    const [first] = clients as [Client];
    await mapConcurrently(Array(keys).keys(), 250, async (at) => void (await first.put(`key/${at}`, "x".repeat(200))));

    for (let delayMs = 0; delayMs < 12; delayMs++) {
      const { entries } = await first.backup();
      await entries.next();
      await sleep(delayMs);
      await entries.return?.();
    }
    await expectIdle(cluster, names);

    expect(await Promise.all([...clients, ...clients].map(countKeys))).toEqual(Array(6).fill(keys));
    await expectIdle(cluster, names);
  });
});
