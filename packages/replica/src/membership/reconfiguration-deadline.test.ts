import type { Progress } from "@quorate/membership";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type TestNode, reconfigure, toTargets, testLimits } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

const seed = Number(process.env["SEED"]);
console.info(`change deadline tests: SEED=${seed}`);

let cluster: VirtualCluster;
let a: TestNode;
let b: TestNode;
let c: TestNode;
let d: TestNode;

/**
 * Starts three members and a fourth node. Scans are dropped, so a change that adds the fourth stays joint for a long
 * time.
 */
beforeEach(async () => {
  const limits = { change: { ...testLimits.change, reachMs: 50_000 } };
  cluster = await startVirtualCluster(["a", "b", "c"], seed, { limits });
  [a, b, c] = cluster.nodes as [TestNode, TestNode, TestNode];
  d = await cluster.add("d");
  await cluster.put(a, "k", "v");
  cluster.network.filter(({ messages }) =>
    messages.some((each) => each.kind === "question" && each.body.kind === "scan") ? "drop" : "deliver",
  );
});
afterEach(() => cluster.close());

const unknown = {
  reason: "OUTCOME_UNKNOWN",
  outcome: "unknown",
  message: expect.stringContaining("continues in the background"),
};
const isJoint = () => a.replica.status().configuration?.kind === "joint";
const addMemberRequest = () => ({
  target: toTargets([a, b, c, d]),
  replace: [],
  expectedEpoch: undefined,
  dryRun: false,
});
/** Commits a change to four members, whose coordinator then waits for d (R11) because d never receives epoch 5. */
async function commitWithoutNotifyingD(): Promise<{ readonly end: Promise<void> }> {
  cluster.network.filter(({ messages }, _, to) => {
    const links = messages.flatMap((each) =>
      each.kind === "question" && each.body.kind === "adopt" ? each.body.links : [],
    );
    return to === d.address && links.some(({ configuration }) => configuration.epoch >= 5) ? "drop" : "deliver";
  });
  const end = reconfigure(a, [a, b, c, d]);
  await cluster.until("the change is committed", () => a.replica.status().configuration?.epoch === 5);
  return { end };
}

