import type { AcceptorStore } from "../api/ports.ts";
import { type StoreTest, closeAndReopen, empty } from "./store-harness.ts";
import { acceptedRegister, expect, rejectionOf } from "./store-samples.ts";

const listAll = (store: AcceptorStore) => store.listIndex?.("", undefined, 10_000);

/** Declares the tests of the optional index records. A store must implement both of their methods, or neither. */
export function declareIndexTests(testAny: StoreTest): void {
  const test: StoreTest = (name, body) =>
    testAny(name, async (subject, store) => {
      await store.open();
      expect(typeof store.getIndex).toEqual(typeof store.listIndex);
      if (store.listIndex !== undefined) await body(subject, store);
    });

  test("index records persist, can be replaced and deleted, and are separate from registers", async (subject, store) => {
    const registers = [["b", acceptedRegister(1, "x")]] as const;
    await store.write({ ...empty, registers, registersTotal: 1, index: Object.entries({ a: "1", b: "2", c: "" }) });
    await store.write({ ...empty, registersTotal: 1, index: Object.entries({ a: "é\0", b: undefined, d: undefined }) });
    const again = await closeAndReopen(subject, store);
    expect((await again.open()).meta).toEqual(new Map());
    expect(await listAll(again)).toEqual(Object.entries({ a: "é\0", c: "" }));
    expect(await again.getIndex?.(["c", "b", "a"])).toEqual(["", undefined, "é\0"]);
    expect(await again.list(undefined, 10, 1000)).toEqual({ entries: registers, last: true });
  });

  test("index records are listed by code point, from an inclusive to an exclusive bound", async (_subject, store) => {
    const index = ["a", "a\0", "a\0b", "a\u0001", "\uffff", "\u{10000}"].map((key) => [key, key] as const);
    await store.write({ ...empty, index: index.toReversed() });
    expect(await listAll(store)).toEqual(index);
    expect(await store.listIndex?.("a\0", "a\u0001", 10)).toEqual(index.slice(1, 3));
    expect(await store.listIndex?.("b", "c", 10)).toEqual([]);
  });

  test("a page of index records is full unless it is the last", async (_subject, store) => {
    const index = Array.from({ length: 1_200 }, (_, at) => [`${10_000 + at}`, "x".repeat(500)] as const);
    await store.write({ ...empty, index });
    expect(await store.listIndex?.("", undefined, 1_100)).toEqual(index.slice(0, 1_100));
  });

  test("a batch writes its registers and index records together or not at all", async (_subject, store) => {
    const write = (key: string, indexKey: string) =>
      rejectionOf(store.write({ ...empty, registers: [[key, acceptedRegister(1, "x")]], index: [[indexKey, ""]] }));
    expect([await write("good", "\ud800"), await write("\ud800", "good")]).toEqual(["rejected", "rejected"]);
    expect([await store.get(["good"]), await listAll(store)]).toEqual([[undefined], []]);
  });

  test("erase removes the index records", async (subject, store) => {
    await store.write({ ...empty, index: [["a", "1"]] });
    await store.erase();
    const again = await closeAndReopen(subject, store);
    await again.open();
    expect(await listAll(again)).toEqual([]);
  });
}
