// @isolated: uses the state of the process
import { mkdir, mkdtemp, readFile, readdir, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { BackupEntry } from "@quorate/client";
import { eventually } from "@quorate/harness/wait";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { runCli } from "../../fake-cluster.test-support.ts";
import { toBackupFile } from "./save.test-support.ts";

let folder: string;
const createEntry = (key: string, text: string, tag?: string): BackupEntry => {
  return { key, value: Buffer.from(text), version: 2, tag };
};
const monday = [
  createEntry("kv/a", "1"),
  createEntry("kv/dir/b", "2"),
  createEntry("machine/bell/x/y", '{"n":1}', "{}"),
];
const tuesday = [
  createEntry("kv/a", "1"),
  createEntry("kv/dir/c", "3"),
  createEntry("machine/bell/x/y", '{"n":1}', "{}"),
];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "quorate-backup-"));
  onTestFinished(() => rm(folder, { recursive: true }));
});

function save(name: string, entries: readonly BackupEntry[], ...flags: readonly string[]) {
  return runCli(["backup", "save", join(folder, name), ...flags], {
    answers: { streamBackupFile: () => toBackupFile([entries]) },
  });
}

const inspect = async (name: string, ...flags: readonly string[]) =>
  await runCli(["backup", "inspect", join(folder, name), "-w", "json", ...flags]);

