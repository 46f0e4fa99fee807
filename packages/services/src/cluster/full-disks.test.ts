import type { NodeId } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import { VirtualCluster } from "../testing/virtual-cluster.test-support.ts";
import { checkFullyHealthy } from "./health/checks.ts";
import { checkReady } from "./health/readiness.ts";
import { buildNodeStatus } from "./status.ts";

/** Starts the voters, a witness if `w` is listed, and standbys, with autopilot on. */
async function setUp(members: readonly string[], standbys: readonly string[] = []): Promise<VirtualCluster> {
  const cluster = await VirtualCluster.of(members.filter((name) => name !== "w") as [string, ...string[]]);
  if (members.includes("w")) {
    await cluster.start("w");
    const target = members.map((name) => ({
      node: name as NodeId,
      address: name,
      ...(name === "w" && { role: "witness" as const }),
    }));
    await cluster.reconfigure("n1", members, { target });
  }
  for (const name of standbys) {
    await cluster.start(name);
    const { store } = cluster.node(name).replica().status();
    await cluster.node("n1").directory.register({ name, url: name, store }, Infinity);
  }
  await cluster.node("n1").autopilot.configure({ kind: "set", replaceAfterMs: 1_000 }, Infinity);
  return cluster;
}

async function collectHealthReports(cluster: VirtualCluster) {
  const node = cluster.node("n1");
  const { state, reason, explanation } = await node.autopilot.status(Infinity);
  const health = await checkFullyHealthy(node, Infinity).then(
    () => "healthy",
    (error: Error) => error.message,
  );
  return { tolerated: buildNodeStatus(node).failuresTolerated, health, autopilot: `${state} ${reason}`, explanation };
}

describe("a member with a full disk", () => {
  it.each([
    ["the witness", "w", ["n1", "n2", "w"]],
    ["a suspended voter", "n2", ["n1", "n2", "w"]],
    ["one of three voters", "n2", ["n1", "n2", "n3"]],
    ["the reporting voter", "n1", ["n1", "n2", "n3"]],
  ])(
    "counts as failed in status, health check and autopilot until space is freed, if it is %s",
    async (_, name, members) => {
      const cluster = await setUp(members, ["s"]);
      cluster.host(name).room = "low";
      await cluster.sleep(3_000);
      const cause = expect.stringContaining(`the disk of ${name} is full; free space there`);
      expect(await collectHealthReports(cluster)).toEqual({
        tolerated: 0,
        health: cause,
        autopilot: "blocked disk-full",
        explanation: cause,
      });
      await checkReady(cluster.node("n1"), Infinity);
      cluster.host(name).room = "ample";
      await cluster.waitUntil(async () => (await collectHealthReports(cluster)).autopilot === "idle healthy");
      expect(await collectHealthReports(cluster)).toMatchObject({ tolerated: 1, health: "healthy" });
    },
  );

  it("catches up once it has space, if its disk was already full when it started", async () => {
    const cluster = await VirtualCluster.of(["n1", "n2", "n3"]);
    await cluster.stop("n3");
    cluster.host("n3").room = "low";
    await cluster.start("n3");
    const isBehind = () => {
      const { standings } = cluster.node("n3").replica().status();
      return standings.find(({ node }) => node === "n3")?.isBehind;
    };
    // Meanwhile, the background pass compares the store with both other members.
    await cluster.sleep(20_000);
    expect(isBehind()).toBe(true);
    cluster.host("n3").room = "ample";
    await cluster.waitUntil(() => isBehind() === false);
  });

  it("leaves a cluster of five voters healthy and able to tolerate one more failure", async () => {
    const cluster = await setUp(["n1", "n2", "n3", "n4", "n5"]);
    // Without autopilot's probes, only ordinary peer traffic reports that the disk is full.
    await cluster.node("n1").autopilot.configure({ kind: "disable" }, Infinity);
    await cluster.sleep(2_000);
    for (const [room, tolerated] of [
      ["low", 1],
      ["ample", 2],
    ] as const) {
      cluster.host("n5").room = room;
      await cluster.sleep(3_000);
      expect(await collectHealthReports(cluster)).toMatchObject({ tolerated, health: "healthy" });
    }
  });

  it("can be replaced although all other disks are full too", async () => {
    const cluster = await setUp(["n1", "n2", "n3"], ["s"]);
    for (const name of ["n1", "n2", "n3"]) cluster.host(name).room = "low";
    await cluster.reconfigure("n1", ["n1", "n2", "s"]);
    expect(buildNodeStatus(cluster.node("s")).role).toBe("voter");
  });

  it("prevents the removal of a healthy voter, but can itself be replaced", async () => {
    const cluster = await setUp(["n1", "n2", "n3"], ["s"]);
    cluster.host("n3").room = "low";
    await expect(cluster.reconfigure("n1", ["n1", "n3"])).rejects.toMatchObject({
      reason: "UNSAFE_RECONFIG",
      message: expect.stringContaining("the disk of n3 at n3 is full"),
    });
    await cluster.reconfigure("n1", ["n1", "n2", "s"]);
    await cluster.waitUntil(async () => (await collectHealthReports(cluster)).autopilot === "idle healthy");
  });
});

describe("a standby with a full disk", () => {
  it("is rejected before a membership change starts", async () => {
    const cluster = await setUp(["n1"], ["s"]);
    cluster.host("s").room = "low";
    await expect(cluster.reconfigure("n1", ["n1", "s"])).rejects.toThrow("the disk of s at s is full");
    expect(buildNodeStatus(cluster.node("n1")).epoch).toBe(1);
  });

  it("is not promoted by autopilot", async () => {
    const cluster = await setUp(["n1", "n2", "n3"], ["s1", "s2"]);
    cluster.host("s1").room = "low";
    await cluster.stop("n3");
    await cluster.waitUntil(() => cluster.node("s2").role.current === "voter");
    const { history, nodes } = await cluster.node("n1").autopilot.status(Infinity);
    expect(history.map(({ action }) => action.add)).toEqual(["s2"]);
    expect(nodes.at(-1)).toMatchObject({ name: "s1", note: "its disk is full" });
  });
});
