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

/** Declares one test, which gets a fresh store, not opened. */
export type StoreTest = (name: string, body: (subject: StoreUnderTest, store: AcceptorStore) => Promise<void>) => void;

/** A batch that holds nothing. */
export const empty: StoreBatch = { registers: [], meta: [], counter: 0, registersTotal: 0 };

/** Closes a store and puts another, not opened, on its disk. */
export async function reopened(subject: StoreUnderTest, store: AcceptorStore): Promise<AcceptorStore> {
  await store.close();
  return await subject.reopen();
}
