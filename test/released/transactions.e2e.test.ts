import type { Client } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster, restartNode } from "../cluster/support/cluster-fixture.ts";
import { startContention } from "../cluster/support/contention.ts";
import { install, openClient } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

const names = ["n1", "n2", "n3"];
const callers = 4;
const callsEach = 5;

it("nodes of release 0.2.0 and current nodes commit concurrent transactions on the same keys", async () => {
  const { script } = await install("0.2.0");
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name, script })));
    await restartNode(cluster, "n3");
    const clients = names.map((name) => openClient({ endpoints: cluster.endpoints(name), discovery: false }));
    const write = async (client: Client, caller: string): Promise<void> => {
      for (let call = 0; call < callsEach; call++) {
        const puts = ["a", "b"].map((key) => ({ put: { key, value: `${caller}.${call}` } }));
        // oxlint-disable-next-line unicorn/no-thenable -- the success branch of a transaction
        await client.txn({ then: puts });
      }
    };
    await Promise.all(
      clients.flatMap((client, at) => Array.from({ length: callers }, (_, each) => write(client, `${at}.${each}`))),
    );
    for (const client of clients) {
      const [a, b] = await Promise.all(["a", "b"].map((key) => client.get(key)));
      const version = names.length * callers * callsEach;
      expect([a?.version, b?.version]).toEqual([version, version]);
      expect(a?.value).toEqual(b?.value);
    }
  });
});

it("a rolling upgrade from release 0.4.0 loses no contended transaction", async () => {
  const { script } = await install("0.4.0");
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name, script })));
    const clients = names.map((name) => openClient({ endpoints: cluster.endpoints(name), timeoutMs: hangMs }));
    const load = startContention(clients);
    for (const name of names) {
      await load.progress();
      await restartNode(cluster, name);
    }
    await load.progress();
    await load.stopAndVerify();
  });
});
