import { expect, it } from "vitest";
import { hashOf } from "../../store/auth/caller.ts";
import type { ClusterView } from "../directory/local-role.ts";
import { memberNamed } from "../../testing/memory-node.test-support.ts";
import { StandbyCluster } from "../../testing/standby-cluster.test-support.ts";
import { queryRetirement, mayErase } from "./retirement.ts";
import { viewOf } from "./view.ts";

const membersOf = (names: string) => names.split("").map((name) => memberNamed(name, name));
const clusterViewOf = (epoch: number, names: string, joining = "", cluster = "c"): ClusterView => ({
  cluster,
  epoch,
  level: 7,
  members: membersOf(names),
  joining: membersOf(joining),
});
const removal = clusterViewOf(3, "bcd");

it.each<[string, boolean, Record<string, ClusterView>]>([
  ["true if a majority has adopted the removal", true, { b: removal, d: removal }],
  [
    "true if a majority of a later configuration has adopted the removal",
    true,
    { d: clusterViewOf(7, "def"), e: clusterViewOf(7, "def") },
  ],
  ["false if only one of three members has adopted the removal", false, { b: removal }],
  [
    "false if the other members are still in the joint configuration",
    false,
    { b: removal, c: clusterViewOf(2, "abc", "bcd"), d: clusterViewOf(2, "abc", "bcd") },
  ],
  ["false if the second response is from a standby", false, { b: removal, s: removal }],
  [
    "false if the second response is from another cluster",
    false,
    { b: removal, c: clusterViewOf(3, "bcd", "", "other") },
  ],
])("mayErase for a removed store returns %s", (_, expected, views) => {
  const reports = Object.entries(views).map(([store, seen]) => ({ store, view: seen }));
  expect(mayErase("a", removal, reports)).toBe(expected);
});

it("a removed member may return as a standby with its own token only if the cluster has invited it back", async () => {
  const testbed = await StandbyCluster.of(["a", "b", "c"]);
  const { directory, replica } = testbed.node("a");
  const invited = viewOf("", replica().status().configuration!).members.at(1);
  await testbed.enableAuthentication("a");
  for (const name of ["b", "c"]) {
    const { store } = testbed.node(name).replica().status();
    testbed.node(name).access.pass = `the-own-token-of-${name}`;
    await directory.register({ name, url: name, store, tokenHash: hashOf(`the-own-token-of-${name}`) }, Infinity);
  }
  await directory.invite(invited!, Number.POSITIVE_INFINITY);
  await testbed.cluster.reconfigure("a", ["a"]);
  const queryAs = async (name: string) => {
    const node = testbed.node(name);
    await testbed.cluster.waitUntil(() => node.replica().status().stage.kind === "retired");
    const { store, cluster = "", configuration } = node.replica().status();
    return await queryRetirement(
      node.relay.registration,
      { store, token: node.access.pass },
      viewOf(cluster, configuration!),
    );
  };
  expect(await queryAs("b")).toMatchObject({ isInvited: true, mayErase: true });
  expect(await queryAs("c")).toMatchObject({ isInvited: false, isRejected: true, mayErase: false });
});

it("a promoted standby that knows of a removal only from a heartbeat does not count toward erasing the store", async () => {
  const testbed = await StandbyCluster.of(["a", "b", "c"]);
  const standby = await testbed.startStandby("s", "a");
  const { store, cluster = "", configuration } = testbed.node("c").replica().status();
  const before = viewOf(cluster, configuration!);
  const promoted = { ...memberNamed("s", "s"), address: "s", store: standby.replica().status().store };
  const after = { ...before, epoch: before.epoch + 2, members: [promoted] };
  // The standby learns the view as it would from a heartbeat, which can arrive before its store adopts the
  // configuration.
  standby.role.learn(after);
  const retirement = await queryRetirement(testbed.node("c").relay.registration, { store, token: undefined }, after);
  expect(retirement.mayErase).toBe(false);
});
