import { appendFile, lstat, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCommand } from "@quorate/harness";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { runCli } from "../../fake-cluster.test-support.ts";
import { createBackup } from "./save.test-support.ts";

let folder: string;
const pathOf = (name: string): string => join(folder, name);

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "quorate-backup-"));
  onTestFinished(() => rm(folder, { recursive: true }));
});

const answers = { streamBackupFile: () => createBackup(10) };
const save = (name: string, ...flags: string[]) => runCli(["backup", "save", pathOf(name), ...flags], { answers });
const inspect = (name: string, ...flags: string[]) => runCli(["backup", "inspect", pathOf(name), ...flags]);

/** Runs a shell command in which `save` is `quorate backup save` in a process of its own. */
async function runInShell(command: string): Promise<{ readonly code: unknown; readonly stderr: string }> {
  const script = fileURLToPath(new URL("save.test-support.ts", import.meta.url));
  const prelude = 'set -o pipefail; save() { "$0" --conditions=@quorate/source "$SCRIPT" backup save "$@"; }';
  const options = { cwd: folder, env: { SCRIPT: script } };
  const { code, stderr } = await runCommand("bash", ["-c", `${prelude}; ${command}`, process.execPath], options);
  return { code, stderr };
}

describe("a backup on standard output", () => {
  it.each(["save /dev/stdout | cat >out", "save /dev/fd/1 >out"])("can be restored: %s", async (command) => {
    expect(await runInShell(command)).toEqual({ code: 0, stderr: expect.stringContaining("2000 keys") });
    expect(await inspect("out")).toMatchObject({ code: 0, stdout: expect.stringContaining("2000 keys") });
  });

  it.each([
    ["save - | head -c 10 >out", "EPIPE"],
    ["save - 2>&1 | cat >&2", "remove 2>&1"],
    ["echo old >out; save - >>out", "already holds 4 bytes"],
  ])("exits with 3 if the output would not be restorable: %s", async (command, cause) => {
    expect(await runInShell(command)).toEqual({ code: 3, stderr: expect.stringContaining(cause) });
  });

  it("is not written to a terminal", async () => {
    const saved = await runCli(["backup", "save", "-"], { answers, isTTY: true });
    expect(saved).toMatchObject({ code: 3, stdout: "", calls: [], stderr: expect.stringContaining("terminal") });
  });
});

describe("a backup in a file", () => {
  it("is written through symbolic links without replacing them", async () => {
    await mkdir(pathOf("disk"));
    await symlink("disk/link", pathOf("latest"));
    await symlink("monday", pathOf("disk/link"));
    expect((await save("latest")).code).toBe(0);
    const first = await readFile(pathOf("disk/monday"));
    expect((await save("latest")).code).toBe(4);
    expect((await save("latest", "--overwrite")).code).toBe(0);
    expect(await readFile(pathOf("disk/monday"))).not.toEqual(first);
    for (const name of ["latest", "disk/link"]) expect((await lstat(pathOf(name))).isSymbolicLink()).toBe(true);
    await symlink("loop", pathOf("loop"));
    expect(await save("loop", "--overwrite")).toMatchObject({ code: 3, calls: [] });
  });

  it.each(["--since", "--passphrase-file"])(
    "does not overwrite the file given as %s, which a restore needs",
    async (flag) => {
      await (flag === "--since" ? save("needed") : writeFile(pathOf("needed"), "a long passphrase of several words"));
      await symlink("needed", pathOf("alias"));
      const before = await readFile(pathOf("needed"));
      const saved = await save("alias", "--overwrite", flag, pathOf("needed"));
      expect(saved).toMatchObject({ code: 3, stderr: expect.stringContaining("which a restore needs") });
      expect(await readFile(pathOf("needed"))).toEqual(before);
    },
  );

  it.each(["\n", "cluster c1 as of 2026-12-24\n"])(
    "is rejected, with a suggested repair command, if %j was appended to it",
    async (text) => {
      await save("out");
      const { length } = await readFile(pathOf("out"));
      await appendFile(pathOf("out"), text);
      expect(await inspect("out")).toMatchObject({ code: 3, stderr: expect.stringContaining(`head -c ${length} `) });
    },
  );

  it("is rejected with an explanation if its line endings were converted", async () => {
    await save("out");
    await writeFile(pathOf("out"), (await readFile(pathOf("out"), "latin1")).replaceAll("\n", "\r\n"), "latin1");
    expect(await inspect("out")).toMatchObject({ code: 3, stderr: expect.stringMatching(/line end|CRLF/) });
  });

  it.each([
    ["secret\n", "secret\n\n", 0],
    ["secret\n\n", "secret", 0],
    ["secret\n", "secret \n", 3],
  ])("when saved with the passphrase %j and read with %j, gives exit code %i", async (saved, read, code) => {
    await writeFile(pathOf("key"), saved);
    await save("out", "--passphrase-file", pathOf("key"));
    await writeFile(pathOf("key"), read);
    const opened = await inspect("out", "--passphrase-file", pathOf("key"));
    expect([opened.code, opened.stderr.includes("spaces")]).toEqual([code, code !== 0]);
  });
});
