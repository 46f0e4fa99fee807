import { describe, expect, it } from "vitest";
import { stepNames } from "./change-state.ts";
import type { ConfigurationEntry } from "../configuration.ts";
import { Scenario } from "./scenario.test-support.ts";
import { FakeCluster, member, members, createStableEntry } from "./fake-cluster.test-support.ts";

// Each scenario's transcript is a file snapshot in `scenarios/`. Update them with `vitest -u` and review the diff.

const someKeys = ["apple", "banana", "cherry", "date", "elder"];

function createCluster(present: string, newcomers: string, { keys = someKeys, pageKeysMax = 3 } = {}): FakeCluster {
  return new FakeCluster(createStableEntry(present), newcomers === "" ? [] : members(newcomers), keys, pageKeysMax);
}

async function expectTranscript(script: Scenario, file: string): Promise<void> {
  await expect(script.text()).toMatchFileSnapshot(`../../scenarios/${file}.txt`);
}

function formatCurrentMembers({ register }: FakeCluster): string {
  const { configuration } = register;
  return configuration.kind === "joint" ? "joint" : configuration.members.map(({ store }) => store).join(" ");
}

describe("successful membership change", () => {
  it("adds one member to a cluster of one", async () => {
    const cluster = createCluster("1", "2");
    const script = new Scenario(cluster, "Add one", "A cluster of one grows to two; five keys, three to a page.");
    script.begin("1 2").run();
    expect(script.result?.kind).toBe("done");
    expect(formatCurrentMembers(cluster)).toBe("s1 s2");
    await expectTranscript(script, "add-one");
  });

  it("removes one member", async () => {
    const cluster = createCluster("1 2 3", "");
    const script = new Scenario(
      cluster,
      "Remove one",
      "n3 leaves. It is told only after the others adopted the new set (R11).",
    );
    script.begin("1 2").run();
    expect(script.result?.kind).toBe("done");
    expect(cluster.store("3").epoch).toBe(9);
    await expectTranscript(script, "remove-one");
  });

  it("removes the coordinator's own store, which adopts the new configuration last", async () => {
    const cluster = createCluster("1 2 3", "");
    const prose =
      "n1 coordinates its own removal. Its store adopts the new set with the last step, so that\n" +
      "nobody depends on it any more when it retires (R11).";
    const script = new Scenario(cluster, "Remove the coordinator", prose);
    script.begin("2 3").run();
    expect(script.result?.kind).toBe("done");
    await expectTranscript(script, "remove-the-coordinator");
  });

  it("replaces a dead member by a new store under its old name", async () => {
    const cluster = createCluster("1 2 3", "3b");
    cluster.store("3").isUp = false;
    const prose = "The disk of n3 is lost. A blank store s3b answers at its address; two of three old members do.";
    const script = new Scenario(cluster, "Replace one", prose);
    script
      .begin("1 2 3", { replace: ["n3"] })
      .run()
      .advanceTime(3_000);
    expect(script.result?.kind).toBe("done");
    expect(formatCurrentMembers(cluster)).toBe("s1 s2 s3b");
    await expectTranscript(script, "replace-one");
  });

  it("grows from three members to five in one joint phase", async () => {
    const cluster = createCluster("1 2 3", "4 5");
    const script = new Scenario(cluster, "Three to five", "Two members join at once.").begin("1 2 3 4 5").run();
    expect(script.result?.kind).toBe("done");
    await expectTranscript(script, "three-to-five");
  });

  it("replaces all members in one change", async () => {
    const cluster = createCluster("1 2 3", "4 5 6");
    const script = new Scenario(cluster, "Full replacement", "No member stays. The old ones are told at the very end.");
    script.begin("4 5 6").run();
    expect(script.result?.kind).toBe("done");
    expect(formatCurrentMembers(cluster)).toBe("s4 s5 s6");
    await expectTranscript(script, "full-replacement");
  });

  it("completes while one existing member stays down", async () => {
    const cluster = createCluster("1 2 3", "4 5");
    cluster.store("2").isUp = false;
    const prose =
      "n2 is down all the time: majorities of both sets carry the change, which waits for the rest of\n" +
      "the new set only as long as grace goes (R11).";
    const script = new Scenario(cluster, "A member is down", prose).begin("1 2 3 4 5").run().advanceTime(5_000);
    expect(script.result?.kind).toBe("done");
    await expectTranscript(script, "member-down");
  });

  it("commits without a dead joining member if allowDegraded is set", async () => {
    const cluster = createCluster("1 2 3", "4 5");
    const prose = "n5 dies in the joint phase. Majorities of both sets go on without it, as they were asked to (R31).";
    const script = new Scenario(cluster, "A newcomer may be left behind", prose)
      .begin("1 2 3 4 5", { allowDegraded: true })
      .run("reconfig-adopt-joint");
    cluster.store("5").isUp = false;
    script.run().advanceTime(5_000);
    expect(script.result?.kind).toBe("done");
    await expectTranscript(script, "newcomer-left-behind");
  });

  it("changes a member's address if its store responds at the new one", async () => {
    const cluster = createCluster("1 2 3", "");
    const moved = { ...member("3"), address: "http://elsewhere" };
    cluster.stores.set(moved.store, { ...cluster.store("3"), member: moved });
    const script = new Scenario(
      cluster,
      "Change an address",
      "n3 answers at another address with the store it always had.",
    );
    script.begin("1 2 3@http://elsewhere").run();
    expect(script.result?.kind).toBe("done");
    await expectTranscript(script, "change-an-address");
  });
});

