import type { NodeId } from "@quorate/membership";
import { describe, expect, it } from "vitest";
import type { AcceptorStore } from "../api/ports.ts";
import { encodeText } from "../content/text.ts";
import { createMemoryDisk, createMemoryStore } from "../memory/index.ts";
import { type FoundingOptions, foundCluster } from "./founding.ts";
import type { Kept } from "./kept.ts";

const kept = (key: string, text: string): Kept => ({ key, payload: encodeText(text), version: 7 });

async function* pagesOf(...pages: readonly (readonly Kept[])[]): AsyncGenerator<readonly Kept[]> {
  yield* pages;
}

let drawn = 0;
const optionsOn = (store: AcceptorStore): FoundingOptions => ({
  node: "n1" as NodeId,
  address: "memory://n1",
  store,
  random: { uint32: () => ++drawn },
});

describe("restoreCluster", () => {
  it("leaves the store blank if it fails before the configuration is written", async () => {
    const disk = createMemoryDisk();
    const options = optionsOn(createMemoryStore(disk));
    const beforeBirth = () => Promise.reject(new Error("crash"));
    await expect(foundCluster({ ...options, beforeBirth }, pagesOf([kept("a", "1")]))).rejects.toThrow("crash");
    expect(await createMemoryStore(disk).open()).toMatchObject({ registers: 0, meta: new Map() });
  });

  it("rejects a store that already belongs to a cluster, and a store that is low on disk space", async () => {
    const disk = createMemoryDisk();
    const { registers } = await foundCluster(optionsOn(createMemoryStore(disk)), pagesOf([kept("a", "1")]));
    expect(registers).toBe(1);
    const again = foundCluster(optionsOn(createMemoryStore(disk)), pagesOf());
    await expect(again).rejects.toMatchObject({ reason: "STORE_MISMATCH" });
    const full = Object.assign(createMemoryStore(createMemoryDisk()), { room: () => "low" as const });
    await expect(foundCluster(optionsOn(full), pagesOf([kept("a", "1")]))).rejects.toMatchObject({ reason: "NOSPACE" });
  });
});
