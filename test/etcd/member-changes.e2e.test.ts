import { rmSync } from "node:fs";
import { join } from "node:path";
import { type MemberProcess, planMember, quorate, spawnMember } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { etcdctl } from "./support/etcd.ts";
import { fetchJson } from "./support/fetch-json.ts";
import { addMember, listMembers, memberId, removeMember, startThreeMembers } from "./support/member-cluster.ts";
import { endWithTest, temporaryDirectory } from "./support/server-process.ts";

const plan = (name: string) => planMember(temporaryDirectory(), name);
const startAlone = async () => endWithTest(spawnMember(await plan("m1"))).ready();

async function expectExit(member: MemberProcess, code: number, text = ""): Promise<void> {
  const exit = await endWithTest(member).waitForExit();
  expect({ code: exit.code, log: member.stderr() }).toEqual({ code, log: expect.stringContaining(text) });
}

async function runQuorate({ peerUrl }: MemberProcess, ...args: string[]): Promise<string> {
  const result = await quorate([...args, "--endpoints", peerUrl]);
  expect(result.code, result.stdout + result.stderr).toBe(0);
  return result.stdout;
}

async function roles(member: MemberProcess): Promise<string> {
  const rows = (await runQuorate(member, "member", "list"))
    .trim()
    .split("\n")
    .map((line) => line.split(", "));
  return rows
    .map((row) => `${row[0]} ${row[5]}`)
    .toSorted()
    .join(", ");
}

it("forms a cluster, refuses a wiped member, and replaces it under the same name and URL", async (context) => {
  const [m1, m2, m3] = await startThreeMembers();
  const client = etcdctl(context, [m2.url]);
  await client.run("put", "a", "1");
  const id = await memberId(client, m1);
  expect(await etcdctl(context, [m1.url]).run("endpoint", "status")).toContain(id);
  expect((await listMembers(client)).get(m1.peerUrl)).toEqual([id, "started", "m1", m1.peerUrl, m1.url, "false"]);
  await runQuorate(m3, "backup", "save", join(temporaryDirectory(), "backup"));

  await m1.kill();
  rmSync(m1.dataDir, { recursive: true });
  await expectExit(await m1.respawn(), 2, "etcdctl member remove");
  await expect(addMember(client, m1)).rejects.toThrow("Peer URLs already exists");
  await removeMember(client, m1);
  const existing = ["--initial-cluster-state=existing", `--initial-cluster=m1=${m1.peerUrl},m2=${m2.peerUrl}`];
  await expectExit(spawnMember(m1, existing), 2, "has no member with the peer URL");
  await expectExit(await m1.respawn(), 2, "etcdctl member add m1");

  const start = await addMember(client, m1);
  const newId = await memberId(client, m1);
  expect((await listMembers(client)).get(m1.peerUrl)).toEqual([newId, "unstarted", "", m1.peerUrl, "", "false"]);
  await start().ready();
  await expect(client.run("member", "remove", id)).rejects.toThrow("member not found");
  await m3.kill();
  expect(await etcdctl(context, [m1.url]).run("get", "a")).toBe("a\n1");
  expect(await etcdctl(context, [m1.url]).run("endpoint", "status")).toContain(newId);
});

it("removes a dead member, and a live one through itself, but not the last", async (context) => {
  const [m1, m2, m3] = await startThreeMembers();
  const client = etcdctl(context, [m1.url]);
  await m3.kill();
  await removeMember(client, m3);
  await expectExit(await m3.respawn(), 2, "no longer a member");
  await removeMember(etcdctl(context, [m2.url]), m2);
  await expectExit(m2, 0);
  await expectExit(await m2.respawn(), 2, "no longer a member");
  await expect(removeMember(client, m1)).rejects.toThrow("last member");
  expect([...(await listMembers(client)).keys()]).toEqual([m1.peerUrl]);
  expect(await client.run("put", "a", "1")).toBe("OK");
});

it("grows from one member through a learner, which keeps its ID at a new URL", async (context) => {
  const client = etcdctl(context, [(await startAlone()).url]);
  const second = await plan("m2");
  const start = await addMember(client, second, "--learner");
  const id = await memberId(client, second);
  await expect(client.run("member", "promote", id)).rejects.toThrow("in sync with leader");
  const m2 = await endWithTest(await (await start().ready()).respawn()).ready();
  expect((await listMembers(client)).get(m2.peerUrl)).toEqual([id, "started", "m2", m2.peerUrl, m2.url, "true"]);
  await client.run("member", "promote", id);
  expect(await roles(m2)).toBe("m1 voter, m2 voter");

  const third = await plan("m3");
  await (await (await addMember(client, third, "--learner"))().ready()).kill();
  const learnerId = await memberId(client, third);
  const { peerUrl } = await plan("m4");
  const m3 = await endWithTest(
    spawnMember({ ...third, peerUrl }, ["--initial-cluster", `m2=${m2.peerUrl},m3=${peerUrl}`]),
  ).ready();
  expect(await memberId(client, m3)).toBe(learnerId);
  await removeMember(client, m3);
  await expectExit(m3, 0);

  const moved = { ...second, peerUrl: m3.peerUrl };
  await expect(client.run("member", "update", id, `--peer-urls=${moved.peerUrl}`)).rejects.toThrow("restart it");
  expect((await m2.stop()).code).toBe(0);
  await endWithTest(spawnMember(moved)).ready();
  await eventually(async () => expect(await memberId(client, moved)).toBe(id));
});