describe("quorate backup", () => {
  it("saves a backup readable only by its owner, prints a summary, and replaces a file only with --overwrite", async () => {
    const saved = await save("monday", monday);
    expect([saved.code, saved.stderr]).toEqual([0, ""]);
    expect(saved.stdout).toContain("cluster c1 as of 2026-12-24T08:00:00.000Z");
    expect(saved.stdout).toContain("2 keys, 1 machine: ");
    expect((await stat(join(folder, "monday"))).mode % 0o1000).toBe(0o600);
    const found = JSON.parse((await inspect("monday")).stdout) as object;
    expect(found).toMatchObject({
      clusterId: "c1",
      epoch: 7,
      members: ["n1", "n2"],
      keys: 2,
      machines: 1,
      whole: true,
    });
    const before = await readFile(join(folder, "monday"));
    const again = await save("monday", tuesday);
    expect([again.code, again.calls]).toEqual([4, []]);
    expect(again.stderr).toContain("FILE_EXISTS");
    expect(await readFile(join(folder, "monday"))).toEqual(before);
    expect((await save("monday", tuesday, "--overwrite")).code).toBe(0);
    expect(await readFile(join(folder, "monday"))).not.toEqual(before);
    expect(await readdir(folder)).toEqual(["monday"]);
  });

  it("writes the bytes that the node sends, and rejects them if they are damaged", async () => {
    const sent = Buffer.concat(await Array.fromAsync(toBackupFile([monday]).chunks));
    const saveBytes = (bytes: Buffer) => {
      const answers = {
        streamBackupFile: () => ({ ...toBackupFile([]), chunks: new Blob([new Uint8Array(bytes)]).stream().values() }),
      };
      return runCli(["backup", "save", join(folder, "monday"), "--overwrite"], { answers });
    };
    expect((await saveBytes(sent)).code).toBe(0);
    expect((await saveBytes(sent.subarray(0, -1))).stderr).toContain("CUT_SHORT");
    expect(await readFile(join(folder, "monday"))).toEqual(sent);
  });

  it("keeps the previous file and leaves no temporary file if the cluster fails during the backup", async () => {
    await save("monday", monday);
    const before = await readFile(join(folder, "monday"));
    const entries = async function* () {
      yield monday;
      throw new Error("a node died");
    };
    const answers = { streamBackupFile: () => toBackupFile(entries()) };
    const failed = await runCli(["backup", "save", join(folder, "monday"), "--overwrite"], { answers });
    expect(failed.code).toBe(1);
    expect(await readFile(join(folder, "monday"))).toEqual(before);
    expect(await readdir(folder)).toEqual(["monday"]);
  });

  it("stops writing to standard output when interrupted", async () => {
    const interrupted = new AbortController();
    let [taken, isIteratorClosed] = [0, false];
    const entries = async function* () {
      try {
        for (; taken < 50; taken++) {
          if (taken === 3) interrupted.abort();
          yield [{ key: `kv/${taken}`, value: Buffer.alloc(1_100_000), version: 1 }];
        }
      } finally {
        isIteratorClosed = true;
      }
    };
    const answers = { streamBackupFile: () => toBackupFile(entries()) };
    const saved = await runCli(["backup", "save", "-"], { answers, interruption: interrupted.signal });
    expect([saved.code, saved.stderr]).toEqual([1, expect.stringContaining("INTERRUPTED")]);
    await eventually(() => expect(isIteratorClosed).toBe(true));
    expect(taken).toBeLessThan(10);
  });

  it("saves a differential backup of the same cluster, and reads it together with the full backup", async () => {
    await save("monday", monday);
    const since = ["--since", join(folder, "monday")];
    expect((await save("tuesday", tuesday, ...since)).code).toBe(0);
    const shown = JSON.parse((await inspect("tuesday")).stdout) as object;
    expect(shown).toMatchObject({ keys: 1, machines: 0, deleted: 1, whole: false });
    const both = `${join(folder, "tuesday")},${join(folder, "monday")}`;
    const get = (key: string) => runCli(["backup", "get", both, key]);
    expect([(await get("a")).stdout, (await get("dir/c")).stdout]).toEqual(["a\n1\n", "dir/c\n3\n"]);
    expect((await get("dir/b")).code).toBe(4);
    const foreign = { answers: { streamBackupFile: () => toBackupFile([monday], "c2") } };
    const rejected = await runCli(["backup", "save", join(folder, "x"), ...since], foreign);
    expect([rejected.code, rejected.stderr]).toEqual([3, expect.stringContaining("cluster c1")]);
    const alone = await runCli(["backup", "get", join(folder, "tuesday"), "a"]);
    expect([alone.code, alone.stderr]).toEqual([3, expect.stringContaining("FULL,DIFFERENTIAL")]);
  });

  it("writes to standard output and reads from standard input, encrypted with a passphrase file", async () => {
    const secret = join(folder, "secret");
    await writeFile(secret, "open sesame\n");
    const flags = ["--passphrase-file", secret];
    const saved = await runCli(["backup", "save", "-", ...flags], {
      answers: { streamBackupFile: () => toBackupFile([monday]) },
    });
    expect([saved.code, saved.stderr]).toEqual([0, expect.stringContaining("2 keys, 1 machine")]);
    const closed = await runCli(["backup", "inspect", "-"], { stdin: [saved.bytes] });
    expect([closed.code, closed.stderr]).toEqual([3, expect.stringContaining("PASSPHRASE_MISSING")]);
    await writeFile(secret, "open sesame");
    const opened = await runCli(["backup", "inspect", "-", "-w", "json", ...flags], { stdin: [saved.bytes] });
    expect(JSON.parse(opened.stdout)).toMatchObject({ encrypted: true, keys: 2 });
  });

  it("restores a single key or state machine instance from a backup", async () => {
    await save("monday", monday);
    const answers = { put: { revision: "9.9.p.0", version: 3 }, putState: { revision: "9.9.p.1", version: 3 } };
    const put = (...words: readonly string[]) =>
      runCli(["backup", "put", join(folder, "monday"), ...words], { answers });
    const key = await put("dir/b");
    expect([key.stdout, key.calls]).toEqual([
      "OK 9.9.p.0\n",
      [{ method: "put", args: ["dir/b", Buffer.from("2"), { ttlMs: Number.POSITIVE_INFINITY }] }],
    ]);
    const machine = await put("x/y", "--machine", "bell", "--if-absent");
    const state = { key: "machine/bell/x/y", value: Buffer.from('{"n":1}'), tag: "{}" };
    expect(machine.calls).toEqual([
      { method: "putState", args: [state, expect.objectContaining({ expected: { absent: true } })] },
    ]);
    const shown = await runCli(["backup", "get", join(folder, "monday"), "x/y", "--machine", "bell"]);
    expect(shown.stdout).toBe('{"n":1}\n');
    const alone = ["--machine", "bell", "--print-value-only"];
    expect((await runCli(["backup", "get", join(folder, "monday"), "x/y", ...alone])).stdout).toBe('{"n":1}');
    const missing = await put("none");
    expect([missing.code, missing.calls]).toEqual([3, []]);
  });

  it("restores a key with its TTL or lease, unless --ttl is given", async () => {
    await save("expiring", [
      ...monday.slice(0, 2),
      createEntry("kv/l", "1", "a1"),
      createEntry("kv/t", "1", "~ttl:+5000"),
      ...monday.slice(2),
    ]);
    const fakeWrite = () => ({ revision: "9.9.p.0", version: 1 });
    const answers = { put: fakeWrite, compareAndSet: fakeWrite, putState: fakeWrite };
    const put = (...words: readonly string[]) =>
      runCli(["backup", "put", join(folder, "expiring"), ...words], { answers });
    expect((await put("t")).stderr).toContain("the TTL of t has elapsed");
    const clock = vi.spyOn(Date, "now").mockReturnValue(Date.parse("2026-12-24T08:00:02Z"));
    onTestFinished(() => clock.mockRestore());
    for (const [key, expiry] of Object.entries({ l: { lease: "a1" }, t: { ttlMs: 3_000 } })) {
      const { code, stderr, calls } = await put(key);
      expect([code, stderr, calls[0]?.args.at(-1)]).toEqual([0, "", expiry]);
    }
    expect((await put("a")).stderr).toBe("");
    expect((await put("x/y", "--machine", "bell")).stderr).toBe("");
    for (const condition of [[], ["--if-absent"]]) {
      const { stderr, calls } = await put("t", "--ttl", "30s", ...condition);
      expect([stderr, calls[0]?.args.at(-1)]).toEqual(["", { ttlMs: 30_000 }]);
    }
    const machine = await put("x/y", "--machine", "bell", "--ttl", "30s");
    expect([machine.code, machine.calls]).toEqual([64, []]);
  });

  it("rejects a file that is not a backup, and `quorate rescue` requires --unsafe and a store", async () => {
    await writeFile(join(folder, "x"), "hello");
    const wrong = await inspect("x");
    expect([wrong.code, JSON.parse(wrong.stderr)]).toEqual([
      3,
      { error: expect.objectContaining({ reason: "NOT_A_BACKUP" }) },
    ]);
    expect((await inspect("none")).stderr).toContain("no such file");
    const rescue = await runCli(["rescue", folder, "--out", join(folder, "y")]);
    expect([rescue.code, rescue.stderr]).toEqual([64, expect.stringContaining("--unsafe")]);
    // A scratch directory left by a killed process that had the same pid.
    const left = `y.${process.pid}.scratch`;
    await mkdir(join(folder, left));
    const nothing = await runCli(["rescue", folder, "--unsafe", "--out", join(folder, "y")]);
    expect([nothing.code, nothing.stderr]).toEqual([3, expect.stringContaining("does not contain a store")]);
    expect(await readdir(folder)).toEqual(["x", left]);
  });
});

