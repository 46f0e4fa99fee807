import { randomBytes } from "node:crypto";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "@quorate/client";
import { type Cluster, createMemoryProbe, planMember, quorate, readDirectoryMiB } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { connectTo } from "../etcd/support/connection.ts";
import { etcdctl } from "../etcd/support/etcd.ts";
import { addMember, removeMember, startThreeMembers } from "../etcd/support/member-cluster.ts";
import { temporaryDirectory } from "../etcd/support/server-process.ts";

const minutes = Number(process.env["CHURN_MINUTES"] ?? 30);
const timeout = (3 * minutes + 10) * 60_000;
const liveKeys = 2_000;
const keysPerSecond = 50;
const valueBytes = 2_000;
const minutesPerChange = 3;
const probe = createMemoryProbe(512);

/** A cluster whose live data stays constant, and the member that is measured. */
interface Subject {
  readonly pid: number | undefined;
  readonly directory: string;
  /** Creates one key and deletes the oldest. */
  replaceKey(created: string, deleted: string): Promise<void>;
  /** Uses the other features once. */
  useFeatures(id: string): Promise<void>;
  /** Adds a member and removes it again. */
  change(name: string): Promise<void>;
}

it("a node's heap, descriptors and disk level off under churn", { timeout }, () => {
  const options = { names: ["n1", "n2", "n3"], flags: ["--allow-deploy"], env: probe.env };
  return withCluster(options, churnNatively, timeout);
});

it("an etcd member's heap, descriptors and disk level off under churn", { timeout }, async (context) => {
  const [{ pid, dataDir, url }] = await startThreeMembers({ env: probe.env });
  const [connection, admin] = [connectTo(url), etcdctl(context, [url])];
  await expectLevel({
    pid,
    directory: dataDir,
    async replaceKey(created, deleted) {
      await connection.call("put", { key: Buffer.from(created), value: randomBytes(valueBytes) });
      await connection.call("deleteRange", { key: Buffer.from(deleted) });
    },
    async useFeatures(id) {
      const { header } = await connection.call("put", { key: Buffer.from("latest"), value: Buffer.from(id) });
      await connection.call("compact", { revision: header?.revision });
      await admin.run("lock", id, "true");
    },
    async change(name) {
      const plan = await planMember(temporaryDirectory(), name);
      const member = await (await addMember(admin, plan))().ready();
      await removeMember(admin, plan);
      await member.kill();
    },
  });
});

async function churnNatively(cluster: Cluster): Promise<void> {
  const client = connect({ endpoints: cluster.endpoints().slice(0, 1), discovery: false, timeoutMs: hangMs });
  onTestFinished(() => client.close());
  await deploy(cluster, "first");
  await using _ = client.work("job", { run: async () => null });
  await expectLevel({
    pid: cluster.node("n1").pid,
    directory: join(cluster.directory, "n1"),
    async replaceKey(created, deleted) {
      await client.put(created, randomBytes(valueBytes));
      await client.delete(deleted);
    },
    useFeatures: (id) => useNativeFeatures(client, id),
    async change(name) {
      const node = await cluster.start(name, ["--standby"]);
      await client.addMember(name, node.info.grpcUrl);
      await client.removeMember(name);
      await node.kill();
      await deploy(cluster, name);
    },
  });
}

async function useNativeFeatures(client: Client, id: string): Promise<void> {
  await using _ = await client.lock(id);
  await client.put(`expiring/${id}`, id, { ttlMs: 5_000, idempotencyKey: id });
  const job = client.machine("job", id);
  await job.execute("start");
  await job.waitFor((state) => state === "done");
  await job.delete();
}

/** `label` makes the code differ from that of the other deployments. */
async function deploy(cluster: Cluster, label: string): Promise<void> {
  const file = join(cluster.directory, "job.mjs");
  writeFileSync(
    file,
    `import { defineMachine } from "@quorate/machine";
    export default defineMachine({ name: "job", initial: "new", transitions: {
      start: { apply: () => ({ state: "${label}", alarms: { wake: { afterMs: 100, transition: "wake" } } }) },
      wake: { apply: (state) => ({ state, effects: { run: { type: "run", onDone: "finish" } } }) },
      finish: { apply: () => ({ state: "done" }) },
    } });`,
  );
  const result = await quorate(["machines", "deploy", file, "--endpoints", cluster.node("n1").info.grpcUrl]);
  expect(result).toMatchObject({ code: 0 });
}

async function churnForMinute(subject: Subject, minute: number): Promise<void> {
  const keyOf = (index: number): string => `queue/${String(index).padStart(9, "0")}`;
  for (let second = 60 * minute; second < 60 * (minute + 1); second++) {
    const indexes = Array.from({ length: keysPerSecond }, (_, offset) => second * keysPerSecond + offset);
    await Promise.all([
      // A fixed rate gives every minute the same work.
      sleep(1_000),
      subject.useFeatures(`second-${second}`),
      ...indexes.map((index) => subject.replaceKey(keyOf(index + liveKeys), keyOf(index))),
    ]);
  }
}

async function expectLevel(subject: Subject): Promise<void> {
  const { pid = 0, directory } = subject;
  const samples = [];
  for (let minute = 0; minute < minutes; minute++) {
    const changes = minute % minutesPerChange === 0 ? [subject.change(`extra${minute}`)] : [];
    await Promise.all([churnForMinute(subject, minute), ...changes]);
    samples.push({
      heapMiB: Math.round(await probe.readHeapMiB(pid)),
      descriptors: readdirSync(`/proc/${pid}/fd`).length,
      diskMiB: Math.round(readDirectoryMiB(directory)),
    });
  }
  console.table(samples);
  // Compaction makes each series a sawtooth, so compare the peaks.
  for (const name of ["heapMiB", "descriptors", "diskMiB"] as const) {
    const series = samples.map((sample) => sample[name]);
    expect.soft(Math.max(...series), name).toBeLessThan(1.15 * Math.max(...series.slice(0, series.length / 2)));
  }
}