describe("a change request that lists the current members", () => {
  it("succeeds only once a majority has adopted the current configuration", async () => {
    const cluster = createCluster("1 2 3", "");
    for (const name of ["2", "3"]) cluster.store(name).epoch = 6;
    const prose = "n2 and n3 have not adopted the members in force. No success is reported before n2 has (R11).";
    const script = new Scenario(cluster, "Unchanged", prose).begin("3 2 1").run().advanceTime(1_000);
    expect(script.result).toBeUndefined();
    cluster.store("2").epoch = 7;
    script.addTranscriptNote("n2 adopted").advanceTime(1_000);
    expect(script.result).toEqual({ kind: "done", link: cluster.register });
    await expectTranscript(script, "unchanged");
  });

  it("is rejected with NO_QUORUM if no majority is reachable", async () => {
    const cluster = createCluster("1 2 3", "");
    for (const name of ["2", "3"]) cluster.store(name).isUp = false;
    const script = new Scenario(cluster, "Unchanged, no quorum", "Two of three members are down (R11).");
    script.begin("1 2 3").run().advanceTime(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "NO_QUORUM" } });
    await expectTranscript(script, "unchanged-no-quorum");
  });
});

describe("a membership change that ends before its joint configuration is chosen", () => {
  it("is rejected with MEMBER_UNREACHABLE if a joining node does not respond", async () => {
    const cluster = createCluster("1 2 3", "4");
    cluster.store("4").isUp = false;
    const script = new Scenario(
      cluster,
      "Newcomer unreachable",
      "n4 never answers the probe (R10). The register is not touched.",
    );
    script.begin("1 2 3 4").run().advanceTime(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "MEMBER_UNREACHABLE" } });
    expect(cluster.register.configuration.epoch).toBe(7);
    await expectTranscript(script, "newcomer-unreachable");
  });

  it("is rejected if the new members would have no live majority", async () => {
    const cluster = createCluster("1 2 3", "");
    cluster.store("3").isUp = false;
    const script = new Scenario(cluster, "Unsafe removal", "n3 is down: without n2 the rest would have no majority.");
    script.begin("1 3").run().advanceTime(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "UNSAFE_RECONFIG" } });
    await expectTranscript(script, "unsafe-removal");
  });

  it("is rejected if removing a healthy member while another is down leaves no fault tolerance", async () => {
    const cluster = createCluster("1 2 3 4", "");
    cluster.store("4").isUp = false;
    const prose = "n4 is down. Without n3 one more failure would stop the rest (R31).";
    const script = new Scenario(cluster, "The last spare", prose).begin("1 2 4").run().advanceTime(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "UNSAFE_RECONFIG" } });
    await expectTranscript(script, "last-spare");
    const next = new Scenario(cluster, "Remove the dead", "").begin("1 2 3").run().advanceTime(3_000);
    expect(next.result?.kind).toBe("done");
  });

  it("is rejected if it removes a healthy member and keeps one with a full disk", () => {
    const script = new Scenario(createCluster("1 2 3", ""), "A full disk", "").begin("1 3");
    script
      .send({ kind: "reached", store: member("3").store, isFull: true })
      .run()
      .advanceTime(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { detail: expect.stringContaining("is full") } });
  });

  it("is rejected with NO_QUORUM if a majority of the old members is down", async () => {
    const cluster = createCluster("1 2 3", "4");
    cluster.store("2").isUp = false;
    cluster.store("3").isUp = false;
    const script = new Scenario(cluster, "No quorum", "Two of three members in force are down.")
      .begin("1 2 3 4")
      .run()
      .advanceTime(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "NO_QUORUM" } });
    await expectTranscript(script, "no-quorum");
  });

  it("is rejected if another coordinator's change is chosen first", async () => {
    const cluster = createCluster("1 2 3", "4 5");
    const script = new Scenario(cluster, "Lost race", "Another coordinator's change is chosen while this one probes.");
    script.begin("1 2 3 4").run("reconfig-decide-joint");
    cluster.perform({ kind: "decide", from: cluster.register.configuration.id, to: createCompetingJoint(cluster) });
    script.run();
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "RECONFIG_IN_PROGRESS" } });
    await expectTranscript(script, "lost-race");
  });

  it("only probes the nodes in a dry run", async () => {
    const cluster = createCluster("1 2 3", "4");
    const script = new Scenario(cluster, "Dry run", "Everything that the probe can tell, and nothing else.");
    script.begin("1 2 3 4", { dryRun: true }).run();
    expect(script.result?.kind).toBe("done");
    expect(cluster.register.configuration.epoch).toBe(7);
    await expectTranscript(script, "dry-run");
  });
});

