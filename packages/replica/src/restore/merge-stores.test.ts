import type { NodeId } from "@quorate/membership";
import { type ProposerId, type Register, zeroBallot } from "@quorate/synod";
import { expect, it } from "vitest";
import { createMemoryDisk, createMemoryStore } from "../memory/index.ts";
import { compareKeys } from "../encoding/keys.ts";
import { restoreCluster } from "./restore.ts";
import { mergeStoreRegisters } from "./merge-stores.ts";
import type { SurvivingStore } from "./survey.ts";

it("merging stores splits large values across pages of bounded size", async () => {
  const disk = createMemoryDisk();
  const payload = new Uint8Array(200_000);
  let drawn = 0;
  const random = { uint32: () => ++drawn };
  const options = { node: "n1" as NodeId, address: "memory://n1", store: createMemoryStore(disk), random };
  await restoreCluster(
    options,
    (async function* () {
      yield Array.from({ length: 30 }, (_, n) => ({ key: `k${n}`, payload, version: 1 }));
    })(),
  );
  const store = createMemoryStore(disk);
  const head = await store.open();
  const lengths: number[] = [];
  const survivingStore = { head, list: store.list.bind(store) };
  for await (const page of mergeStoreRegisters([survivingStore])) lengths.push(page.length);
  expect(lengths.reduce((sum, length) => sum + length, 0)).toBe(30);
  expect(Math.max(...lengths)).toBeLessThan(10);
});

it("merging stores yields each register once, in key order, with its highest ballot", async () => {
  const highest = new Map<string, number>();
  /** Creates a store that has every `step`th key. Some of its registers hold only a promise. */
  const createSparseStore = (step: number, proposer: string): SurvivingStore => {
    const registers = Array.from({ length: Math.ceil(5_000 / step) }, (_, at): readonly [string, Register] => {
      const [key, counter] = [`k${at * step}`, 1 + ((at * 7919) % 1_000)];
      if (at % 10 === 3) return [key, { promised: zeroBallot, accepted: zeroBallot, value: undefined }];
      highest.set(key, Math.max(highest.get(key) ?? 0, counter));
      const accepted = { epoch: 1, counter, proposer: proposer as ProposerId };
      return [key, { promised: accepted, accepted, value: Buffer.from(String(counter)) }];
    }).toSorted(([a], [b]) => compareKeys(a, b));
    const list: SurvivingStore["list"] = async (after, entriesMax) => {
      const rest = registers.filter(([key]) => after === undefined || compareKeys(key, after) > 0);
      return { entries: rest.slice(0, entriesMax), last: rest.length <= entriesMax };
    };
    return { head: { sequence: 0, registers: 0, counter: 0, meta: new Map() }, list };
  };
  const stores = [createSparseStore(1, "a"), createSparseStore(3, "b"), createSparseStore(700, "c")];
  const found: (readonly [string, number])[] = [];
  for await (const page of mergeStoreRegisters(stores)) {
    for (const { key, ballot, content } of page) {
      expect(Buffer.from(content).toString()).toBe(String(ballot.counter));
      found.push([key, ballot.counter]);
    }
  }
  expect(found).toEqual([...highest].toSorted(([a], [b]) => compareKeys(a, b)));
});
