import { rmSync } from "node:fs";
import { join } from "node:path";
import { type MemberProcess, planMember, spawnMember } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { type TestContext, expect, it } from "vitest";
import { runQuorateEtcd } from "./support/copies.ts";
import { etcdctl } from "./support/etcd.ts";
import { addMember } from "./support/member-cluster.ts";
import { endWithTest, temporaryDirectory } from "./support/server-process.ts";

const claimed = /cluster \S+ has a member at \S+, but --data-dir does not have its data/;

/** Plans a founder whose flags list only itself. `start` erases its data directory, and may stage a snapshot there. */
async function planFounder(context: TestContext) {
  const plan = await planMember(temporaryDirectory(), "m1");
  const client = etcdctl(context, [plan.url]);
  const restart = (): MemberProcess => endWithTest(spawnMember(plan));
  return {
    client,
    restart,
    start: async (snapshot?: string): Promise<MemberProcess> => {
      rmSync(plan.dataDir, { recursive: true, force: true });
      if (snapshot !== undefined) await runQuorateEtcd("snapshot", "restore", snapshot, `--data-dir=${plan.dataDir}`);
      return restart();
    },
    addPeer: async () => await (await addMember(client, await planMember(temporaryDirectory(), "m2")))().ready(),
  };
}

async function expectRefusal(member: MemberProcess): Promise<void> {
  expect((await member.waitForExit()).code).not.toBe(0);
  expect(member.stderr()).toMatch(claimed);
}

it("a wiped founder creates no cluster while a member runs, and stops when a paused one returns", async (context) => {
  const { start, restart, addPeer } = await planFounder(context);
  const first = await (await start()).ready();
  const peer = await addPeer();
  await first.kill();
  await expectRefusal(await start());

  peer.pause();
  const second = await (await start()).ready();
  peer.resume();
  await expectRefusal(second);
  peer.pause();
  await expectRefusal(restart());
});

it("a snapshot replaces its own running cluster at the same address, but is not restored again on a lost disk", async (context) => {
  const { client, start, addPeer } = await planFounder(context);
  const snapshot = join(temporaryDirectory(), "snapshot");
  const first = await (await start()).ready();
  const oldPeer = await addPeer();
  await client.run("put", "k", "v");
  await client.run("snapshot", "save", snapshot);
  await first.kill();

  const restored = await (await start(snapshot)).ready();
  await eventually(async () => expect(await client.run("get", "k")).toBe("k\nv"));
  await oldPeer.kill();
  const peer = await addPeer();
  await restored.kill();
  await expectRefusal(await start(snapshot));

  peer.pause();
  const second = await (await start(snapshot)).ready();
  peer.resume();
  await expectRefusal(second);
});
