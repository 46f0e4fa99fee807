import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { execPath, kill } from "node:process";
import { fileURLToPath } from "node:url";
import { eventually, hangMs } from "@quorate/harness/wait";
import { runCommand, spawnProcess } from "@quorate/harness";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type NodeProcess, startNode } from "./process.test-support.ts";

const main = fileURLToPath(new URL("../main.ts", import.meta.url));
/** The `unshare` flags that run a command as PID 1, as in a container. */
const isolated = ["--pid", "--fork", "--mount-proc"];
const canIsolate = (await runCommand("unshare", [...isolated, "true"]).catch(() => undefined))?.code === 0;
let folder: string;
let node: NodeProcess | undefined;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-surroundings-"));
});
afterEach(async () => {
  node?.child.kill("SIGKILL");
  await node?.ended();
  rmSync(folder, { recursive: true });
});

function startNodeProcess(
  log: "pipe" | number = "pipe",
  environment: Readonly<Record<string, string>> = {},
): NodeProcess {
  node = startNode(["--form", "--data-dir", join(folder, "data")], environment, log);
  return node;
}

async function expectAlive(process: NodeProcess): Promise<void> {
  const { httpUrl } = await process.ready();
  expect((await fetch(`${httpUrl}/v1/kv/k`, { method: "PUT", body: "v" })).status).toBe(201);
}

describe("a running node keeps serving", () => {
  it.skipIf(!existsSync("/dev/full"))("if its log is on a full disk", async () => {
    const full = openSync("/dev/full", "w");
    const process = startNodeProcess(full);
    closeSync(full);
    await expectAlive(process);
    process.child.kill("SIGTERM");
    expect(await process.ended()).toBe(0);
  });

  it("if the reader of its log exits", async () => {
    const process = startNodeProcess();
    process.child.stderr?.destroy();
    await expectAlive(process);
    process.child.kill("SIGTERM");
    expect(await process.ended()).toBe(0);
  });

  it("after SIGHUP if it has no terminal", async () => {
    const process = startNodeProcess();
    await process.ready();
    process.child.kill("SIGHUP");
    await expectAlive(process);
  });
});

it("a node starts with a warning if a passphrase file is set without --restore", async () => {
  const process = startNodeProcess("pipe", { QUORATE_PASSPHRASE_FILE: join(folder, "missing") });
  await expectAlive(process);
  await eventually(() => expect(process.stderr()).toContain("ignoring --passphrase-file"));
});

describe("SIGTERM during startup", () => {
  it.skipIf(!existsSync("/proc/self/status"))("exits the node with 0 before it is ready", async () => {
    // With explicit heap flags, the process does not re-execute itself.
    const process = startNodeProcess("pipe", { NODE_OPTIONS: "--max-semi-space-size=16" });
    // Node.js installs no SIGHUP handler itself, so this shows that the node's handlers are in place.
    spinUntil(() => hasSignalHandler("SIGHUP", process.child.pid));
    process.child.kill("SIGTERM");
    expect(await process.ended()).toBe(0);
    expect(process.stdout()).toBe("");
  });

  it.skipIf(!canIsolate)("stops PID 1 of a container even while Node.js itself is loading", async () => {
    const ports = ["--listen-url", "http://127.0.0.1:0", "--listen-http-url", "http://127.0.0.1:0"];
    const node = [
      execPath,
      "--conditions=@quorate/source",
      main,
      "start",
      "--form",
      "--data-dir",
      join(folder, "data"),
    ];
    // With explicit heap flags, the process does not re-execute itself.
    const env = { NODE_OPTIONS: "--max-semi-space-size=16 --max-old-space-size=512" };
    const outer = spawnProcess("unshare", [...isolated, ...node, ...ports], { env });
    const findInitPid = (): number => Number(readFileSync(`/proc/${outer.pid}/task/${outer.pid}/children`, "utf8"));
    try {
      spinUntil(() => findInitPid() > 0 && hasSignalHandler("SIGTERM", findInitPid()));
      kill(findInitPid(), "SIGTERM");
      expect([await outer.waitForExit(), outer.stdout()]).toEqual([{ code: 0, signal: null }, ""]);
    } finally {
      if (outer.running()) kill(findInitPid(), "SIGKILL");
      await outer.exited;
    }
  });
});

/** Whether a process has a handler for the signal. */
function hasSignalHandler(signal: "SIGHUP" | "SIGTERM", pid: number | undefined): boolean {
  const [, caught = "0"] = /^SigCgt:\s*(\w+)$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
  return (BigInt(`0x${caught}`) & (1n << BigInt(constants.signals[signal] - 1))) !== 0n;
}

/** Polls without backing off, because the signal must arrive in the first milliseconds after the condition holds. */
function spinUntil(condition: () => boolean): void {
  const deadline = performance.now() + hangMs;
  while (!condition()) if (performance.now() > deadline) throw new Error("the process installed no signal handler");
}