describe("joint configuration proposal with an unknown outcome", () => {
  it("is retried until it is chosen", async () => {
    const cluster = createCluster("1 2 3", "4");
    cluster.registerHasQuorum = false;
    const script = new Scenario(cluster, "Undecided, then decided", "The register's rounds fail for two seconds.");
    script.begin("1 2 3 4").run().advanceTime(2_000);
    cluster.registerHasQuorum = true;
    script.advanceTime(1_000);
    expect(script.result?.kind).toBe("done");
    await expectTranscript(script, "undecided-then-decided");
  });

  it("is reported as unknown if the configuration register does not respond in time", async () => {
    const cluster = createCluster("1 2 3", "4");
    cluster.registerResponds = false;
    const prose =
      "The joint configuration is chosen, but no answer says so: the outcome is unknown (R16), and a\n" +
      "watcher on any member finishes or aborts the change (R9).";
    const script = new Scenario(cluster, "Undecided joint", prose).begin("1 2 3 4").run().advanceTime(11_000);
    expect(script.result?.kind).toBe("unknown");
    await expectTranscript(script, "undecided-joint");
  });

  it("is resolved by reading the configuration register before an abort is reported", async () => {
    const cluster = createCluster("1 2 3", "4");
    cluster.registerResponds = false;
    const script = new Scenario(
      cluster,
      "Abort of an undecided joint",
      "The register is consulted: the joint phase has begun.",
    );
    script.begin("1 2 3 4").run().advanceTime(1_000);
    cluster.registerResponds = true;
    script.addTranscriptNote("abort on request").send({ kind: "abort" }).run();
    expect(script.result).toMatchObject({ kind: "aborted", link: { configuration: { kind: "stable" } } });
    expect(formatCurrentMembers(cluster)).toBe("s1 s2 s3");
    await expectTranscript(script, "abort-of-an-undecided-joint");
  });
});

