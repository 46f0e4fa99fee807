import { mkdir, mkdtemp, readFile, readdir, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AcceptorStore } from "@quorate/replica";
import { BackupResolver, mergeStoreRegisters } from "@quorate/replica/internal";
import { openLevelStore, openStoreCopy } from "@quorate/store-level";
import { pino } from "pino";
import { expect, it, onTestFinished, vi } from "vitest";
import * as backupSet from "../../backup/backup-set.ts";
import type { BackupMetadata } from "../../backup/format/metadata.ts";
import type { Entry } from "../../backup/format/block.ts";
import { BackupWriter } from "../../backup/format/writer.ts";
import { encodeContent, parseLock } from "@quorate/services/store/leases/content";
import { readOptions } from "../settings/options.ts";
import { restoreIfRequested } from "./restore.ts";

const log = pino({ level: "silent" });
const toBytes = (value: string) => Buffer.from(value);
const lockEntry = (lease: string, fence: number) => ({ lease, by: "", fence, value: "" });
const fullEntries: readonly Entry[] = [
  { key: "kv/a", payload: toBytes("1"), version: 3 },
  { key: "kv/b", payload: toBytes("2"), version: 1, tag: "lease" },
  {
    key: "time/lock/l",
    payload: encodeContent({ fence: 8, places: [lockEntry("x", 7), lockEntry("y", 8)] }),
    version: 2,
  },
];
const differentialEntries: readonly Entry[] = [
  { key: "kv/a", payload: undefined },
  { key: "kv/c", payload: toBytes("3"), version: 1 },
];