it.each([
  [{ result: { state: '{"n":1}', output: "7", version: 1, keepMs: 1 } }, 'its final result (state {"n":1}, output 7)'],
  [{ outbox: [{}] }, "1 undelivered message"],
])("backup get describes what remains of a deleted instance: %j", async (tag, remains) => {
  await save("monday", [createEntry("machine/bell/x", "", JSON.stringify(tag))]);
  const result = await runCli(["backup", "get", join(folder, "monday"), "x", "--machine", "bell"]);
  expect(result).toMatchObject({ code: 4, stdout: "", stderr: expect.stringContaining(remains) });
});

it("the summary names the deployed code of a full and of a differential backup", async () => {
  const deployments = ["b", "a"].map((digit) => ({ hash: digit.repeat(64), machines: [{ name: "bell", version: 2 }] }));
  const entries = [createEntry("code/deployments", JSON.stringify(deployments)), ...monday];
  const since = ["--since", join(folder, "full")];
  expect((await save("full", entries)).stdout).toContain(
    "deployed code: bbbbbbbbbbbb (bell version 2) and 1 earlier deployment; restore with --allow-deploy",
  );
  expect(JSON.parse((await inspect("full")).stdout)).toMatchObject({ deployments });
  expect((await save("same", entries, ...since)).stdout).toContain("deployed code: as in the full backup");
  expect((await save("removed", monday, ...since)).stdout).toContain("deployed code: none");
  expect((await save("plain", monday)).stdout).toContain("deployed code: none");
});
