import { describe, expect, it } from "vitest";
import { createClientError, runCli } from "../fake-cluster.test-support.ts";

const createMember = (name: string, role: string, zone?: string) => ({
  name,
  storeId: `s-${name}`,
  peerUrl: `http://${name}:1`,
  role,
  ...(zone === undefined ? {} : { zone }),
});
const cluster = { clusterId: "c", epoch: 4, joint: false, joining: [] };
const degraded = {
  ...cluster,
  members: [createMember("n1", "voter", "a"), createMember("n2", "suspended", "b"), createMember("w1", "witness")],
  standbys: [createMember("s1", "standby", "c")],
  failuresTolerated: 0,
};
const done = { phase: "DONE", epoch: 5, keysDone: 0, keysTotal: 0, bytesDone: 0 };

describe("member list", () => {
  it("prints five fields and no summary for a cluster without roles or zones", async () => {
    const members = { ...cluster, members: [createMember("n1", "voter")], failuresTolerated: 0 };
    expect(await runCli(["member", "list"], { answers: { members, health: "serving" } })).toMatchObject({
      stdout: "n1, member, http://n1:1, s-n1, 4\n",
      stderr: "",
    });
  });

  it("shows the fault tolerance of any cluster on a terminal", async () => {
    const members = {
      ...cluster,
      members: ["n1", "n2", "n3"].map((name) => createMember(name, "voter")),
      failuresTolerated: 1,
    };
    const { stderr } = await runCli(["member", "list"], { answers: { members }, isTTY: true });
    expect(stderr).toBe("the cluster tolerates 1 more failure\n");
  });

  it("appends the role and zone, lists standbys last, and prints the summary on standard error", async () => {
    const { stdout, stderr } = await runCli(["member", "list"], { answers: { members: degraded, health: "serving" } });
    expect(stdout.split("\n")).toEqual([
      "n1, member, http://n1:1, s-n1, 4, voter, a",
      "n2, member, http://n2:1, s-n2, 4, suspended, b",
      "w1, member, http://w1:1, s-w1, 4, witness, -",
      "s1, standby, http://s1:1, s-s1, 4, standby, c",
      "",
    ]);
    expect(stderr).toMatch(/^degraded: n2 is suspended.*\nthe cluster tolerates 0 more failures\n$/);
  });

  it("still prints the role and zone fields after the last standby was promoted", async () => {
    const members = { ...cluster, members: [createMember("s1", "voter")], usesRoles: true };
    const { stdout } = await runCli(["member", "list"], { answers: { members, health: "serving" } });
    expect(stdout).toBe("s1, member, http://s1:1, s-s1, 4, voter, -\n");
  });

  it("marks a member that is unreachable or has a full disk, without changing its status field in JSON", async () => {
    const answers = { members: { ...degraded, unreachable: ["s-n2"], diskFull: ["s-w1"] }, health: "serving" };
    const { stdout, stderr } = await runCli(["member", "list"], { answers });
    expect(stdout).toContain("\nn2, unreachable, http://n2:1, s-n2, 4, suspended, b\n");
    expect(stderr).toContain("w1 has a full disk\n");
    expect(JSON.parse((await runCli(["member", "list", "-w", "json"], { answers })).stdout).members).toMatchObject([
      { status: "member" },
      { status: "member", unreachable: true },
      { status: "member", diskFull: true },
    ]);
  });

  it.each([
    ["the only voter is unreachable", ["s-n1"], "serving", false],
    ["no endpoint is serving", [], "not serving", false],
    ["the only voter serves alone", ["s-n2", "s-w1"], "serving", true],
  ])("reports whether the cluster has a quorum if %s", async (_, unreachable, health, hasQuorum) => {
    const answers = { members: { ...degraded, unreachable }, health };
    const { code, stderr } = await runCli(["member", "list"], { answers });
    expect([code, stderr.includes("tolerates"), stderr.includes("no quorum")]).toEqual([0, hasQuorum, !hasQuorum]);
    const { stdout } = await runCli(["member", "list", "-w", "json"], { answers });
    expect(JSON.parse(stdout)).toMatchObject({ hasQuorum, failuresTolerated: 0 });
  });

  it("keeps standbys out of `members` in JSON", async () => {
    const answers = { members: degraded, status: { standings: [{ storeId: "s-n1", state: "whole" }] } };
    const { stdout, stderr } = await runCli(["member", "list", "-w", "json"], { answers });
    expect(JSON.parse(stdout)).toMatchObject({
      members: [{ role: "voter", zone: "a", data: "whole" }, { data: "stale" }, { data: "none" }],
      standbys: [{ name: "s1" }],
      failuresTolerated: 0,
    });
    expect(stderr).toBe("");
  });
});