describe("membership request deadlines", () => {
  it("a change that is still running fails with OUTCOME_UNKNOWN and continues in the background", async () => {
    const change = a.replica.reconfigure(addMemberRequest(), () => {}, cluster.now() + 5_000);
    await expect(change).rejects.toMatchObject(unknown);
    expect(isJoint()).toBe(true);
    expect(a.replica.status().progress).toMatchObject({ phase: "CATCH_UP" });
    await expect(reconfigure(a, [a, b])).rejects.toMatchObject({ reason: "RECONFIG_IN_PROGRESS" });
    cluster.network.filter(undefined);
    await cluster.until("the change is committed", () => !isJoint());
    await cluster.until("the newcomer votes", () => d.replica.status().stage.kind === "member");
    expect(await cluster.get(d, "k")).toBe("v");
  });

  it("an abort that has no quorum fails with OUTCOME_UNKNOWN and continues in the background", async () => {
    const change = a.replica
      .reconfigure(addMemberRequest(), () => {}, cluster.now() + 30_000)
      .catch((error: unknown) => error);
    await cluster.until("the change is joint", isJoint);
    for (const node of [b, c]) node.crash();
    await expect(a.replica.abort(cluster.now() + 5_000)).rejects.toMatchObject(unknown);
    expect(isJoint()).toBe(true);
    for (const node of [b, c]) await node.restart();
    expect(await change).toMatchObject({ reason: "RECONFIG_ABORTED" });
    expect(a.replica.status().configuration).toMatchObject({ kind: "stable", members: [{}, {}, {}] });
    await expect(a.replica.abort(cluster.now() + 5_000)).rejects.toMatchObject({
      reason: "EPOCH_MISMATCH",
      outcome: "not-applied",
      message: "no membership change is in progress at epoch 5",
    });
  });

  it("a change that times out while queued behind another one is never started", async () => {
    const { end: first } = await commitWithoutNotifyingD();
    const second = a.replica.reconfigure(
      { ...addMemberRequest(), target: toTargets([a, b]) },
      () => {},
      cluster.now() + 1,
    );
    await expect(second).rejects.toMatchObject({ reason: "RECONFIG_IN_PROGRESS", outcome: "not-applied" });
    await first;
    const later = cluster.now() + 5_000;
    await cluster.until("it would have begun", () => cluster.now() > later);
    expect(a.replica.status().configuration).toMatchObject({ kind: "stable", epoch: 5 });
  });

  it("a change whose deadline has already passed is not started", async () => {
    const reports: Progress[] = [];
    const change = a.replica.reconfigure(addMemberRequest(), (progress) => reports.push(progress), cluster.now() - 1);
    await expect(change).rejects.toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
    const later = cluster.now() + 5_000;
    await cluster.until("it would have begun", () => cluster.now() > later);
    expect(reports).toEqual([]);
    expect(a.replica.status().configuration).toMatchObject({ kind: "stable", epoch: 3 });
  });

  it("an abort whose deadline has already passed is not started", async () => {
    const change = a.replica.reconfigure(addMemberRequest(), () => {}, cluster.now() + 30_000);
    await cluster.until("the change is joint", isJoint);
    const abort = a.replica.abort(cluster.now());
    await expect(abort).rejects.toMatchObject({ reason: "NO_QUORUM", outcome: "not-applied" });
    cluster.network.filter(undefined);
    expect((await change).configuration).toMatchObject({ kind: "stable", members: [{}, {}, {}, {}] });
  });

  it("a dry run that times out is reported as not applied", async () => {
    d.crash();
    const dryRun = a.replica.reconfigure({ ...addMemberRequest(), dryRun: true }, () => {}, cluster.now() + 300);
    await expect(dryRun).rejects.toMatchObject({
      reason: "NO_QUORUM",
      outcome: "not-applied",
      message: expect.not.stringContaining("goes on"),
    });
  });
});

describe("aborting a membership change", () => {
  it("resolves with the restored stable configuration when requested on a joining member", async () => {
    const change = a.replica
      .reconfigure(addMemberRequest(), () => {}, cluster.now() + 30_000)
      .catch((error: unknown) => error);
    await cluster.until("the newcomer is joint", () => d.replica.status().configuration?.kind === "joint");
    const { configuration } = await d.replica.abort(cluster.now() + 20_000);
    expect(configuration).toMatchObject({ kind: "stable", epoch: 5, members: [{}, {}, {}] });
    expect(await change).toMatchObject({ reason: "RECONFIG_ABORTED", outcome: "not-applied" });
  });

  it("resolves with the current configuration if the change is not joint yet", async () => {
    d.crash();
    const change = a.replica
      .reconfigure(addMemberRequest(), () => {}, cluster.now() + 30_000)
      .catch((error: unknown) => error);
    await cluster.until("the change is under way", () => a.replica.status().progress?.phase === "PROBING");
    const { configuration } = await a.replica.abort(cluster.now() + 20_000);
    expect(configuration).toMatchObject({ kind: "stable", epoch: 3, members: [{}, {}, {}] });
    expect(await change).toMatchObject({ reason: "RECONFIG_ABORTED", outcome: "not-applied" });
  });

  it("is rejected after the commit, with an error that names the current members", async () => {
    const { end } = await commitWithoutNotifyingD();
    await expect(a.replica.abort(cluster.now() + 20_000)).rejects.toMatchObject({
      reason: "EPOCH_MISMATCH",
      outcome: "not-applied",
      message: "too late to abort: the membership change was committed, and the members are a, b, c, d as of epoch 5",
      metadata: { epoch: "5", members: "a,b,c,d" },
    });
    await end;
    expect(a.replica.status().configuration).toMatchObject({ kind: "stable", epoch: 5 });
  });
});
