import { describe, expect, it } from "vitest";
import { stepNames } from "./change-state.ts";
import type { Link } from "../configuration.ts";
import { Script } from "./script.test-support.ts";
import { World, member, members, stable } from "./world.test-support.ts";

// Each scenario's transcript is a file snapshot in `scenarios/`. Update them with `vitest -u` and review the diff.

const someKeys = ["apple", "banana", "cherry", "date", "elder"];

function world(present: string, newcomers: string, { keys = someKeys, pageKeysMax = 3 } = {}): World {
  return new World(stable(present), newcomers === "" ? [] : members(newcomers), keys, pageKeysMax);
}

async function matches(script: Script, file: string): Promise<void> {
  await expect(script.text()).toMatchFileSnapshot(`../../scenarios/${file}.txt`);
}

function membersInForce({ register }: World): string {
  const { configuration } = register;
  return configuration.kind === "joint" ? "joint" : configuration.members.map(({ store }) => store).join(" ");
}

describe("successful membership change", () => {
  it("adds one member to a cluster of one", async () => {
    const on = world("1", "2");
    const script = new Script(on, "Add one", "A cluster of one grows to two; five keys, three to a page.");
    script.begin("1 2").run();
    expect(script.result?.kind).toBe("done");
    expect(membersInForce(on)).toBe("s1 s2");
    await matches(script, "add-one");
  });

  it("removes one member", async () => {
    const on = world("1 2 3", "");
    const script = new Script(
      on,
      "Remove one",
      "n3 leaves. It is told only after the others adopted the new set (R11).",
    );
    script.begin("1 2").run();
    expect(script.result?.kind).toBe("done");
    expect(on.store("3").epoch).toBe(9);
    await matches(script, "remove-one");
  });

  it("removes the coordinator's own store, which adopts the new configuration last", async () => {
    const on = world("1 2 3", "");
    const prose =
      "n1 coordinates its own removal. Its store adopts the new set with the last step, so that\n" +
      "nobody depends on it any more when it retires (R11).";
    const script = new Script(on, "Remove the coordinator", prose);
    script.begin("2 3").run();
    expect(script.result?.kind).toBe("done");
    await matches(script, "remove-the-coordinator");
  });

  it("replaces a dead member by a new store under its old name", async () => {
    const on = world("1 2 3", "3b");
    on.store("3").isUp = false;
    const prose = "The disk of n3 is lost. A blank store s3b answers at its address; two of three old members do.";
    const script = new Script(on, "Replace one", prose);
    script
      .begin("1 2 3", { replace: ["n3"] })
      .run()
      .pass(3_000);
    expect(script.result?.kind).toBe("done");
    expect(membersInForce(on)).toBe("s1 s2 s3b");
    await matches(script, "replace-one");
  });

  it("grows from three members to five in one joint phase", async () => {
    const on = world("1 2 3", "4 5");
    const script = new Script(on, "Three to five", "Two members join at once.").begin("1 2 3 4 5").run();
    expect(script.result?.kind).toBe("done");
    await matches(script, "three-to-five");
  });

  it("replaces all members in one change", async () => {
    const on = world("1 2 3", "4 5 6");
    const script = new Script(on, "Full replacement", "No member stays. The old ones are told at the very end.");
    script.begin("4 5 6").run();
    expect(script.result?.kind).toBe("done");
    expect(membersInForce(on)).toBe("s4 s5 s6");
    await matches(script, "full-replacement");
  });

  it("completes while one existing member stays down", async () => {
    const on = world("1 2 3", "4 5");
    on.store("2").isUp = false;
    const prose =
      "n2 is down all the time: majorities of both sets carry the change, which waits for the rest of\n" +
      "the new set only as long as grace goes (R11).";
    const script = new Script(on, "A member is down", prose).begin("1 2 3 4 5").run().pass(5_000);
    expect(script.result?.kind).toBe("done");
    await matches(script, "member-down");
  });

  it("commits without a dead joining member if allowDegraded is set", async () => {
    const on = world("1 2 3", "4 5");
    const prose = "n5 dies in the joint phase. Majorities of both sets go on without it, as they were asked to (R31).";
    const script = new Script(on, "A newcomer may be left behind", prose)
      .begin("1 2 3 4 5", { allowDegraded: true })
      .run("reconfig-adopt-joint");
    on.store("5").isUp = false;
    script.run().pass(5_000);
    expect(script.result?.kind).toBe("done");
    await matches(script, "newcomer-left-behind");
  });

  it("changes a member's address if its store responds at the new one", async () => {
    const on = world("1 2 3", "");
    const moved = { ...member("3"), address: "http://elsewhere" };
    on.stores.set(moved.store, { ...on.store("3"), member: moved });
    const script = new Script(on, "Change an address", "n3 answers at another address with the store it always had.");
    script.begin("1 2 3@http://elsewhere").run();
    expect(script.result?.kind).toBe("done");
    await matches(script, "change-an-address");
  });
});

