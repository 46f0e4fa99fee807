// @isolated: uses the state of the process
import { randomBytes } from "node:crypto";
import { mkdir, readFile, readdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { copyBackup } from "../backup/copy.ts";
import { addAdministrator, createTestNodes } from "./cluster.test-support.ts";
import type { EmbeddedNode } from "./open.ts";

/** Incompressible, so that a file has several messages. */
const large = randomBytes(900_000);

async function lastBackupMsOf(node: EmbeddedNode): Promise<number> {
  const seconds = /^quorate_backup_last_success_timestamp_seconds (.*)$/m.exec(await node.metrics())?.[1];
  return Math.round(Number(seconds) * 1_000);
}

async function setUp() {
  const { start, directoryOf } = createTestNodes();
  const folder = directoryOf("backups");
  await mkdir(folder);
  const node = await start("a");
  await Promise.all([node.put("greeting", "hello"), node.put("large/1", large), node.put("large/2", large)]);
  return { start, node, folder, file: join(folder, "monday,1.backup") };
}

it("open() restores what a user with the right `backup` has saved through a standby", async () => {
  const { start, node, file } = await setUp();
  const admin = await addAdministrator(node);
  await node.auth.change({ addUser: "archiver" });
  const { token } = await node.auth.change({ addToken: "archiver" });
  const standby = await start("s", { role: "standby", join: [node.url] });
  const settings = { endpoints: [standby.url], discovery: false, timeoutMs: hangMs };
  const [root, archiver] = [connect({ ...settings, token: admin }), connect({ ...settings, token })];
  onTestFinished(() => [root, archiver].forEach((client) => client.close()));
  await root.auth.change({ enabled: true });
  await expect(archiver.saveBackup(file)).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
  await root.auth.change({ addRole: "archiver" });
  await root.auth.change({ grant: { role: "archiver", permission: { right: "backup", on: "", prefix: true } } });
  await root.auth.change({ giveRole: { user: "archiver", role: "archiver" } });

  const saved = await archiver.saveBackup(file);
  const { size, mode } = await stat(file);
  expect([size, mode % 0o1000]).toEqual([saved.bytes, 0o600]);
  await eventually(async () => expect(await lastBackupMsOf(node)).toBe(saved.takenAt.getTime()));

  await node.put("greeting", "later");
  const restored = await start("r", { restore: file });
  expect(new TextDecoder().decode((await restored.get("greeting"))?.value)).toBe("hello");
  expect(large.equals((await restored.get("large/2"))?.value ?? Buffer.of())).toBe(true);
  await restored.put("greeting", "kept");
  await restored.close();
  expect(new TextDecoder().decode((await (await start("r", { restore: file })).get("greeting"))?.value)).toBe("kept");
});

it("saveBackup replaces a file only on request, and only with a complete backup", async () => {
  const { node, folder, file } = await setUp();
  await writeFile(file, "old");
  await expect(node.saveBackup(file)).rejects.toMatchObject({ code: "EEXIST" });
  await expect(node.saveBackup(folder, { overwrite: true })).rejects.toMatchObject({ code: "EISDIR" });
  const cancelled = node.saveBackup(file, { overwrite: true, signal: AbortSignal.abort() });
  await expect(cancelled).rejects.toMatchObject({ reason: "CANCELLED" });
  expect(await readFile(file, "utf8")).toBe("old");

  await Array.fromAsync((await node.backup()).entries);
  expect(await lastBackupMsOf(node)).toBe(0);

  const { bytes } = await node.saveBackup(file, { overwrite: true });
  expect([(await stat(file)).size, await readdir(folder)]).toEqual([bytes, ["monday,1.backup"]]);
});

it("open() restores an encrypted backup, and names the option that a failed restore needs", async () => {
  const { start, node, folder, file } = await setUp();
  const passphraseFile = join(folder, "key");
  await writeFile(passphraseFile, "secret");
  const sink = { write: (bytes: Uint8Array) => writeFile(file, bytes, { flag: "a" }) };
  const options = { since: undefined, signal: new AbortController().signal, onProgress() {} };
  await copyBackup(await node.streamBackupFile(), sink, { ...options, passphrase: Buffer.from("secret") });

  await expect(start("r", { restore: file })).rejects.toMatchObject({
    reason: "PASSPHRASE_MISSING",
    message: expect.stringContaining("passphraseFile"),
  });
  await expect(start("r", { restore: file, join: [node.url] })).rejects.toThrow("restore and join cannot be combined");
  const restored = await start("r", { restore: [file], passphraseFile });
  expect(new TextDecoder().decode((await restored.get("greeting"))?.value)).toBe("hello");

  await node.close();
  await expect(start("a", { restore: file, passphraseFile })).rejects.toMatchObject({ reason: "STORE_MISMATCH" });
});
