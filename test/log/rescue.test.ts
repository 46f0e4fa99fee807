import { type Log, logMachine, openLog, openRing } from "@quorate/log";
import { defineMachine } from "@quorate/machine";
import { streamOf } from "@quorate/simulator/services";
import { expect, it } from "vitest";
import { z } from "zod";
import { keyRepair } from "../../apps/node/src/backup/key-repair.ts";
import { FakeCluster } from "../../packages/log/src/fake-cluster.test-support.ts";
import { restoreInMemory } from "../../packages/services/src/assembly/restore.test-support.ts";

// A node repairs the logs and rings in rescued data (R45).

type Entries = ReadonlyMap<string, { readonly value: Uint8Array }>;

const list = defineMachine({
  name: "list",
  initial: [] as number[],
  transitions: { push: { input: z.number(), apply: (state, item) => ({ state: [...state, item] }) } },
});
const range = (from: number, length: number) => Array.from({ length }, (_, index) => from + index);
const batchKey = (log: string, number: number) => `log/${log}/events/${String(number).padStart(16, "0")}`;

async function rescue(entries: Entries) {
  const { registers, repairs } = await restoreInMemory(
    [...entries].map(([key, { value }]) => ({ key: `kv/${key}`, payload: value, version: 1 })),
    { keyRepair },
  );
  const cluster = new FakeCluster();
  for (const [key, { payload }] of registers) {
    if (key.startsWith("kv/")) cluster.entries.set(key.slice(3), { value: payload, revision: "restored", version: 1 });
  }
  return { client: cluster.client(), entries: cluster.entries, repairs };
}

async function eventsOf(log: Log<number>): Promise<number[]> {
  const events = [];
  for await (const { event } of log.read()) events.push(event);
  return events;
}

/** Runs a program, and yields rescues in which each register is missing or as it was at a random time. */
async function* rescuesOf(program: (client: ReturnType<FakeCluster["client"]>) => Promise<void>) {
  const [cluster, states] = [new FakeCluster(), [] as Entries[]];
  cluster.beforeCall = () => void states.push(new Map(cluster.entries));
  await program(cluster.client());
  for (const state of states) expect((await rescue(state)).repairs).toEqual([]);
  const keys = [...new Set(states.flatMap((state) => [...state.keys()]))];
  const stream = streamOf(Number(process.env["SEED"]));
  for (let run = 0; run < 150; run++) {
    const [base, share, mixed] = [stream.pick(states), stream.pick([0.1, 0.4, 1]), new Map()];
    for (const key of keys) {
      const entry = (stream.chance(share) ? stream.pick(states) : base).get(key);
      if (entry !== undefined && !stream.chance(share / 4)) mixed.set(key, entry);
    }
    const { client, entries, repairs } = await rescue(mixed);
    const [, remainder] = /delete them\): "(.*)"/.exec(repairs.join()) ?? [];
    if (remainder !== undefined) await client.delete(remainder);
    expect((await rescue(entries)).repairs).toEqual([]);
    yield client;
  }
}

it("a rescued log has consecutive old events, followed by all new ones", async () => {
  const rescues = rescuesOf(async (client) => {
    const log = openLog<number>(client, "a/b");
    for (const event of range(0, 12)) {
      const { position } = await log.append([event]);
      if (event % 5 === 4) await log.trim(position - 1_000);
    }
  });
  for await (const client of rescues) {
    const log = openLog<number>(client, "a/b");
    const old = await eventsOf(log);
    for (const event of range(100, 13)) await log.append([event]);
    expect(await eventsOf(log)).toEqual([...range(old[0] ?? 0, old.length), ...range(100, 13)]);
  }
});

it("a rescued machine continues from a state that it had", async () => {
  const rescues = rescuesOf(async (client) => {
    const machine = logMachine(client, list, "a", { snapshotEvery: 3 });
    for (const item of range(0, 12)) {
      await machine.execute("push", item);
      if (item % 5 === 4) await machine.log.trim((await machine.snapshot()).position);
    }
  });
  for await (const client of rescues) {
    const machine = logMachine(client, list, "a");
    const { version } = await machine.get();
    for (const item of range(100, 13)) await machine.execute("push", item);
    expect((await logMachine(client, list, "a").get()).state).toEqual([...range(0, version), ...range(100, 13)]);
  }
});

it("a rescued ring has no old value after its first empty position", async () => {
  const rescues = rescuesOf(async (client) => {
    const ring = openRing(client, "ring/", 12);
    for (const position of range(1, 30)) {
      await ring.write(position, Uint8Array.of(0, 0));
      await ring.reserve(position + 2);
    }
  });
  for await (const client of rescues) {
    const ring = openRing(client, "ring/", 12);
    const reads = await Promise.allSettled(range(1, 31).map((position) => ring.read(position)));
    const end = 1 + reads.findIndex((read) => read.status === "fulfilled" && read.value === undefined);
    for (const position of range(end, 30)) expect([...(await ring.write(position, Uint8Array.of(1)))]).toEqual([1]);
  }
});

it("does not reuse the positions of dropped events", async () => {
  const cluster = new FakeCluster();
  for (const event of range(0, 5)) await openLog(cluster.client(), "a").append([event]);
  cluster.entries.delete(batchKey("a", 2));
  const { client, repairs } = await rescue(cluster.entries);
  expect(repairs).toEqual([
    'truncate logs that have gaps: "a" (positions kept: 0 to 1999; events dropped: 2; next position: 5000)',
  ]);
  expect(await openLog(client, "a").append([9])).toEqual({ position: 5_000 });
});

it("drops a batch that lost the race for its number", async () => {
  const [cluster, lastAttempts] = [new FakeCluster(), new Map<string, { value: Uint8Array }>()];
  const client = cluster.client();
  const loser: typeof client = {
    ...client,
    compareAndSet(key, expected, value) {
      lastAttempts.set(key, { value: Buffer.from(value) });
      return client.compareAndSet(key, expected, value);
    },
  };
  const [log, machine] = [openLog(loser, "a"), logMachine(loser, list, "a")];
  await Promise.all([log.append([0]), machine.execute("push", 0)]);
  await Promise.all([openLog(client, "a").append([1]), logMachine(client, list, "a").execute("push", 1)]);
  await Promise.all([log.append([2]), machine.execute("push", 2)]);
  const rescued = (await rescue(lastAttempts)).client;
  expect([await eventsOf(openLog(rescued, "a")), (await logMachine(rescued, list, "a").get()).state]).toEqual([
    [0],
    [0],
  ]);
});

it("leaves keys alone that only resemble a log or a ring, and the ring of the etcd gateway", async () => {
  const cluster = new FakeCluster();
  const client = cluster.client();
  for (const prefix of ["etcd/default/log/ring/", "user/", "shards/"])
    await openRing(client, prefix, 8).write(3, Uint8Array.of(1));
  for (const key of ["user/900", batchKey("a", 5), "log/b/bounds", "log/c/snapshot"])
    await client.compareAndSet(key, { absent: true }, '{"next":5}');
  const audit = openLog(client, "audit/orders");
  for (const input of [1, 2]) await audit.trim((await audit.append([{ transition: "t", input }])).position);
  const { entries, repairs } = await rescue(cluster.entries);
  const contentOf = (all: Entries) => new Map([...all].map(([key, { value }]) => [key, [...value]]));
  expect(contentOf(entries)).toEqual(contentOf(cluster.entries));
  expect(repairs).toEqual([
    expect.stringMatching(/^keep .*: "audit\/orders"$/),
    expect.stringMatching(/^keep .*: "shards\/3"$/),
  ]);
});
