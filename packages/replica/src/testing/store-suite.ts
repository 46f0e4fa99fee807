import type { TestRunner } from "./runner.ts";
import { bytesOf, expect, acceptedRegister, rejectionOf, sampleKeys } from "./store-samples.ts";
import { declareIndexTests, declareListTests, declareRegisterTests } from "./store-suite-content.ts";
import { type StoreTest, type StoreUnderTest, empty, closeAndReopen } from "./store-harness.ts";

/**
 * Declares the conformance tests for an {@link AcceptorStore} implementation: atomicity, ordering, persistence across
 * reopening, sequence numbers, listing, erasing and closing. Durability across a power failure is not tested.
 */
export function acceptorStoreSuite(runner: TestRunner, create: () => Promise<StoreUnderTest>): void {
  const test: StoreTest = (name, body) => {
    runner.it(name, async () => {
      const subject = await create();
      try {
        await body(subject, subject.store);
      } finally {
        await subject.dispose();
      }
    });
  };
  runner.describe("store lifecycle", () => declareLifecycleTests(test));
  runner.describe("store batches", () => declareBatchTests(test));
  runner.describe("store registers", () => declareRegisterTests(test));
  runner.describe("store listing", () => declareListTests(test));
  runner.describe("store index, if supported", () => declareIndexTests(test));
}

function declareLifecycleTests(test: StoreTest): void {
  test("a new store is empty, and opening it writes nothing", async (subject, store) => {
    const nothing = { sequence: 0, registers: 0, counter: 0, meta: new Map() };
    expect(await store.open()).toEqual(nothing);
    expect(await store.list(undefined, 10, 1000)).toEqual({ entries: [], last: true });
    expect(await (await closeAndReopen(subject, store)).open()).toEqual(nothing);
  });

  test("everything that a batch wrote persists after the store is reopened", async (subject, store) => {
    await store.open();
    const register = acceptedRegister(1, "value");
    const meta = ["identity", bytesOf("me")] as const;
    await store.write({ registers: [["key", register]], meta: [meta], counter: 41, registersTotal: 1 });
    const again = await closeAndReopen(subject, store);
    expect(await again.open()).toEqual({ sequence: 1, registers: 1, counter: 41, meta: new Map([meta]) });
    expect(await again.get(["key"])).toEqual([register]);
  });

  test("calls are rejected before open, and so is a second open", async (_subject, store) => {
    expect(await rejectionOf(store.get(["key"]))).toEqual("rejected");
    expect(await rejectionOf(store.write(empty))).toEqual("rejected");
    await store.open();
    expect(await rejectionOf(store.open())).toEqual("rejected");
    expect(await store.get(["key"])).toEqual([undefined]);
  });

  test("calls are rejected after close, and a second close succeeds", async (_subject, store) => {
    await store.open();
    await store.close();
    await store.close();
    for (const call of [store.get([]), store.list(undefined, 1, 1), store.write(empty), store.erase(), store.open()]) {
      expect(await rejectionOf(call)).toEqual("rejected");
    }
  });

  test("erase durably removes all records and resets the sequence number", async (subject, store) => {
    await store.open();
    const registers = sampleKeys(300).map((key) => [key, acceptedRegister(1, key)] as const);
    await store.write({ registers, meta: [["identity", bytesOf("me")]], counter: 9, registersTotal: 300 });
    await store.erase();
    expect(await store.list(undefined, 10, 1000)).toEqual({ entries: [], last: true });
    const again = await closeAndReopen(subject, store);
    expect(await again.open()).toEqual({ sequence: 0, registers: 0, counter: 0, meta: new Map() });
    expect(await again.list(undefined, 10, 1000)).toEqual({ entries: [], last: true });
  });

  test("an erased store accepts new batches immediately, and the old data does not reappear", async (subject, store) => {
    await store.open();
    const registers = [["old", acceptedRegister(1, "x")]] as const;
    await store.write({ ...empty, registers, counter: 9, registersTotal: 1 });
    const erased = store.erase();
    const written = store.write({ ...empty, registers: [["new", acceptedRegister(1, "x")]], registersTotal: 1 });
    const read = store.get(["old", "new"]);
    expect([await erased, await written, (await read)[0]]).toEqual([undefined, 1, undefined]);
    const again = await closeAndReopen(subject, store);
    expect(await again.open()).toEqual({ sequence: 1, registers: 1, counter: 0, meta: new Map() });
    expect(await again.list(undefined, 10, 1000)).toEqual({ entries: [["new", acceptedRegister(1, "x")]], last: true });
  });
}

