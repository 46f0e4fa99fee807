import { join } from "node:path";
import type { Client, TargetMember } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { ListLoad, prefix } from "../chaos/load/lists.ts";
import { createSeededRandom } from "../chaos/random.ts";
import { sameUrlFlags, withClient, withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { formWithAccounts } from "./support/lists/accounts.ts";

const withinMs = 540_000;

type Step = (cluster: Cluster, awaitLists: () => Promise<void>) => Promise<unknown>;

/** Lists run throughout. Each step is followed by more of them. */
const steps: Readonly<Record<string, Step>> = {
  "no fault": async () => {},
  async "a backup"(cluster) {
    const args = ["backup", "save", join(cluster.directory, "saved.backup"), "--endpoints", cluster.endpoints().join()];
    expect(await quorate(args)).toMatchObject({ code: 0 });
  },
  "a killed voter": (cluster, awaitLists) => killAndRestart(cluster, "n2", awaitLists),
  async "a replaced voter"(cluster) {
    await cluster.start("n4", ["--wait-to-join"]);
    await changeTo(cluster, { n1: "voter", n2: "voter", n4: "voter" });
    await cluster.node("n3").stop();
  },
  async "a witness"(cluster) {
    await cluster.start("w1", ["--wait-to-join", "--role", "witness"]);
    await changeTo(cluster, { n1: "voter", n2: "voter", w1: "witness" });
    await cluster.node("n4").stop();
  },
  "a failover": (cluster, awaitLists) => killAndRestart(cluster, "n2", awaitLists),
};

it.for([
  { keys: 50, lists: 30 },
  { keys: 2_500, lists: 15 },
  { keys: 100_000, lists: 3 },
])("every list of $keys busy keys shows a state that existed", async ({ keys, lists }) => {
  const rehearse = async (cluster: Cluster): Promise<void> => {
    await formWithAccounts(cluster, keys);
    const endpoints = () => cluster.runningNodes().flatMap(({ name, info }) => (name === "w1" ? [] : info.grpcUrl));
    const random = createSeededRandom(keys);
    const load = new ListLoad({ random, endpoints, keys, isFilled: true, writers: 4, transfers: 4, pauseMs: 10 });
    onTestFinished(() => load.stop());
    const awaitLists = async (): Promise<void> => {
      const count = () => load.outcomes.get("list applied") ?? 0;
      const wanted = count() + lists;
      await eventually(`${lists} lists`, () => count() >= wanted, 2 * hangMs);
    };
    for (const [name, step] of Object.entries(steps)) {
      load.outcomes.clear();
      await step(cluster, awaitLists);
      await awaitLists();
      console.log(`${keys} keys, ${name}: ${[...load.outcomes].map(([what, count]) => `${count} ${what}`).join(", ")}`);
      expect(load.problems).toEqual([]);
      const failures = [...load.outcomes.keys()].filter((what) => /^list (?!applied)/.test(what));
      // The other steps stop a node, which may be serving a list.
      const allowed = ["no fault", "a backup"].includes(name) ? [] : ["list not-applied RANGE_CHANGED"];
      expect.soft(allowed, name).toEqual(expect.arrayContaining(failures));
    }
    await load.stop();
  };
  await withEmptyCluster({ flags: [] }, rehearse, withinMs);
});

it("a list whose node is killed starts again before its first entry, and fails after it", async () => {
  const keys = 100_000;
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    await formWithAccounts(cluster, keys);
    const throughN1 = (use: (client: Client) => Promise<void>) =>
      withClient({ endpoints: cluster.endpoints("n1"), discovery: false }, use);
    await throughN1(async (client) => {
      const listed = client.listKeys({ prefix });
      await listed.next();
      await cluster.node("n1").kill();
      await expect(Array.fromAsync(listed)).rejects.toMatchObject({ reason: "RANGE_CHANGED" });
    });
    await cluster.start("n1", sameUrlFlags(cluster, "n1"));
    await throughN1(async (client) => {
      // A short timeout makes the node report its progress early.
      const onProgress = () => void cluster.node("n1").child.kill("SIGKILL");
      const listed = await Array.fromAsync(client.listKeys({ prefix, onProgress, timeoutMs: 500 }));
      expect([listed.length, cluster.node("n1").running()]).toEqual([keys, false]);
    });
  });
});

async function killAndRestart(cluster: Cluster, name: string, meanwhile: () => Promise<void>): Promise<void> {
  await cluster.node(name).kill();
  await meanwhile();
  await cluster.start(name, sameUrlFlags(cluster, name));
}

async function changeTo(cluster: Cluster, roles: Readonly<Record<string, TargetMember["role"]>>): Promise<void> {
  const members = Object.entries(roles).map(([name, role]) => ({
    name,
    role,
    peerUrl: cluster.node(name).info.grpcUrl,
  }));
  await withClient({ endpoints: [cluster.node("n1").info.grpcUrl], timeoutMs: hangMs }, (client) =>
    client.reconfigure(members),
  );
}
