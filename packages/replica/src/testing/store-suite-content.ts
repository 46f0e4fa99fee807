import type { AcceptorStore, StoreBatch } from "../api/ports.ts";
import { type StoreTest, type StoreTestBody, closeAndReopen, empty, expectBlank, writeKeys } from "./store-harness.ts";
import { checkAgainstModel } from "./store-model.ts";
import {
  acceptedRegister,
  bytesOf,
  expect,
  listAllPages,
  promiseOnlyRegister,
  expectRejection,
  sampleKeys,
  sortedKeys,
} from "./store-samples.ts";

/** Tests a store's guarantees for single registers. */
export function declareRegisterTests(test: StoreTest): void {
  test("Records: get returns registers in the order of the keys, and undefined for a missing key", async (store) => {
    const [a, b] = [acceptedRegister(1, "a"), acceptedRegister(2, "b")];
    await store.write({ ...empty, registers: Object.entries({ a, b }), registersTotal: 2 });
    expect(await store.get(["b", "none", "a", "b"])).toEqual([b, undefined, a, b]);
    expect(await store.get([])).toEqual([]);
  });

  test("Records: every form of register is unchanged after the store is reopened", async (store, subject) => {
    const register = acceptedRegister(3, "value");
    const high = { epoch: 2 ** 40, counter: 2 ** 52, proposer: register.promised.proposer };
    const forms = [
      ["promise only", promiseOnlyRegister(5)],
      ["promised further", { ...register, promised: high }],
      ["highest ballots", { ...register, promised: high, accepted: high }],
      ["empty value", { ...register, value: bytesOf("") }],
      ["a MiB", { ...register, value: new Uint8Array(2 ** 20).map((_, index) => (index * 31) % 251) }],
    ] as const;
    await store.write({ ...empty, registers: forms, registersTotal: forms.length });
    const again = await closeAndReopen(subject, store);
    await again.open();
    expect(await again.get(forms.map(([name]) => name))).toEqual(forms.map(([, form]) => form));
  });

  test("Snapshots: a snapshot, if supported, returns the contents at its creation until it is closed", async (store) => {
    const [before, after] = [acceptedRegister(1, "before"), acceptedRegister(2, "after")];
    const write = (...registers: StoreBatch["registers"]) => store.write({ ...empty, registers, registersTotal: 2 });
    await write(["a", before], ["b", before], ["c", before]);
    const snapshot = store.snapshot?.();
    if (snapshot === undefined) return;
    await write(["a", after], ["b", undefined], ["d", after]);
    expect(await snapshot.list(undefined, 2, 1000)).toEqual({
      entries: Object.entries({ a: before, b: before }),
      last: false,
    });
    expect(await snapshot.list("b", 100, 1000)).toEqual({ entries: [["c", before]], last: true });
    expect(await store.get(["a", "b", "c", "d"])).toEqual([after, undefined, before, after]);
    await snapshot.close();
    expect(await snapshot.list(undefined, 2, 1000)).toEqual(undefined);
    expect(await store.get(["a"])).toEqual([after]);
  });

  test("Records: every well-formed string is a valid and distinct key", async (store, subject) => {
    const keys = [
      "",
      "\u0000",
      "\u0000configuration",
      "\ufeffmark",
      "mark",
      "é",
      "e\u0301",
      "\u{10ffff}",
      "x".repeat(1024),
    ];
    const registers = keys.map((key, index) => [key, acceptedRegister(index + 1, key)] as const);
    await store.write({ ...empty, registers, registersTotal: keys.length });
    const again = await closeAndReopen(subject, store);
    await again.open();
    expect(await again.get(keys)).toEqual(registers.map(([, register]) => register));
    const listed = await again.list(undefined, 100, 100_000);
    expect(listed.entries.map(([key]) => key)).toEqual(sortedKeys(keys));
  });

  test("Copies: modifying a buffer that was written or returned does not change the store", async (store, subject) => {
    const value = bytesOf("value");
    const meta = bytesOf("meta");
    const written = store.write({
      ...empty,
      registers: [["key", { ...acceptedRegister(1, ""), value }]],
      meta: [["m", meta]],
      registersTotal: 1,
    });
    value.fill(0);
    meta.fill(0);
    await written;
    for (let round = 0; round < 2; round++) {
      const [register] = await store.get(["key"]);
      expect(register?.value).toEqual(bytesOf("value"));
      register?.value?.fill(0);
      const page = await store.list(undefined, 1, 1);
      expect(page.entries[0]?.[1].value).toEqual(bytesOf("value"));
      page.entries[0]?.[1].value?.fill(0);
    }
    const { meta: kept } = await (await closeAndReopen(subject, store)).open();
    expect(kept.get("m")).toEqual(bytesOf("meta"));
  });

  test("Records: random writes, deletes, erases and reopens give the same contents as an in-memory map", async (store, subject) => {
    await store.close();
    for (const seed of [1, 2, 3]) await checkAgainstModel(subject, seed);
  });
}

