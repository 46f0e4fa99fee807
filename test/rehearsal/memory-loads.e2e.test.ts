import { join } from "node:path";
import {
  type Cluster,
  type ManagedProcess,
  createCluster,
  formatExit,
  formatLastLogLines,
  planMember,
  spawnMember,
  startGateway,
} from "@quorate/harness";
import { afterAll, describe, expect, it } from "vitest";
import { etcdApi, etcdLoads } from "./support/memory/etcd-loads.ts";
import { MemoryLimits } from "./support/memory/limits.ts";
import { type Api, type Load, type Target, callAll } from "./support/memory/loads.ts";
import { fewLargePuts, grantAllLeases, nodeApi, nodeLoads, pausingLoads } from "./support/memory/node-loads.ts";
import { readerLoads } from "./support/memory/reader-loads.ts";

// Select cases by name, as in `npm run rehearse -- memory-loads -t "3 voters of 256 MiB.*gzip"`.

type Servers = Omit<Target, "count">;
type Start = (cluster: Cluster, limits: MemoryLimits) => Promise<Servers>;

/** The memory from which a node can run state machines. */
const machinesMiB = 320;
const machineFlags = ["--machines", join(import.meta.dirname, "support/memory/document.ts")];
const namesOf = (length: number): string[] => Array.from({ length }, (_, index) => `n${index + 1}`);

const startNodes =
  (voters: number, down = 0): Start =>
  async (cluster, limits) => {
    const flags = limits.sizeMiB >= machinesMiB ? machineFlags : [];
    await cluster.form(...namesOf(voters).map((name) => ({ name, flags, ...limits.settingsOf(name) })));
    for (const node of cluster.runningNodes().slice(voters - down)) await node.kill();
    const urls = cluster.endpoints() as [string, ...string[]];
    const { httpUrl } = cluster.node("n1").info;
    return { urls, httpUrl, servers: cluster.runningNodes(), connections: 4 * limits.sizeMiB + 32 };
  };

/** A large voter sends whatever the standby asks for, and a small one holds it back too. */
const startStandby =
  (isVoterLimited: boolean): Start =>
  async (cluster, limits) => {
    await cluster.form({ name: "n1", ...(isVoterLimited && limits.settingsOf("n1")) });
    const standby = await cluster.start(
      "s1",
      ["--role", "standby", "--join", cluster.node("n1").info.grpcUrl],
      limits.settingsOf("s1"),
    );
    const servers = isVoterLimited ? [standby, cluster.node("n1")] : [standby];
    const { grpcUrl, httpUrl } = standby.info;
    return { urls: [grpcUrl], httpUrl, servers, connections: 4 * limits.sizeMiB + 32 };
  };

const startMembers =
  (down: number): Start =>
  async (cluster, limits) => {
    const plans = await Promise.all(namesOf(3).map((name) => planMember(cluster.directory, name)));
    const flags = [`--initial-cluster=${plans.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()}`];
    const servers = plans.map((plan) => cluster.adopt(spawnMember(plan, flags, limits.settingsOf(plan.name))));
    await Promise.all(servers.map((member) => member.ready()));
    for (const member of servers.splice(servers.length - down)) await member.kill();
    const urls = servers.map(({ url }) => url) as [string, ...string[]];
    return { urls, httpUrl: urls[0], servers, connections: 4 * limits.sizeMiB + 32 };
  };

const startStandalone: Start = async (cluster, limits) => {
  await cluster.form({ name: "n1" });
  const gateway = await startGateway(cluster, limits.settingsOf("gateway"));
  return { urls: [gateway.url], httpUrl: gateway.url, servers: [gateway], connections: 4 * limits.sizeMiB + 32 };
};

for (const sizeMiB of [128, 256, 512]) {
  rehearse(`3 voters of ${sizeMiB} MiB`, sizeMiB, startNodes(3), nodeApi, { ...nodeLoads, ...pausingLoads });
  rehearse(`a voter down at ${sizeMiB} MiB`, sizeMiB, startNodes(3, 1), nodeApi, nodeLoads);
  const ofNine = Object.entries(nodeLoads).filter(([name]) => /^large puts on|transactions of/.test(name));
  rehearse(`9 voters of ${sizeMiB} MiB`, sizeMiB, startNodes(9), nodeApi, {
    ...fewLargePuts,
    ...Object.fromEntries(ofNine),
  });
  const beside = Object.entries(nodeLoads).filter(([name]) =>
    /^(small puts|large puts|500)|transactions of/.test(name),
  );
  rehearse(`the most leases at ${sizeMiB} MiB`, sizeMiB, startNodes(3), nodeApi, {
    grants: grantAllLeases,
    ...Object.fromEntries(beside),
  });
}
rehearse("readers at a voter of 128 MiB", 128, startNodes(3), nodeApi, readerLoads);
rehearse("readers at a standby of 128 MiB", 128, startStandby(false), nodeApi, readerLoads);
rehearse("readers at a standby and its voter of 128 MiB", 128, startStandby(true), nodeApi, readerLoads);
rehearse("3 etcd members of 384 MiB", 384, startMembers(0), etcdApi, etcdLoads);
rehearse("an etcd member down at 384 MiB", 384, startMembers(1), etcdApi, etcdLoads);
rehearse("an etcd gateway of 256 MiB", 256, startStandalone, etcdApi, etcdLoads);

/** The loads share their servers until one fails, so a peak includes the memory that earlier loads have left. */
function rehearse(title: string, sizeMiB: number, start: Start, api: Api, loads: Readonly<Record<string, Load>>): void {
  describe(`with ${title}`, () => {
    let shared: (Servers & { readonly limits: MemoryLimits }) | undefined;
    let stack = new AsyncDisposableStack();
    const stop = async (): Promise<void> => {
      await stack.disposeAsync();
      [shared, stack] = [undefined, new AsyncDisposableStack()];
    };
    afterAll(stop);
    it.for(Object.entries(loads))("%s", async ([name, load], { onTestFailed }) => {
      onTestFailed(stop);
      if (shared === undefined) {
        const limits = stack.use(new MemoryLimits(sizeMiB));
        const cluster = stack.adopt(await createCluster({ flags: [] }), async (own) => {
          await Promise.all(own.runningNodes().map((node) => node.kill()));
          await own.close();
        });
        shared = { limits, ...(await start(cluster, limits)) };
      }
      const { limits, servers, urls } = shared;
      const counts = new Map<string, number>();
      const target = { ...shared, count: (label: string) => void counts.set(label, (counts.get(label) ?? 0) + 1) };
      const run = async (): Promise<void> => {
        await load(target).finally(() => expectRunning(servers));
        for (const url of servers.every((server) => server.running()) ? urls : [])
          await callAll(url, [api.put("after", Buffer.from(name))]).finally(() => expectRunning(servers));
      };
      await limits.check(
        () => servers,
        run,
        (peaks) => {
          const outcomes = [...counts].map(([label, count]) => `${count} ${label}`).join(", ");
          console.log(`${title}, ${name} (${limits.method}): ${peaks}; ${outcomes}`);
        },
      );
      if (!name.startsWith("refused")) expect(counts.get("ok") ?? 0, "the calls that succeeded").toBeGreaterThan(0);
    });
  });
}

async function expectRunning(servers: readonly ManagedProcess[]): Promise<void> {
  for (const server of servers.filter((one) => !one.running())) {
    const logs = server.logs().filter((line) => !/^\s*\d+: 0x/.test(line));
    expect.soft(`${formatExit(await server.exited)}${formatLastLogLines(logs.slice(-5))}`, server.name).toBe("running");
  }
}
