import { rmSync } from "node:fs";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { expect, it } from "vitest";
import { withEmptyCluster, restartNode } from "../cluster/support/cluster-fixture.ts";
import { createProject } from "./support/release.ts";

const names = ["n1", "n2", "n3"];
const callers = 4;
const callsEach = 5;
const timeoutMs = 30_000;

it("nodes of release 0.2.0 and current nodes commit concurrent transactions on the same keys", async () => {
  const project = await createProject("0.2.0");
  const script = join(project, "node_modules/@quorate/node/dist/main.js");
  const clients: Client[] = [];
  try {
    await withEmptyCluster({ flags: [] }, async (cluster) => {
      await cluster.form(...names.map((name) => ({ name, script })));
      await restartNode(cluster, "n3");
      clients.push(...names.map((name) => connect({ endpoints: cluster.endpoints(name), discovery: false })));
      const write = async (client: Client, caller: string): Promise<void> => {
        for (let call = 0; call < callsEach; call++) {
          const puts = ["a", "b"].map((key) => ({ put: { key, value: `${caller}.${call}` } }));
          // oxlint-disable-next-line unicorn/no-thenable -- the success branch of a transaction
          await client.txn({ then: puts }, { timeoutMs });
        }
      };
      await Promise.all(
        clients.flatMap((client, at) => Array.from({ length: callers }, (_, each) => write(client, `${at}.${each}`))),
      );
      for (const client of clients) {
        const [a, b] = await Promise.all(["a", "b"].map((key) => client.get(key, { timeoutMs })));
        const version = names.length * callers * callsEach;
        expect([a?.version, b?.version]).toEqual([version, version]);
        expect(a?.value).toEqual(b?.value);
      }
    });
  } finally {
    for (const client of clients) client.close();
    rmSync(project, { recursive: true });
  }
});
