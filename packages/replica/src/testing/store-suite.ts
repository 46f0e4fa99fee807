import { messageOf } from "@quorate/primitives";
import type { TestRunner } from "./runner.ts";
import { bytesOf, expect, acceptedRegister, expectRejection, sampleKeys } from "./store-samples.ts";
import {
  declareIndexTests,
  declareListTests,
  declareOptionalTests,
  declareRegisterTests,
} from "./store-suite-content.ts";
import { declareCrashTests, declareFailureTests } from "./store-suite-faults.ts";
import {
  type StoreTest,
  type StoreUnderTest,
  empty,
  closeAndReopen,
  expectAllRejected,
  expectBlank,
} from "./store-harness.ts";

/** Declares tests for each rule that {@link AcceptorStore} states. A test's name and its failure start with that rule. */
export function acceptorStoreSuite(runner: TestRunner, create: () => Promise<StoreUnderTest>): void {
  const testUnopened: StoreTest = (title, body) => {
    const [rule, name] = title.split(": ");
    runner.it(title, async () => {
      const subject = await create();
      try {
        if (typeof subject.crash !== "function" || subject.failNextWrite === undefined)
          throw new TypeError("the result of `create` must have `crash` and `failNextWrite`; see StoreUnderTest");
        await body(subject.store, subject).catch((cause: unknown) => {
          const message = `the store breaks the rule ${rule} of AcceptorStore (${name}): ${messageOf(cause)}`;
          throw new Error(message, { cause });
        });
      } finally {
        await subject.dispose();
      }
    });
  };
  const test: StoreTest = (title, body) =>
    testUnopened(title, (store, subject) => store.open().then(() => body(store, subject)));
  runner.describe("store lifecycle", () => declareLifecycleTests(test, testUnopened));
  runner.describe("store batches", () => declareBatchTests(test));
  runner.describe("store head", () => declareHeadTests(test));
  runner.describe("store registers", () => declareRegisterTests(test));
  runner.describe("store listing", () => declareListTests(test));
  runner.describe("store crashes", () => declareCrashTests(test));
  runner.describe("store failures, if they can be injected", () => declareFailureTests(test));
  runner.describe("store index, if supported", () => declareIndexTests(test));
  runner.describe("other optional store methods", () => declareOptionalTests(test));
}

function declareLifecycleTests(test: StoreTest, testUnopened: StoreTest): void {
  testUnopened("Head: a new store is empty, and opening it writes nothing", async (store, subject) => {
    await expectBlank(store);
    await expectBlank(await closeAndReopen(subject, store));
  });

  test("Head: everything that a batch wrote persists after the store is reopened", async (store, subject) => {
    const register = acceptedRegister(1, "value");
    const meta = ["identity", bytesOf("me")] as const;
    await store.write({ registers: [["key", register]], meta: [meta], counter: 41, registersTotal: 1 });
    const again = await closeAndReopen(subject, store);
    expect(await again.open(), "head").toEqual({ sequence: 1, registers: 1, counter: 41, meta: new Map([meta]) });
    expect(await again.get(["key"])).toEqual([register]);
  });

  testUnopened("Lifecycle: calls are rejected before open, and so is a second open", async (store) => {
    await expectRejection(store.get(["key"]), "get before open");
    await expectRejection(store.write(empty), "write before open");
    await store.open();
    await expectRejection(store.open(), "a second open");
    expect(await store.get(["key"])).toEqual([undefined]);
  });

  test("Lifecycle: calls are rejected after close, and a second close succeeds", async (store) => {
    await store.close();
    await store.close();
    await expectAllRejected(store, "after close");
    await expectRejection(store.open(), "open after close");
  });

  test("Erasure: erase durably removes all records and resets the sequence number", async (store, subject) => {
    const registers = sampleKeys(300).map((key) => [key, acceptedRegister(1, key)] as const);
    await store.write({ registers, meta: [["identity", bytesOf("me")]], counter: 9, registersTotal: 300, level: 2 });
    await store.erase();
    expect(await store.list(undefined, 10, 1000)).toEqual({ entries: [], last: true });
    await expectBlank(await closeAndReopen(subject, store));
  });

  test("Erasure: an erased store accepts new batches immediately, and the old data does not reappear", async (store, subject) => {
    const registers = [["old", acceptedRegister(1, "x")]] as const;
    await store.write({ ...empty, registers, counter: 9, registersTotal: 1 });
    const erased = store.erase();
    const written = store.write({ ...empty, registers: [["new", acceptedRegister(1, "x")]], registersTotal: 1 });
    const read = store.get(["old", "new"]);
    expect([await erased, await written, (await read)[0]]).toEqual([undefined, 1, undefined]);
    const again = await closeAndReopen(subject, store);
    expect(await again.open(), "head").toEqual({ sequence: 1, registers: 1, counter: 0, meta: new Map() });
    expect(await again.list(undefined, 10, 1000)).toEqual({
      entries: [["new", acceptedRegister(1, "x")]],
      last: true,
    });
  });
}

