import type { AutopilotStatus, Member, MemberRole } from "@quorate/client";
import { describe, expect, it } from "vitest";
import type { Finding } from "./finding.ts";
import { diagnoseAutopilot, diagnoseQuorum, diagnoseStandbys, diagnoseZones } from "./layout-findings.ts";

const createMember = (name: string, role: MemberRole = "voter"): Member => ({
  name,
  storeId: name,
  peerUrl: `http://${name}`,
  role,
});
const formatFindings = (findings: readonly Finding[]): readonly string[] =>
  findings.map(({ urgency, check, found }) => `${urgency} ${check}: ${found}`);

function quorumFindingsFor(
  members: readonly Member[],
  alive: string,
  joining: readonly Member[] = [],
): readonly Finding[] {
  const view = { clusterId: "c", epoch: 3, storeId: "a", joint: joining.length > 0, members, joining };
  return diagnoseQuorum(view, new Set(alive));
}

const [a, b, w] = [createMember("a"), createMember("b"), createMember("w", "witness")];
const degraded = [a, createMember("b", "suspended"), w];

describe("diagnoseQuorum", () => {
  it("reports how many more failures the running members tolerate", () => {
    const five = ["a", "b", "c", "d", "e"].map((name) => createMember(name));
    expect(formatFindings(quorumFindingsFor(five, "abcde"))).toEqual([
      expect.stringMatching(/^ok spare: .*tolerates 2 more failures$/),
    ]);
    expect(formatFindings(quorumFindingsFor(five, "abcd"))).toEqual([
      expect.stringMatching(/^ok spare: .*tolerates 1 more failure$/),
    ]);
  });

  it("treats any two of two voters and a witness as a quorum", () => {
    expect(formatFindings(quorumFindingsFor([a, b, w], "abw"))).toEqual([
      expect.stringMatching(/^ok spare: .*1 more failure$/),
    ]);
    expect(formatFindings(quorumFindingsFor([a, b, w], "aw"))).toEqual([
      expect.stringMatching(/^ok spare: .*0 more failures$/),
    ]);
    expect(formatFindings(quorumFindingsFor([a, b, w], "a"))).toEqual([expect.stringMatching(/^must quorum/)]);
  });

  it("requires action while a voter is suspended, even if it responds", () => {
    expect(quorumFindingsFor(degraded, "abw")).toMatchObject([
      { urgency: "must", check: "suspended", todo: expect.stringMatching(/^do not stop a; b returns automatically/) },
    ]);
    expect(quorumFindingsFor(degraded, "aw")).toMatchObject([{ todo: "do not stop a; restart b or replace it" }]);
  });

  it("does not count a suspended voter and a witness as a quorum", () => {
    expect(formatFindings(quorumFindingsFor(degraded, "bw"))).toEqual([
      expect.stringMatching(/^must quorum: the only voter, a, /),
    ]);
  });

  it("advises `quorate export` and `quorate rescue` if only the sole voter runs, and a restore if only the witness runs", () => {
    for (const members of [degraded, [a, w]]) {
      expect(quorumFindingsFor(members, "a")).toMatchObject([
        { urgency: "must", todo: expect.stringMatching(/quorate export .*quorate rescue /) },
      ]);
      const [{ todo } = expect.unreachable()] = quorumFindingsFor(members, "w");
      expect(todo).toContain("restore a backup");
      expect(todo).not.toContain("on the data directories of");
    }
  });

  it("does not count a member with a full disk toward the quorum", () => {
    const view = { clusterId: "c", epoch: 3, storeId: "a", joint: false, members: [a, b, w], joining: [] };
    expect(formatFindings(diagnoseQuorum(view, new Set("abw"), new Set("w")))).toEqual([
      "ok spare: 3 of 3 members responded, 1 with a full disk; a quorum is 2, so the cluster tolerates 0 more failures",
    ]);
    expect(diagnoseQuorum(view, new Set("aw"), new Set("w"))).toMatchObject([
      { urgency: "must", todo: "free up disk space on w" },
    ]);
  });

  it("does not count the witness during a membership change", () => {
    expect(formatFindings(quorumFindingsFor([a, b, w], "acw", [a, b, createMember("c")]))).toContain(
      "must quorum: 1 of 2 voters responded, but a quorum is 2: reads and writes fail",
    );
  });

  it("advises adding a second voter to a cluster of one voter and a witness", () => {
    expect(quorumFindingsFor([a, w], "aw")).toMatchObject([
      { urgency: "note", todo: expect.stringContaining("second voter") },
    ]);
  });
});