/** Tests a store's guarantees for listings. */
export function declareListTests(test: StoreTest): void {
  test("Listing: keys are sorted by code point, so that those above U+FFFF come last", async (store) => {
    const ordered = [
      "a",
      "a\u0000",
      "b",
      "\u00e9",
      "\ud7ff",
      "\ue000",
      "\uffff",
      "\u{10000}",
      "\u{1f600}",
      "\u{10ffff}",
    ];
    await writeKeys(store, ordered.toReversed());
    const { entries } = await store.list(undefined, 100, 100_000);
    expect(entries.map(([key]) => key)).toEqual(ordered);
    expect((await store.list("\uffff", 1, 1)).entries[0]?.[0]).toEqual("\u{10000}");
  });

  test("Listing: pages are contiguous, complete and sorted for any page limits", async (store) => {
    const keys = sampleKeys(2500);
    for (let start = 0; start < keys.length; start += 500) {
      const registers = keys.slice(start, start + 500).map((key) => [key, acceptedRegister(1, key)] as const);
      await store.write({ ...empty, registers, registersTotal: start + 500 });
    }
    const wanted = sortedKeys(keys).map((key) => [key, acceptedRegister(1, key)]);
    for (const [entriesMax, bytesMax] of [
      [1, 10 ** 6],
      [499, 10 ** 6],
      [10 ** 6, 3000],
      [10 ** 6, 10 ** 6],
    ] as const) {
      const scope = entriesMax === 1 ? 50 : wanted.length;
      expect(await listAllPages(store, entriesMax, bytesMax, scope)).toEqual(wanted.slice(0, scope));
    }
  });

  test("Listing: a page respects its limits, but always contains at least one entry", async (store) => {
    const keys = sampleKeys(20).toSorted();
    const value = new Uint8Array(1000);
    const registers = keys.map((key) => [key, { ...acceptedRegister(1, ""), value }] as const);
    await store.write({ ...empty, registers, registersTotal: keys.length });
    const countPageEntries = async (entriesMax: number, bytesMax: number) =>
      (await store.list(undefined, entriesMax, bytesMax)).entries.length;
    expect(await countPageEntries(7, 10 ** 6), "the entries with entriesMax 7").toEqual(7);
    expect(await countPageEntries(7, 1), "the entries with bytesMax 1").toEqual(1);
    expect(await countPageEntries(7, 0), "the entries with bytesMax 0").toEqual(1);
    const byBytes = await countPageEntries(100, 5500);
    if (byBytes !== 4 && byBytes !== 5)
      throw new Error(`expected 4 or 5 values of 1,000 bytes in 5,500, got ${byBytes}`);
  });

  test("Listing: a page reports whether it is the last, even if it is exactly full", async (store) => {
    await writeKeys(store, ["a", "b", "c"]);
    for (const [after, entriesMax, last] of [
      [undefined, 2, false],
      [undefined, 3, true],
      [undefined, 4, true],
      ["a", 1, false],
      ["b", 1, true],
      ["z", 1, true],
    ] as const) {
      const page = await store.list(after, entriesMax, 10 ** 6);
      expect(page.last, `\`last\` for ${entriesMax} of a, b and c after ${after}`).toEqual(last);
    }
  });

  test("Listing: a listing starts after the key `after`, even if that key is missing, and skips deleted keys", async (store) => {
    await writeKeys(store, ["a", "b", "c", "d"]);
    await store.write({ ...empty, registers: Object.entries({ c: undefined, never: undefined }), registersTotal: 3 });
    const keysAfter = async (after: string) => (await store.list(after, 10, 10 ** 6)).entries.map(([key]) => key);
    expect(await keysAfter("a")).toEqual(["b", "d"]);
    expect(await keysAfter("aa")).toEqual(["b", "d"]);
    expect(await keysAfter("c")).toEqual(["d"]);
    expect(await keysAfter("d")).toEqual([]);
  });

  test("Listing: a listing may stop at its upper bound, but omits no key below it", async (store) => {
    await writeKeys(store, ["a", "b", "c", "d"]);
    for (const end of ["b", "c", "cc", "e"]) {
      const { entries, last } = await store.list("a", 10, 10 ** 6, end);
      const needed = entries.flatMap(([key]) => (key < end ? [key] : []));
      expect({ keys: needed, last }, `the page below ${end}`).toEqual({
        keys: ["b", "c", "d"].filter((key) => key < end),
        last: true,
      });
    }
  });
}

