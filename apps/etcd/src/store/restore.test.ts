import { deepStrictEqual } from "node:assert";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Sparse } from "../wire/codec.ts";
import { EtcdError } from "../wire/errors.ts";
import { type Command, encodeCommand } from "./commands.ts";
import { fromKey } from "./keys.ts";
import { TestStore, allKeys } from "./stores.test-support.ts";

const seed = Number(process.env["SEED"]);
const choices = fc.iterator(fc.noBias(fc.nat()), { minLength: Number.POSITIVE_INFINITY });

function randomCommand(store: TestStore, below: (bound: number) => number): Sparse<Command> {
  const key = () => fromKey("abcd".charAt(below(4)));
  const [id, source, revision] = [BigInt(below(3)), "etcd", store.revision + below(2)];
  const put = { key: key(), value: key(), lease: id };
  const kv = (modRevision: number) => ({ ...put, createRevision: 1, modRevision, version: 2 });
  const migrating: Sparse<Command>[] = [
    { migrationBegin: { source, revision: 2 + below(3) } },
    { migrationLoad: { source, kvs: [kv(store.compactRevision - 1)], leases: [{ id, ttl: 5 }] } },
    { migrationLoad: { source, events: [{ type: below(2), kv: kv(revision) }] } },
  ];
  const serving: Sparse<Command>[] = [
    { put, quotaBytes: 6000 },
    { put: { key: key() } },
    { deleteRange: { key: key() } },
    {
      txn: {
        success: [0, 1, 2].map(() => (below(3) ? { requestPut: { key: key() } } : { requestDeleteRange: allKeys })),
      },
    },
    { compact: { revision: store.revision - below(3) } },
    { leaseGrant: { id, ttl: below(9) } },
    { leaseRenew: { id } },
    below(2) ? { leaseRevoke: { id } } : { leaseExpire: { id, renewedAt: store.position - below(4) } },
  ];
  if (store.position > 0 && below(3) === 0) return randomAdministration(below);
  if (below(30) === 0) return { adopt: { clusterId: String(id), revision: below(99) } };
  if (below(12) === 0) return { migrationFinish: { source, revision } };
  const commands = store.migration || store.position === 0 ? migrating : serving;
  return commands.at(below(commands.length))!;
}

function randomAdministration(below: (bound: number) => number): Sparse<Command> {
  const [name, role] = [below(2) ? "root" : "app", below(2) ? "root" : "app"];
  const perm = { permType: below(3), key: fromKey("ab".charAt(below(2))) };
  const changes = [
    { userAdd: { name, passwordHash: "x" } },
    { roleAdd: { name: role } },
    { userGrantRole: { user: name, role } },
    { roleGrantPermission: { name: role, perm } },
    { tokenKey: below(2) ? "key" : "" },
    below(2) ? { userDelete: { name } } : { roleDelete: { role } },
    below(2) ? { userRevokeRole: { name, role } } : { userChangePassword: { name, passwordHash: "y" } },
  ];
  const caller = { name: "root" };
  if (below(9) === 0) return { migrationAccounts: { source: "etcd", accounts: { users: [{ name, roles: [role] }] } } };
  if (below(15) === 0) return { caller, alarm: { action: below(3), alarm: 1 } };
  return { caller, auth: changes.at(below(changes.length)) };
}

function observe(store: TestStore): object {
  const { revision, compactRevision, clusterId, migration, sizeBytes, historyBytes, liveBytes, leases } = store;
  return {
    totals: { revision, compactRevision, clusterId, migration, sizeBytes, historyBytes, liveBytes },
    leases,
    auth: [store.auth.revision, store.auth.settings, store.auth.accounts, store.alarms],
    attached: [1n, 2n].map((id) => store.leaseKeys(id)),
    events: [...store.changesFrom(0)].map((change) => store.toEvent(change, true)),
    lists: migration ?? [store.list({ revision: compactRevision }), store.list()],
  };
}

function restore(records: readonly Uint8Array[]): TestStore {
  const store = new TestStore();
  for (const record of records) store.restore(record);
  return store;
}

it("restores the same state at any point of interleaved commands and partial sweeps", async () => {
  const property = fc.property(choices, (stream) => {
    const below = (bound: number): number => stream.next().value! % bound;
    const store = new TestStore();
    let sweep = { isNeeded: store.startSweep(), remaining: [] as Uint8Array[] };
    for (let step = 0; step < 80; step++) {
      if (sweep.remaining.length === 0 || below(25) === 0)
        sweep = { isNeeded: store.startSweep(), remaining: [...store.records] };
      const dropped = sweep.remaining.splice(0, below(3) ** 2).filter((record) => !sweep.isNeeded(record));
      store.records = store.records.filter((record) => !dropped.includes(record));
      const restored = restore(store.records);
      deepStrictEqual(observe(restored), observe(store));

      // An entry can hold several commands.
      if (store.position > 0) store.position -= below(2);
      restored.position = store.position;
      const [command, count] = [randomCommand(store, below), store.records.length];
      const result = store.attempt(command);
      restored.attempt(command, false);
      deepStrictEqual(restored.records, store.records.slice(count));
      if (result instanceof EtcdError) deepStrictEqual(restored.records, []);
    }
    if (store.migration) return;
    const expectedBytes = store.sizeBytes - store.historyBytes;
    store.attempt({ compact: { revision: store.revision } });
    expect([store.sizeBytes, store.historyBytes]).toEqual([expectedBytes, 0]);
    expect(Buffer.concat(store.records.filter(store.startSweep())).length).toBeLessThanOrEqual(store.liveBytes);
  });
  await fc.assert(property, { seed, numRuns: 60 });
});

it("keeps a tombstone that was compacted after the sweep had kept its value", () => {
  const store = new TestStore();
  store.run({ put: { key: fromKey("a") } }, { deleteRange: allKeys }, { put: { key: fromKey("b") } });
  const isNeeded = store.startSweep();
  expect(isNeeded(store.records.at(0)!)).toBe(true);
  store.run({ compact: { revision: 4 } });
  expect(isNeeded(store.records.at(1)!)).toBe(true);
  expect(store.records.map(store.startSweep())).toEqual([false, false, true, true]);
});

it("gives a key whose lease is missing from a partial state a lease with the shortest TTL", () => {
  const store = new TestStore();
  store.run({ leaseGrant: { id: 7n, ttl: 60 } });
  const lost = store.records.length;
  store.run({ put: { key: fromKey("a"), lease: 7n } });
  const partial = restore(store.records.slice(lost));
  expect(partial.leases.size).toBe(0);
  partial.repairPartial(3, () => {});
  expect(partial.leases.get(7n)).toMatchObject({ ttl: 2 });
});

it("applies damaged commands without throwing", async () => {
  const property = fc.property(choices, (stream) => {
    const below = (bound: number): number => stream.next().value! % bound;
    const store = new TestStore();
    for (let step = 0; step < 60; step++) {
      const command = encodeCommand(randomCommand(store, below));
      if (below(2)) command[below(command.length)] = below(256);
      store.apply(command, ++store.position, true, (record) => store.records.push(record));
    }
    deepStrictEqual(observe(restore(store.records)), observe(store));
  });
  await fc.assert(property, { seed, numRuns: 40 });
});
