import type { NodeId } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import type { AcceptorStore } from "../api/ports.ts";
import { encodeText } from "../encoding/text.ts";
import { createMemoryDisk, createMemoryStore } from "../memory/index.ts";
import { type RestoreClusterOptions, restoreCluster } from "./restore.ts";
import type { BackupEntry } from "./backup-entry.ts";

const backupEntry = (key: string, text: string): BackupEntry => ({ key, payload: encodeText(text), version: 7 });

async function* pagesOf(...pages: readonly (readonly BackupEntry[])[]): AsyncGenerator<readonly BackupEntry[]> {
  yield* pages;
}

let drawn = 0;
const optionsFor = (store: AcceptorStore): RestoreClusterOptions => ({
  node: "n1" as NodeId,
  address: "memory://n1",
  store,
  random: { uint32: () => ++drawn },
});

describe("restoreCluster", () => {
  it("leaves the store blank if it fails before the configuration is written", async () => {
    const disk = createMemoryDisk();
    const options = optionsFor(createMemoryStore(disk));
    const simulateCrash = () => Promise.reject(new Error("crash"));
    await expect(
      restoreCluster({ ...options, beforeBirth: simulateCrash }, pagesOf([backupEntry("a", "1")])),
    ).rejects.toThrow("crash");
    expect(await createMemoryStore(disk).open()).toMatchObject({ registers: 0, meta: new Map() });
  });

  it("rejects a store that already belongs to a cluster, and a store that is low on disk space", async () => {
    const disk = createMemoryDisk();
    const { registers } = await restoreCluster(optionsFor(createMemoryStore(disk)), pagesOf([backupEntry("a", "1")]));
    expect(registers).toBe(1);
    const again = restoreCluster(optionsFor(createMemoryStore(disk)), pagesOf());
    await expect(again).rejects.toMatchObject({ reason: "STORE_MISMATCH" });
    const full = Object.assign(createMemoryStore(createMemoryDisk()), { room: () => "low" as const });
    await expect(restoreCluster(optionsFor(full), pagesOf([backupEntry("a", "1")]))).rejects.toMatchObject({
      reason: "NOSPACE",
    });
  });
});
