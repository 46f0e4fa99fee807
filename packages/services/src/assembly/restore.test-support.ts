import type { NodeId } from "@quorate/membership";
import { type BackupEntry, compareKeys } from "@quorate/replica/internal";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { expect } from "vitest";
import type { KeyRepair } from "../store/restore/key-repair.ts";
import { abridgeForRepair, rescueRegisters, restoreFrom } from "./restore.ts";

interface Restored {
  readonly registers: ReadonlyMap<string, BackupEntry>;
  readonly repairs: readonly string[];
  /** The epoch of the revisions. */
  readonly epoch: number | undefined;
}

interface Options {
  readonly isPartial?: boolean;
  readonly epoch?: number;
  readonly wallMs?: number;
  readonly keyRepair?: KeyRepair;
}

const noKeyRepair: KeyRepair = { run: async () => {}, bytesRead: () => 0 };

/** Restores rescued entries in memory, and checks that the preview of `quorate rescue` names the same repairs. */
export async function restoreInMemory(entries: readonly BackupEntry[], options: Options = {}): Promise<Restored> {
  const sorted = entries.toSorted((a, b) => compareKeys(a.key, b.key));
  const restored = await restore(sorted, options);
  const abridged = sorted.map((entry) => abridgeForRepair(entry, options.keyRepair ?? noKeyRepair));
  expect((await restore(abridged, options)).repairs).toEqual(restored.repairs);
  return restored;
}

async function restore(
  entries: readonly BackupEntry[],
  { isPartial = true, epoch = 1, wallMs = 0, keyRepair = noKeyRepair }: Options,
): Promise<Restored> {
  const disk = createMemoryDisk();
  let draws = 0;
  const target = {
    node: "a" as NodeId,
    address: "a",
    store: createMemoryStore(disk),
    random: { uint32: () => ++draws },
    keyRepair,
  };
  const result = await restoreFrom(async () => ({ epoch, isPartial, pages: [entries] }), target, wallMs);
  const [store, registers] = [createMemoryStore(disk), new Map<string, BackupEntry>()];
  const stopped = {
    head: await store.open(),
    list: store.list.bind(store),
    getIndex: async () => [],
    writtenAt: new Date(0),
  };
  for await (const page of rescueRegisters([stopped], 0)) {
    for (const entry of page) registers.set(entry.key, entry);
  }
  expect(result.registers).toBe(registers.size);
  return { registers, repairs: result.repairs, epoch: (await store.get(["time/fence"]))[0]?.accepted.epoch };
}
