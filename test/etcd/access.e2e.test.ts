import { join } from "node:path";
import { type MemberPlan, planMember, quorate, spawnMember } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { makeCertificates } from "../../packages/harness/src/certificates.ts";
import { type Etcdctl, etcdctl } from "./support/etcd.ts";
import { addMember, memberId, removeMember, startThreeMembers } from "./support/member-cluster.ts";
import { endWithTest, temporaryDirectory } from "./support/server-process.ts";

const root = "--user=root:secret";

async function enableAuthentication(client: Etcdctl): Promise<void> {
  await client.run("user", "add", "root:secret");
  await client.run("user", "grant-role", "root", "root");
  await client.run("auth", "enable");
}

async function expectRefused({ peerUrl, dataDir }: MemberPlan): Promise<void> {
  const commands = [
    ["get", "--prefix", "etcd/"],
    ["put", "a", "b"],
    ["backup", "save", `${dataDir}.backup`],
    ["user", "add", "eve", "--role", "admin"],
    ["member", "add", "eve", "--peer-urls", "http://127.0.0.1:1"],
  ];
  for (const command of commands) {
    const { code, stderr } = await quorate([...command, "--endpoints", peerUrl]);
    expect(stderr, command.join(" ")).toContain("quorate-pass");
    expect(stderr, command.join(" ")).not.toContain("token add");
    expect(code).not.toBe(0);
  }
}

it("closes the peer ports while authentication is enabled, except to a member's token and to announced members", async (context) => {
  const [m1, m2, m3] = await startThreeMembers();
  await enableAuthentication(etcdctl(context, [m1.url]));
  await expectRefused(m2);
  const token = ["--token-file", join(m2.dataDir, "node/quorate-pass"), "--endpoints", m1.peerUrl];
  const file = join(temporaryDirectory(), "saved");
  await eventually(async () => expect(await quorate(["backup", "save", file, ...token])).toMatchObject({ code: 0 }));

  const client = etcdctl(context, [m1.url], root);
  await removeMember(client, m3);
  const [voter, learner] = [await planMember(temporaryDirectory(), "m4"), await planMember(temporaryDirectory(), "m5")];
  await (await addMember(client, voter))().ready();
  await (await addMember(client, learner, "--learner"))().ready();
  await expectRefused(learner);
  await client.run("member", "promote", await memberId(client, learner));
  await etcdctl(context, [learner.url], root).run("put", "a", "b");

  await client.run("auth", "disable");
  expect(await quorate(["put", "a", "b", "--endpoints", m2.peerUrl])).toMatchObject({ code: 0 });
});

it("closes the peer ports of a new cluster with a witness if its clients need certificates", async () => {
  const { flags } = await makeCertificates(temporaryDirectory());
  const [first, , witness] = await startThreeMembers({
    witness: "m3",
    flags: ({ url }) => [...flags, `--listen-client-urls=${url.replace("http:", "https:")}`],
  });
  for (const member of [first, witness]) await expectRefused(member);
});

it("serves a non-loopback address without a CA only with authentication or --insecure", async (context) => {
  const { flags: files, client: own } = await makeCertificates(temporaryDirectory());
  const port = await freePort();
  const [plan, url] = [await planMember(temporaryDirectory(), "m1"), `https://127.0.0.1:${port}`];
  const flags = [...files.slice(0, 4), `--advertise-client-urls=${url}`];
  const start = (...more: string[]) =>
    endWithTest(spawnMember({ ...plan, url: `https://0.0.0.0:${port}` }, [...flags, ...more]));
  const refused = start();
  expect((await refused.waitForExit()).code).toBe(2);
  expect(refused.stderr()).toContain("could read and write the namespace");

  const open = await start("--insecure").ready();
  await enableAuthentication(etcdctl(context, [url], `--cacert=${own.ca}`));
  await open.stop();
  await start().ready();
  const client = etcdctl(context, [url], `--cacert=${own.ca}`, root);
  await expect(client.run("auth", "disable")).rejects.toThrow("--insecure");
  await client.run("put", "a", "b");
});

it("tells a renamed member whose directory it has, and starts under the former name", async (context) => {
  const plan = await planMember(temporaryDirectory(), "m1");
  const first = await endWithTest(spawnMember(plan)).ready();
  await etcdctl(context, [plan.url]).run("put", "a", "kept");
  await first.stop();
  const renamed = endWithTest(spawnMember({ ...plan, name: "other" }));
  expect((await renamed.waitForExit()).code).toBe(2);
  expect(renamed.stderr()).toContain("has the data of member m1, but --name is other; start it with --name m1");
  await endWithTest(spawnMember(plan)).ready();
  expect(await etcdctl(context, [plan.url]).run("get", "a")).toContain("kept");
});