function declareBatchTests(test: StoreTest): void {
  test("Sequence: the sequence number increases by one per batch, including empty batches and after a reopen", async (store, subject) => {
    expect(await store.write(empty), "the sequence number").toEqual(1);
    expect(await store.write(empty), "the sequence number").toEqual(2);
    const again = await closeAndReopen(subject, store);
    expect((await again.open()).sequence, "head.sequence").toEqual(2);
    expect(await again.write(empty), "the sequence number").toEqual(3);
  });

  test("Order: concurrent writes are applied in call order", async (store, subject) => {
    const calls = Array.from({ length: 100 }, (_, index) =>
      store.write({
        ...empty,
        registers: [["key", acceptedRegister(index + 1, `${index}`)]],
        counter: index,
        registersTotal: 1,
      }),
    );
    expect(await Promise.all(calls), "the sequence numbers").toEqual(
      Array.from({ length: 100 }, (_, index) => index + 1),
    );
    const again = await closeAndReopen(subject, store);
    expect(await again.open(), "head").toEqual({ sequence: 100, registers: 1, counter: 99, meta: new Map() });
    expect(await again.get(["key"])).toEqual([acceptedRegister(100, "99")]);
  });

  test("Lifecycle: close completes the pending writes first", async (store, subject) => {
    const calls = Promise.all([store.write(empty), store.write(empty)]);
    const again = await closeAndReopen(subject, store);
    expect(await calls).toEqual([1, 2]);
    expect((await again.open()).sequence, "head.sequence").toEqual(2);
  });

  test("Arguments: an invalid batch is rejected as a whole, and the store remains usable", async (store, subject) => {
    const good = ["good", acceptedRegister(1, "x")] as const;
    const bad = ["unpaired \ud800", acceptedRegister(1, "x")] as const;
    await expectRejection(store.write({ ...empty, registers: [good, bad] }), "a write with an unpaired surrogate");
    await expectRejection(store.write({ ...empty, registers: [good], counter: -1 }), "a write with counter -1");
    await expectRejection(store.get(["unpaired \udfff"]), "a get with an unpaired surrogate");
    expect(await store.get(["good"]), "the registers of the rejected batches").toEqual([undefined]);
    expect(await store.write(empty), "the sequence number").toEqual(1);
    expect((await (await closeAndReopen(subject, store)).open()).sequence, "head.sequence").toEqual(1);
  });
}

function declareHeadTests(test: StoreTest): void {
  test("Records: a meta record can be replaced and deleted, and is separate from a register with the same name", async (store, subject) => {
    await store.write({
      ...empty,
      meta: Object.entries({ kept: bytesOf("1"), gone: bytesOf("1"), empty: bytesOf("") }),
    });
    await store.write({ ...empty, meta: Object.entries({ kept: bytesOf("2"), gone: undefined, never: undefined }) });
    expect(await store.get(["kept"])).toEqual([undefined]);
    expect(await store.list(undefined, 10, 1000)).toEqual({ entries: [], last: true });
    const { meta } = await (await closeAndReopen(subject, store)).open();
    expect({ meta }).toEqual({ meta: new Map(Object.entries({ kept: bytesOf("2"), empty: bytesOf("") })) });
  });

  test("Level: a level is kept through later batches, until one raises it", async (store, subject) => {
    await store.write({ ...empty, level: 2 });
    await store.write(empty);
    const again = await closeAndReopen(subject, store);
    expect((await again.open()).level, "head.level").toEqual(2);
    await again.write({ ...empty, level: 3 });
    expect((await (await closeAndReopen(subject, again)).open()).level, "head.level").toEqual(3);
  });

  test("Head: the register count and the ballot counter of the last batch persist, whatever the batch contains", async (store, subject) => {
    await store.write({
      ...empty,
      registers: Object.entries({ a: acceptedRegister(1, "x"), b: acceptedRegister(1, "x") }),
      counter: 7,
      registersTotal: 2,
    });
    await store.write({ ...empty, registers: [["a", acceptedRegister(2, "y")]], counter: 8, registersTotal: 2 });
    await store.write({ ...empty, registers: [["b", undefined]], counter: 2 ** 52, registersTotal: 1 });
    const again = await closeAndReopen(subject, store);
    expect(await again.open(), "head").toEqual({ sequence: 3, registers: 1, counter: 2 ** 52, meta: new Map() });
    expect(await again.get(["a", "b"])).toEqual([acceptedRegister(2, "y"), undefined]);
  });
}
