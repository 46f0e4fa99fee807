import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, QuorateError } from "@quorate/client";
import { eventually, hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect } from "vitest";
import document from "./document.ts";

const kibibyte = 1024;
const keyBytesMax = kibibyte;
const valueBytesMax = 1024 * kibibyte;
/** The limit for an instance with pending work, less room for its metadata. */
const instanceBytesMax = valueBytesMax - 20 * kibibyte;
const workBytesMax = 250 * kibibyte;
const outputBytesMax = 127 * kibibyte;
/** Only detects a hang. The work of a burst runs in any order, so one item may wait for all the others. */
const burstMsMax = 3 * hangMs;
/** Random, so that the store cannot compress it. */
const largestValue = randomBytes(valueBytesMax);

/** A key or an instance. */
export interface Item {
  readonly name: string;
  readonly isLarge: boolean;
}

/** Stores what a burst needs. The returned function runs the burst, and resolves when all of its work is done. */
export type Burst = (client: Client, items: readonly Item[]) => Promise<() => Promise<void>>;

/** Names of the greatest length. The large items are adjacent, so that they meet in every window and batch. */
export function createItems(large: number, small: number): readonly Item[] {
  const create = (count: number, isLarge: boolean): Item[] =>
    Array.from({ length: count }, (_, index) => ({
      name: `burst-${isLarge ? "large" : "small"}-${index}-${randomBytes(keyBytesMax).toString("hex")}`.slice(
        0,
        keyBytesMax,
      ),
      isLarge,
    }));
  return [...create(large, true), ...create(small, false)];
}

/** Divides the large and the small items into groups of these sizes. */
function groupItems(items: readonly Item[], sizes: { large: number; small: number }): readonly (readonly Item[])[] {
  const groupOf = ({ isLarge }: Item, index: number): string =>
    isLarge ? `large ${Math.floor(index / sizes.large)}` : `small ${Math.floor(index / sizes.small)}`;
  return [...Map.groupBy(items, groupOf).values()];
}

/** Writes few large items at a time, because the burst is under test and not its preparation. */
async function writeAll(items: readonly Item[], write: (item: Item) => Promise<unknown>): Promise<void> {
  const [large, small] = [items.filter(({ isLarge }) => isLarge), items.filter(({ isLarge }) => !isLarge)];
  await mapConcurrently(large, 2, write);
  await mapConcurrently(small, 64, write);
}

/**
 * Writes items that are all due at the returned time, which is estimated by writing a sample first. The estimate allows
 * for the full amount being slower than the sample.
 */
async function writeAllDue(items: readonly Item[], write: (item: Item, dueAt: number) => Promise<unknown>) {
  const [sampleFactor, slowdown, startMs] = [8, 1.5, Date.now()];
  const sample = items.filter((_, index) => index % sampleFactor === 0);
  await writeAll(sample, (item) => write(item, startMs + 3_600_000));
  const dueAt = Date.now() + slowdown * sampleFactor * (Date.now() - startMs);
  let late = 0;
  await writeAll(items, (item) => {
    if (Date.now() > dueAt && item.isLarge) late++;
    return write(item, dueAt);
  });
  expect(late, "the large items that were written too late for the burst").toBe(0);
  return dueAt;
}

function put(client: Client, { name, isLarge }: Item, options: Parameters<Client["put"]>[2] = {}): Promise<unknown> {
  return client.put(name, isLarge ? largestValue : "x", options);
}

async function waitForNoKeys(client: Client): Promise<void> {
  await eventually(
    "the keys to be gone",
    async () => (await client.listKeys({ prefix: "burst-" }).next()).done,
    burstMsMax,
  );
}

async function waitForSteps(client: Client, instances: readonly Item[]): Promise<void> {
  await mapConcurrently(instances, 8, async ({ name }) => {
    const read = async (): Promise<number> => (await client.machine(document, name).get()).state.steps;
    await eventually(`a step of ${name.slice(0, 20)}`, async () => (await read()) > 0, burstMsMax);
  });
}

/** A node may reject part of a burst of requests. The client's own retries end with its timeout. */
async function untilAdmitted(request: () => Promise<unknown>): Promise<void> {
  for (;;) {
    try {
      return void (await request());
    } catch (error) {
      if (!(error instanceof QuorateError && error.reason === "OVERLOADED")) throw error;
    }
  }
}

const expiries: Burst = async (client, keys) => {
  const dueAt = await writeAllDue(keys, (key, at) => put(client, key, { ttlMs: Math.max(1_000, at - Date.now()) }));
  return async () => {
    await sleep(Math.max(0, dueAt - Date.now()));
    await waitForNoKeys(client);
  };
};

