import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type RunResult, run } from "../../tools/run.ts";
import { prepareBuildContext } from "./support/image.ts";
import { ensureDebianPrograms } from "./support/programs.ts";

// Tests the image, built by buildah without a network and run by podman without privileges.

const image = `localhost/quorate:rehearsal-${process.pid}`;
const folder = mkdtempSync(join(tmpdir(), "quorate-image-"));
const containers: string[] = [];

async function runOrFail(name: string, ...args: readonly string[]): Promise<RunResult> {
  const ended = await run(name, args, { deadlineMs: 120_000 });
  expect(ended.code, `${name} ${args.join(" ")}\n${ended.output}`).toBe(0);
  return ended;
}

/** Starts a node container with a volume, under the strictest settings that a platform may apply. */
async function start(name: string, flags: readonly string[], args: readonly string[]): Promise<string> {
  const id = `${name}-${process.pid}`;
  containers.push(id);
  const strict = ["--read-only", "--read-only-tmpfs=false", "--cap-drop=all", "--security-opt=no-new-privileges"];
  // Keep the file and process limits within those of the user who runs the test.
  const limits = ["--memory=256m", "--ulimit=nofile=1024:1024", "--ulimit=nproc=4096:4096"];
  const settings = ["--env=QUORATE_INSECURE=true", "--env=QUORATE_ADVERTISE_URL=http://127.0.0.1:4270"];
  const own = ["--network=none", "--volume", `${id}:/data`, ...settings, ...flags];
  await runOrFail(
    "podman",
    "--runtime=runc",
    "run",
    "--detach",
    "--name",
    id,
    ...strict,
    ...limits,
    ...own,
    image,
    ...args,
  );
  return id;
}

const quorate = (id: string, ...args: readonly string[]) => runOrFail("podman", "exec", id, "quorate", ...args);

beforeAll(async () => {
  await ensureDebianPrograms(["buildah", "podman", "runc"], ["buildah", "podman", "runc"]);
  const context = await prepareBuildContext(folder);
  // A new network namespace has no external access.
  const build = ["buildah", "build", "--format=docker", "--isolation=chroot", "--tag", image, context];
  await runOrFail("unshare", "--net", ...build);
});

afterAll(async () => {
  for (const id of containers) await run("podman", ["rm", "--force", "--volumes", id], { deadlineMs: 30_000 });
  for (const id of containers) await run("podman", ["volume", "rm", "--force", id], { deadlineMs: 30_000 });
  await run("podman", ["rmi", "--force", image], { deadlineMs: 60_000 });
  rmSync(folder, { recursive: true });
});

describe("the container image", () => {
  it("runs as PID 1 without root on a read-only root file system, and keeps its data in the volume", async () => {
    const id = await start("kept", [], ["start", "--form", "--name", "n1"]);
    await eventually("the node", async () => {
      const { code } = await run("podman", ["exec", id, "quorate", "endpoint", "health"], { deadlineMs: 20_000 });
      return code === 0;
    });
    await quorate(id, "put", "greeting", "hello");
    const processes = await runOrFail("podman", "top", id, "pid", "user", "args");
    expect(processes.stdout).toMatch(/^1\s+65532\s+.*quorate start --form/m);
    // V8's heap limit is derived from the container's 256 MiB, not from the host's memory.
    expect(processes.stdout).toMatch(/--max-old-space-size=1\d\d /);
    await runOrFail("podman", "exec", id, "quorate-pod", "live");

    const startedAt = performance.now();
    await runOrFail("podman", "stop", "--time", "15", id);
    expect(performance.now() - startedAt).toBeLessThan(12_000);
    expect((await runOrFail("podman", "inspect", "--format", "{{.State.ExitCode}}", id)).stdout.trim()).toBe("0");

    await runOrFail("podman", "start", id);
    await eventually("the node again", async () => {
      const ended = await run("podman", ["exec", id, "quorate", "get", "greeting"], { deadlineMs: 20_000 });
      return ended.stdout === "greeting\nhello\n";
    });
  });

  it("runs under an arbitrary user ID", async () => {
    const id = await start("any", ["--user=1000620000:0"], ["start", "--form", "--name", "n1"]);
    await eventually("the node", async () => {
      const { code } = await run("podman", ["exec", id, "quorate-pod", "live"], { deadlineMs: 20_000 });
      return code === 0;
    });
  });

  it("exits with 64 and lists the bootstrap flags if started without arguments", async () => {
    const id = await start("told-nothing", [], []);
    expect((await runOrFail("podman", "wait", id)).stdout.trim()).toBe("64");
    expect((await runOrFail("podman", "logs", id)).output).toContain("--initial-cluster");
  });

  it("declares the liveness probe as its health check", async () => {
    const inspected = await runOrFail("podman", "inspect", "--type=image", "--format", "{{json .HealthCheck}}", image);
    expect(JSON.parse(inspected.stdout)).toMatchObject({ Test: ["CMD", "quorate-pod", "live"] });
  });
});