describe("diagnoseZones", () => {
  const zoneFindingsFor = (...zones: readonly string[]): readonly string[] =>
    formatFindings(
      diagnoseZones(zones.map((zone, index) => ({ ...createMember(`n${index + 1}`), ...(zone !== "" && { zone }) }))),
    );

  it("reports nothing if no member has a zone", () => expect(zoneFindingsFor("", "", "")).toEqual([]));

  it("accepts a layout that survives the loss of any zone", () => {
    expect(zoneFindingsFor("x", "y", "z")).toEqual([expect.stringMatching(/^ok zones: .*3 zones/)]);
    expect(zoneFindingsFor("x", "x", "y", "y", "z")).toEqual([expect.stringMatching(/^ok zones/)]);
  });

  it("reports each zone whose loss leaves no majority", () => {
    expect(zoneFindingsFor("x", "x", "x")).toEqual([expect.stringMatching(/^note zones: all members .* zone x/)]);
    expect(zoneFindingsFor("x", "y", "x")).toEqual([
      expect.stringMatching(/^note zones: 2 of 3 members \(n1, n3\) .* zone x/),
    ]);
    expect(zoneFindingsFor("x", "x", "y", "z")).toEqual([expect.stringMatching(/^note zones: 2 of 4 members/)]);
  });

  it("reports members that have no zone", () => {
    expect(zoneFindingsFor("x", "y", "")).toEqual(["note zones: no zone is set for n3"]);
  });
});

describe("diagnoseStandbys", () => {
  it("requires no action for a standby that is down", () => {
    expect(
      formatFindings(diagnoseStandbys([createMember("s", "standby"), createMember("t", "standby")], new Set("s"))),
    ).toEqual(["note standbys: standby t did not respond at http://t", "ok standbys: 1 standby responded: s"]);
  });
});

describe("diagnoseAutopilot", () => {
  const standby = { name: "s", role: "standby", health: "reachable", silentMs: 0 } as const;
  const idle: AutopilotStatus = { state: "idle", reason: "healthy", explanation: "why", nodes: [standby], history: [] };
  const autopilotFindingsFor = (changes: Partial<AutopilotStatus>) => diagnoseAutopilot({ ...idle, ...changes });

  it("reports nothing while autopilot is off, and an ok finding while a standby is available", () => {
    expect(autopilotFindingsFor({ state: "off", nodes: [] })).toEqual([]);
    expect(formatFindings(autopilotFindingsFor({}))).toEqual(["ok autopilot: autopilot is idle: why"]);
  });

  it("advises a next step if autopilot is paused or blocked", () => {
    expect(autopilotFindingsFor({ state: "paused" })).toMatchObject([
      { urgency: "note", todo: expect.stringContaining("resume") },
    ]);
    expect(autopilotFindingsFor({ state: "blocked", reason: "no-standby", nodes: [] })).toMatchObject([
      { urgency: "must", todo: expect.stringContaining("--role standby") },
    ]);
    expect(autopilotFindingsFor({ state: "blocked", reason: "disk-full" })[0]?.todo).toMatch(/^free up disk space/);
    expect(autopilotFindingsFor({ state: "blocked", reason: "witness-unreachable" })).toMatchObject([
      { urgency: "must", todo: "restart or replace the witness" },
    ]);
  });

  it("warns, with the reason, if no standby could be promoted", () => {
    expect(formatFindings(autopilotFindingsFor({ nodes: [] }))[1]).toMatch(/^note autopilot: autopilot has no standby/);
    expect(formatFindings(autopilotFindingsFor({ nodes: [{ ...standby, note: "lacks a machine" }] }))[1]).toMatch(
      /; s: lacks a machine$/,
    );
    expect(autopilotFindingsFor({ nodes: [{ ...standby, health: "unknown", note: "not probed yet" }] })).toHaveLength(
      1,
    );
  });

  it("reports a failed membership change and its coordinator", () => {
    const history = [
      { action: { cause: "dead" }, outcome: "failed", coordinator: "a", startedMs: 0, error: "full" },
    ] as const;
    expect(autopilotFindingsFor({ history })[1]).toMatchObject({
      found: expect.stringMatching(/: full$/),
      todo: expect.stringMatching(/log of a$/),
    });
  });
});