function declareBatchTests(test: StoreTest): void {
  test("the sequence number increases by one per batch, including empty batches and after a reopen", async (subject, store) => {
    await store.open();
    expect(await store.write(empty)).toEqual(1);
    expect(await store.write(empty)).toEqual(2);
    const again = await closeAndReopen(subject, store);
    expect((await again.open()).sequence).toEqual(2);
    expect(await again.write(empty)).toEqual(3);
  });

  test("concurrent writes are applied in call order", async (subject, store) => {
    await store.open();
    const calls = Array.from({ length: 100 }, (_, index) =>
      store.write({
        ...empty,
        registers: [["key", acceptedRegister(index + 1, `${index}`)]],
        counter: index,
        registersTotal: 1,
      }),
    );
    expect(await Promise.all(calls)).toEqual(Array.from({ length: 100 }, (_, index) => index + 1));
    const again = await closeAndReopen(subject, store);
    expect(await again.open()).toEqual({ sequence: 100, registers: 1, counter: 99, meta: new Map() });
    expect(await again.get(["key"])).toEqual([acceptedRegister(100, "99")]);
  });

  test("close completes the pending writes first", async (subject, store) => {
    await store.open();
    const calls = Promise.all([store.write(empty), store.write(empty)]);
    const again = await closeAndReopen(subject, store);
    expect(await calls).toEqual([1, 2]);
    expect((await again.open()).sequence).toEqual(2);
  });

  test("an invalid batch is rejected as a whole, and the store remains usable", async (subject, store) => {
    await store.open();
    const good = ["good", acceptedRegister(1, "x")] as const;
    const bad = ["unpaired \ud800", acceptedRegister(1, "x")] as const;
    expect(await rejectionOf(store.write({ ...empty, registers: [good, bad] }))).toEqual("rejected");
    expect(await rejectionOf(store.write({ ...empty, registers: [good], counter: -1 }))).toEqual("rejected");
    expect(await rejectionOf(store.get(["unpaired \udfff"]))).toEqual("rejected");
    expect(await store.get(["good"])).toEqual([undefined]);
    expect(await store.write(empty)).toEqual(1);
    expect((await (await closeAndReopen(subject, store)).open()).sequence).toEqual(1);
  });

  test("a meta record can be replaced and deleted, and is separate from a register with the same name", async (subject, store) => {
    await store.open();
    await store.write({
      ...empty,
      meta: [
        ["kept", bytesOf("1")],
        ["gone", bytesOf("1")],
        ["empty", bytesOf("")],
      ],
    });
    await store.write({
      ...empty,
      meta: [
        ["kept", bytesOf("2")],
        ["gone", undefined],
        ["never", undefined],
      ],
    });
    expect(await store.get(["kept"])).toEqual([undefined]);
    expect(await store.list(undefined, 10, 1000)).toEqual({ entries: [], last: true });
    const { meta } = await (await closeAndReopen(subject, store)).open();
    expect({ meta }).toEqual({
      meta: new Map([
        ["kept", bytesOf("2")],
        ["empty", bytesOf("")],
      ]),
    });
  });

  test("the register count and the ballot counter of the last batch persist, whatever the batch contains", async (subject, store) => {
    await store.open();
    await store.write({
      ...empty,
      registers: [
        ["a", acceptedRegister(1, "x")],
        ["b", acceptedRegister(1, "x")],
      ],
      counter: 7,
      registersTotal: 2,
    });
    await store.write({ ...empty, registers: [["a", acceptedRegister(2, "y")]], counter: 8, registersTotal: 2 });
    await store.write({ ...empty, registers: [["b", undefined]], counter: 2 ** 52, registersTotal: 1 });
    const again = await closeAndReopen(subject, store);
    expect(await again.open()).toEqual({ sequence: 3, registers: 1, counter: 2 ** 52, meta: new Map() });
    expect(await again.get(["a", "b"])).toEqual([acceptedRegister(2, "y"), undefined]);
  });
}
