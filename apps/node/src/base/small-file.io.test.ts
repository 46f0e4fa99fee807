// @isolated: replaces globals
import { readFileSync, readdirSync, readlinkSync } from "node:fs";
import { type FileHandle, appendFile, mkdtemp, open, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { eventually, hangMs } from "@quorate/harness/wait";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { accessRegister, encodeUsers } from "@quorate/services/store/auth/content";
import { queueUsersChange, readQueuedChanges, removeQueuedChanges } from "../start/security/auth-recovery-file.ts";
import { registerMemberToken } from "../start/security/member-token.ts";
import { saveNewToken } from "../cli/token.ts";
import { MemoryReplica, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { writeSmallFile } from "./small-file.ts";
import { damageFile, removedFile } from "../start/metadata-files.ts";
import { writeCertificates } from "../net/tls/issuing.ts";

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-small-"));
});

afterEach(async () => {
  vi.restoreAllMocks();
  await rm(directory, { recursive: true });
});

/**
 * Records each fsync and the directory's files at that moment. Only synced state is sure to survive a power failure.
 */
async function recordSyncs(): Promise<{ readonly synced: string; readonly files: Readonly<Record<string, string>> }[]> {
  const seen: Awaited<ReturnType<typeof recordSyncs>> = [];
  const handle = await open(directory);
  const proto = Object.getPrototypeOf(handle) as FileHandle;
  await handle.close();
  vi.spyOn(proto, "sync").mockImplementation(async function (this: FileHandle) {
    const names = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isFile());
    const files = names.map(({ name }) => [name, readFileSync(join(directory, name), "utf8")]);
    seen.push({ synced: basename(readlinkSync(`/proc/self/fd/${this.fd}`)), files: Object.fromEntries(files) });
    await this.datasync();
  });
  return seen;
}

it("writeSmallFile syncs a temporary file, renames it over the old file and then syncs the directory", async () => {
  const path = join(directory, "a");
  await writeFile(path, "old");
  const seen = await recordSyncs();
  await writeSmallFile(path, "new", { mode: 0o600 });
  expect(seen).toEqual([
    { synced: "a.new", files: { a: "old", "a.new": "new" } },
    { synced: basename(directory), files: { a: "new" } },
  ]);
});

it("a failed writeSmallFile keeps the old content and leaves no temporary file", async () => {
  await writeFile(join(directory, "a"), "old");
  const handle = await open(directory);
  const full = Object.assign(new Error("no space left"), { code: "ENOSPC" });
  vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, "writeFile").mockRejectedValue(full);
  await handle.close();
  await expect(writeSmallFile(join(directory, "a"), "new")).rejects.toBe(full);
  expect(await readdir(directory)).toEqual(["a"]);
  expect(await readFile(join(directory, "a"), "utf8")).toBe("old");
});

const writers: readonly (readonly [name: string, write: () => Promise<unknown>])[] = [
  ["quorate-pass", writeMemberTokenFile],
  ["quorate-removed.json", () => removedFile.write(directory, { node: "n1", store: "s1" })],
  ["quorate-users.json", () => queueUsersChange(directory, { kind: "disable" })],
  ["n1.key", () => writeCertificates({ folder: directory, nodes: [{ name: "n1", hosts: [] }], clients: [], days: 1 })],
  ["token", () => saveNewToken(join(directory, "token"), async () => "secret")],
];

it.each(writers)("writing %s syncs its directory after the file is complete", async (name, write) => {
  await writeFile(join(directory, "CURRENT"), "");
  const seen = await recordSyncs();
  await write();
  const content = readFileSync(join(directory, name), "utf8");
  expect(content).not.toBe("");
  expect(seen.filter(({ synced }) => synced === basename(directory)).at(-1)?.files[name]).toBe(content);
  // The file is never partially written under its final name, so a power failure cannot truncate it.
  for (const { files } of seen) if (name !== "token") expect([undefined, content]).toContain(files[name]);
});

it("removing a marker file syncs its directory", async () => {
  await writeFile(join(directory, "CURRENT"), "");
  await queueUsersChange(directory, { kind: "disable" });
  const seen = await recordSyncs();
  await removeQueuedChanges(directory);
  await damageFile.remove(directory);
  expect(seen.map(({ synced }) => synced)).toEqual([basename(directory), basename(directory)]);
});

it("concurrent appends to the offline user changes file are all kept, and a torn last record is ignored", async () => {
  await writeFile(join(directory, "CURRENT"), "");
  const users = Array.from({ length: 20 }, (_, at) => `user-${at}`);
  await Promise.all(users.map((user) => queueUsersChange(directory, { kind: "addUser", user, id: user })));
  await appendFile(join(directory, "quorate-users.json"), '{"writ');
  expect((await readQueuedChanges(directory)).changes).toHaveLength(users.length);
  await queueUsersChange(directory, { kind: "disable" });
  const { changes } = await readQueuedChanges(directory);
  expect(changes.slice(0, -1).map((change) => "user" in change && change.user)).toEqual(expect.arrayContaining(users));
  expect([changes.length, changes.at(-1)]).toEqual([users.length + 1, { kind: "disable" }]);
});

/** Makes a node write and register its member token, which it does as soon as the cluster has users. */
async function writeMemberTokenFile(): Promise<void> {
  const replica = new MemoryReplica();
  const node = memoryNode(replica);
  const token = { id: "1", hash: "", createdMs: 0 };
  const root = { name: "root", id: "1", roles: ["admin"], tokens: [token] };
  const payload = encodeUsers({ isEnabled: true, users: [root], roles: [] });
  await replica.write(accessRegister, payload);
  await node.access.ask(node.clock.now() + hangMs);
  node.role.current = "voter";
  registerMemberToken(node, directory);
  const readAccessRegister = () => Buffer.from(replica.registers.get(accessRegister)?.payload ?? []).toString();
  await eventually(() => expect(readAccessRegister()).toContain('"nodes":['));
  node.leaseExpiry.stop();
}
