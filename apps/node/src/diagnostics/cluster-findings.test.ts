import type { Member, NodeStatus } from "@quorate/client";
import { describe, expect, it } from "vitest";
import { createClientError } from "../cli/fake-cluster.test-support.ts";
import { hostFacts } from "@quorate/services/testing/memory-node.test-support";
import { type NodeReport, diagnoseCluster } from "./cluster-findings.ts";
import type { Survey } from "./survey.ts";

const createMember = (name: string): Member => ({
  name,
  storeId: `s-${name}`,
  peerUrl: `http://10.0.0.${name.slice(1)}:4270`,
});
const three = ["n1", "n2", "n3"].map(createMember);

function createNodeReport(
  name: string,
  overrides: Partial<NodeReport> = {},
  status: Partial<NodeStatus> = {},
): NodeReport {
  const { storeId } = createMember(name);
  const shared = { clusterId: "c1", member: name, epoch: 3, storeId, stage: "member", joint: false };
  return {
    ...shared,
    members: three,
    joining: [],
    nodeVersion: "24",
    wallMs: 0,
    tookMs: 0,
    host: hostFacts,
    room: "ample",
    unreached: [],
    certificates: [],
    isServing: true,
    aheadMs: 0,
    unsureMs: 1,
    ...overrides,
    status: {
      ...shared,
      members: 3,
      version: "1.0.0",
      registers: 1,
      durableSequence: 1,
      pendingOperations: 0,
      collection: { waiting: 0, blockedBy: [], collected: 0 },
      standings: [],
      level: 7,
      storeLevel: 7,
      insecure: false,
      machines: ["icbm"],
      ...status,
    },
  };
}

function createSurvey(
  reports: readonly NodeReport[],
  silent: Readonly<Record<string, string>> = {},
): Survey<NodeReport> {
  const [newest = expect.unreachable()] = reports;
  return {
    answers: reports.map((answer) => ({ endpoint: createMember(answer.member).peerUrl, answer })),
    silent: Object.entries(silent).map(([name, reason]) => {
      return { endpoint: createMember(name).peerUrl, error: createClientError(reason, "not-applied", 14) };
    }),
    newest,
  };
}

/** Returns the findings whose urgency is not `ok`, as text. */
const findProblems = (...given: Parameters<typeof diagnoseCluster>): readonly string[] =>
  diagnoseCluster(...given)
    .filter(({ urgency }) => urgency !== "ok")
    .map(({ urgency, about, check, found }) => `${urgency} ${about} ${check}: ${found}`);

const healthy = ["n1", "n2", "n3"].map((name) => createNodeReport(name));
const reportsWithOverride = (
  name: string,
  overrides: Partial<NodeReport>,
  status?: Partial<NodeStatus>,
): readonly NodeReport[] =>
  healthy.map((each) => (each.member === name ? createNodeReport(name, overrides, status) : each));

