import type { AcceptorStore, StoreBatch } from "../api/ports.ts";
import { acceptedRegister, expect, expectRejection } from "./store-samples.ts";

/** A store and its storage, as used by one test of the conformance suite. */
export interface StoreUnderTest {
  /** An unopened store on empty storage. */
  readonly store: AcceptorStore;
  /** Returns a new, unopened store on the same storage. The suite closes the previous one first. */
  reopen(): Promise<AcceptorStore>;
  /**
   * Returns a new, unopened store on the storage as a killed process would leave it now, such as a copy of its files. It
   * must not close or flush `store` first.
   */
  crash(): Promise<AcceptorStore>;
  /**
   * Makes the next write of the open `store` fail in its storage, as late as possible. `reopen` must work afterwards. Null
   * if the storage cannot fail, which leaves the rule Fail-stop unchecked.
   */
  readonly failNextWrite: (() => Promise<void>) | null;
  /** Releases all resources, including the stores that are still open. Called once, when the test ends. */
  dispose(): Promise<void>;
}

/** The names of the rules that {@link AcceptorStore} states. */
type StoreRule =
  | "Lifecycle"
  | "Durability"
  | "Atomicity"
  | "Order"
  | "Sequence"
  | "Head"
  | "Level"
  | "Unfinished"
  | "Fail-stop"
  | "Arguments"
  | "Copies"
  | "Records"
  | "Listing"
  | "Erasure"
  | "Snapshots"
  | "Index"
  | "Optional methods";

/** Declares one test of a rule, which receives a new store. That is open, unless the test is about opening it. */
export type StoreTest = (title: `${StoreRule}: ${string}`, body: StoreTestBody) => void;

export type StoreTestBody = (store: AcceptorStore, subject: StoreUnderTest) => Promise<void>;

export const empty: StoreBatch = { registers: [], meta: [], counter: 0, registersTotal: 0 };

/** Throws unless every asynchronous method that needs an open store rejects. */
export async function expectAllRejected(store: AcceptorStore, when: string): Promise<void> {
  const calls = {
    get: () => store.get(["key"]),
    list: () => store.list(undefined, 1, 1),
    lastKeys: () => store.lastKeys?.("", undefined, 1),
    listIndex: () => store.listIndex?.("", undefined, 1),
    getIndex: () => store.getIndex?.(["key"]),
    probe: () => store.probe?.(),
    write: () => store.write(empty),
    erase: () => store.erase(),
  };
  for (const [name, call] of Object.entries(calls)) {
    const result = call();
    if (result !== undefined) await expectRejection(result, `${name} ${when}`);
  }
}

/** Closes a store and returns a new, unopened one on the same storage. */
export async function closeAndReopen(subject: StoreUnderTest, store: AcceptorStore): Promise<AcceptorStore> {
  await store.close();
  return await subject.reopen();
}

/** Writes the first batch of an open store: a register for each key, with the key as its value. */
export async function writeKeys(store: AcceptorStore, keys: readonly string[]): Promise<void> {
  const registers = keys.map((key) => [key, acceptedRegister(1, key)] as const);
  await store.write({ ...empty, registers, registersTotal: keys.length });
}

/** Opens a store, and throws unless it is like a new one. */
export async function expectBlank(store: AcceptorStore): Promise<void> {
  expect(await store.open(), "head").toEqual({ sequence: 0, registers: 0, counter: 0, meta: new Map() });
  expect(await store.list(undefined, 10, 1000)).toEqual({ entries: [], last: true });
}
