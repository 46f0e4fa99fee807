import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { open, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Cluster, quorate } from "@quorate/harness";
import { expect, it, onTestFinished } from "vitest";
import { withClient, withCluster } from "./support/cluster-fixture.ts";

const main = join(import.meta.dirname, "../../apps/node/dist/main.js");
const startFlags = "start --name n1 --form --listen-url http://127.0.0.1:0 --listen-http-url http://127.0.0.1:0";

/** Runs `quorate ARGUMENTS` through Bash in the cluster's directory. `input` arrives on a socket. */
function run({ directory }: Cluster, args: string, input?: Buffer) {
  const child = spawn("bash", ["-c", `exec "$0" "$1" ${args}`, process.execPath, main], { cwd: directory });
  onTestFinished(() => void child.kill("SIGKILL"));
  if (input !== undefined) child.stdin.end(input);
  let log = "";
  child.stderr.on("data", (chunk: Buffer) => (log += chunk.toString()));
  const exited = once(child, "exit");
  const firstOutput = new Promise<string>((resolve) => {
    child.stdout.once("data", (chunk: Buffer) => resolve(chunk.toString()));
    child.once("close", () => resolve(log));
  });
  return { child, exited, firstOutput };
}

/** Runs `body` in a directory with the named pipe `fifo`, and a backup `full` that exceeds a pipe's buffer. */
async function withBackup(body: (cluster: Cluster, flags: string) => Promise<void>): Promise<void> {
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const [full, secret] = [join(cluster.directory, "full"), join(cluster.directory, "secret")];
    const endpoints = cluster.endpoints();
    await withClient({ endpoints }, (client) => client.put("k", randomBytes(500_000)));
    await writeFile(secret, "a passphrase\n");
    const saved = await quorate(["backup", "save", full, "--passphrase-file", secret, "--endpoints", endpoints.join()]);
    expect(saved).toMatchObject({ code: 0 });
    execFileSync("mkfifo", [join(cluster.directory, "fifo")]);
    await body(cluster, `--endpoints ${endpoints.join()} --passphrase-file <(cat secret)`);
  });
}

it("a backup and its passphrase are read from any kind of pipe", async () => {
  await withBackup(async (cluster, flags) => {
    const bytes = await readFile(join(cluster.directory, "full"));
    expect(await run(cluster, `backup save diff --since <(cat full) ${flags}`).exited).toEqual([0, null]);
    expect(await run(cluster, `backup inspect /dev/stdin ${flags}`, bytes).exited).toEqual([0, null]);
    for (const [index, files] of ["<(cat full),<(cat diff)", "fifo", "/dev/stdin", "full"].entries()) {
      const args = `${startFlags} --data-dir r${index} --restore ${files} --passphrase-file <(cat secret)`;
      const { child, firstOutput } = run(cluster, args, files === "/dev/stdin" ? bytes : undefined);
      if (files === "fifo") void writeFile(join(cluster.directory, "fifo"), bytes);
      const ready = await firstOutput;
      expect(ready, files).toContain('"ready":true');
      const { grpcUrl } = JSON.parse(ready) as { grpcUrl: string };
      expect((await withClient({ endpoints: [grpcUrl] }, (client) => client.get("k")))?.value.length).toBe(500_000);
      child.kill("SIGKILL");
    }
  });
});

it("a backup is written to a named pipe", async () => {
  await withBackup(async (cluster, flags) => {
    const both = [run(cluster, `backup save fifo ${flags}`), run(cluster, `backup inspect fifo ${flags}`)];
    for (const { exited } of both) expect(await exited).toEqual([0, null]);
  });
});

it("SIGTERM ends a wait for a pipe", async () => {
  await withBackup(async (cluster, flags) => {
    const commands = [
      ["w", `${startFlags} --data-dir a --restore fifo`],
      ["w", `${startFlags} --data-dir b --restore full --passphrase-file fifo`],
      ["w", `backup save diff --since fifo ${flags}`],
      ["r", `backup save fifo ${flags}`],
    ] as const;
    for (const [mode, args] of commands) {
      const { child, exited } = run(cluster, args);
      // This resolves when the command has opened its end.
      await using pipe = await open(join(cluster.directory, "fifo"), mode);
      if (mode === "r") await pipe.read(Buffer.alloc(1));
      child.kill("SIGTERM");
      await exited;
      expect(child.exitCode ?? child.signalCode, args).not.toBeNull();
    }
  });
});
