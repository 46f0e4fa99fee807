import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { afterAll, beforeAll, expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { root } from "../../tools/workspace.ts";
import { Sandbox } from "./support/sandbox.ts";
import { ensureCondaPrograms, ensureDebianPrograms } from "./support/programs.ts";
import { readmeCommands } from "./support/readme.ts";

// Runs the Docker commands in the README of `deploy` verbatim, on a real Docker engine.

const folder = mkdtempSync(join(tmpdir(), "quorate-docker-"));
const env = { DOCKER_HOST: `unix://${folder}/socket`, DOCKER_CONFIG: folder };
let sandbox: Sandbox | undefined;

beforeAll(async () => {
  await ensureDebianPrograms(["dockerd", "docker", "iptables"], ["docker.io", "iptables"]);
  const programs = await ensureCondaPrograms(["docker-compose"], ["docker-compose"]);
  mkdirSync(join(folder, "cli-plugins"));
  symlinkSync(join(programs, "docker-compose"), join(folder, "cli-plugins/docker-compose"));
  sandbox = await Sandbox.start(join(import.meta.dirname, "support/docker.sh"), [folder]);
  await eventually("Docker", async () => {
    const { code } = await run("docker", ["version"], { env, deadlineMs: 10_000 });
    return code === 0;
  });
});

afterAll(async () => {
  await sandbox?.stop();
  rmSync(join(root, "deploy/certs"), { recursive: true, force: true });
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

it("the README's Docker commands build the image, start three nodes, and write and read a key", async () => {
  const commands = readmeCommands("docker");
  expect(commands).toContain("docker compose");
  const { code, output, stdout } = await run("bash", ["-euxo", "pipefail", "-c", commands], {
    env,
    deadlineMs: 580_000,
  });
  expect(code, output).toBe(0);
  expect(stdout).toContain("greeting\nhello\n");
  expect(stdout.match(/^n\d, member, https:/gm)).toHaveLength(3);
}, 600_000);
