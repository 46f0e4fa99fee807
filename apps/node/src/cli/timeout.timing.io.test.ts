// @isolated: replaces modules
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, type Socket, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CallOptions, connect } from "@quorate/client";
import { Command } from "commander";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { commandName } from "./command.ts";
import { createBackup } from "./commands/backup/save.test-support.ts";
import { createClientError, runCli } from "./fake-cluster.test-support.ts";
import { buildProgram } from "./program.ts";
import { type ProcessContext, createShell } from "./shell.ts";

// Starting a real sandbox takes seconds on a busy machine, which --timeout does not cover.
vi.mock("./run-check.ts", () => ({
  openSandbox: async () => ({ machines: new Map(), close() {} }),
  checkCompatibility: vi.fn<() => void>(),
}));

const directory = mkdtempSync(join(tmpdir(), "quorate-timeout-"));
const tempFilePath = (name: string): string => join(directory, name);
const url = "--peer-urls http://127.0.0.1:1";

/** The arguments of every command that contacts a node. */
const commands: Readonly<Record<string, string>> = {
  "member list": "",
  "member add": `n4 ${url}`,
  "member promote": "s1",
  "member remove": "n1",
  "member replace": `n1 n4 ${url}`,
  reconfig: "--members n1=http://127.0.0.1:1",
  "reconfig status": "",
  "reconfig abort": "",
  "autopilot set": "--voters 3",
  "autopilot status": "",
  "autopilot pause": "",
  "autopilot resume": "",
  "autopilot disable": "",
  upgrade: "",
  get: "k",
  put: "k v",
  del: "k",
  cas: "k r v",
  watch: "k",
  txn: tempFilePath("txn.json"),
  lock: "l",
  elect: "e",
  "lease grant": "10s",
  "lease keep-alive": "id",
  "lease revoke": "id",
  "lease timetolive": "id",
  "lease list": "",
  execute: "m id t",
  state: "m id",
  wait: "m id",
  "machines status": "",
  "machines reload": "",
  "machines check": "machines.ts",
  "machines deploy": tempFilePath("machines.js"),
  "machines rollback": "",
  history: "m id",
  "instances list": "paused",
  "instances pause": "m id",
  "instances resume": "m id",
  "instances retry-all": "--machine m",
  "instances retry-effect": "m id e",
  "instances cancel-effect": "m id e",
  "instances replace-state": "m id 1 --if-revision r",
  "failures list": "",
  "failures retry": "--all",
  "failures discard": "--all",
  "endpoint health": "",
  "endpoint status": "",
  explain: "k",
  export: tempFilePath("out.jsonl"),
  import: tempFilePath("in.jsonl"),
  "backup save": tempFilePath("out.backup"),
  "backup put": `${tempFilePath("in.backup")} 000000`,
  doctor: "",
  "auth enable": "",
  "auth disable": "",
  "auth status": "",
  "user add": "u",
  "user list": "",
  "user show": "u",
  "user delete": "u",
  "user grant-role": "u r",
  "user revoke-role": "u r",
  "role add": "r",
  "role delete": "r",
  "role list": "",
  "role show": "r",
  "role grant": "r read k",
  "role revoke": "r read k",
  "token add": "u",
  "token list": "",
  "token revoke": "id",
  whoami: "",
};
const offline = [
  "start",
  "dev",
  "backup inspect",
  "backup get",
  "machines bundle",
  "rescue",
  "cert",
  "completion",
  "version",
];

const sockets: Socket[] = [];
/** Accepts connections and never responds. */
const hung = createServer((socket) => sockets.push(socket.on("error", () => undefined)));

beforeAll(async () => {
  await once(hung.listen(0, "127.0.0.1"), "listening");
  writeFileSync(tempFilePath("machines.js"), "export {};");
  writeFileSync(tempFilePath("in.jsonl"), '{"key":"k","value":"v"}\n');
  writeFileSync(tempFilePath("txn.json"), '{"then":[{"put":{"key":"k","value":"v"}}]}');
  await runCli(["backup", "save", tempFilePath("in.backup")], { answers: { streamBackupFile: createBackup(1) } });
});

afterAll(() => {
  for (const socket of sockets) socket.destroy();
  hung.close();
  rmSync(directory, { recursive: true });
});

function buildArgv(name: string, timeout: string): readonly string[] {
  const endpoint = `http://127.0.0.1:${(hung.address() as AddressInfo).port}`;
  return `${name} ${commands[name]} --timeout ${timeout} --endpoints ${endpoint}`.split(/ +/);
}

it("the --timeout tests cover every command", async () => {
  const context = { argv: [], env: {}, stdout: {}, stderr: {} } as unknown as ProcessContext;
  const program = await buildProgram(createShell(context), context, new Command("start"));
  const leafCommandNames = (command: Command): string[] =>
    command.commands.length === 0 ? [commandName(command)] : command.commands.flatMap(leafCommandNames);
  expect(["reconfig", ...leafCommandNames(program)].toSorted()).toEqual(
    [...Object.keys(commands), ...offline].toSorted(),
  );
});

describe.concurrent.each(Object.keys(commands))("the command %s", (name) => {
  it("passes a long --timeout to the client unchanged", async () => {
    const connect = (): never => {
      throw createClientError("UNREACHABLE", "not-applied", 14);
    };
    expect((await runCli(buildArgv(name, "10m"), { connect })).connected).toMatchObject([{ timeoutMs: 600_000 }]);
  });

  it("gives up after a short --timeout if the node hangs", async () => {
    const startedAt = performance.now();
    const { stdout, stderr } = await runCli(buildArgv(name, "100ms"), { connect });
    expect(stdout + stderr).toMatch(/before the timeout|within \d+ ?ms/);
    // The bound is below the shortest default timeout, with a margin for a busy machine.
    expect(performance.now() - startedAt).toBeLessThan(4_900);
  });
});

it("backup save stops waiting for a snapshot at --timeout, and suggests export and rescue", async () => {
  const hangUntilAborted = ({ signal }: CallOptions) =>
    new Promise((_, reject) =>
      signal?.addEventListener("abort", () => reject(createClientError("CANCELLED", "not-applied", 1))),
    );
  const { code, stderr } = await runCli(buildArgv("backup save", "20ms"), {
    answers: { streamBackupFile: hangUntilAborted },
  });
  expect([code, stderr]).toEqual([7, expect.stringMatching(/within 20ms[^]*quorate export [^]*quorate rescue /)]);
});

it("`quorate lock` accepts a --timeout above 24 hours, but `quorate get` does not", async () => {
  const stderr = expect.stringContaining("--timeout must be at most 24h");
  expect(await runCli(buildArgv("get", "48h"))).toMatchObject({ code: 64, stderr });
  const { calls } = await runCli(buildArgv("lock", "48h"), {
    answers: { lock: createClientError("LOCKED", "not-applied", 9) },
  });
  expect(calls).toMatchObject([{ args: ["l", { timeoutMs: 48 * 3_600_000 }] }]);
});
