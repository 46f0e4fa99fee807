import { planMember, spawnMember, startGateway } from "@quorate/harness";
import { expect, it, type TestContext } from "vitest";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { enableAuth, runQuorateEtcd } from "./support/copies.ts";
import { etcdctl, startEtcd } from "./support/etcd.ts";
import { endWithTest, temporaryDirectory } from "./support/server-process.ts";

const fastEtcd = ["--heartbeat-interval=20", "--election-timeout=100", "--bcrypt-cost=4"];
const startMember = async () => endWithTest(spawnMember(await planMember(temporaryDirectory(), "m1"))).ready();

/** Fills and secures a source, and returns the flags for copying from it. */
async function prepare(context: TestContext, { url }: { readonly url: string }): Promise<string[]> {
  await etcdctl(context, [url]).run("put", "a", "1");
  await enableAuth(etcdctl(context, [url]));
  return [`--from=${url}`, "--from-user=root:secret"];
}

it("migrate enables authentication on members, unless it has --skip-auth", async (context) => {
  const migrate = ["migrate", "--finish", ...(await prepare(context, await startEtcd(context, fastEtcd)))];
  const [secured, open] = await Promise.all([startMember(), startMember()]);
  await runQuorateEtcd(...migrate, `--endpoints=${secured.peerUrl}`);
  await expect(etcdctl(context, [secured.url]).run("get", "a")).rejects.toThrow("user name is empty");
  expect(await runQuorateEtcd(...migrate, `--endpoints=${open.peerUrl}`, "--skip-auth")).toContain("are not copied");
  const client = etcdctl(context, [open.url]);
  expect([await client.run("get", "a"), await client.run("user", "list")]).toEqual(["a\n1", ""]);
});

it("migrate enables authentication on standalone gateways, unless it has --skip-auth", async (context) => {
  const source = await prepare(context, await startEtcd(context, fastEtcd));
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const migrate = async (name: string, ...flags: string[]) => {
      const target = [`--endpoints=${cluster.endpoints().join()}`, `--namespace=${name}`];
      await runQuorateEtcd("migrate", "--finish", ...source, ...target, ...flags);
      return etcdctl(context, [(await startGateway(cluster, { flags: [`--namespace=${name}`] })).url]);
    };
    const secured = await migrate("secured");
    await expect(secured.run("get", "a")).rejects.toThrow("user name is empty");
    expect(await secured.run("get", "a", "--user=root:secret")).toBe("a\n1");
    expect(await (await migrate("open", "--skip-auth")).run("get", "a")).toBe("a\n1");
  });
});

it("copy-back refuses an etcd whose revisions would go back, and leaves the source writable", async (context) => {
  const [member, etcd] = [await startMember(), await startEtcd(context, fastEtcd)];
  const [source, target] = [etcdctl(context, [member.url]), etcdctl(context, [etcd.url])];
  const copyBack = ["copy-back", `--from=${member.url}`, `--to=${etcd.url}`];
  await source.run("put", "a", "1");
  for (const flags of [[], ["--dry-run"]])
    await expect(runQuorateEtcd(...copyBack, ...flags)).rejects.toThrow(/go back from 2 to 1.*--allow-revision-reset/);
  await source.run("put", "a", "2");
  for (const command of [
    ["put", "x", "1"],
    ["del", "x"],
  ])
    await target.run(...command);
  await runQuorateEtcd(...copyBack);
  expect(JSON.parse(await target.run("get", "a", "-w=json")).kvs[0].mod_revision).toBeGreaterThan(3);
});

it("copy-back honors --to-user, --dry-run and --skip-auth", async (context) => {
  const member = await startMember();
  const copyBack = ["copy-back", "--allow-revision-reset", ...(await prepare(context, member))];
  const [secured, open] = [await startEtcd(context, fastEtcd), await startEtcd(context, fastEtcd)];
  const target = etcdctl(context, [secured.url], "--user=root:own");
  await target.run("user", "add", "root:own");
  await target.run("auth", "enable");
  for (const flags of [[], ["--skip-auth"], ["--to-user=root:wrong"]])
    await expect(runQuorateEtcd(...copyBack, `--to=${secured.url}`, ...flags)).rejects.toThrow("--to-user");

  const toSecured = [...copyBack, `--to=${secured.url}`, "--to-user=root:own"];
  await runQuorateEtcd(...toSecured, "--dry-run");
  expect(JSON.parse(await target.run("get", "a", "-w=json")).header.revision).toBe(1);
  expect(await target.run("user", "list")).toBe("root");
  await etcdctl(context, [member.url]).run("put", "a", "2", "--user=root:secret");
  await runQuorateEtcd(...toSecured);
  expect([await target.run("get", "a"), await target.run("user", "list")]).toEqual(["a\n2", "app\nother\nroot"]);

  await runQuorateEtcd(...copyBack, `--to=${open.url}`, "--skip-auth");
  const client = etcdctl(context, [open.url]);
  expect([await client.run("get", "a"), await client.run("user", "list")]).toEqual(["a\n2", ""]);
});
