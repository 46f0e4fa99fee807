import { isUtf8 } from "node:buffer";
import { expect, it, vi } from "vitest";
import { kinds, encodeTextKey } from "../records/record.ts";
import { type CompactionTarget, Compactor, unusedKeysAround } from "./compactor.ts";

const key = encodeTextKey(kinds.register, "key");
const large = Buffer.alloc(8_000_000);

/** Returns a compactor that has seen `large` replaced by `record`. */
function afterWriting(record: Buffer | undefined, overrides: Partial<CompactionTarget> = {}) {
  const compactor = new Compactor();
  compactor.onRead([key], [large]);
  compactor.onWrite([[key, record]]);
  const compactRange = vi.fn<() => Promise<void>>(async () => {});
  const database = {
    compactRange,
    flush: compactRange,
    bytesBelow: async () => 0,
  } as unknown as CompactionTarget["database"];
  const target = { database, path: import.meta.dirname, isAllowed: () => true, write: async () => {}, ...overrides };
  return { compactRange, run: () => compactor.run(target) };
}

it.each([
  ["a deletion", true, undefined],
  ["a much smaller value", true, 100],
  ["a somewhat smaller value", false, 3_000_000],
  ["a value of the same size", false, large.length],
])("compacts after %s: %s", async (_, expected, bytes) => {
  const { run, compactRange } = afterWriting(bytes === undefined ? undefined : large.subarray(0, bytes));
  await run();
  expect(compactRange.mock.calls.length > 0).toBe(expected);
});

it("runs one compaction at a time across stores", async () => {
  const [first, second] = [afterWriting(undefined), afterWriting(undefined)];
  await Promise.all([first.run(), second.run()]);
  expect(second.compactRange).not.toHaveBeenCalled();
  await second.run();
  expect(second.compactRange).toHaveBeenCalledTimes(2);
});

it("stops when it is no longer allowed to write, and resumes later", async () => {
  let isAllowed = true;
  const write = vi.fn<() => Promise<void>>(async () => {});
  const { run, compactRange } = afterWriting(undefined, { isAllowed: () => isAllowed, write });
  compactRange.mockImplementationOnce(async () => void (isAllowed = false));
  await run();
  expect(write).not.toHaveBeenCalled();
  isAllowed = true;
  const now = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 3_600_000);
  await run().finally(() => now.mockRestore());
  expect(write).toHaveBeenCalledOnce();
});

it.each(["", "\0", "a", "a\0\0", "ÿ", "\u{10ffff}"])("encloses %j in keys that no record can have", (name) => {
  const inner = encodeTextKey(kinds.register, name);
  const bounds = unusedKeysAround({ from: inner.toString("latin1"), to: inner.toString("latin1") });
  expect(bounds.map((bound) => bound.compare(inner))).toEqual([-1, 1]);
  expect(bounds.map((bound) => isUtf8(bound.subarray(1)))).toEqual([false, false]);
});