describe("request for the current members", () => {
  it("succeeds only once a majority has adopted the current configuration", async () => {
    const on = world("1 2 3", "");
    for (const name of ["2", "3"]) on.store(name).epoch = 6;
    const prose = "n2 and n3 have not adopted the members in force. No success is reported before n2 has (R11).";
    const script = new Script(on, "Unchanged", prose).begin("3 2 1").run().pass(1_000);
    expect(script.result).toBeUndefined();
    on.store("2").epoch = 7;
    script.note("n2 adopted").pass(1_000);
    expect(script.result).toEqual({ kind: "done", link: on.register });
    await matches(script, "unchanged");
  });

  it("is rejected with NO_QUORUM if no majority is reachable", async () => {
    const on = world("1 2 3", "");
    for (const name of ["2", "3"]) on.store(name).isUp = false;
    const script = new Script(on, "Unchanged, no quorum", "Two of three members are down (R11).");
    script.begin("1 2 3").run().pass(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "NO_QUORUM" } });
    await matches(script, "unchanged-no-quorum");
  });
});

describe("membership change that leaves the configuration unchanged", () => {
  it("is rejected with MEMBER_UNREACHABLE if a joining node does not respond", async () => {
    const on = world("1 2 3", "4");
    on.store("4").isUp = false;
    const script = new Script(
      on,
      "Newcomer unreachable",
      "n4 never answers the probe (R10). The register is not touched.",
    );
    script.begin("1 2 3 4").run().pass(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "MEMBER_UNREACHABLE" } });
    expect(on.register.configuration.epoch).toBe(7);
    await matches(script, "newcomer-unreachable");
  });

  it("is rejected if the new members would have no live majority", async () => {
    const on = world("1 2 3", "");
    on.store("3").isUp = false;
    const script = new Script(on, "Unsafe removal", "n3 is down: without n2 the rest would have no majority.");
    script.begin("1 3").run().pass(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "UNSAFE_RECONFIG" } });
    await matches(script, "unsafe-removal");
  });

  it("is rejected if removing a healthy member while another is down leaves no fault tolerance", async () => {
    const on = world("1 2 3 4", "");
    on.store("4").isUp = false;
    const prose = "n4 is down. Without n3 one more failure would stop the rest (R31).";
    const script = new Script(on, "The last spare", prose).begin("1 2 4").run().pass(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "UNSAFE_RECONFIG" } });
    await matches(script, "last-spare");
    const next = new Script(on, "Remove the dead", "").begin("1 2 3").run().pass(3_000);
    expect(next.result?.kind).toBe("done");
  });

  it("is rejected with NO_QUORUM if a majority of the old members is down", async () => {
    const on = world("1 2 3", "4");
    on.store("2").isUp = false;
    on.store("3").isUp = false;
    const script = new Script(on, "No quorum", "Two of three members in force are down.")
      .begin("1 2 3 4")
      .run()
      .pass(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "NO_QUORUM" } });
    await matches(script, "no-quorum");
  });

  it("is rejected if another coordinator's change is chosen first", async () => {
    const on = world("1 2 3", "4 5");
    const script = new Script(on, "Lost race", "Another coordinator's change is chosen while this one probes.");
    script.begin("1 2 3 4").run("reconfig-decide-joint");
    on.answers({ kind: "decide", from: on.register.configuration.id, to: otherJoint(on) });
    script.run();
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "RECONFIG_IN_PROGRESS" } });
    await matches(script, "lost-race");
  });

  it("only probes the nodes in a dry run", async () => {
    const on = world("1 2 3", "4");
    const script = new Script(on, "Dry run", "Everything that the probe can tell, and nothing else.");
    script.begin("1 2 3 4", { dryRun: true }).run();
    expect(script.result?.kind).toBe("done");
    expect(on.register.configuration.epoch).toBe(7);
    await matches(script, "dry-run");
  });
});

