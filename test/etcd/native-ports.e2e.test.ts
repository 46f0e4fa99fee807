import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { QuorateError } from "@quorate/client";
import { planMember, quorate, resolveGatewayScript, spawnMember, startGateway } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withClient, withCluster } from "../cluster/support/cluster-fixture.ts";
import { enableAuth, runQuorateEtcd } from "./support/copies.ts";
import { etcdctl, startEtcd } from "./support/etcd.ts";
import { spawnQuorateEtcd } from "./support/gateways.ts";
import { endWithTest, startProcess, temporaryDirectory } from "./support/server-process.ts";

const secret = "top-secret-value";
const root = "--user=root:secret";

/** Whether a caller that asks for the keys of quorate-etcd finds the secret in a list or a backup. */
function findsSecret(url: string, token?: string): Promise<boolean> {
  const options = { endpoints: [url], token, allowEtcdKeys: true, discovery: false, timeoutMs: hangMs };
  return withClient(options, async (client) => {
    const reads = await Promise.allSettled([
      Array.fromAsync(client.list({ prefix: "etcd/" })),
      client.backup().then(async ({ entries }) => (await Array.fromAsync(entries)).flat()),
    ]);
    return reads.some((read) => {
      if (read.status === "fulfilled") return read.value.some(({ value }) => Buffer.from(value).includes(secret));
      if (read.reason instanceof QuorateError && /^(UNAUTHENTICATED|PERMISSION_DENIED)$/.test(read.reason.reason))
        return false;
      throw read.reason;
    });
  });
}

const readMemberToken = (directory: string) =>
  eventually(() => readFileSync(join(directory, "quorate-pass"), "utf8").trim());

it("R79: a migration from an etcd with authentication closes the namespace while it follows", async (context) => {
  const etcd = await startEtcd(context, ["--heartbeat-interval=20", "--election-timeout=100", "--bcrypt-cost=4"]);
  await etcdctl(context, [etcd.url]).run("put", "a", secret);
  await enableAuth(etcdctl(context, [etcd.url]));
  const member = await endWithTest(spawnMember(await planMember(temporaryDirectory(), "m1"))).ready();
  const migrate = ["migrate", `--from=${etcd.url}`, "--from-user=root:secret", `--endpoints=${member.peerUrl}`];
  const follower = spawnQuorateEtcd(migrate);
  await follower.waitFor(/following/);
  expect(await findsSecret(member.peerUrl)).toBe(false);
  expect(await findsSecret(member.peerUrl, await readMemberToken(join(member.dataDir, "node")))).toBe(true);

  await runQuorateEtcd(...migrate, "--finish");
  expect(await follower.waitForExit()).toMatchObject({ code: 0 });
  expect(await findsSecret(member.peerUrl)).toBe(false);
  await etcdctl(context, [member.url], root).run("auth", "disable");
  expect(await findsSecret(member.peerUrl)).toBe(true);
});

it("R79: a member closes its peer port before it loads a snapshot with authentication", async (context) => {
  const source = await endWithTest(spawnMember(await planMember(temporaryDirectory(), "m1"))).ready();
  const file = join(temporaryDirectory(), "snapshot");
  // The secret comes first, and the other values keep the restore running.
  await etcdctl(context, [source.url]).run("put", "a", secret);
  for (let index = 0; index < 20; index++) {
    const body = JSON.stringify({ key: btoa(`b${index}`), value: btoa("v".repeat(1_000_000)) });
    expect((await fetch(`${source.url}/v3/kv/put`, { method: "POST", body })).status).toBe(200);
  }
  await enableAuth(etcdctl(context, [source.url]));
  await etcdctl(context, [source.url], root).run("snapshot", "save", file);
  await source.stop();

  const plan = await planMember(temporaryDirectory(), "m2");
  const identity = [
    `--name=m2`,
    `--initial-cluster=m2=${plan.peerUrl}`,
    `--initial-advertise-peer-urls=${plan.peerUrl}`,
  ];
  await runQuorateEtcd("snapshot", "restore", file, `--data-dir=${plan.dataDir}`, ...identity);
  const member = endWithTest(spawnMember(plan));
  await member.waitFor(/restoring 21 keys/);
  do expect(await findsSecret(plan.peerUrl)).toBe(false);
  while (!member.output().includes("is ready"));
  expect(await findsSecret(plan.peerUrl, await readMemberToken(join(plan.dataDir, "node")))).toBe(true);
});

it("R79: a standalone gateway closes its namespace to all but its own token and the members'", async (context) => {
  await withCluster({ names: ["n1", "n2"], flags: [] }, async (cluster) => {
    const [url = ""] = cluster.endpoints("n2");
    const env = { XDG_STATE_HOME: temporaryDirectory() };
    const first = await startGateway(cluster, { env });
    const client = etcdctl(context, [first.url]);
    await client.run("put", "a", secret);
    await expect(client.run("auth", "enable")).rejects.toThrow("root user does not exist");
    expect(await findsSecret(url)).toBe(true);
    await enableAuth(client);
    expect(await findsSecret(url)).toBe(false);
    expect(await quorate(["put", "native", "1", "--endpoints", url])).toMatchObject({ code: 0 });
    expect(statSync(join(env.XDG_STATE_HOME, "quorate/etcd-token")).mode & 0o777).toBe(0o600);
    await first.restart();
    await client.run("put", "b", "1", root);

    // This is a gateway on another host.
    const elsewhere = { env: { XDG_STATE_HOME: temporaryDirectory() } };
    const refused = startProcess(
      process.execPath,
      [resolveGatewayScript(), `--endpoints=${url}`, "--listen-client-urls=http://127.0.0.1:0"],
      elsewhere,
    );
    expect((await refused.waitForExit()).code).not.toBe(0);
    expect(refused.stderr()).toContain("--token-file DATA_DIR/quorate-pass");
    const flags = [`--token-file=${join(cluster.directory, "n1/quorate-pass")}`];
    const second = await startGateway(cluster, { ...elsewhere, node: "n2", flags });
    await etcdctl(context, [second.url], root).run("auth", "disable");
    await eventually(async () => expect(await findsSecret(url)).toBe(true));
  });
});

it("R79: a gateway that cannot keep a token refuses to enable authentication", async (context) => {
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const env = { XDG_STATE_HOME: join(temporaryDirectory(), "file") };
    writeFileSync(env.XDG_STATE_HOME, "");
    const client = etcdctl(context, [(await startGateway(cluster, { env })).url]);
    await expect(enableAuth(client)).rejects.toThrow("pass --token-file");
    expect(await client.run("put", "a", "1")).toBe("OK");
  });
});
