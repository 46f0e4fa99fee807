import type { Register, StoreBatch } from "@quorate/replica";
import { zeroBallot } from "@quorate/synod";
import { describe, expect, it } from "vitest";
import { Disk, DiskStore, type Write, copyImage } from "./disk.ts";
import { type Faults, noFaults } from "../plan.ts";
import { type Stream, streamOf } from "../random.ts";
import { Owner, VirtualTime } from "./virtual-time.ts";

function batchOf(...keys: readonly string[]): StoreBatch {
  const register: Register = { promised: zeroBallot, accepted: zeroBallot, value: undefined };
  return { registers: keys.map((key) => [key, register]), meta: [], counter: 1, registersTotal: keys.length };
}

/** Returns a stream whose `below` always returns its maximum if `hit` is true, and 0 otherwise. */
function constantStream(hit: boolean): Stream {
  return { ...streamOf(1), below: (sides) => (hit ? sides - 1 : 0) };
}

function openDisk(faults: Partial<Faults> = {}) {
  const written: (readonly Write[])[] = [];
  const [time, owner] = [new VirtualTime(), new Owner("n1")];
  const disk = new Disk("n1", (_, { writes }) => written.push(writes));
  const seen: string[] = [];
  const options = {
    disk,
    time,
    owner,
    stream: streamOf(1),
    syncMs: 5,
    faults: () => ({ ...noFaults, ...faults }),
    onFault: (kind: string) => seen.push(kind),
    die: (why: string) => {
      seen.push(why);
      owner.alive = false;
    },
  };
  const advanceTime = (ms: number) => time.run(() => false, time.nowMs + ms);
  return {
    disk,
    owner,
    store: new DiskStore(options),
    again: () => new DiskStore(options),
    written,
    seen,
    pass: advanceTime,
  };
}

describe("simulated disk", () => {
  it("stores a batch only when its write resolves", async () => {
    const { disk, store, pass: advanceTime } = openDisk();
    let sequence = 0;
    store.write(batchOf("k")).then(
      (written) => (sequence = written),
      () => {},
    );
    expect(disk.image.registers.size).toBe(0);
    await advanceTime(100);
    expect([sequence, disk.image.registers.size]).toEqual([1, 1]);
  });

  it.each([
    [false, 0],
    [true, 2],
  ])("loses or keeps an unsynced batch atomically in a crash (kept: %s)", (isKept, size) => {
    const { disk, store, written } = openDisk();
    void store.write(batchOf("k", "l"));
    expect(disk.crash(constantStream(isKept))).toBe(isKept);
    expect(disk.image.registers.size).toBe(size);
    expect(written).toHaveLength(isKept ? 1 : 0);
  });

  it("completes writes and erasures in the order they were issued", async () => {
    const { disk, store, pass: advanceTime } = openDisk({ slowSync: 1 });
    void store.write(batchOf("k"));
    void store.erase();
    expect(disk.pending).toHaveLength(2);
    await advanceTime(2_000);
    expect([disk.pending.length, disk.image.registers.size]).toEqual([0, 0]);
  });

  it("ignores writes and erasures from a crashed process", async () => {
    const { disk, store, owner, pass: advanceTime } = openDisk();
    owner.alive = false;
    void store.write(batchOf("k"));
    void store.erase();
    await advanceTime(100);
    expect([disk.pending.length, disk.image.registers.size]).toEqual([0, 0]);
  });

  it("reports each written register with its previous and new state", async () => {
    const { store, written, pass: advanceTime } = openDisk();
    void store.write(batchOf("k"));
    await advanceTime(100);
    void store.write({ ...batchOf(), registers: [["k", undefined]] });
    await advanceTime(100);
    expect(written.map((writes) => writes.map(([key, was, is]) => [key, was !== undefined, is !== undefined]))).toEqual(
      [[["k", false, true]], [["k", true, false]]],
    );
  });

  it.each([
    ["eio", "input/output error"],
    ["fullDisk", "no space left"],
  ] as const)("rejects all later calls after the write fault %s", async (kind, message) => {
    const { store, pass: advanceTime } = openDisk({ [kind]: 1 });
    const errors: unknown[] = [];
    store.write(batchOf("k")).catch((error: unknown) => errors.push(error));
    await advanceTime(10);
    expect(errors.map(String)).toEqual([expect.stringContaining(message)]);
    await expect(store.get(["k"])).rejects.toThrow(message);
    await expect(store.write(batchOf("k"))).rejects.toThrow(message);
  });

  it.each(["get", "list"] as const)("injects an I/O error into %s, and rejects later writes", async (how) => {
    const { store } = openDisk({ eio: 1 });
    const read = how === "get" ? store.get(["k"]) : store.list(undefined, 10);
    await expect(read).rejects.toThrow("input/output error");
    await expect(store.write(batchOf("k"))).rejects.toThrow("input/output error");
  });

  it("kills the process before the write resolves if a crash during writes is injected", async () => {
    const { store, seen, pass: advanceTime } = openDisk({ writeDeath: 1 });
    let isAnswered = false;
    store.write(batchOf("k")).then(
      () => (isAnswered = true),
      () => {},
    );
    await advanceTime(100);
    expect(isAnswered).toBe(false);
    expect(seen.some((each) => each.startsWith("death-"))).toBe(true);
  });

  it("fails to open after a torn batch, and fails to read a damaged record", async () => {
    const { disk, store, again } = openDisk();
    disk.loss = "torn";
    await expect(store.open()).rejects.toThrow("gap");
    disk.loss = "misdirected";
    disk.badKeys.add("k");
    const second = again();
    await second.open();
    await expect(second.get(["l"])).resolves.toEqual([undefined]);
    await expect(second.get(["k"])).rejects.toThrow("another key or damaged");
    await expect(again().list(undefined, 10)).rejects.toThrow("damaged");
  });

  it("lists registers in pages, in key order", async () => {
    const { disk, store } = openDisk();
    disk.apply(batchOf("b", "a", "c"));
    const first = await store.list(undefined, 2);
    expect([first.entries.map(([key]) => key), first.last]).toEqual([["a", "b"], false]);
    const second = await store.list("b", 2);
    expect([second.entries.map(([key]) => key), second.last]).toEqual([["c"], true]);
  });

  it("leaves a copied image unaffected by later writes, and is empty after a wipe", () => {
    const { disk } = openDisk();
    disk.apply(batchOf("a"));
    const before = copyImage(disk.image);
    disk.apply(batchOf("b"));
    expect([before.sequence, before.registers.size, disk.image.registers.size]).toEqual([1, 1, 2]);
    disk.wipe();
    expect([disk.image.sequence, disk.image.registers.size]).toEqual([0, 0]);
  });
});