async function setUp() {
  const folder = await mkdtemp(join(tmpdir(), "quorate-restore-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const writeBackup = async (name: string, entries: readonly Entry[], since?: string): Promise<string> => {
    const takenAt = "2026-12-24T08:00:00.000Z";
    const metadata: BackupMetadata = {
      id: name,
      takenAt,
      cluster: "c1",
      epoch: 7,
      members: ["n1"],
      writtenBy: "1.2.3",
      since: since === undefined ? undefined : { id: since, takenAt },
    };
    const chunks: Uint8Array[] = [];
    const writer = await BackupWriter.begin(
      { write: async (bytes) => void chunks.push(bytes) },
      metadata,
      undefined,
      4,
    );
    await writer.add(entries);
    await writer.end();
    await writeFile(join(folder, name), Buffer.concat(chunks));
    return join(folder, name);
  };
  const directory = join(folder, "n1");
  const restore = (files: readonly string[], failpoint = async () => {}) => {
    const flags = { name: "n1", "data-dir": directory, form: true, restore: files };
    const given = new Map(Object.entries(flags).map(([flag, value]) => [flag, { value, origin: flag }]));
    const options = readOptions(given as Parameters<typeof readOptions>[0]);
    return restoreIfRequested({ options, failpoint, log, findOtherCluster: async () => undefined });
  };
  const readContents = async () => {
    const copy = await openStoreCopy(directory, join(folder, "scratch"));
    const settling = new BackupResolver();
    const found = new Map<string, string>();
    for await (const page of mergeStoreRegisters([copy])) {
      for (const { key, content } of page) {
        const kept = settling.settle(key, content);
        if (kept !== undefined) found.set(key, Buffer.from(kept.payload).toString());
      }
    }
    await copy.close();
    return found;
  };
  return { write: writeBackup, restore, contents: readContents, directory };
}

it("a restore keeps the backup's keys, and gives locks fencing tokens above all earlier ones", async () => {
  const { write: writeBackup, restore, contents: readContents } = await setUp();
  const nowUs = Date.now() * 1_000;
  await restore([await writeBackup("whole", fullEntries)]);
  const found = await readContents();
  expect([...found.keys()]).toEqual(["kv/a", "kv/b", "time/fence", "time/lock/l"]);
  expect([found.get("kv/a"), found.get("kv/b")]).toEqual(["1", "2"]);
  const { least } = JSON.parse(found.get("time/fence") ?? "") as { readonly least: number };
  expect(least).toBeGreaterThanOrEqual(nowUs);
  const { fence, places } = parseLock({ payload: toBytes(found.get("time/lock/l") ?? "") });
  expect(places).toEqual([lockEntry("x", least + 1), lockEntry("y", least + 2)]);
  expect(fence).toBe(least + 2);
});

it("fencing tokens still increase after a second restore if the clock has moved backwards since the first", async () => {
  const { write: writeBackup, restore, contents: readContents, directory } = await setUp();
  await restore([await writeBackup("whole", fullEntries)]);
  const first = await readContents();
  const { least } = JSON.parse(first.get("time/fence") ?? "") as { readonly least: number };
  // The second backup is of the restored cluster, which issued a million more tokens before it was lost.
  const given = least + 1_000_000;
  const entries = ["time/fence", "time/lock/l"].map((key) => {
    return { key, payload: toBytes(first.get(key) ?? ""), version: 1 };
  });
  const clock = vi.spyOn(Date, "now");
  onTestFinished(() => clock.mockRestore());
  const dayMs = 24 * 60 * 60 * 1_000;
  for (const [clockMs, isClockCorrect] of [
    [least / 1_000 + dayMs, true],
    [least / 1_000, false],
    [least / 1_000 - 10 * dayMs, false],
    [60_000, false],
  ] as const) {
    clock.mockReturnValue(clockMs);
    await rm(directory, { recursive: true });
    await restore([await writeBackup("second", entries)]);
    const second = await readContents();
    const next = JSON.parse(second.get("time/fence") ?? "") as { readonly least: number };
    expect(next.least, `at ${clockMs}`).toBeGreaterThan(given);
    expect(parseLock({ payload: toBytes(second.get("time/lock/l") ?? "") }).places[0]?.fence).toBeGreaterThan(given);
    // With a correct clock, the minimum token is derived from the time, so a later restore of an older backup still
    // gets higher tokens.
    if (isClockCorrect) expect(next.least).toBe(clockMs * 1_000);
  }
  clock.mockReturnValue(1_000);
  await rm(directory, { recursive: true });
  await restore([await writeBackup("third", fullEntries)]);
  // The cluster of this backup was never restored, so its tokens started at 1.
  expect(JSON.parse((await readContents()).get("time/fence") ?? "")).toEqual({ least: expect.any(Number) });
  expect(
    parseLock({ payload: toBytes((await readContents()).get("time/lock/l") ?? "") }).places[0]?.fence,
  ).toBeGreaterThan(1e9);
});

it("a restore accepts a full and a differential backup in any order, and rejects mismatched or corrupt files before writing", async () => {
  const { write: writeBackup, restore, contents: readContents, directory } = await setUp();
  const files = [await writeBackup("later", differentialEntries, "whole"), await writeBackup("whole", fullEntries)];
  const other = await writeBackup("other", fullEntries);
  for (const wrong of [[files[0] ?? ""], [files[0] ?? "", other], [other, files[1] ?? ""]]) {
    await expect(restore(wrong)).rejects.toMatchObject({ reason: "BACKUPS_APART", exitCode: 3 });
  }
  const damaged = `${other}.damaged`;
  const bytes = await readFile(other);
  await writeFile(damaged, bytes.fill(0, bytes.length - 9, bytes.length - 8));
  await expect(restore([damaged])).rejects.toMatchObject({ reason: "DAMAGED", exitCode: 3 });
  await expect(restore([`${other}.none`])).rejects.toThrow("no such file");
  expect(await stat(directory).catch(() => "nothing")).toBe("nothing");
  await restore(files);
  expect([...(await readContents()).keys()]).toEqual(["kv/b", "kv/c", "time/fence", "time/lock/l"]);
});

it("a failed restore leaves the existing files of a non-empty directory unchanged", async () => {
  const { write: writeBackup, restore, contents: readContents, directory } = await setUp();
  const [file, full] = [await writeBackup("whole", fullEntries), new Error("no room")];
  const bytes = await readFile(file);
  await writeFile(`${file}.cut`, bytes.subarray(0, -3));
  // Simulate the root of a file system, and a LOG file left by an earlier start.
  await mkdir(join(directory, "lost+found"), { recursive: true });
  await writeFile(join(directory, "LOG"), "");
  await writeFile(join(directory, "lost+found", "#1"), "somebody's");
  const before = (await readdir(directory, { recursive: true })).toSorted();
  await expect(restore([`${file}.cut`])).rejects.toMatchObject({ reason: "CUT_SHORT" });
  expect((await readdir(directory, { recursive: true })).toSorted()).toEqual(before);
  await expect(restore([file], () => Promise.reject(full))).rejects.toThrow(full);
  expect((await readdir(directory, { recursive: true })).toSorted()).toEqual(before);
  await restore([file]);
  expect((await readContents()).get("kv/a")).toBe("1");
  expect(await readdir(join(directory, "lost+found"))).toEqual(["#1"]);
});

it("a backup is verified completely before an interrupted restore is repeated", async () => {
  const { write: writeBackup, restore, contents: readContents, directory } = await setUp();
  const file = await writeBackup("whole", [
    { key: "kv/a", payload: Buffer.alloc(3_000_000, "x"), version: 1 },
    ...fullEntries.slice(1),
  ]);
  const bytes = await readFile(file);
  await writeFile(`${file}.cut`, bytes.subarray(0, -3));
  const store = openLevelStore({ directory });
  await store.open();
  await store.close();
  const written = vi.spyOn(Object.getPrototypeOf(store) as AcceptorStore, "write");
  await expect(restore([`${file}.cut`])).rejects.toMatchObject({ reason: "CUT_SHORT" });
  expect(written).not.toHaveBeenCalled();
  written.mockRestore();
  await restore([file]);
  expect((await readContents()).get("kv/b")).toBe("2");
});

it("the second of two concurrent restores into one directory fails with LOCKED and leaves the first intact", async () => {
  const { write: writeBackup, restore, contents: readContents, directory } = await setUp();
  const file = await writeBackup("whole", fullEntries);
  const [verifying, verified] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  using _ = vi.spyOn(backupSet, "verifyBackupFiles").mockImplementationOnce(() => {
    verifying.resolve();
    return verified.promise;
  });
  const late = restore([file]).catch((error: unknown) => error);
  await verifying.promise;
  await restore([file], async () => {
    expect(await readdir(directory)).toContain("CURRENT");
    verified.resolve();
    expect(await late).toMatchObject({ code: "LOCKED" });
  });
  expect((await readContents()).get("kv/a")).toBe("1");
});

it("a restore can be repeated after a failure, and changes nothing in a member's directory", async () => {
  const { write: writeBackup, restore, contents: readContents } = await setUp();
  const file = await writeBackup("whole", fullEntries);
  await expect(restore([file], () => Promise.reject(new Error("stopped")))).rejects.toThrow("stopped");
  await restore([file]);
  await restore([await writeBackup("later", [{ key: "kv/z", payload: toBytes("9"), version: 1 }])]);
  expect((await readContents()).has("kv/z")).toBe(false);
});
