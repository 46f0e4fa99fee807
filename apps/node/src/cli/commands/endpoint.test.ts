import { describe, expect, it } from "vitest";
import { runCli } from "../fake-cluster.test-support.ts";

const status = {
  member: "n1",
  version: "1",
  stage: "member",
  epoch: 3,
  joint: false,
  members: 3,
  registers: 1,
  collection: { waiting: 0, blockedBy: [] },
  pendingOperations: 0,
  insecure: false,
  storeId: "s1",
  standings: [],
  level: 4,
  storeLevel: 4,
  role: "witness",
  zone: "east",
  failuresTolerated: 0,
};

describe("endpoint status", () => {
  it("shows only the main columns in a table", async () => {
    const { stdout } = await runCli(["endpoint", "status", "-w", "table"], { answers: { status } });
    const [, headings, , cells] = stdout.split("\n").map((line) => line.replaceAll(/ *\| */g, "|"));
    expect(headings).toBe("|ENDPOINT|NAME|VERSION|STAGE|BEHIND|LEVEL|ROLE|FAILURES TOLERATED|");
    expect(cells).toBe("|http://127.0.0.1:4270|n1|1|member|-|4|witness|0|");
  });

  it("shows the role, zone and failures tolerated in a verbose table", async () => {
    const { stdout } = await runCli(["endpoint", "status", "-w", "table", "--verbose"], { answers: { status } });
    expect(stdout).toMatch(/\| ROLE +\| ZONE \| FAILURES TOLERATED \|\n.*\n.*\| witness \| east \| 0 +\|\n/);
  });

  it("omits the role, zone and failures tolerated from the simple format", async () => {
    const { stdout } = await runCli(["endpoint", "status"], { answers: { status } });
    expect(stdout).toMatch(/, s1, -, 4\n$/);
  });
});

describe("endpoint health", () => {
  it.each([
    ["disk-slow", true, { code: 5, stdout: expect.stringContaining("but cause [DEGRADED]"), stderr: "" }],
    ["catching-up", true, { code: 5, stdout: expect.stringContaining("but cause [CATCHING_UP]"), stderr: "" }],
    ["unreachable", false, { code: 0, stderr: "warning: cause; advice\n" }],
  ])("reports the node's own result for the problem %s", async (kind, unhealthy, expected) => {
    const health = { problems: [{ kind, unhealthy, member: "n2", message: "cause", advice: "advice" }] };
    expect(await runCli(["endpoint", "health"], { answers: { status: { health } } })).toMatchObject(expected);
  });

  it("checks every member with --cluster", async () => {
    const notReady = { reason: "NO_QUORUM", message: "cause" };
    const answers = {
      members: {
        members: [{ peerUrl: "http://a:1" }],
        joining: [{ peerUrl: "http://a:1" }, { peerUrl: "http://b:2" }],
      },
      status: (url: string) => ({ health: { problems: [], ...(url === "http://b:2" && { notReady }) } }),
    };
    expect(await runCli(["endpoint", "health", "--cluster"], { answers })).toMatchObject({
      code: 5,
      stdout: expect.stringMatching(/^http:..a:1 is healthy.*\nhttp:..b:2 is unhealthy: cause \[NO_QUORUM\].*\n$/),
    });
  });
});
