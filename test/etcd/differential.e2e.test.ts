import { startGateway } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { AccountScenario } from "./differential/accounts.ts";
import { Comparison } from "./differential/comparison.ts";
import { DataScenario } from "./differential/data.ts";
import { allMethods } from "./differential/endpoint.ts";
import { compareMaintenance } from "./differential/maintenance.ts";
import { QueueScenario, compareClaimWithoutLease } from "./differential/queue.ts";
import { startEtcd } from "./support/etcd.ts";
import { fetchJson } from "./support/fetch-json.ts";

const seed = Number(process.env["SEED"]);
/** A full run sets REQUESTS=100000. TMPDIR=/dev/shm makes it faster. */
const requestCount = Number(process.env["REQUESTS"] ?? 3000);
const timeout = 8 * hangMs + 50 * requestCount;

it(`answers ${requestCount} random requests as etcd 3.5 does`, { timeout }, async (context) => {
  const etcd = await startEtcd(context, ["--bcrypt-cost=4"]);
  const { etcdserver } = await fetchJson<{ etcdserver: string }>("GET", `${etcd.url}/version`);
  await withCluster(
    { names: ["n1"], flags: [] },
    async (cluster) => {
      const gateway = await startGateway(cluster, { flags: ["--auto-compaction-retention=0"] });
      const both = new Comparison(seed, etcd.url, etcdserver, gateway.url);
      const [accounts, data] = [new AccountScenario(both), new DataScenario(both)];
      const findUnseen = () => [...allMethods, "waiters", "cancelled waiters"].filter((name) => !(name in both.tally));
      await accounts.setUp();
      // Some seeds need more requests until every method has succeeded.
      while (both.compared < requestCount + (findUnseen().length > 0 ? 10_000 : 0)) {
        await accounts.round();
        await data.round(async () => {
          await compareMaintenance(both);
          await new QueueScenario(both).run();
        });
      }
      await compareClaimWithoutLease(both);
      await accounts.checkExceptions();
      console.info(`SEED=${seed}, etcd ${etcdserver}, ${both.compared} requests`, both.tally);
      expect(findUnseen()).toEqual([]);
      expect(both.tally["Txn"]).toBeGreaterThan(requestCount / 50);
      expect(both.tally["events"]).toBeGreaterThan(requestCount / 10);
    },
    timeout,
  );
});