describe("joint configuration proposal with an unknown outcome", () => {
  it("is retried until it is chosen", async () => {
    const on = world("1 2 3", "4");
    on.reachesRegister = false;
    const script = new Script(on, "Undecided, then decided", "The register's rounds fail for two seconds.");
    script.begin("1 2 3 4").run().pass(2_000);
    on.reachesRegister = true;
    script.pass(1_000);
    expect(script.result?.kind).toBe("done");
    await matches(script, "undecided-then-decided");
  });

  it("is reported as unknown if the configuration register does not respond in time", async () => {
    const on = world("1 2 3", "4");
    on.answersRegister = false;
    const prose =
      "The joint configuration is chosen, but no answer says so: the outcome is unknown (R16), and a\n" +
      "watcher on any member finishes or aborts the change (R9).";
    const script = new Script(on, "Undecided joint", prose).begin("1 2 3 4").run().pass(11_000);
    expect(script.result?.kind).toBe("unknown");
    await matches(script, "undecided-joint");
  });

  it("is resolved by reading the configuration register before an abort is reported", async () => {
    const on = world("1 2 3", "4");
    on.answersRegister = false;
    const script = new Script(
      on,
      "Abort of an undecided joint",
      "The register is consulted: the joint phase has begun.",
    );
    script.begin("1 2 3 4").run().pass(1_000);
    on.answersRegister = true;
    script.note("abort on request").send({ kind: "abort" }).run();
    expect(script.result).toMatchObject({ kind: "aborted", link: { configuration: { kind: "stable" } } });
    expect(membersInForce(on)).toBe("s1 s2 s3");
    await matches(script, "abort-of-an-undecided-joint");
  });
});

describe("aborting a membership change", () => {
  it("aborts if the new members stop responding after the joint configuration is chosen", async () => {
    const on = world("1 2 3", "4 5 6");
    const prose = "All newcomers die. A majority of the old set alone abandons the change after reachMs (R10).";
    const script = new Script(on, "The new set dies", prose).begin("4 5 6").run("reconfig-adopt-joint");
    for (const name of ["4", "5", "6"]) on.store(name).isUp = false;
    script.run().pass(13_000);
    expect(script.result).toMatchObject({ kind: "aborted", link: { configuration: { kind: "stable" } } });
    expect(membersInForce(on)).toBe("s1 s2 s3");
    await matches(script, "new-set-dies");
  });

  it.each(["reconfig-adopt-joint", "reconfig-copy", "reconfig-decide-stable"])(
    "aborts if one of two joining members dies at %s, although majorities remain",
    async (step) => {
      const on = world("1 2 3", "4 5");
      const prose =
        "n5 dies and stays away. Majorities of both sets hold everything, but n5 does not answer: the old set\n" +
        "is in force again after reachMs, and the reason names n5 (R31).";
      const script = new Script(on, `A newcomer dies at ${step}`, prose).begin("1 2 4 5").run(step);
      on.store("5").isUp = false;
      script.run().pass(15_000);
      expect(script.result).toMatchObject({ kind: "aborted", detail: expect.stringContaining("n5 at http://n5") });
      expect(membersInForce(on)).toBe("s1 s2 s3");
      await matches(script, `newcomer-dies-at-${step}`);
    },
  );

  it("does not abort if a joining member is down for less than reachMs", async () => {
    const on = world("1 2 3", "4");
    const prose = "n4 is away for nine seconds of ten, and caught up when it is back (R31).";
    const script = new Script(on, "A newcomer pauses", prose).begin("1 2 4").run("reconfig-adopt-joint");
    on.store("4").isUp = false;
    script.run().pass(9_000);
    on.store("4").isUp = true;
    script.note("n4 is back").pass(1_000);
    expect(script.result?.kind).toBe("done");
    await matches(script, "newcomer-pauses");
  });

  it("aborts on request while keys are being copied", async () => {
    const on = world("1 2 3", "4");
    const script = new Script(on, "Abort while copying", "The administrator changes their mind during catch-up.");
    script.begin("1 2 3 4").run("reconfig-copy").note("abort on request").send({ kind: "abort" }).run();
    expect(script.result).toMatchObject({ kind: "aborted", link: { configuration: { kind: "stable" } } });
    expect(on.store("4").epoch).toBe(9);
    await matches(script, "abort-while-copying");
  });

  it("aborts immediately on request if nothing has been proposed yet", async () => {
    const on = world("1 2 3", "4");
    const script = new Script(on, "Abort while probing", "Nothing was changed, so nothing has to be undone.");
    script.begin("1 2 3 4").note("abort on request").send({ kind: "abort" });
    expect(script.result).toMatchObject({ kind: "aborted", link: { configuration: { kind: "stable" } } });
    await matches(script, "abort-while-probing");
  });

  it("ignores an abort request if the commit was chosen first", async () => {
    const on = world("1 2 3", "4");
    const prose = "The commit is under way when the abort is asked for. The register decides between them.";
    const script = new Script(on, "Abort against commit", prose).begin("1 2 3 4");
    script.run("reconfig-decide-stable").runTo("decide");
    on.answers(script.waiting("decide"));
    script.note("the commit was chosen; abort on request").send({ kind: "abort" }).run();
    expect(script.result?.kind).toBe("done");
    await matches(script, "abort-against-commit");
  });
});