const listAll = (store: AcceptorStore) => store.listIndex?.("", undefined, 10_000);

/** Declares the tests of the optional index records. A store must implement both of their methods, or neither. */
export function declareIndexTests(testAny: StoreTest): void {
  const test = (name: string, body: StoreTestBody): void =>
    testAny(`Index: ${name}`, async (store, subject) => {
      expect(typeof store.getIndex, "the type of getIndex").toEqual(typeof store.listIndex);
      if (store.listIndex !== undefined) await body(store, subject);
    });

  test("index records persist, can be replaced and deleted, and are separate from registers", async (store, subject) => {
    const registers = [["b", acceptedRegister(1, "x")]] as const;
    await store.write({ ...empty, registers, registersTotal: 1, index: Object.entries({ a: "1", b: "2", c: "" }) });
    await store.write({ ...empty, registersTotal: 1, index: Object.entries({ a: "é\0", b: undefined, d: undefined }) });
    const again = await closeAndReopen(subject, store);
    expect((await again.open()).meta).toEqual(new Map());
    expect(await listAll(again)).toEqual(Object.entries({ a: "é\0", c: "" }));
    expect(await again.getIndex?.(["c", "b", "a"])).toEqual(["", undefined, "é\0"]);
    expect(await again.list(undefined, 10, 1000)).toEqual({ entries: registers, last: true });
  });

  test("index records are listed by code point, from an inclusive to an exclusive bound", async (store) => {
    const index = ["a", "a\0", "a\0b", "a\u0001", "\uffff", "\u{10000}"].map((key) => [key, key] as const);
    await store.write({ ...empty, index: index.toReversed() });
    expect(await listAll(store)).toEqual(index);
    expect(await store.listIndex?.("a\0", "a\u0001", 10)).toEqual(index.slice(1, 3));
    expect(await store.listIndex?.("b", "c", 10)).toEqual([]);
  });

  test("a page of index records is full unless it is the last", async (store) => {
    const index = Array.from({ length: 1_200 }, (_, at) => [`${10_000 + at}`, "x".repeat(500)] as const);
    await store.write({ ...empty, index });
    expect(await store.listIndex?.("", undefined, 1_100)).toEqual(index.slice(0, 1_100));
  });

  test("a batch writes its registers and index records together or not at all", async (store) => {
    const write = (key: string, indexKey: string) =>
      store.write({ ...empty, registers: [[key, acceptedRegister(1, "x")]], index: [[indexKey, ""]] });
    await expectRejection(write("good", "\ud800"), "a write with an unpaired surrogate in an index key");
    await expectRejection(write("\ud800", "good"), "a write with an unpaired surrogate in a key");
    expect([await store.get(["good"]), await listAll(store)]).toEqual([[undefined], []]);
  });

  test("erase removes the index records", async (store, subject) => {
    await store.write({ ...empty, index: [["a", "1"]] });
    await store.erase();
    const again = await closeAndReopen(subject, store);
    await again.open();
    expect(await listAll(again)).toEqual([]);
  });
}

/** Tests the optional methods other than those of snapshots and the index. */
export function declareOptionalTests(test: StoreTest): void {
  test("Optional methods: lastKeys returns the highest keys of a range, in descending order", async (store) => {
    if (store.lastKeys === undefined) return;
    await writeKeys(store, ["a", "b", "c", "\uffff", "\u{10000}"]);
    expect(await store.lastKeys("", undefined, 2), "the last two keys").toEqual(["\u{10000}", "\uffff"]);
    expect(await store.lastKeys("a", "c", 10), "the keys from a to c").toEqual(["b", "a"]);
  });

  test("Optional methods: probe changes neither a record nor the sequence number", async (store, subject) => {
    await store.probe?.();
    await expectBlank(await closeAndReopen(subject, store));
  });

  test("Optional methods: room and largestBytesAtOpen return a state and a size at once", async (store) => {
    const [room, bytes] = [
      store.room ? store.room() : "ample",
      store.largestBytesAtOpen ? store.largestBytesAtOpen() : 0,
    ];
    if (!["ample", "low", "none"].includes(room))
      throw new Error(`expected room to be ample, low or none, got ${room}`);
    if (typeof bytes !== "number" || !(bytes >= 0)) throw new Error(`expected a size in bytes, got ${bytes}`);
  });
}
