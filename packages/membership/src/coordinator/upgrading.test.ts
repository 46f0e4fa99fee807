import { describe, expect, it } from "vitest";
import { type ConfigurationId, enterJoint, leaveJoint, levelOf, withLevel } from "../configuration.ts";
import { newestLevel } from "../level.ts";
import { Scenario } from "./scenario.test-support.ts";
import { FakeCluster, ballot, member, members, createStableEntry } from "./fake-cluster.test-support.ts";

const upgrade = { upgrade: true };

function createCluster(present = "1 2 3"): FakeCluster {
  return new FakeCluster(createStableEntry(present), [], [], 1);
}

function clusterLevelOf({ register }: FakeCluster): number {
  return levelOf(register.configuration);
}

function recordedLevelsOf({ stores }: FakeCluster): readonly number[] {
  return [...stores.values()].map(({ noted }) => noted);
}

describe("format level upgrade (R26)", () => {
  it("commits an epoch with the same members once all of them support and have recorded the level", async () => {
    const cluster = createCluster();
    const prose =
      "All builds know the newest formats. Every store notes their level before the epoch is decided that uses it.";
    const script = new Scenario(cluster, "Upgrade", prose).begin("1 2 3", upgrade).run();
    expect(script.result).toMatchObject({ kind: "done", link: cluster.register });
    expect(cluster.register.configuration).toMatchObject({ kind: "stable", epoch: 8, members: members("1 2 3") });
    expect([clusterLevelOf(cluster), ...recordedLevelsOf(cluster)]).toEqual([
      newestLevel,
      newestLevel,
      newestLevel,
      newestLevel,
    ]);
    await expect(script.text()).toMatchFileSnapshot("../../scenarios/upgrade.txt");
  });

  it("changes nothing if a member is down or outdated, and names those members", () => {
    const cluster = createCluster();
    cluster.store("2").isUp = false;
    cluster.store("3").level = 1;
    const script = new Scenario(cluster, "", "").begin("1 2 3", upgrade).run().advanceTime(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "MEMBER_OUTDATED" } });
    expect(script.text()).toContain("n3 at http://n3 runs a release that supports format levels up to 1");
    expect(script.text()).toContain("n2 at http://n2 does not answer (connection refused)");
    expect([clusterLevelOf(cluster), ...recordedLevelsOf(cluster)]).toEqual([1, 1, 1, 1]);
  });

  it("is not proposed until every member has recorded the level", () => {
    const cluster = createCluster();
    const script = new Scenario(cluster, "", "").begin("1 2 3", upgrade).run("upgrade-note");
    cluster.store("3").isUp = false;
    script.run().advanceTime(11_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "MEMBER_UNREACHABLE" } });
    expect(script.text()).toContain(`n3 at http://n3 did not record format level ${newestLevel} in time`);
    expect([clusterLevelOf(cluster), ...recordedLevelsOf(cluster)]).toEqual([1, newestLevel, newestLevel, 1]);
    cluster.store("3").isUp = true;
    expect(new Scenario(cluster, "", "").begin("1 2 3", upgrade).run().result?.kind).toBe("done");
    expect(clusterLevelOf(cluster)).toBe(newestLevel);
  });

  it.each(["upgrade-ask", "upgrade-note", "upgrade-decide"])(
    "succeeds on retry after a coordinator crashed at %s",
    (step) => {
      const cluster = createCluster();
      new Scenario(cluster, "", "").begin("1 2 3", upgrade).run(step);
      const script = new Scenario(cluster, "", "").begin("1 2 3", upgrade).run();
      expect(script.result?.kind).toBe("done");
      expect(cluster.register.configuration).toMatchObject({ epoch: 8, level: newestLevel });
    },
  );

  it("adopts the same upgrade if another coordinator committed it first", () => {
    const cluster = createCluster();
    const script = new Scenario(cluster, "", "").begin("1 2 3", upgrade).run("upgrade-note");
    const configuration = withLevel(cluster.register.configuration, newestLevel, "other" as ConfigurationId);
    cluster.register = { configuration, ballot: ballot(7, 1) };
    script.send({ kind: "decided", link: cluster.register }).run();
    expect(script.result).toEqual({ kind: "done", link: cluster.register });
  });

  it("succeeds if a member stops responding after the commit, and names that member", () => {
    const cluster = createCluster();
    const script = new Scenario(cluster, "", "").begin("1 2 3", upgrade).run("upgrade-adopt");
    cluster.store("3").isUp = false;
    script.run().advanceTime(3_000);
    expect(script.result?.kind).toBe("done");
    expect(script.state.stage).toMatchObject({ progress: { phase: "DONE", epoch: 8, silent: ["n3"] } });
  });

  it("leaves the level unchanged after a dry run, an early abort, or a request that also changes members", () => {
    const cluster = createCluster();
    expect(new Scenario(cluster, "", "").begin("1 2 3", { ...upgrade, dryRun: true }).run().result?.kind).toBe("done");
    expect(recordedLevelsOf(cluster)).toEqual([1, 1, 1]);
    const aborted = new Scenario(cluster, "", "").begin("1 2 3", upgrade).run("upgrade-note").send({ kind: "abort" });
    expect(aborted.result).toMatchObject({ kind: "aborted", link: cluster.register });
    const other = new Scenario(cluster, "", "").begin("1 2", upgrade);
    expect(other.result).toMatchObject({ kind: "refused", refusal: { reason: "INVALID_ARGUMENT" } });
    expect(clusterLevelOf(cluster)).toBe(1);
  });

  it("does not succeed if a membership change is chosen first", () => {
    const cluster = createCluster();
    const runUntilProposal = () => new Scenario(cluster, "", "").begin("1 2 3", upgrade).run("upgrade-decide");
    const joint = enterJoint(cluster.register.configuration, members("1 2"), "j8" as ConfigurationId);
    const second = runUntilProposal().send({ kind: "decided", link: { configuration: joint, ballot: ballot(7, 1) } });
    expect(second.result).toMatchObject({ kind: "refused", refusal: { reason: "RECONFIG_IN_PROGRESS" } });
    // The level may have been raised before this later epoch, so the outcome is unknown.
    const later = { configuration: leaveJoint(joint, "s9" as ConfigurationId), ballot: ballot(8, 1) };
    expect(runUntilProposal().send({ kind: "decided", link: later }).result).toMatchObject({ kind: "unknown" });
  });

  it("rejects joining nodes that do not support the level, and keeps the level across membership changes", () => {
    const cluster = new FakeCluster(createStableEntry("1 2 3"), members("4"), [], 1);
    new Scenario(cluster, "", "").begin("1 2 3", upgrade).run();
    cluster.store("4").level = 1;
    const refused = new Scenario(cluster, "", "").begin("1 2 3 4").run();
    expect(refused.result).toMatchObject({ kind: "refused", refusal: { reason: "MEMBER_OUTDATED" } });
    expect(refused.text()).toContain(
      `${member("4").node} at http://n4 runs a release that supports format levels up to 1`,
    );
    cluster.store("4").level = newestLevel;
    expect(new Scenario(cluster, "", "").begin("1 2 3 4").run().result?.kind).toBe("done");
    expect(cluster.register.configuration).toMatchObject({ epoch: 10, level: newestLevel });
  });
});
