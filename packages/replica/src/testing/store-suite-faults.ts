import type { AcceptorStore, StoreBatch } from "../api/ports.ts";
import { type StoreTest, type StoreUnderTest, closeAndReopen, empty, expectAllRejected } from "./store-harness.ts";
import { acceptedRegister, bytesOf, expect, expectRejection } from "./store-samples.ts";

const keys = ["a", "b", "c"];

/** The batch with this sequence number, which replaces every record of the one before it. */
function batchOf(sequence: number): StoreBatch {
  const registers = keys.map((key) => [key, acceptedRegister(sequence, key)] as const);
  return { registers, meta: [["m", bytesOf(`${sequence}`)]], counter: sequence, registersTotal: keys.length };
}

/** Opens a store, throws unless all its records are those of its last batch, and returns that batch's number. */
async function openWhole(store: AcceptorStore): Promise<number> {
  const head = await store.open();
  const { sequence } = head;
  const { registers, meta, counter } = sequence === 0 ? empty : batchOf(sequence);
  const wanted = { sequence, counter, registers: registers.length, meta: new Map(meta), level: head.level };
  expect(head, `the head after batch ${sequence}`).toEqual(wanted);
  expect((await store.list(undefined, 10, 10_000)).entries, `the entries after batch ${sequence}`).toEqual(registers);
  return sequence;
}

/** Tests what a store has when its process is killed. */
export function declareCrashTests(test: StoreTest): void {
  test("Durability: a resolved batch survives a crash", async (store, subject) => {
    for (const sequence of [1, 2, 3]) await store.write(batchOf(sequence));
    expect(await openWhole(await subject.crash()), "head.sequence").toEqual(3);
  });

  test("Unfinished: a crash during a series of batches leaves a new store", async (store, subject) => {
    await store.write({ ...batchOf(1), isUnfinished: true });
    await store.write(batchOf(2));
    expect(await openWhole(await subject.crash()), "head.sequence").toEqual(0);
  });

  test("Unfinished: a finished series of batches is kept", async (store, subject) => {
    await store.write({ ...batchOf(1), isUnfinished: true });
    await store.write({ ...batchOf(2), isUnfinished: false, level: 2 });
    expect(await openWhole(await subject.crash()), "head.sequence").toEqual(2);
  });
}

/** Writes one batch, and lets the second fail. Resolves with false if the storage cannot fail. */
async function failSecondWrite(subject: StoreUnderTest): Promise<boolean> {
  if (subject.failNextWrite === null) return false;
  await subject.store.write(batchOf(1));
  await subject.failNextWrite();
  await expectRejection(subject.store.write(batchOf(2)), "the write after failNextWrite");
  return true;
}

/** Tests a store whose storage reports an error. */
export function declareFailureTests(test: StoreTest): void {
  test("Fail-stop: after a failed write, all calls are rejected", async (store, subject) => {
    if (await failSecondWrite(subject)) await expectAllRejected(store, "after a storage error");
  });

  test("Atomicity: a failed write leaves all of its batch or nothing", async (store, subject) => {
    if (!(await failSecondWrite(subject))) return;
    const sequence = await openWhole(await closeAndReopen(subject, store));
    if (sequence !== 1 && sequence !== 2) throw new Error(`expected head.sequence to be 1 or 2, got ${sequence}`);
  });
}
