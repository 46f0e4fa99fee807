import { describe, expect, it } from "vitest";
import { type ConfigurationId, enterJoint, leaveJoint, levelOf, withLevel } from "../configuration.ts";
import { newestLevel } from "../level.ts";
import { Script } from "./script.test-support.ts";
import { World, ballot, member, members, stable } from "./world.test-support.ts";

const upgrade = { upgrade: true };

function world(present = "1 2 3"): World {
  return new World(stable(present), [], [], 1);
}

function levelIn({ register }: World): number {
  return levelOf(register.configuration);
}

function notedIn({ stores }: World): readonly number[] {
  return [...stores.values()].map(({ noted }) => noted);
}

describe("R26: the level of formats", () => {
  it("is raised by an epoch with the same members, once all of them know and noted it", async () => {
    const on = world();
    const prose =
      "All builds know the newest formats. Every store notes their level before the epoch is decided that uses it.";
    const script = new Script(on, "Upgrade", prose).begin("1 2 3", upgrade).run();
    expect(script.result).toMatchObject({ kind: "done", link: on.register });
    expect(on.register.configuration).toMatchObject({ kind: "stable", epoch: 8, members: members("1 2 3") });
    expect([levelIn(on), ...notedIn(on)]).toEqual([newestLevel, newestLevel, newestLevel, newestLevel]);
    await expect(script.text()).toMatchFileSnapshot("../../scenarios/upgrade.txt");
  });

  it("stays, and nobody notes anything, while a member is missing or too old: each is named", () => {
    const on = world();
    on.store("2").isUp = false;
    on.store("3").level = 1;
    const script = new Script(on, "", "").begin("1 2 3", upgrade).run().pass(6_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "MEMBER_OUTDATED" } });
    expect(script.text()).toContain("n3 at http://n3 runs a release that supports format levels up to 1");
    expect(script.text()).toContain("n2 at http://n2 does not answer (connection refused)");
    expect([levelIn(on), ...notedIn(on)]).toEqual([1, 1, 1, 1]);
  });

  it("is not decided on before the last member has noted it", () => {
    const on = world();
    const script = new Script(on, "", "").begin("1 2 3", upgrade).run("upgrade-note");
    on.store("3").isUp = false;
    script.run().pass(11_000);
    expect(script.result).toMatchObject({ kind: "refused", refusal: { reason: "MEMBER_UNREACHABLE" } });
    expect(script.text()).toContain(`n3 at http://n3 did not record format level ${newestLevel} in time`);
    expect([levelIn(on), ...notedIn(on)]).toEqual([1, newestLevel, newestLevel, 1]);
    on.store("3").isUp = true;
    expect(new Script(on, "", "").begin("1 2 3", upgrade).run().result?.kind).toBe("done");
    expect(levelIn(on)).toBe(newestLevel);
  });

  it.each(["upgrade-ask", "upgrade-note", "upgrade-decide"])(
    "is raised by whoever asks again after a coordinator died at %s",
    (step) => {
      const on = world();
      new Script(on, "", "").begin("1 2 3", upgrade).run(step);
      const script = new Script(on, "", "").begin("1 2 3", upgrade).run();
      expect(script.result?.kind).toBe("done");
      expect(on.register.configuration).toMatchObject({ epoch: 8, level: newestLevel });
    },
  );

  it("is adopted from another coordinator that was faster", () => {
    const on = world();
    const script = new Script(on, "", "").begin("1 2 3", upgrade).run("upgrade-note");
    const configuration = withLevel(on.register.configuration, newestLevel, "other" as ConfigurationId);
    on.register = { configuration, ballot: ballot(7, 1) };
    script.send({ kind: "decided", link: on.register }).run();
    expect(script.result).toEqual({ kind: "done", link: on.register });
  });

  it("is in force without a member that fell silent after the decision, which is named", () => {
    const on = world();
    const script = new Script(on, "", "").begin("1 2 3", upgrade).run("upgrade-adopt");
    on.store("3").isUp = false;
    script.run().pass(3_000);
    expect(script.result?.kind).toBe("done");
    expect(script.state.stage).toMatchObject({ progress: { phase: "DONE", epoch: 8, silent: ["n3"] } });
  });

  it("is left alone by a dry run, by an abort before the decision, and with other members than those in force", () => {
    const on = world();
    expect(new Script(on, "", "").begin("1 2 3", { ...upgrade, dryRun: true }).run().result?.kind).toBe("done");
    expect(notedIn(on)).toEqual([1, 1, 1]);
    const aborted = new Script(on, "", "").begin("1 2 3", upgrade).run("upgrade-note").send({ kind: "abort" });
    expect(aborted.result).toMatchObject({ kind: "aborted", link: on.register });
    const other = new Script(on, "", "").begin("1 2", upgrade);
    expect(other.result).toMatchObject({ kind: "refused", refusal: { reason: "INVALID_ARGUMENT" } });
    expect(levelIn(on)).toBe(1);
  });

  it("loses to a change of the members that is decided first", () => {
    const on = world();
    const deciding = () => new Script(on, "", "").begin("1 2 3", upgrade).run("upgrade-decide");
    const joint = enterJoint(on.register.configuration, members("1 2"), "j8" as ConfigurationId);
    const second = deciding().send({ kind: "decided", link: { configuration: joint, ballot: ballot(7, 1) } });
    expect(second.result).toMatchObject({ kind: "refused", refusal: { reason: "RECONFIG_IN_PROGRESS" } });
    // This epoch may have come after the level was raised.
    const later = { configuration: leaveJoint(joint, "s9" as ConfigurationId), ballot: ballot(8, 1) };
    expect(deciding().send({ kind: "decided", link: later }).result).toMatchObject({ kind: "unknown" });
  });

  it("keeps a newcomer out whose build does not know it, and goes on with every change of the members", () => {
    const on = new World(stable("1 2 3"), members("4"), [], 1);
    new Script(on, "", "").begin("1 2 3", upgrade).run();
    on.store("4").level = 1;
    const refused = new Script(on, "", "").begin("1 2 3 4").run();
    expect(refused.result).toMatchObject({ kind: "refused", refusal: { reason: "MEMBER_OUTDATED" } });
    expect(refused.text()).toContain(
      `${member("4").node} at http://n4 runs a release that supports format levels up to 1`,
    );
    on.store("4").level = newestLevel;
    expect(new Script(on, "", "").begin("1 2 3 4").run().result?.kind).toBe("done");
    expect(on.register.configuration).toMatchObject({ epoch: 10, level: newestLevel });
  });
});
