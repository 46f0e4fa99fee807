// @isolated: replaces modules
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import type * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { LogWriter } from "./log-writer.ts";

const disk = vi.hoisted(() => ({ isFull: false }));
vi.mock("node:fs", async (original) => {
  const real = await original<typeof fs>();
  const write = (descriptor: number, bytes: Buffer, done: (error: Error | null, written: number) => void): void => {
    const full = Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
    if (disk.isFull) setImmediate(done, full, 0);
    // Simulate a partial write.
    else real.write(descriptor, bytes, 0, Math.ceil(bytes.length / 2), null, done);
  };
  return { ...real, write };
});

let folder: string;
let descriptor: number;
const readLog = (): string => readFileSync(join(folder, "log"), "utf8");

beforeEach(() => {
  disk.isFull = false;
  folder = mkdtempSync(join(tmpdir(), "quorate-lines-"));
  descriptor = openSync(join(folder, "log"), "a");
});
afterEach(() => {
  closeSync(descriptor);
  rmSync(folder, { recursive: true });
});

describe("LogWriter", () => {
  it("writes complete lines in order despite partial writes", async () => {
    const lines = new LogWriter(descriptor, () => undefined);
    const all = Array.from({ length: 100 }, (_, index) => `line ${index} – ✓\n`);
    for (const line of all) lines.write(line);
    await lines.flush();
    expect(readLog()).toBe(all.join(""));
  });

  it("drops lines while the disk is full and reports their number after the next successful write", async () => {
    const lines = new LogWriter(descriptor, (lost) => lines.write(`${lost} lost\n`));
    disk.isFull = true;
    for (const line of ["a\n", "b\n", "c\n"]) lines.write(line);
    await lines.flush();
    disk.isFull = false;
    lines.write("d\n");
    await lines.flush();
    lines.write("e\n");
    await lines.flush();
    expect(readLog()).toBe("d\n3 lost\ne\n");
  });
});
