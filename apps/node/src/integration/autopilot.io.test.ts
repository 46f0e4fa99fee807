import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { Autopilot } from "@quorate/services/cluster/autopilot/autopilot";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { expect, it, onTestFinished } from "vitest";
import { runCli } from "../cli/fake-cluster.test-support.ts";
import { startTestServers, tokenOf } from "./interfaces.test-support.ts";
import { connectClient } from "./client.test-support.ts";

async function setUp() {
  // The test node is never started, so its own autopilot has no replica.
  const directory = { refresh: async () => {}, invite: async () => {}, standbys: () => [], zoneOf: () => undefined };
  const autopilot: Autopilot = new Autopilot({
    ...memoryNode(new MemoryReplica()),
    directory,
    role: { refresh: () => {} },
    replica: () => replica,
  });
  const { url, http, enable, replica } = await startTestServers({ guest: [] }, { autopilot });
  autopilot.start();
  onTestFinished(() => autopilot.stop());
  await enable();
  const client = connectClient(url, { discovery: false, token: tokenOf("root") });
  const runAutopilotCli = (commandLine: string, user = "root") => {
    const env = { QUORATE_ENDPOINTS: url, QUORATE_DISCOVERY: "false", QUORATE_TOKEN: tokenOf(user) };
    return runCli(["autopilot", ...commandLine.split(" "), "--timeout", `${hangMs}ms`], { env, connect });
  };
  const getRestStatus = async (): Promise<unknown> =>
    (await http.inject({ url: "/v1/autopilot", headers: { authorization: `Bearer ${tokenOf("guest")}` } })).json();
  return { autopilot: client.autopilot, cli: runAutopilotCli, rest: getRestStatus };
}

it("autopilot is configured through the client, and shows the same status over REST", async () => {
  const { autopilot, rest: getRestStatus } = await setUp();
  expect(await autopilot.status()).toMatchObject({ state: "off", nodes: [], history: [] });
  expect(await getRestStatus()).toEqual(await autopilot.status());

  expect((await autopilot.set({})).settings).toEqual({ voters: 1, replaceAfterMs: 300_000 });
  expect((await autopilot.set({ voters: 3 })).settings).toEqual({ voters: 3, replaceAfterMs: 300_000 });
  await eventually(async () => expect((await autopilot.status()).reason).toBe("no-standby"));
  expect(await getRestStatus()).toEqual(await autopilot.status());

  await autopilot.pause();
  const paused = { state: "paused", settings: { voters: 3, replaceAfterMs: 2_000 } };
  expect(await autopilot.set({ replaceAfterMs: 2_000 })).toMatchObject(paused);
  expect((await autopilot.resume()).state).not.toBe("paused");
  expect(await autopilot.disable()).not.toHaveProperty("settings");
  expect((await autopilot.disable()).state).toBe("off");
});

it("autopilot rejects invalid settings and stays off", async () => {
  const { autopilot } = await setUp();
  const rejected = [
    [{ voters: 10 }, "voters must be between 1 and 9, got 10"],
    [{ voters: 4 }, "voters must be odd, got 4; 4 voters tolerate no more failures than 3, so use 3 or 5"],
    [{ voters: 2 ** 32 + 3 }, "voters must be a positive 32-bit integer"],
    [{ voters: 2.5 }, "got 2.5"],
    [{ replaceAfterMs: 500 }, "replace-after must be between 1s and 24h, got 500ms"],
    [{ replaceAfter: 5_000 }, "unknown option replaceAfter"],
  ] as const;
  for (const [settings, message] of rejected) {
    const error = { reason: "INVALID_ARGUMENT", outcome: "not-applied", message: expect.stringContaining(message) };
    await expect(autopilot.set(settings as object)).rejects.toMatchObject(error);
  }
  await expect(autopilot.pause()).rejects.toThrow("cannot pause autopilot because it is off");
  expect((await autopilot.status()).state).toBe("off");
});

it("autopilot is configured through the CLI, by administrators only", async () => {
  const { cli } = await setUp();
  const set = "set --voters 3 --replace-after 90s";
  expect((await cli(set, "guest")).stderr).toContain("PERMISSION_DENIED");
  expect((await cli("status", "guest")).stdout).toContain("autopilot is off");
  expect((await cli(set)).stdout).toBe("autopilot is on: voters 3, replace-after 1m 30s\n");
  await eventually(async () =>
    expect((await cli("status")).stdout).toMatch(
      /blocked \(no-standby\): cannot promote a standby .*\| voter +\| +\| reachable/s,
    ),
  );
  expect((await cli("pause")).stdout).toContain("autopilot is paused");
  expect((await cli("status")).stdout).toMatch(/^paused; after/m);
  expect(JSON.parse((await cli("status -w json")).stdout)).toMatchObject({ state: "paused", next: { cause: "grow" } });
  expect((await cli("resume")).stdout).toContain("autopilot is on");
  expect((await cli("disable")).stdout).toBe("autopilot is off\n");
  expect((await cli("pause")).stderr).toContain("next: nothing was changed");
  expect((await cli("set --replace-after 5")).code).toBe(64);
});