describe("coordinator crash", () => {
  const crashes = stepNames.filter(
    (name) =>
      !["reconfig-probe", "reconfig-decide-joint", "reconfig-consult", "reconfig-done"].includes(name) &&
      !name.endsWith("abort"),
  );

  it.each(crashes)("another member finishes the change after a crash before the effects of %s", async (step) => {
    const on = world("1 2 3", "4");
    const prose =
      `n1 dies before it carries out anything of ${step}. n2 consults the register first; unless the\n` +
      "successor was chosen, it catches up afresh (R9).";
    const script = new Script(on, `Crash at ${step}`, prose).begin("2 3 4").run("reconfig-adopt-joint");
    const joint = on.register;
    script.run(step);
    on.store("1").isUp = false;
    script.resume(joint, "2").run().pass(5_000);
    expect(script.result?.kind).toBe("done");
    expect(membersInForce(on)).toBe("s2 s3 s4");
    await matches(script, `crash-at-${step}`);
  });

  it.each(["reconfig-decide-abort", "reconfig-adopt-abort"])(
    "another member aborts the change after a crash before the effects of %s",
    async (step) => {
      const on = world("1 2 3", "4");
      const prose = `n1 dies before it carries out anything of ${step}. n2 is asked to abort what it finds.`;
      const script = new Script(on, `Crash at ${step}`, prose).begin("2 3 4").run("reconfig-adopt-joint");
      const joint = on.register;
      script.run("reconfig-copy").note("abort on request").send({ kind: "abort" }).run(step);
      on.store("1").isUp = false;
      script.resume(joint, "2", true).run().pass(5_000);
      expect(script.result).toMatchObject({ kind: "aborted", link: { configuration: { kind: "stable" } } });
      expect(membersInForce(on)).toBe("s1 s2 s3");
      await matches(script, `crash-at-${step}`);
    },
  );

  it("a resuming coordinator finishes an already chosen commit, even if asked to abort", async () => {
    const on = world("1 2 3", "4");
    const prose = "Asked to abort, n2 finds the commit and finishes it.";
    const script = new Script(on, "The successor is chosen already", prose);
    script.begin("2 3 4").run("reconfig-adopt-joint");
    const joint = on.register;
    script.run("reconfig-install").resume(joint, "2", true).run();
    expect(script.result?.kind).toBe("done");
    await matches(script, "resume-finds-the-successor");
  });

  it("a resuming coordinator detects that another one has committed the change", async () => {
    const on = world("1 2 3", "4");
    const prose =
      "n2 resumes while n3 finishes the same change. n4 tells n2 that it adopted the successor, so n2\n" +
      "asks the register which one it is.";
    const script = new Script(on, "Two coordinators", prose).begin("2 3 4").run("reconfig-adopt-joint");
    const joint = on.register;
    script.resume(joint, "2").run("reconfig-adopt-joint");
    const { configuration } = joint;
    if (configuration.kind !== "joint") throw new Error("not joint");
    const to = {
      kind: "stable",
      epoch: 9,
      id: "stable-x" as Link["configuration"]["id"],
      parent: configuration.id,
      members: configuration.new,
    } as const;
    on.answers({ kind: "decide", from: configuration.id, to });
    on.store("4").epoch = 9;
    script.note("n3 commits").run();
    expect(script.result).toMatchObject({ kind: "done", link: { configuration: { id: "stable-x" } } });
    await matches(script, "two-coordinators");
  });
});

function otherJoint({ register }: World): Link["configuration"] & { kind: "joint" } {
  const { configuration } = register;
  if (configuration.kind !== "stable") throw new Error("not stable");
  const id = "joint-x" as typeof configuration.id;
  return { kind: "joint", epoch: 8, id, parent: configuration.id, old: configuration.members, new: members("1 2 3 5") };
}
