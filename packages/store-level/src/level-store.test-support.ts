import { cp, link, mkdir, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AcceptorStore, Register, StoreBatch } from "@quorate/synod/store";
import { ClassicLevel } from "classic-level";
import { onTestFinished } from "vitest";
import { openLevelStore, StoreError } from "./index.ts";

/** Returns the path of a directory that does not exist yet, and is removed when the test ends. */
export async function scratchDirectory(): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), "quorate-store-"));
  onTestFinished(() => rm(root, { recursive: true, force: true }));
  return join(root, "store");
}

/** Returns the value, and throws if it is undefined. */
export function requireDefined<Value>(value: Value | undefined): Value {
  if (value === undefined) throw new Error("it is missing");
  return value;
}

/** A store that is closed when the test ends. */
export function createTestStore(directory: string): AcceptorStore {
  const store = openLevelStore({ directory });
  onTestFinished(() => store.close());
  return store;
}

/** Returns a register accepted at this ballot counter, with a value of `valueBytes` bytes derived from the counter. */
export function registerAt(counter: number, valueBytes: number): Register {
  const ballot = { epoch: 1, counter, proposer: "0123456789abcdef" as Register["accepted"]["proposer"] };
  return { promised: ballot, accepted: ballot, value: new Uint8Array(Buffer.alloc(valueBytes, `${counter} `)) };
}

/** Returns a batch that contains only registers. */
export function batchOf(registers: StoreBatch["registers"], registersTotal: number, counter = 0): StoreBatch {
  return { registers, meta: [], counter, registersTotal };
}

/** Runs a function on the raw LevelDB database of a closed store. */
export async function withDatabase(
  directory: string,
  work: (database: ClassicLevel<Buffer, Buffer>) => Promise<void>,
): Promise<void> {
  const database = new ClassicLevel<Buffer, Buffer>(directory, {
    keyEncoding: "buffer",
    valueEncoding: "buffer",
    compression: false,
  });
  await database.open();
  try {
    await work(database);
  } finally {
    await database.close();
  }
}

/** Returns the error that a promise rejects with, which must be a StoreError. */
export async function storeErrorOf(promise: Promise<unknown>): Promise<StoreError> {
  const error = await promise.then(
    (value) => new Error(`it resolved with ${JSON.stringify(value)}`),
    (reason: unknown) => reason,
  );
  if (error instanceof StoreError) return error;
  throw error;
}

/** Copies a closed store. Tables are immutable, so all except `changed` are hard-linked. */
export async function copyStore(from: string, to: string, changed: string): Promise<void> {
  await mkdir(to, { recursive: true });
  for (const name of await readdir(from)) {
    const isShared = name.endsWith(".ldb") && name !== changed;
    await (isShared ? link(join(from, name), join(to, name)) : cp(join(from, name), join(to, name)));
  }
}

/** Compacts all tables of a raw database. */
export async function compactAll(database: ClassicLevel<Buffer, Buffer>): Promise<void> {
  await database.compactRange(Buffer.of(0), Buffer.of(0xff));
}