describe("member promote", () => {
  it("adds the standby at its registered URL", async () => {
    const answers = { members: degraded, addMember: done };
    const { code, stdout, calls } = await runCli(["member", "promote", "s1", "--expected-epoch", "4"], { answers });
    expect([code, stdout]).toEqual([0, "standby s1 promoted, epoch 5\n"]);
    expect(calls.at(-1)).toMatchObject({ method: "addMember", args: ["s1", "http://s1:1", { expectedEpoch: 4 }] });
  });

  it.each([
    ["n1", /already a member \[MEMBER_EXISTS/],
    ["n2", /`quorate member replace n2 n2 --peer-urls http:\/\/n2:1`/],
    ["s9", /not registered \[MEMBER_NOT_FOUND/],
  ])("rejects promoting %s, which is already a member or not a registered standby", async (name, message) => {
    const members = { ...degraded, standbys: [createMember("n2", "standby")] };
    const { code, stderr, calls } = await runCli(["member", "promote", name], { answers: { members } });
    expect([code, stderr, calls.length]).toEqual([4, expect.stringMatching(message), 1]);
  });
});

describe("Ctrl-C during a membership change", () => {
  it.each([
    ["unknown", /the change continues in the cluster[^]*`quorate reconfig abort`/],
    ["not-applied", /nothing was changed/],
  ] as const)("reports whether the change continues if its outcome is %s", async (outcome, message) => {
    const interruption = new AbortController();
    const removeMember = (_: string, { signal }: { readonly signal: AbortSignal }) =>
      new Promise((_, reject) => {
        signal.addEventListener("abort", () => reject(createClientError("CANCELLED", outcome, 1)));
        interruption.abort("SIGINT");
      });
    const given = { answers: { removeMember }, interruption: interruption.signal };
    const stderr = expect.stringMatching(message);
    expect(await runCli(["member", "remove", "n2"], given)).toMatchObject({ code: 130, stdout: "", stderr });
  });
});

describe("a membership change", () => {
  const url = ["--peer-urls", "http://w1:1"];
  const set = ["reconfig", "--members", "n1=http://n1:1,w1=http://w1:1"];
  const answers = { addMember: done, replaceMember: done, reconfigure: done };

  it.each([
    [
      ["member", "add", "w1", ...url, "--role", "witness"],
      ["w1", "http://w1:1", { role: "witness" }],
    ],
    [
      ["member", "replace", "w1", "w1", ...url, "--role", "voter"],
      ["w1", "w1", "http://w1:1", { role: "voter" }],
    ],
    [
      [...set, "--witness", "w1"],
      [[{ name: "n1" }, { name: "w1", role: "witness" }], {}],
    ],
  ])("%j passes the role to the client", async (argv, args) => {
    expect(await runCli(argv, { answers })).toMatchObject({ code: 0, calls: [{ args }] });
  });

  it.each([
    [["member", "add", "w1", ...url, "--role", "standby"], "voter, witness"],
    [[...set, "--witness", "w2"], '--witness must name one of the --members (n1, w1), got "w2"'],
    [["reconfig", "--witness", "w1", "status"], "--witness starts a membership change"],
  ])("%j is a usage error", async (argv, message) => {
    const stderr = expect.stringContaining(message);
    expect(await runCli(argv, { answers })).toMatchObject({ code: 64, calls: [], stderr });
  });
});
