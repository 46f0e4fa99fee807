import { it } from "vitest";
import { etcdctl } from "./support/etcd.ts";
import { hosts, runWithHostFailures } from "./support/host-failures.ts";
import { startLocks } from "./support/locks.ts";
import { startPatroni } from "./support/patroni.ts";

// Pauses depend on the load of the machine, so only `npm run rehearse -- etcd` limits them and uses the default TTLs.
const ttlSeconds = 120;

it("etcdctl and Patroni keep their locks and continue when a voter or the witness is killed with its gateway", async (context) => {
  await runWithHostFailures(
    hosts.map((host) => ({ host, withGateway: true })),
    (urls) => [startLocks(etcdctl(context, urls), ttlSeconds), startPatroni(context, urls, ttlSeconds)],
  );
});
