import { mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { type MemberPlan, planMember, quorate, resolveCliScript, spawnMember, startMembers } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { createTestPki } from "../../apps/node/src/net/tls/pki.test-support.ts";
import { enableAuth, expectProtected, runQuorateEtcd } from "./support/copies.ts";
import { etcdctl } from "./support/etcd.ts";
import { addMember, listMembers, removeMember, startThreeMembers } from "./support/member-cluster.ts";
import { tlsFlags } from "./support/member-failures.ts";
import { endWithTest, startProcess, temporaryDirectory } from "./support/server-process.ts";

const doctor = async (url: string, ...flags: string[]): Promise<string> =>
  (await quorate(["doctor", `--endpoints=${url}`, ...flags])).stdout;
const tokenOf = (dataDir: string): string => `--token-file=${join(dataDir, "quorate-pass")}`;

it("recovers from a lost majority as doctor and rescue advise", async (context) => {
  const directory = temporaryDirectory();
  const members = (await startMembers({ directory, members: 2 })).map(endWithTest);
  const [m1, m2] = [members.at(0)!, members.at(1)!];
  const root = etcdctl(context, [m1.url], "--user=root:secret");
  await root.run("put", "a", "1");
  await enableAuth(etcdctl(context, [m1.url]));
  await m2.kill();
  expect(await doctor(m1.peerUrl, tokenOf(join(m1.dataDir, "node")))).toContain("quorate rescue");
  await m1.kill();

  const file = join(directory, "backup");
  const rescue = async (path: string) => (await quorate(["rescue", path, "--unsafe", `--out=${file}`])).stderr;
  expect(await rescue(m1.dataDir)).toContain("DIR/node");
  expect(await rescue(join(m1.dataDir, "node"))).toContain(`quorate start --form --restore ${file}`);
  const dataDir = join(directory, "restored");
  const flags = ["--name=m1", `--data-dir=${dataDir}`, `--listen-url=${m1.peerUrl}`, `--listen-http-url=${m1.url}`];
  const node = startProcess(process.execPath, [resolveCliScript(), "start", "--form", "--restore", file, ...flags]);
  await node.waitFor(/"ready"/);
  await node.stop();
  await endWithTest(spawnMember({ ...m1, dataDir })).ready();

  expect(await doctor(m1.peerUrl, tokenOf(dataDir))).toContain("etcdctl member add");
  const added = await (await addMember(root, await planMember(temporaryDirectory(), "m2")))().ready();
  await expectProtected(etcdctl(context, [added.url]));
  expect(await root.run("get", "a")).toBe("a\n1");
});

it("leads to a lost member's replacement from doctor's advice, and from a restore of that member alone", async (context) => {
  const [m1, , m3] = await startThreeMembers();
  const [client, file] = [etcdctl(context, [m1.url]), join(temporaryDirectory(), "snapshot")];
  await client.run("snapshot", "save", file);
  await client.run("put", "a", "after the snapshot");
  await m3.kill();
  rmSync(m3.dataDir, { recursive: true });
  mkdirSync(join(m3.dataDir, "lost+found"), { recursive: true });
  await runQuorateEtcd("snapshot", "restore", file, `--data-dir=${m3.dataDir}`);
  await endWithTest(await m3.respawn()).waitFor(/error: .*etcdctl member remove.*empty --data-dir/s);

  expect(await doctor(m1.peerUrl)).toContain("--wait-to-join");
  await endWithTest(spawnMember(m3, ["--wait-to-join"])).waitFor(/error: .*etcdctl member remove/);
  await removeMember(client, m3);
  const start = await addMember(client, m3);
  await start().waitFor(/error: .*empty --data-dir/s);
  rmSync(m3.dataDir, { recursive: true });
  await start().ready();
  expect(await etcdctl(context, [m3.url]).run("get", "a")).toBe("a\nafter the snapshot");
});

it("survives two losses of its quorum with --force-new-cluster, which does not split it in between", async (context) => {
  const [m1, m2, m3] = await startThreeMembers();
  const root = etcdctl(context, [m1.url], "--user=root:secret");
  const revision = async () => Number(/"Revision" : (\d+)/.exec(await root.run("get", "a", "-w=fields"))?.[1]);
  const flags = ["--force-new-cluster", initialCluster([m1, m2, m3])];
  await root.run("put", "a", "1");
  await enableAuth(etcdctl(context, [m1.url]));
  const before = await revision();
  await Promise.all([m1, m2, m3].map((member) => member.kill()));
  let survivor = await endWithTest(spawnMember(m1, flags)).ready();
  expect(await revision()).toBeGreaterThan(before);
  expect(await root.run("get", "a")).toBe("a\n1");
  await expectProtected(etcdctl(context, [m1.url]));

  await endWithTest(spawnMember(m2, flags)).waitFor(/error: .*would split the cluster.*empty --data-dir/);
  rmSync(m2.dataDir, { recursive: true });
  let added = await (await addMember(root, m2))("--force-new-cluster").ready();
  await Promise.all([survivor.kill(), added.kill()]);
  [survivor, added] = [endWithTest(await survivor.respawn()), endWithTest(await added.respawn())];
  await Promise.all([survivor.ready(), added.ready()]);
  await etcdctl(context, [m2.url], "--user=root:secret").run("put", "b", "2");
  expect(await root.run("get", "b")).toBe("b\n2");

  await Promise.all([survivor.kill(), added.kill()]);
  const marker = join(m1.dataDir, "force-new-cluster.done");
  expect(String(survivor.logs())).toContain(`delete ${marker}`);
  rmSync(marker);
  await endWithTest(await survivor.respawn()).ready();
  expect(await root.run("get", "b")).toBe("b\n2");
  expect([...(await listMembers(root)).keys()]).toEqual([m1.peerUrl]);
});

it.for([
  { witness: "none", isSuspended: false },
  { witness: "m3", isSuspended: false },
  { witness: "m3", isSuspended: true },
])(
  "finds all members at new addresses through --initial-cluster (witness: $witness, suspended: $isSuspended)",
  async ({ witness, isSuspended }, context) => {
    const members = await startThreeMembers({ witness });
    await etcdctl(context, [members[0].url]).run("put", "a", "1");
    const plans = await Promise.all(members.map(({ dataDir, name }) => planMember(dirname(dataDir), name)));
    if (isSuspended) await members[0].kill().then(() => members[1].waitFor(/voter m1 is suspended/));
    await Promise.all(members.map((member) => member.kill()));
    const moved = plans.map((plan) =>
      endWithTest(spawnMember(plan, [initialCluster(plans), `--witness=${plan.name === witness}`])),
    );
    await Promise.all(moved.map((member) => member.ready()));
    await Promise.all(moved.map((member) => member.waitFor(/updated the peer URL/)));
    const client = etcdctl(context, [moved.at(1)!.url]);
    expect(await client.run("get", "a")).toBe("a\n1");
    const urls = new Set(plans.map(({ peerUrl }) => peerUrl));
    await eventually(async () => expect(new Set((await listMembers(client)).keys())).toEqual(urls));
  },
);

it("finds all members at new addresses if only the active voter has --initial-cluster, with TLS and authentication", async (context) => {
  const { issue } = createTestPki();
  const ca = await issue("ca", { subject: "CN=ca", isCa: true });
  const own = await issue("member", { subject: "CN=member", issuer: ca });
  const files = [`cert-file=${own.certFile}`, `key-file=${own.keyFile}`, `trusted-ca-file=${ca.certFile}`];
  const tls = files.flatMap((flag) => [`--${flag}`, `--peer-${flag}`]);
  const members = await startThreeMembers({ witness: "m3", scheme: "https", flags: tls });
  await enableAuth(etcdctl(context, [members[0].url], ...tlsFlags(ca, own)));
  const plans = await Promise.all(members.map(({ dataDir, name }) => planMember(dirname(dataDir), name, "https")));
  await members[0].kill().then(() => members[1].waitFor(/voter m1 is suspended/));
  await Promise.all(members.map((member) => member.kill()));
  const move = (at: number, ...flags: string[]) => endWithTest(spawnMember(plans.at(at)!, [...tls, ...flags]));
  // Without the list, these two cannot ask the voter for a change.
  const others = [move(0), move(2, "--witness=true")];
  await Promise.all(others.map((member) => member.waitFor(/cannot update the peer URL/)));
  const moved = [move(1, initialCluster(plans)), ...others];
  await Promise.all(moved.map((member) => member.waitFor(/updated the peer URL/)));
  const urls = new Set(plans.map(({ peerUrl }) => peerUrl));
  const client = etcdctl(context, [moved.at(0)!.url], ...tlsFlags(ca, own), "--user=root:secret");
  await eventually(async () => expect(new Set((await listMembers(client)).keys())).toEqual(urls));
});

function initialCluster(plans: readonly MemberPlan[]): string {
  return `--initial-cluster=${plans.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()}`;
}
