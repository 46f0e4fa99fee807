import { join } from "node:path";
import { type ServiceError, status } from "@grpc/grpc-js";
import { type Cluster, type GatewayProcess, quorate, startGateway } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { streamOf } from "@quorate/simulator/services";
import { expect, it } from "vitest";
import type { WatchResponse } from "../../apps/etcd/src/wire/messages.ts";
import { sameUrlFlags, withClient, withCluster } from "../cluster/support/cluster-fixture.ts";
import { CheckedLoad, allKeys } from "./support/checked-load.ts";
import { connectTo } from "./support/connection.ts";
import { startGateways } from "./support/gateways.ts";

/** Each round freezes and kills the writing gateway, kills a voter, and replaces another. */
const rounds = Number(process.env["ETCD_FAULT_ROUNDS"] ?? 1);
const timeoutMs = (7 + rounds) * hangMs;

it(
  "histories are linearizable and watches complete under faults, and a restore reuses no revision",
  { timeout: timeoutMs + hangMs },
  () =>
    withCluster(
      { names: ["n1", "n2", "n3"], flags: [] },
      async (cluster) => {
        const gateways = await startGateways(cluster);
        const connections = gateways.map(({ url }) => connectTo(url));
        const file = join(cluster.directory, "backup");
        const violations: string[] = [];
        const counts: Record<string, number> = {};
        let isOver = false;
        const load = new CheckedLoad({
          stream: streamOf(Number(process.env["SEED"])),
          thinkMs: 40,
          connectionTo: (index) => connections.at(index)!,
          classify(error) {
            if ((error as ServiceError).code !== status.UNAVAILABLE) violations.push(String(error));
            return "unknown";
          },
          isOver: () => isOver,
          count: (event) => (counts[event] = (counts[event] ?? 0) + 1),
          report: (...violation) => violations.push(violation.join(": ")),
        });
        const running = load.run();
        let backedUp: number;
        try {
          for (let round = 0; round < rounds; round++) await injectFaults(cluster, gateways, load, `n${4 + round}`);
          backedUp = load.history.highest;
          const saved = await quorate(["backup", "save", file, "--endpoints", cluster.endpoints().join(",")]);
          expect(saved).toMatchObject({ code: 0 });
          await waitForWrites(load);
          isOver = true;
          await running;
          await eventually(async () => expect(await load.findUnfinishedWork()).toBeUndefined());
        } finally {
          isOver = true;
          await load.stop();
          expect.soft(violations).toEqual([]);
        }
        if (rounds > 1) console.log(counts);

        const address = sameUrlFlags(cluster, cluster.runningNodes().at(0)!.name);
        for (const name of ["r1", "r2"]) {
          await Promise.all(cluster.runningNodes().map((node) => node.kill()));
          await cluster.start(name, ["--form", "--restore", file, ...address]);
          await checkRestored(await startGateway(cluster), load, backedUp);
        }
        expect(await Promise.all(gateways.map(async (one) => (await one.waitForExit()).code))).toEqual([1, 1, 1]);
      },
      timeoutMs,
    ),
);

async function waitForWrites({ history }: CheckedLoad): Promise<void> {
  const revision = history.highest + 40;
  await eventually(`revision ${revision}`, () => history.highest >= revision);
}

async function findWriter(gateways: readonly GatewayProcess[]): Promise<number> {
  const connections = gateways.map(({ url }) => connectTo(url));
  return await eventually("a writer", async () => {
    const statuses = await Promise.all(connections.map((connection) => connection.call("status", {})));
    const index = statuses.findIndex(({ header, leader }) => header.memberId === leader);
    return index < 0 ? undefined : index;
  });
}

async function injectFaults(
  cluster: Cluster,
  gateways: GatewayProcess[],
  load: CheckedLoad,
  newNode: string,
): Promise<void> {
  await waitForWrites(load);
  const frozen = gateways.at(await findWriter(gateways))!;
  frozen.pause();
  await waitForWrites(load);
  frozen.resume();

  const [replaced, killed] = [cluster.runningNodes().at(0)!, cluster.runningNodes().at(1)!];
  const writer = await findWriter(gateways);
  await Promise.all([killed.kill(), gateways.at(writer)!.kill()]);
  await waitForWrites(load);
  const [gateway, standby] = await Promise.all([
    startGateway(cluster, { url: gateways.at(writer)!.url }),
    cluster.start(newNode, ["--standby"]),
    // The replacement below overlaps with the catch-up of this node.
    cluster.start(killed.name, sameUrlFlags(cluster, killed.name), { settle: false }),
  ]);
  gateways[writer] = gateway;
  await withClient({ endpoints: cluster.endpoints(), timeoutMs: hangMs }, (client) =>
    client.replaceMember(replaced.name, newNode, standby.info.grpcUrl),
  );
  await replaced.kill();
  await waitForWrites(load);
}

/** The restored keys must be those of one revision, no older than `backedUp`. */
async function checkRestored(gateway: GatewayProcess, { history }: CheckedLoad, backedUp: number): Promise<void> {
  const connection = connectTo(gateway.url);
  const { compactRevision = 0 } = await new Promise<WatchResponse>((resolve, reject) => {
    const watch = connection.watch((response) => response.created === true || resolve(response), reject);
    watch.send({ createRequest: { ...allKeys, startRevision: history.highest + 1 } });
  });
  expect(compactRevision).toBeGreaterThan(history.highest);
  // Restored leases may have expired since that revision.
  const { kvs } = await connection.call("range", { ...allKeys, revision: compactRevision });
  expect(history.findRevisionWith(kvs)).toBeGreaterThanOrEqual(backedUp);
  history.observe((await connection.call("put", { key: Buffer.from("restored") })).header.revision);
  await gateway.kill();
}