const deletions: Burst = async (client, keys) => {
  await writeAll(keys, (key) => put(client, key));
  return async () => {
    await mapConcurrently(keys, 1_000, ({ name }) => untilAdmitted(() => client.delete(name)));
    await waitForNoKeys(client);
  };
};

/** The requests are small, but each works on the value that it replaces. */
const overwrites: Burst = async (client, keys) => {
  await writeAll(keys, (key) => put(client, key));
  return async () =>
    void (await mapConcurrently(keys, 1_000, ({ name }) => untilAdmitted(() => client.put(name, "y"))));
};

/** Puts of the sizes up to which they pass no queue, and count as small. */
const puts: Burst = async (client, keys) => async () => {
  for (const value of [kibibyte, 15 * kibibyte].map((bytes) => largestValue.subarray(0, bytes))) {
    await Promise.all(keys.map(({ name }) => untilAdmitted(() => client.put(name, value))));
  }
};

/** More requests at once than the heap could hold. */
const tinyRequests: Burst = async (client) => async () => {
  const keys = Array.from({ length: 12_000 }, (_, index) => `burst-${index}`);
  await Promise.all(keys.map((key) => untilAdmitted(() => client.put(key, "x"))));
  await Promise.all(keys.map((key) => untilAdmitted(() => client.delete(key))));
};

/** The values of a lease are deleted in one transaction, which keeps them all in memory. */
const revocationsOf =
  (mebibytes: number): Burst =>
  async (client, keys) => {
    const groups = groupItems(keys.slice(0, 1_024), { large: mebibytes, small: 64 });
    const leases = await mapConcurrently(groups, 1, async (group) => {
      const lease = await client.lease({ ttlMs: 60_000 });
      await writeAll(group, (key) => put(client, key, { lease }));
      return lease;
    });
    return async () => {
      // A revocation that takes several transactions may time out, and must then be repeated.
      await Promise.all(leases.map(({ id }) => eventually(() => client.leases.revoke(id))));
      await waitForNoKeys(client);
    };
  };

const alarms: Burst = async (client, instances) => {
  const dueAt = await writeAllDue(instances, ({ name, isLarge }, alarmAt) =>
    client.machine(document, name).execute("write", { bytes: isLarge ? instanceBytesMax : 1, alarmAt }),
  );
  return async () => {
    await sleep(Math.max(0, dueAt - Date.now()));
    await waitForSteps(client, instances);
  };
};

/** Each sender fills its outbox: with a few large messages to large instances, or with many to small ones. */
const messages: Burst = async (client, instances) => {
  await writeAll(instances, ({ name, isLarge }) =>
    client.machine(document, name).execute("write", { bytes: isLarge ? instanceBytesMax : 1 }),
  );
  const outboxes = groupItems(instances, { large: 2, small: 100 });
  return async () => {
    await mapConcurrently(outboxes, outboxes.length, (receivers) => {
      const sender = randomBytes(keyBytesMax / 2).toString("hex");
      const bytes = Math.floor(workBytesMax / receivers.length) - keyBytesMax - 200;
      const input = { ids: receivers.map(({ name }) => name), bytes };
      // With the idempotency key, a call that times out in the burst can be repeated.
      const options = { idempotencyKey: sender.slice(0, 32) };
      return eventually(() => client.machine(document, sender).execute("notify", input, options));
    });
    await waitForSteps(client, instances);
  };
};

const effects: Burst = async (client, instances) => {
  await writeAll(instances, ({ name, isLarge }) => {
    const [bytes, effectBytes] = isLarge ? [instanceBytesMax - workBytesMax, workBytesMax] : [1, 1];
    return client.machine(document, name).execute("write", { bytes, effectBytes });
  });
  return async () => {
    const render = async (input: unknown): Promise<string> => String(input).slice(0, outputBytesMax);
    await using _worker = client.work(document.name, { render }, { concurrency: 1_000, onError: () => {} });
    await waitForSteps(client, instances);
  };
};

export const keyBursts: Readonly<Record<string, Burst>> = { expiries, deletions };
export const otherKeyBursts: Readonly<Record<string, Burst>> = {
  revocations: revocationsOf(6),
  overwrites,
  puts,
  "tiny requests": tinyRequests,
};
export const largestLeaseBursts: Readonly<Record<string, Burst>> = {
  "revocations of the largest leases": revocationsOf(15),
};
export const machineBursts: Readonly<Record<string, Burst>> = { alarms, messages, effects };
