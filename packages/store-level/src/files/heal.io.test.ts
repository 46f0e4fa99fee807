// @isolated: replaces functions of LevelDB's binding
import { appendFile, cp, readdir, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import type { Register } from "@quorate/synod/store";
import { describe, expect, it } from "vitest";
import { type HealedRecord, openLevelStore, openStoreCopy } from "../index.ts";
import { compactAll, registerAt, requireDefined, scratchDirectory, withDatabase } from "../level-store.test-support.ts";
import { interceptNative } from "../leveldb/binding.test-support.ts";
import { EarlierRelease, type Misplacement, newVersion, victim } from "../leveldb/misplaced.test-support.ts";

const misplacements: readonly Misplacement[] = [false, true].flatMap((isDeleted) =>
  [false, true].map((isBuried) => ({ isDeleted, isBuried })),
);

async function createDamagedStore(
  misplacement: Misplacement,
  andThen?: (earlier: EarlierRelease) => Promise<void>,
): Promise<string> {
  const directory = await scratchDirectory();
  const earlier = await EarlierRelease.open(directory);
  await earlier.misplace(misplacement);
  await andThen?.(earlier);
  await earlier.level.close();
  return directory;
}

/** Opens and closes a store. Returns what it healed, and the ballot counter of the victim in a get and in a listing. */
async function inspect(directory: string): Promise<{ healed: HealedRecord[]; counters: (number | undefined)[] }> {
  const healed: HealedRecord[] = [];
  const store = openLevelStore({ directory, onHealed: (records) => healed.push(...records) });
  try {
    await store.open();
    const listed = new Map((await store.list(undefined, 10, 1e9)).entries).get(victim);
    return { healed, counters: [...(await store.get([victim])), listed].map(counterOf) };
  } finally {
    await store.close();
  }
}

const counterOf = (register: Register | undefined): number | undefined => register?.accepted.counter;
const expectedCounters = ({ isDeleted }: Misplacement) => Array(2).fill(isDeleted ? undefined : counterOf(newVersion));

async function logOf(directory: string): Promise<string> {
  return join(directory, requireDefined((await readdir(directory)).find((name) => name.endsWith(".log"))));
}

describe.each(misplacements)("a misplaced key (%j)", (misplacement) => {
  const counters = expectedCounters(misplacement);
  const healed = [{ kind: "register", key: victim, wasStale: misplacement.isBuried }];

  it("is healed and reported once, and stays right after compactions", async () => {
    const directory = await createDamagedStore(misplacement);
    expect(await inspect(directory)).toEqual({ healed, counters });
    expect(await inspect(directory)).toEqual({ healed: [], counters });
    await withDatabase(directory, compactAll);
    expect(await inspect(directory)).toEqual({ healed: [], counters });
  });

  it("is healed in a copy for a rescue, and left alone in the original", async () => {
    const directory = await createDamagedStore(misplacement);
    const copy = await openStoreCopy(directory, `${directory}-scratch`);
    const listed = new Map((await copy.list(undefined, 10, 1e9)).entries).get(victim);
    await copy.close();
    expect([copy.healed, copy.damage, counterOf(listed)]).toEqual([healed, undefined, counters[0]]);
    expect(await inspect(directory)).toEqual({ healed, counters });
  });

  it("is healed before LevelDB opens, and again after a crash at any point of that", async () => {
    const directory = await createDamagedStore(misplacement);
    const restore = interceptNative("db_open", () => Promise.reject(new Error("killed")));
    await expect(inspect(directory)).rejects.toThrow("killed");
    restore();
    const { size } = await stat(await logOf(directory));
    for (const length of [0, 5, size >> 1, size - 1, size]) {
      const image = await scratchDirectory();
      await cp(directory, image, { recursive: true });
      await truncate(await logOf(image), length);
      expect(await inspect(image)).toEqual({ healed: length === size ? [] : healed, counters });
    }
  });
});

describe("healing", () => {
  const buried = { isDeleted: false, isBuried: true };

  it.each([false, true])("keeps a later write of the key (flushed: %s)", async (isFlushed) => {
    const directory = await createDamagedStore(buried, async (earlier) => {
      await earlier.write(victim, registerAt(3, 10));
      if (isFlushed) await earlier.compact("");
    });
    expect(await inspect(directory)).toEqual({ healed: [], counters: [3, 3] });
  });

  it("also follows writes that keep no digest, without a compaction", async () => {
    const directory = await createDamagedStore(buried);
    await withDatabase(directory, async () => {});
    expect((await inspect(directory)).counters).toEqual(expectedCounters(buried));
  });

  it("continues a log that ends in a torn batch", async () => {
    const directory = await createDamagedStore(buried, (earlier) => earlier.write("b", registerAt(3, 10)));
    await appendFile(await logOf(directory), "torn");
    expect((await inspect(directory)).counters).toEqual(expectedCounters(buried));
  });
});
