import type { AcceptorStore, StoreBatch } from "../api/ports.ts";

/** A store and its storage, as used by one test of the conformance suite. */
export interface StoreUnderTest {
  /** An unopened store on empty storage. */
  readonly store: AcceptorStore;
  /** Returns a new, unopened store on the same storage. The suite closes the previous one first. */
  reopen(): Promise<AcceptorStore>;
  /** Releases all resources. Called once, when the test ends. */
  dispose(): Promise<void>;
}

/** Declares one test, which receives a new, unopened store. */
export type StoreTest = (name: string, body: (subject: StoreUnderTest, store: AcceptorStore) => Promise<void>) => void;

export const empty: StoreBatch = { registers: [], meta: [], counter: 0, registersTotal: 0 };

/** Closes a store and returns a new, unopened one on the same storage. */
export async function closeAndReopen(subject: StoreUnderTest, store: AcceptorStore): Promise<AcceptorStore> {
  await store.close();
  return await subject.reopen();
}