describe("aborting a membership change", () => {
  it("aborts if the new members stop responding after the joint configuration is chosen", async () => {
    const cluster = createCluster("1 2 3", "4 5 6");
    const prose = "All newcomers die. A majority of the old set alone abandons the change after reachMs (R10).";
    const script = new Scenario(cluster, "The new set dies", prose).begin("4 5 6").run("reconfig-adopt-joint");
    for (const name of ["4", "5", "6"]) cluster.store(name).isUp = false;
    script.run().advanceTime(13_000);
    expect(script.result).toMatchObject({ kind: "aborted", link: { configuration: { kind: "stable" } } });
    expect(formatCurrentMembers(cluster)).toBe("s1 s2 s3");
    await expectTranscript(script, "new-set-dies");
  });

  it.each(["reconfig-adopt-joint", "reconfig-copy", "reconfig-decide-stable"])(
    "aborts if one of two joining members dies at %s, although majorities remain",
    async (step) => {
      const cluster = createCluster("1 2 3", "4 5");
      const prose =
        "n5 dies and stays away. Majorities of both sets hold everything, but n5 does not answer: the old set\n" +
        "is in force again after reachMs, and the reason names n5 (R31).";
      const script = new Scenario(cluster, `A newcomer dies at ${step}`, prose).begin("1 2 4 5").run(step);
      cluster.store("5").isUp = false;
      script.run().advanceTime(15_000);
      expect(script.result).toMatchObject({ kind: "aborted", detail: expect.stringContaining("n5 at http://n5") });
      expect(formatCurrentMembers(cluster)).toBe("s1 s2 s3");
      await expectTranscript(script, `newcomer-dies-at-${step}`);
    },
  );

  it("does not abort if a joining member is down for less than reachMs", async () => {
    const cluster = createCluster("1 2 3", "4");
    const prose = "n4 is away for nine seconds of ten, and caught up when it is back (R31).";
    const script = new Scenario(cluster, "A newcomer pauses", prose).begin("1 2 4").run("reconfig-adopt-joint");
    cluster.store("4").isUp = false;
    script.run().advanceTime(9_000);
    cluster.store("4").isUp = true;
    script.addTranscriptNote("n4 is back").advanceTime(1_000);
    expect(script.result?.kind).toBe("done");
    await expectTranscript(script, "newcomer-pauses");
  });

  it("aborts on request while keys are being copied", async () => {
    const cluster = createCluster("1 2 3", "4");
    const script = new Scenario(
      cluster,
      "Abort while copying",
      "The administrator changes their mind during catch-up.",
    );
    script.begin("1 2 3 4").run("reconfig-copy").addTranscriptNote("abort on request").send({ kind: "abort" }).run();
    expect(script.result).toMatchObject({ kind: "aborted", link: { configuration: { kind: "stable" } } });
    expect(cluster.store("4").epoch).toBe(9);
    await expectTranscript(script, "abort-while-copying");
  });

  it("aborts immediately on request if nothing has been proposed yet", async () => {
    const cluster = createCluster("1 2 3", "4");
    const script = new Scenario(cluster, "Abort while probing", "Nothing was changed, so nothing has to be undone.");
    script.begin("1 2 3 4").addTranscriptNote("abort on request").send({ kind: "abort" });
    expect(script.result).toMatchObject({ kind: "aborted", link: { configuration: { kind: "stable" } } });
    await expectTranscript(script, "abort-while-probing");
  });

  it("ignores an abort request if the commit was chosen first", async () => {
    const cluster = createCluster("1 2 3", "4");
    const prose = "The commit is under way when the abort is asked for. The register decides between them.";
    const script = new Scenario(cluster, "Abort against commit", prose).begin("1 2 3 4");
    script.run("reconfig-decide-stable").runUntilEffect("decide");
    cluster.perform(script.pendingEffect("decide"));
    script.addTranscriptNote("the commit was chosen; abort on request").send({ kind: "abort" }).run();
    expect(script.result?.kind).toBe("done");
    await expectTranscript(script, "abort-against-commit");
  });
});