describe("diagnoseCluster", () => {
  it("reports no problems for a healthy cluster", () => {
    expect(findProblems(createSurvey(healthy))).toEqual([]);
  });

  it("only notes a lane that has recently refused requests, with advice for that lane", () => {
    const counts = { bytes: 0, bytesMax: 1, waiting: 0, waitedMs: 0, refused: 1, shedding: false };
    const lanes = [
      { ...counts, name: "keys", refusedRecently: false },
      { ...counts, name: "sending", refusedRecently: true },
    ];
    const memoryPlan = { parts: {}, stateBytes: 0, requestValuesBytes: 0, txnValuesBytes: 0 };
    const findings = diagnoseCluster(createSurvey(reportsWithOverride("n2", { lanes, memoryPlan })));
    expect(findings.filter(({ urgency }) => urgency !== "ok")).toMatchObject([
      { urgency: "note", about: "n2", check: "overload", todo: expect.stringContaining("clients that do not read") },
    ]);
  });

  it("names the full disk of a joining node, and does not blame the quorum", () => {
    const survey = createSurvey(reportsWithOverride("n3", { stage: "joining", isServing: false, room: "low" }));
    expect(diagnoseCluster(survey).filter(({ about, urgency }) => about === "n3" && urgency === "must")).toMatchObject([
      { check: "space", todo: "free up disk space" },
    ]);
  });

  it("reports a dead member once, instead of once for each peer that cannot reach it", () => {
    const unreached = [createMember("n3").peerUrl];
    const alive = ["n1", "n2"].map((name) => createNodeReport(name, { unreached }));
    expect(findProblems(createSurvey(alive, { n3: "UNREACHABLE" }))).toEqual([
      "must cluster members: n3 did not respond: it went UNREACHABLE",
    ]);
  });

  it("reports a lost quorum if too few members respond, even if the remaining member claims to be serving", () => {
    const [first] = findProblems(createSurvey([createNodeReport("n1")], { n2: "DEADLINE", n3: "DEADLINE" })).filter(
      (each) => each.includes("quorum"),
    );
    expect(first).toBe("must cluster quorum: 1 of 3 members responded, but a quorum is 2: reads and writes fail");
  });

  it("advises `quorate rescue` if a majority is lost", () => {
    const found = diagnoseCluster(createSurvey([createNodeReport("n1")], { n2: "DEADLINE", n3: "DEADLINE" }));
    const quorum = found.find(({ about, check }) => about === "cluster" && check === "quorum");
    expect(quorum?.todo).toContain("quorate rescue");
  });

  it("advises replacing a member only while the others can still change the membership", () => {
    const adviceFor = (...given: Parameters<typeof createSurvey>) =>
      diagnoseCluster(createSurvey(...given))
        .map(({ todo }) => todo)
        .join("\n");
    expect(adviceFor([createNodeReport("n1"), createNodeReport("n2")], { n3: "DEADLINE" })).toContain(
      "`quorate member replace n3 NEW",
    );
    expect(adviceFor([createNodeReport("n1"), createNodeReport("n2")], { n3: "NOT_READY" })).toContain(
      "`quorate member replace n3 n3 --peer-urls http://10.0.0.3:4270`",
    );
    expect(adviceFor([createNodeReport("n1"), createNodeReport("n2", { room: "low" })], { n3: "DEADLINE" })).toMatch(
      /free up disk space on n2, then .*member replace n3/,
    );
    const roles = ["voter", "suspended", "witness"] as const;
    for (const members of [three, three.map((each, index) => ({ ...each, role: roles[index] ?? "voter" }))]) {
      const alone = adviceFor([createNodeReport("n1", { members })], { n2: "DEADLINE", n3: "DEADLINE" });
      expect(alone).not.toContain("member replace");
      expect(alone).toMatch(/quorate rescue .* data directories of n1,/);
    }
  });

  it("distinguishes a development build from the previous and the next release", () => {
    const versions = ["1.0.0", "1.1.0-dev", "1.1.0"].map((version, index) =>
      createNodeReport(`n${index + 1}`, {}, { version }),
    );
    expect(findProblems(createSurvey(versions))).toEqual([
      "note cluster versions: n1: 1.0.0; n2: 1.1.0-dev; n3: 1.1.0",
    ]);
  });

  it("does not report a member as dead if its peers reach it", () => {
    const alive = ["n1", "n2"].map((name) => createNodeReport(name));
    expect(findProblems(createSurvey(alive, { n3: "UNREACHABLE" }))).toEqual([
      expect.stringMatching(/^note cluster members: n3 .*not from here/),
    ]);
  });

  it("reports no lost quorum if the other members are running but cannot be reached from here", () => {
    const reason = "UNREACHABLE";
    const lines = findProblems(createSurvey([createNodeReport("n1")], { n2: reason, n3: reason }));
    expect(lines).toHaveLength(2);
    expect(lines.filter((each) => !each.startsWith("note cluster members"))).toEqual([]);
    const joint = createNodeReport("n1", { joint: true, joining: three });
    expect(
      findProblems(createSurvey([joint], { n2: reason, n3: reason })).filter((each) => each.startsWith("must")),
    ).toEqual([]);
  });

  it("requires a majority of the new configuration too during a membership change", () => {
    const joining = ["n3", "n4", "n5"].map(createMember);
    const peers = ["n4", "n5"].map((name) => createMember(name).peerUrl);
    const changing = healthy.map((each) => ({ ...each, joint: true, joining, unreached: peers }));
    expect(findProblems(createSurvey(changing, { n4: "UNREACHABLE", n5: "UNREACHABLE" }))).toContain(
      "must cluster quorum: 1 of 3 members of the new configuration responded, but a quorum is 2: reads and writes fail",
    );
  });

  it("reports a network partition between two running members", () => {
    expect(findProblems(createSurvey(reportsWithOverride("n2", { unreached: [createMember("n3").peerUrl] })))).toEqual([
      "must n2 peers: the node cannot reach n3 at http://10.0.0.3:4270",
    ]);
  });

  it("reports clock skew from the median only if it exceeds the measurement uncertainty", () => {
    expect(findProblems(createSurvey(reportsWithOverride("n2", { aheadMs: 5_000 })))).toEqual([
      "must cluster clocks: the clock of n2 is 5 s ahead of that of n3",
    ]);
    expect(findProblems(createSurvey(reportsWithOverride("n2", { aheadMs: -500 })))).toEqual([
      "note cluster clocks: the clock of n2 is 0.5 s behind that of n1",
    ]);
    expect(findProblems(createSurvey(reportsWithOverride("n2", { aheadMs: 5_000, unsureMs: 5_000 })))).toEqual([]);
    const ahead = healthy.map((each) => ({ ...each, aheadMs: 60_000 }));
    expect(findProblems(createSurvey(ahead))).toEqual([]);
    expect(findProblems(createSurvey(ahead), "n4")).toEqual([
      "must cluster clocks: the clock of n4 is 60 s behind that of n2",
    ]);
  });

  it("reports an unfinished membership change and an unfinished format upgrade", () => {
    const joint = { joint: true, joining: [...three, createMember("n4")] };
    const changing = healthy.map((each) => ({ ...each, ...joint }));
    expect(findProblems(createSurvey([...changing, createNodeReport("n4", joint)]))).toEqual([
      "note cluster change: the membership is changing from n1, n2, n3 to n1, n2, n3, n4",
    ]);
    expect(findProblems(createSurvey(changing, { n4: "DEADLINE" }))).toContain(
      "must cluster change: the membership is changing from n1, n2, n3 to n1, n2, n3, n4, and n4 did not respond",
    );
    expect(findProblems(createSurvey(reportsWithOverride("n1", {}, { level: 7, storeLevel: 8 })))).toEqual([
      "must cluster formats: a format upgrade was started on n1 but not completed",
    ]);
  });

  it("reports that writes wait for the raise of the format level", () => {
    const outdated = healthy.map((each) => ({ ...each, status: { ...each.status, level: 3, storeLevel: 3 } }));
    expect(findProblems(createSurvey(outdated))).toEqual([
      "must cluster formats: writes wait until the cluster has raised its format level from 3 to 7",
    ]);
  });

  it("reports a node that lags, is full, has no quorum, lacks TLS, or differs in machines, version or cluster ID", () => {
    const standings = [{ name: "n1", storeId: "s-n1", state: "catching up", missing: 7, comparedMs: 1 }];
    expect(findProblems(createSurvey(reportsWithOverride("n1", {}, { standings })))).toEqual([
      expect.stringMatching(/^must n1 behind: .*7 keys/),
    ]);
    expect(findProblems(createSurvey(reportsWithOverride("n1", { room: "low" })))).toEqual([
      expect.stringMatching(/^must n1 space: .*full/),
    ]);
    expect(findProblems(createSurvey(reportsWithOverride("n1", { isServing: false })))).toEqual([
      expect.stringMatching(/^must n1 quorum: /),
    ]);
    expect(findProblems(createSurvey(reportsWithOverride("n1", {}, { machines: [] })))).toEqual([
      expect.stringMatching(/^must cluster machines: .*icbm.*n1/),
    ]);
    expect(findProblems(createSurvey(reportsWithOverride("n1", {}, { version: "2.0.0" })))).toEqual([
      "note cluster versions: n1: 2.0.0; n2, n3: 1.0.0",
    ]);
    expect(findProblems(createSurvey(reportsWithOverride("n1", {}, { insecure: true })))).toEqual([
      expect.stringMatching(/^note n1 encryption: .*TLS/),
    ]);
    expect(findProblems(createSurvey(reportsWithOverride("n2", { clusterId: "c2" })))).toContain(
      "must n2 cluster: the node belongs to cluster c2, but n1 belongs to c1",
    );
  });

  it("reports a loopback advertise URL in a cluster that spans hosts", () => {
    const local = { ...createMember("n1"), peerUrl: "http://127.0.0.1:4270" };
    const members = [local, ...three.slice(1)];
    const all = healthy.map((each) => ({ ...each, members }));
    const survey = { ...createSurvey(all), answers: all.map((answer) => ({ endpoint: "x", answer })) };
    expect(findProblems(survey)).toEqual([expect.stringMatching(/^must n1 address: .*127\.0\.0\.1:4270/)]);
  });
});

