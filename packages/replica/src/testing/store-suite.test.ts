import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import type { AcceptorStore, StoreBatch } from "../api/ports.ts";
import { type MemoryDisk, createMemoryDisk, createMemoryStore } from "../memory/store.ts";
import { type StoreUnderTest, empty } from "./store-harness.ts";
import { acceptorStoreSuite } from "./store-suite.ts";

/** Replaces methods of a correct store. `storage` is the same store without its handling of errors. */
type Fault = (store: AcceptorStore, storage: AcceptorStore) => Partial<AcceptorStore>;

const methods = ["open", "get", "list", "listIndex", "getIndex", "snapshot", "write", "erase", "close"] as const;

function withMethods(store: AcceptorStore, changes: Partial<AcceptorStore>): AcceptorStore {
  const bound = Object.fromEntries(methods.map((name) => [name, store[name]?.bind(store)]));
  return { ...(bound as unknown as AcceptorStore), ...changes };
}

function createSubject(fault: Fault): StoreUnderTest {
  const disk = createMemoryDisk();
  let failsNext = false;
  const storageError = new Error("I/O error");
  const create = (on: MemoryDisk): AcceptorStore => {
    const memory = createMemoryStore(on);
    const write = (batch: StoreBatch): Promise<number> => {
      // The failure is late, as that of a sync: it spares a batch that has only registers.
      if (!failsNext || batch.meta.length === 0) return memory.write(batch);
      failsNext = false;
      return Promise.reject(storageError);
    };
    const storage = withMethods(memory, { write });
    const stopOnError = async (error: unknown): Promise<never> => {
      if (error === storageError) await memory.close();
      throw error;
    };
    const store = withMethods(memory, { write: (batch) => write(batch).catch(stopOnError) });
    return withMethods(store, fault(store, storage));
  };
  return {
    store: create(disk),
    reopen: async () => create(disk),
    crash: async () => create(disk.clone()),
    failNextWrite: async () => void (failsNext = true),
    dispose: async () => {},
  };
}

/** Returns the tests of the suite with their rules. */
function declareTests(create: () => StoreUnderTest): readonly { rule: string; run: () => Promise<void> }[] {
  const tests: { rule: string; run: () => Promise<void> }[] = [];
  const declare = (name: string, run: () => Promise<void>): void =>
    void tests.push({ rule: name.replace(/:.*/, ""), run });
  acceptorStoreSuite({ describe: (_, body) => body(), it: declare }, async () => create());
  return tests;
}

const changingBatches =
  (change: (batch: StoreBatch) => StoreBatch): Fault =>
  (store) => ({ write: async (batch) => await store.write(change(batch)) });

const ignoring = (field: keyof StoreBatch): Fault => changingBatches((batch) => ({ ...batch, [field]: undefined }));

