import { eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { ReadinessMonitor } from "./readiness.ts";
import { silentLog } from "../../testing/platform.test-support.ts";
import type { RequestContext } from "../../assembly/services.ts";

/** Creates a health monitor and captures its log. `runCheck` runs one health check, with or without a quorum. */
function setUp(...stages: string[]) {
  const logged: { level: string; msg: string }[] = [];
  const loggerAt = (level: string) => (msg: string) => void logged.push({ level, msg });
  const log = { ...silentLog, info: loggerAt("info"), warn: loggerAt("warn") };
  let [hasQuorum, next] = [true, (): void => undefined];
  const status = () => {
    const stage = stages.length > 1 ? stages.shift() : stages[0];
    return stage === "founding" ? { stage: { kind: "member" } } : { stage: { kind: stage }, configuration: {} };
  };
  const replica = { status };
  const access = { ask: () => (hasQuorum ? Promise.resolve() : Promise.reject(new Error("no quorum"))) };
  const clock = { now: () => 0, after: (_: number, callback: () => void) => ((next = callback), () => undefined) };
  const node = {
    name: "n1",
    log,
    clock,
    replica: () => replica,
    access,
    diskCheck: {},
    requestTimeoutMs: 1_000,
  } as unknown as RequestContext;
  let checks = 0;
  const monitor = new ReadinessMonitor(node, () => void checks++);
  const runCheck = async (quorum: boolean): Promise<void> => {
    hasQuorum = quorum;
    const before = checks;
    if (before === 0) monitor.start();
    else next();
    await eventually(() => expect(checks).toBeGreaterThan(before));
  };
  const loggedLines = () => logged;
  return { runCheck, lines: loggedLines };
}

describe("ReadinessMonitor", () => {
  it("logs the loss and the recovery of the quorum once each", async () => {
    const { runCheck, lines: loggedLines } = setUp("member");
    for (const quorum of [true, false, false, true, true]) await runCheck(quorum);
    expect(loggedLines()).toMatchObject([
      { level: "warn", msg: expect.stringContaining("cannot reach a quorum") },
      { level: "info", msg: expect.stringContaining("can reach a quorum again") },
    ]);
  });

  it("logs nothing if the node became a member during a failed check", async () => {
    const { runCheck, lines: loggedLines } = setUp("forming", "member");
    for (const quorum of [false, true]) await runCheck(quorum);
    expect(loggedLines()).toEqual([]);
  });

  it("logs nothing before a founder's first configuration is durable", async () => {
    const { runCheck, lines: loggedLines } = setUp("founding");
    for (const quorum of [false, true]) await runCheck(quorum);
    expect(loggedLines()).toEqual([]);
  });

  it("logs nothing while the node is not a member", async () => {
    const { runCheck, lines: loggedLines } = setUp("joining");
    for (const quorum of [false, false, true]) await runCheck(quorum);
    expect(loggedLines()).toEqual([]);
  });
});