describe("diagnoseCluster with witnesses and standbys", () => {
  const standby: Member = { ...createMember("n4"), role: "standby" };
  const standbyReport = (overrides: Partial<NodeReport> = {}, status: Partial<NodeStatus> = {}): NodeReport =>
    createNodeReport("n4", { stage: "blank", ...overrides }, { role: "standby", ...status });

  it("does not expect state machines on a witness, and shows each node's role and zone", () => {
    const members = three.map((each): Member => ({ ...each, role: each.name === "n3" ? "witness" : "voter" }));
    const survey = createSurvey([
      createNodeReport("n1", { members }, { role: "voter", zone: "a" }),
      createNodeReport("n2", { members }, { role: "voter" }),
      createNodeReport("n3", { members }, { role: "witness", machines: [], registers: 0 }),
    ]);
    expect(findProblems(survey)).toEqual([]);
    const roles = diagnoseCluster(survey).filter(({ check }) => check === "role");
    expect(roles.map(({ found }) => found)).toEqual(["voter in zone a", "voter", "witness"]);
  });

  it("requires no action for a standby that is down or lacks a state machine", () => {
    expect(findProblems({ ...createSurvey([...healthy, standbyReport()]), standbys: [standby] })).toEqual([]);
    expect(findProblems({ ...createSurvey(healthy, { n4: "UNREACHABLE" }), standbys: [standby] })).toEqual([
      expect.stringMatching(/^note cluster standbys: standby n4 did not respond/),
    ]);
    expect(findProblems(createSurvey([...healthy, standbyReport({}, { machines: [] })]))).toEqual([
      expect.stringMatching(/^note cluster machines: .*n4, which autopilot therefore cannot promote/),
    ]);
  });

  it("does not use a standby's report as evidence that the members are running", () => {
    const silent = { n1: "UNREACHABLE", n2: "UNREACHABLE", n3: "UNREACHABLE" };
    expect(findProblems(createSurvey([standbyReport({ isServing: false })], silent))).toContain(
      "must cluster quorum: 0 of 3 members responded, but a quorum is 2: reads and writes fail",
    );
  });
});

it("diagnoseCluster reports blocked garbage collection only while the member that blocked it is down", () => {
  const blocked = createNodeReport("n1", {}, { collection: { waiting: 1, blockedBy: ["n3"], collected: 0 } });
  const reportsTombstones = (survey: Survey<NodeReport>) =>
    JSON.stringify(diagnoseCluster(survey)).includes("tombstones");
  expect(reportsTombstones(createSurvey([blocked, createNodeReport("n2")], { n3: "UNREACHABLE" }))).toBe(true);
  expect(reportsTombstones(createSurvey([blocked, createNodeReport("n2"), createNodeReport("n3")]))).toBe(false);
});

it("names a state machine that has instances, but whose code only a standby has", () => {
  const stored = { storedMachines: ["icbm", "job"] };
  const voters = ["n1", "n2", "n3"].map((name) => createNodeReport(name, stored));
  const standby = createNodeReport("n4", {}, { role: "standby", machines: ["icbm", "job"] });
  expect(findProblems(createSurvey([...voters, standby])).filter((text) => text.includes("has instances"))).toEqual([
    expect.stringContaining(
      "must cluster machines: state machine job has instances, but no running voter has its code",
    ),
  ]);
});
