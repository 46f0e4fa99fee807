import { newestLevel } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import type { BackupMetadata } from "./metadata.ts";
import { type Entry, decodeBlock, encodeBlock } from "./block.ts";
import { BackupError } from "./backup-error.ts";
import { verifyBackup, openBackup } from "./reader.ts";
import { BackupWriter } from "./writer.ts";

const metadata: BackupMetadata = {
  id: "b1",
  takenAt: "2026-12-24T08:00:00.000Z",
  cluster: "c1",
  epoch: 7,
  members: ["n1", "n2"],
  writtenBy: "1.2.3",
};
const entries: readonly Entry[] = [
  { key: "kv/a/1", payload: Buffer.from("one"), version: 1 },
  { key: "kv/a/é", payload: Buffer.alloc(1_500_000, "x"), version: 300 },
  { key: "kv/b", payload: Buffer.alloc(0), version: 2, tag: "lease" },
  { key: "kv/c", payload: undefined },
  { key: "machine/counter/x/y", payload: Buffer.from("{}"), version: 9 },
  { key: "time/lock/l", payload: Buffer.from("{}"), version: 9 },
];
const passphrase = Buffer.from("open sesame");

async function writeBackup(secret?: Uint8Array, content = entries, level = 4): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  const sink = { write: async (bytes: Uint8Array) => void chunks.push(bytes) };
  const writer = await BackupWriter.begin(sink, metadata, secret, level);
  await writer.add(content);
  await writer.end();
  return Buffer.concat(chunks);
}

async function* streamChunks(file: Buffer, length = 1_000): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < file.length; at += length) yield file.subarray(at, at + length);
}

async function readBackup(file: Buffer, secret?: Uint8Array, length?: number) {
  const backup = await openBackup(streamChunks(file, length), secret);
  const found: Entry[] = [];
  for (;;) {
    const { done, value } = await backup.entries.next();
    if (done === true) return { ...backup, found, totals: value };
    found.push(...value);
  }
}

async function rejectionReasonOf(reading: Promise<unknown>): Promise<string> {
  const error = await reading.then(
    () => "it was read",
    (error: unknown) => error,
  );
  if (error instanceof BackupError) return error.reason;
  throw new Error("another error was expected", { cause: error });
}

describe("backup file format", () => {
  it.each([
    ["plain", undefined],
    ["encrypted", passphrase],
  ])("round-trips metadata, entries and totals: %s", async (_, secret) => {
    const file = await writeBackup(secret);
    for (const length of [7, file.length]) {
      const { metadata: found, totals, ...rest } = await readBackup(file, secret, length);
      expect(found).toEqual(metadata);
      expect(rest.isEncrypted).toBe(secret !== undefined);
      expect(rest.found).toEqual(entries);
      expect(totals).toMatchObject({ count: 5, deleted: 1, keys: 3, machines: 1, locks: 1, leases: 0 });
      expect(totals.bytes).toBe(1_500_019);
      expect(totals.prefixes).toEqual([
        { name: "a/", count: 2, bytes: 1_500_010 },
        { name: "", count: 1, bytes: 1 },
      ]);
      expect(totals.instances).toEqual([{ name: "counter", count: 1, bytes: 5 }]);
      expect(await verifyBackup(streamChunks(file), secret)).toEqual(metadata);
    }
    // The text must be too long to occur by chance in the ciphertext.
    expect(file.includes(JSON.stringify(metadata.members))).toBe(secret === undefined);
  });

  it("round-trips entries that consist mostly of metadata, such as state machine instances with many alarms", async () => {
    const tag = "t".repeat(64 * 1024);
    const many = Array.from({ length: 1_100 }, (_, n): Entry => {
      return { key: `machine/bell/${n}`, payload: Buffer.from("{}"), version: 1, tag };
    });
    const { found } = await readBackup(await writeBackup(undefined, many));
    expect(found).toHaveLength(many.length);
  });

  it("rejects a file that is truncated or has a flipped bit at any offset", async () => {
    const file = await writeBackup();
    for (let offset = 0; offset < file.length; offset += offset < 40 ? 1 : 17) {
      const cut = await rejectionReasonOf(readBackup(file.subarray(0, offset)));
      expect(cut, `cut at ${offset}`).toBe(offset === 0 ? "NOT_A_BACKUP" : "CUT_SHORT");
      const changed = Buffer.from(file);
      changed[offset] = (changed[offset] ?? 0) ^ 1;
      const reasons = [
        await rejectionReasonOf(readBackup(changed)),
        await rejectionReasonOf(verifyBackup(streamChunks(changed), undefined)),
      ];
      expect(["DAMAGED", "NOT_A_BACKUP", "NEWER_FORMAT", "CUT_SHORT"], `changed at ${offset}`).toContain(reasons[0]);
      expect(reasons[1]).toBe(reasons[0]);
    }
  });

  it("has format 5 up to level 7, and one more at each later level", async () => {
    const levels = Array.from({ length: newestLevel }, (_, index) => index + 1);
    const files = await Promise.all(levels.map((level) => writeBackup(undefined, entries, level)));
    expect(files.map((file) => Number(file.toString("latin1", 15, 16)))).toEqual([5, 5, 5, 5, 5, 5, 5, 6, 7]);
  });

  it("rejects trailing data, a newer format and a file that is not a backup", async () => {
    const file = await writeBackup();
    expect(await rejectionReasonOf(readBackup(Buffer.concat([file, file])))).toBe("DAMAGED");
    const newer = Buffer.concat([Buffer.from("quorate backup 8\n"), file.subarray(17)]);
    expect(await rejectionReasonOf(readBackup(newer))).toBe("NEWER_FORMAT");
    expect(await rejectionReasonOf(readBackup(Buffer.from("SQLite format 3\0 and so on")))).toBe("NOT_A_BACKUP");
  });

  it("rejects an encrypted backup if the passphrase is missing or wrong", async () => {
    const file = await writeBackup(passphrase);
    expect(await rejectionReasonOf(readBackup(file))).toBe("PASSPHRASE_MISSING");
    expect(await rejectionReasonOf(readBackup(file, Buffer.from("open sesam")))).toBe("PASSPHRASE_WRONG");
  });
});

it("decodeBlock returns fewer entries or throws a BackupError for a block truncated at any offset", () => {
  const block = encodeBlock(entries.filter(({ key }) => key !== "kv/a/é"));
  expect(decodeBlock(block)).toHaveLength(5);
  for (let length = 1; length < block.length; length++) {
    try {
      expect(decodeBlock(block.subarray(0, length)).length).toBeLessThan(5);
    } catch (error) {
      expect(error).toBeInstanceOf(BackupError);
    }
  }
});