const faults: readonly (readonly [rule: string, what: string, fault: Fault])[] = [
  ["Lifecycle", "ignores close", () => ({ close: async () => {} })],
  [
    "Lifecycle",
    "opens twice",
    (store, _, head?: ReturnType<AcceptorStore["open"]>) => ({ open: () => (head ??= store.open()) }),
  ],
  [
    "Durability",
    "writes only when it closes",
    (store) => {
      const batches: StoreBatch[] = [];
      const close = async (): Promise<void> => {
        for (const batch of batches.splice(0)) await store.write(batch);
        await store.close();
      };
      return { write: async (batch) => batches.push(batch), close };
    },
  ],
  [
    "Atomicity",
    "writes the registers before the rest",
    (store) => ({
      async write(batch) {
        if (batch.counter === 2) await store.write({ ...batch, meta: [] });
        return await store.write(batch);
      },
    }),
  ],
  [
    "Order",
    "lets a write overtake another",
    (store) => ({
      async write(batch) {
        if (batch.counter % 2 === 0) await Promise.resolve();
        return await store.write(batch);
      },
    }),
  ],
  [
    "Sequence",
    "numbers batches from 1 after each open",
    (store, _, count = 0) => ({ write: (batch) => store.write(batch).then(() => ++count) }),
  ],
  ["Head", "forgets the counter", changingBatches((batch) => ({ ...batch, counter: 0 }))],
  ["Level", "forgets the level", ignoring("level")],
  ["Level", "resets the level in the next batch", changingBatches((batch) => ({ level: 1, ...batch }))],
  ["Unfinished", "ignores isUnfinished", ignoring("isUnfinished")],
  [
    "Unfinished",
    "never finishes",
    changingBatches(({ isUnfinished, ...batch }) => ({ ...batch, ...(isUnfinished && { isUnfinished }) })),
  ],
  ["Fail-stop", "carries on after an error", (_, storage) => ({ write: (batch) => storage.write(batch) })],
  [
    "Fail-stop",
    "retries a failed write",
    (_, storage) => ({ write: (batch) => storage.write(batch).catch(() => storage.write(batch)) }),
  ],
  [
    "Arguments",
    "replaces unpaired surrogates",
    (store) => ({ get: (keys) => store.get(keys.map((key) => key.toWellFormed())) }),
  ],
  [
    "Copies",
    "reads a batch after it has returned",
    (store) => ({ write: (batch) => Promise.resolve(batch).then((late) => store.write(late)) }),
  ],
  ["Records", "normalizes keys", (store) => ({ get: (keys) => store.get(keys.map((key) => key.normalize())) })],
  [
    "Records",
    "drops empty values",
    changingBatches((batch) => ({ ...batch, meta: batch.meta.filter(([, value]) => value?.length !== 0) })),
  ],
  [
    "Listing",
    "sorts by UTF-16 code unit",
    (store) => ({
      async list(...range) {
        const { entries, last } = await store.list(...range);
        return { entries: entries.toSorted(([a], [b]) => (a < b ? -1 : 1)), last };
      },
    }),
  ],
  ["Listing", "ignores bytesMax", (store) => ({ list: (after, entriesMax) => store.list(after, entriesMax, 2 ** 30) })],
  ["Erasure", "keeps its records", () => ({ erase: async () => {} })],
  [
    "Snapshots",
    "shows later writes in a snapshot",
    (store) => ({ snapshot: () => ({ list: (...range) => store.list(...range), close: async () => {} }) }),
  ],
  ["Index", "drops index records", ignoring("index")],
  ["Optional methods", "probes with a batch", (store) => ({ probe: async () => void (await store.write(empty)) })],
  [
    "Optional methods",
    "returns the last keys in ascending order",
    (store) => ({
      lastKeys: async () => (await store.list(undefined, 10, 10_000)).entries.map(([key]) => key).slice(-2),
    }),
  ],
];

it("the interface, the suite and these tests have the same rules", () => {
  const source = readFileSync(new URL("../../../synod/src/store.ts", import.meta.url), "utf8");
  const stated = new Set([...source.matchAll(/^ \* - \*\*(.+?)\.\*\*/gm)].map(([, rule]) => rule));
  expect(new Set(declareTests(() => createSubject(() => ({}))).map(({ rule }) => rule))).toEqual(stated);
  expect(new Set(faults.map(([rule]) => rule))).toEqual(stated);
});

it("the suite passes the store in which these tests inject faults", async () => {
  for (const { run } of declareTests(() => createSubject(() => ({})))) await expect(run()).resolves.toBeUndefined();
});

it.each(faults)("the suite names the rule %s if a store %s", async (broken, _, fault) => {
  const tests = declareTests(() => createSubject(fault)).filter(({ rule }) => rule === broken);
  await expect(Promise.all(tests.map(({ run }) => run()))).rejects.toThrow(`the store breaks the rule ${broken} of`);
});

it("the suite does not pass a store whose faults it cannot inject", async () => {
  const { failNextWrite: _, ...subject } = createSubject(() => ({}));
  await expect(declareTests(() => subject as StoreUnderTest)[0]?.run()).rejects.toThrow("`failNextWrite`");
});