it("replaces each of two members and a witness, in either order", async (context) => {
  const [m1, m2, m3] = await startThreeMembers({ witness: "m1" });
  let client = etcdctl(context, [m2.url]);
  await client.run("put", "a", "1");
  const m4 = await (await addMember(client, await plan("m4")))().ready();
  await removeMember(client, m3);
  await expectExit(m3, 0);
  await eventually(async () => expect(await roles(m2)).toBe("m1 witness, m2 voter, m4 voter"));

  await m2.kill();
  client = etcdctl(context, [m4.url]);
  await removeMember(client, m2);
  const m5 = await (await addMember(client, await plan("m5")))().ready();

  const m6 = (await addMember(client, await plan("m6")))("--witness");
  await m6.waitFor(/already has a witness/);
  await removeMember(client, m1);
  await expectExit(m1, 0);
  await (await m6.ready()).stop();
  await expectExit(spawnMember(m6), 2, "--witness");
  await endWithTest(await m6.respawn()).ready();
  await eventually(async () => expect(await roles(m5)).toBe("m4 voter, m5 voter, m6 witness"));

  client = etcdctl(context, [m5.url]);
  await removeMember(client, m4);
  await expectExit(m4, 0);
  await expectExit(await m4.respawn(), 2, "no longer a member");
  expect(await client.run("get", "a")).toBe("a\n1");
});

it("does not let a removed witness or a removed joiner in", async (context) => {
  const [m1, , m3] = await startThreeMembers({ witness: "m3" });
  const client = etcdctl(context, [m1.url]);
  await removeMember(client, m3);
  await expectExit(m3, 0);
  rmSync(m3.dataDir, { recursive: true });
  await expectExit(await m3.respawn(), 2, "etcdctl member add m3");

  // It listens on another port than it advertises, so its join cannot finish.
  const m4 = (await addMember(client, await plan("m4")))(`--listen-peer-urls=${m3.peerUrl}`);
  await m4.waitFor(/joining the cluster|cannot join the cluster yet/);
  await removeMember(client, m4);
  await expectExit(m4, 2, "no longer a member");
});

it("requires etcd's root for a change, and a token to join a cluster with native authentication", async (context) => {
  const [m1, second] = [await startAlone(), await plan("m2")];
  const [anonymous, root] = [etcdctl(context, [m1.url]), etcdctl(context, [m1.url], "--user=root:secret")];
  await anonymous.run("user", "add", "root:secret");
  await anonymous.run("auth", "enable");
  await expect(addMember(anonymous, second)).rejects.toThrow("user name is empty");
  const token = join(temporaryDirectory(), "token");
  const own = `--token-file=${join(m1.dataDir, "node/quorate-pass")}`;
  await eventually(() => runQuorate(m1, "user", "add", "root", "--role", "admin", "--out", token, own));
  await runQuorate(m1, "auth", "enable", "--token-file", token);

  const start = await addMember(root, second, "--learner");
  await expectExit(start(), 2, "--token-file");
  await start(`--token-file=${token}`).ready();
  await root.run("member", "promote", await memberId(root, second));
  await expect(removeMember(anonymous, m1)).rejects.toThrow("user name is empty");
  const other = etcdctl(context, [second.url], "--user=root:secret");
  await removeMember(other, m1);
  expect(await other.run("put", "a", "1")).toBe("OK");
});

it("moves the leader between members, but not to a witness or an unstarted member", async (context) => {
  const [m1, m2, m3] = await startThreeMembers({ witness: "m3" });
  const [client, unstarted] = [etcdctl(context, [m1.url, m2.url]), await plan("m4")];
  const [{ Status: empty }] = JSON.parse(await client.run("endpoint", "status", "-w=json"));
  expect(Math.min(empty.dbSize, empty.dbSizeInUse)).toBeGreaterThan(0);
  for (const target of [m1, m2, m1]) {
    await client.run("move-leader", await memberId(client, target));
    expect((await client.run("endpoint", "status")).match(/^[^,]+(?=.*B, true)/gm)).toEqual([target.url]);
  }
  await addMember(client, unstarted);
  for (const target of [m3, unstarted])
    await expect(client.run("move-leader", await memberId(client, target))).rejects.toThrow("bad leader transferee");
});

it("keeps serving when a new member has a used name, and disarms the alarm of a removed member", async (context) => {
  const [m1, twin] = [await startAlone(), await plan("m1")];
  const client = etcdctl(context, [m1.url]);
  const joiner = (await addMember(client, twin))();
  await joiner.waitFor(/another member is named m1/);
  await client.run("put", "a", "1");
  const alarm = { action: "ACTIVATE", alarm: "NOSPACE", memberID: String(BigInt(`0x${await memberId(client, twin)}`)) };
  await fetchJson("POST", `${m1.url}/v3/maintenance/alarm`, alarm);
  await removeMember(client, twin);
  await expectExit(joiner, 2);
  await expect(client.run("put", "a", "2")).rejects.toThrow("space exceeded");
  await client.run("alarm", "disarm");
  await endWithTest(await m1.respawn()).ready();
  expect([await client.run("alarm", "list"), await client.run("put", "a", "2")]).toEqual(["", "OK"]);
});