describe("coordinator crash", () => {
  const crashes = stepNames.filter(
    (name) =>
      !["reconfig-probe", "reconfig-decide-joint", "reconfig-consult", "reconfig-done"].includes(name) &&
      !name.endsWith("abort"),
  );

  it.each(crashes)(
    "another member finishes the change if the coordinator crashes before it executes the step %s",
    async (step) => {
      const cluster = createCluster("1 2 3", "4");
      const prose =
        `n1 dies before it carries out anything of ${step}. n2 consults the register first; unless the\n` +
        "successor was chosen, it catches up afresh (R9).";
      const script = new Scenario(cluster, `Crash at ${step}`, prose).begin("2 3 4").run("reconfig-adopt-joint");
      const joint = cluster.register;
      script.run(step);
      cluster.store("1").isUp = false;
      script.resume(joint, "2").run().advanceTime(5_000);
      expect(script.result?.kind).toBe("done");
      expect(formatCurrentMembers(cluster)).toBe("s2 s3 s4");
      await expectTranscript(script, `crash-at-${step}`);
    },
  );

  it.each(["reconfig-decide-abort", "reconfig-adopt-abort"])(
    "another member aborts the change if the coordinator crashes before it executes the step %s",
    async (step) => {
      const cluster = createCluster("1 2 3", "4");
      const prose = `n1 dies before it carries out anything of ${step}. n2 is asked to abort what it finds.`;
      const script = new Scenario(cluster, `Crash at ${step}`, prose).begin("2 3 4").run("reconfig-adopt-joint");
      const joint = cluster.register;
      script.run("reconfig-copy").addTranscriptNote("abort on request").send({ kind: "abort" }).run(step);
      cluster.store("1").isUp = false;
      script.resume(joint, "2", true).run().advanceTime(5_000);
      expect(script.result).toMatchObject({ kind: "aborted", link: { configuration: { kind: "stable" } } });
      expect(formatCurrentMembers(cluster)).toBe("s1 s2 s3");
      await expectTranscript(script, `crash-at-${step}`);
    },
  );

  it("a resuming coordinator finishes an already chosen commit, even if asked to abort", async () => {
    const cluster = createCluster("1 2 3", "4");
    const prose = "Asked to abort, n2 finds the commit and finishes it.";
    const script = new Scenario(cluster, "The successor is chosen already", prose);
    script.begin("2 3 4").run("reconfig-adopt-joint");
    const joint = cluster.register;
    script.run("reconfig-install").resume(joint, "2", true).run();
    expect(script.result?.kind).toBe("done");
    await expectTranscript(script, "resume-finds-the-successor");
  });

  it("a resuming coordinator detects that another one has committed the change", async () => {
    const cluster = createCluster("1 2 3", "4");
    const prose =
      "n2 resumes while n3 finishes the same change. n4 tells n2 that it adopted the successor, so n2\n" +
      "asks the register which one it is.";
    const script = new Scenario(cluster, "Two coordinators", prose).begin("2 3 4").run("reconfig-adopt-joint");
    const joint = cluster.register;
    script.resume(joint, "2").run("reconfig-adopt-joint");
    const { configuration } = joint;
    if (configuration.kind !== "joint") throw new Error("not joint");
    const to = {
      kind: "stable",
      epoch: 9,
      id: "stable-x" as ConfigurationEntry["configuration"]["id"],
      parent: configuration.id,
      members: configuration.new,
    } as const;
    cluster.perform({ kind: "decide", from: configuration.id, to });
    cluster.store("4").epoch = 9;
    script.addTranscriptNote("n3 commits").run();
    expect(script.result).toMatchObject({ kind: "done", link: { configuration: { id: "stable-x" } } });
    await expectTranscript(script, "two-coordinators");
  });
});

function createCompetingJoint({ register }: FakeCluster): ConfigurationEntry["configuration"] & { kind: "joint" } {
  const { configuration } = register;
  if (configuration.kind !== "stable") throw new Error("not stable");
  const id = "joint-x" as typeof configuration.id;
  return { kind: "joint", epoch: 8, id, parent: configuration.id, old: configuration.members, new: members("1 2 3 5") };
}
