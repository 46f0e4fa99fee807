import { join } from "node:path";
import { quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { type TestContext, describe, expect, it } from "vitest";
import { captureOutput } from "../../tools/run.ts";
import { requireProgram } from "../support/programs.ts";
import { ObservedCluster, type ObservedMember, idOf, post } from "./differential/observed-cluster.ts";
import { enableAuth, expectProtected, runQuorateEtcd } from "./support/copies.ts";
import { etcdctl } from "./support/etcd.ts";
import { temporaryDirectory } from "./support/server-process.ts";

// Both programs must meet the same expectations. Each use of `isEtcd` in a test marks a difference.

const leader = "leader self, learner false, has_leader 1, is_leader 1, is_learner 0";
const follower = "leader other, learner false, has_leader 1, is_leader 0, is_learner 0";
const learner = "leader other, learner true, has_leader 1, is_leader 0, is_learner 1";
const isolated = "leader none, learner false, has_leader 0, is_leader 0, is_learner 0, etcdserver: no leader";
const unhealthy = { code: 14, message: "etcdserver: unhealthy cluster" };
const initial = ["m1 voter", "m2 voter", "m3 voter"];
const key = btoa("k");

async function startThree(context: TestContext, isEtcd: boolean) {
  const etcd = isEtcd ? requireProgram(context, "etcd") : undefined;
  if (etcd && !(await captureOutput(etcd, ["--version"])).includes("Version: 3.5."))
    context.skip(`${etcd} is not etcd 3.5`);
  const folder = temporaryDirectory();
  expect(await quorate(["cert", "node", "--client=root", "--client=app", `--out=${folder}`])).toMatchObject({
    code: 0,
  });
  const cluster = new ObservedCluster(etcd, folder);
  const members = [await cluster.plan(), await cluster.plan(), await cluster.plan()] as const;
  await Promise.all(members.map((member) => cluster.start(member)));
  const withCertificate = ({ tlsUrl }: ObservedMember, user: string) =>
    etcdctl(
      context,
      [tlsUrl],
      `--cacert=${folder}/ca.pem`,
      `--cert=${folder}/${user}.pem`,
      `--key=${folder}/${user}.key`,
    );
  return { cluster, members, withCertificate, spare: new ObservedCluster(etcd, folder) };
}

async function listMembers(member: ObservedMember, linearizable: boolean, token?: string): Promise<unknown> {
  const { members, code } = await post(member, "cluster/member/list", { linearizable }, token);
  const rows = members?.map(
    ({ name, clientURLs, isLearner }) => `${clientURLs ? name : "unstarted"} ${isLearner ? "learner" : "voter"}`,
  );
  return rows?.toSorted() ?? { code };
}

/** etcd refuses a change until its members have been connected for 5 s, and a promotion until the learner has caught up. */
function changeMembers(member: ObservedMember, verb: string, request: object): Promise<void> {
  return eventually(async () =>
    expect((await post(member, `cluster/member/${verb}`, request)).message).toBeUndefined(),
  );
}

async function expectOnlyRoot(member: ObservedMember, root?: string, app?: string): Promise<void> {
  for (const call of ["snapshot", "hash", "hashkv", "defragment"]) {
    const replies = await Promise.all(
      [root, app, "forged.1", undefined].map((token) => post(member, `maintenance/${call}`, {}, token)),
    );
    const errors = replies.map(({ message }) => message?.replace(/^\w+: /, ""));
    expect(errors, call).toEqual([undefined, "permission denied", "invalid auth token", "user name is empty"]);
  }
}

describe.each(["etcd", "quorate-etcd"])("%s", { timeout: 4 * hangMs }, (program) => {
  const isEtcd = program === "etcd";

  it("reports a learner, replaces a dead leader, and refuses to remove a needed member", async (context) => {
    const { cluster, members } = await startThree(context, isEtcd);
    const [m4, path] = [await cluster.plan(), join(cluster.directory, "snapshot")];
    await cluster.expectStatus(leader, follower, follower);
    await changeMembers(members[0], "add", { peerURLs: [m4.peerUrl], isLearner: true });
    for (const member of members) expect(await listMembers(member, true)).toEqual([...initial, "unstarted learner"]);
    await cluster.start(m4, "existing");
    const first = (await cluster.expectStatus(leader, follower, follower, learner))!;
    const transfer = await post(first, "maintenance/transfer-leadership", { targetID: await idOf(m4) });
    expect(transfer).toMatchObject({ code: 9, message: "etcdserver: bad leader transferee" });
    expect(await etcdctl(context, [m4.url]).run("snapshot", "save", path)).toContain("Snapshot saved");
    expect(await listMembers(m4, true)).toEqual(isEtcd ? { code: 14 } : [...initial, "m4 learner"]);

    await cluster.kill(first);
    const second = (await cluster.expectStatus(leader, follower, learner))!;
    const third = members.find((member) => member !== first && member !== second)!;
    expect(await post(second, "cluster/member/remove", { ID: await idOf(third) })).toMatchObject(unhealthy);
    const cause = isEtcd ? "rejecting member remove" : `refusing to remove ${third.name}: .*${first.name}`;
    await eventually(() => expect(cluster.logOf(second)).toMatch(new RegExp(cause)));
    expect(await listMembers(third, true)).toEqual([...initial, "m4 learner"]);
    expect(await etcdctl(context, [third.url]).run("snapshot", "save", path)).toContain("Snapshot saved");

    await cluster.start(first);
    await changeMembers(second, "promote", { ID: await idOf(m4) });
    for (const member of members) expect(await listMembers(member, true)).toEqual([...initial, "m4 voter"]);
    await cluster.expectStatus(leader, follower, follower, follower);
  });

  it("gives only root a snapshot of the last member, which restores", async (context) => {
    const { cluster, members, withCertificate, spare } = await startThree(context, isEtcd);
    const last = (await cluster.expectStatus(leader, follower, follower))!;
    await enableAuth(etcdctl(context, [last.url]));
    const { token } = await post(last, "auth/authenticate", { name: "root", password: "secret" });
    cluster.token = token;
    const app = await post(last, "auth/authenticate", { name: "app", password: "word" });
    await post(last, "lease/grant", { ID: 7, TTL: 3_600 }, token);
    const { header } = await post(last, "kv/put", { key, value: btoa("kept") }, token);
    const { hash } = await post(last, "maintenance/hashkv", {}, token);
    expect(await listMembers(last, true, token)).toEqual(initial);
    for (const member of members) if (member !== last) await cluster.kill(member);

    const [root, path] = [withCertificate(last, "root"), join(cluster.directory, "snapshot")];
    expect(await root.run("endpoint", "hashkv")).toContain(`, ${hash}`);
    expect(await root.run("defrag")).toContain("Finished");
    await expect(withCertificate(last, "app").run("snapshot", "save", path)).rejects.toThrow("permission denied");
    await root.run("snapshot", "save", path);
    await expectOnlyRoot(last, token, app.token);
    await cluster.expectStatus(isolated);
    expect(await post(last, "lease/leases", {}, token)).toMatchObject({ leases: [{ ID: "7" }] });
    expect(await post(last, "kv/range", { key, serializable: true }, token)).toMatchObject({ count: "1" });
    expect(await listMembers(last, false, token)).toEqual(initial);
    const login = post(last, "auth/authenticate", { name: "root", password: "secret" });
    expect(await Promise.all([listMembers(last, true, token), login])).toMatchObject([{ code: 14 }, { code: 14 }]);
    await cluster.kill(last);

    const restored = [await spare.plan(), await spare.plan(), await spare.plan()] as const;
    for (const member of restored) {
      const args = ["snapshot", "restore", path, ...spare.identityFlags(member)];
      await (isEtcd ? root.run(...args) : runQuorateEtcd(...args));
    }
    await Promise.all(restored.map((member) => spare.start(member)));
    const read = JSON.parse(await withCertificate(restored[0], "root").run("get", "k", "-w=json"));
    expect(read.kvs).toMatchObject([{ value: btoa("kept"), mod_revision: Number(header?.revision) }]);
    // etcd would reuse the revisions of writes that the last member missed.
    expect(read.header.revision).toBeGreaterThanOrEqual(Number(header?.revision) + (isEtcd ? 0 : 1e9));
    await expectProtected(etcdctl(context, [restored[1].url]));
  });
});
