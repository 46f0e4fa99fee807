import { expect, it } from "vitest";
import { EventType } from "../wire/messages.ts";
import { encodeCommand } from "./commands.ts";
import { fromKey, toKey } from "./keys.ts";
import { TestStore, allKeys } from "./stores.test-support.ts";

// The behavior that the store shares with etcd is covered by test/etcd/differential.e2e.test.ts.

const [a, b] = [fromKey("a"), fromKey("b")];
const value = Uint8Array.of(7);
const kv = { key: a, createRevision: 3, modRevision: 5, version: 2, value, lease: -2n };
const noSpace = "etcdserver: mvcc: database space exceeded";

it("keeps the stored formats of commands and records", () => {
  const store = new TestStore();
  const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
  const events = [{ type: EventType.delete, kv: { key: a, modRevision: 9 } }];
  const lines = [
    { adopt: { clusterId: "c", revision: 2 ** 50 } },
    { migrationBegin: { source: "s", revision: 8 } },
    { migrationLoad: { source: "s", kvs: [kv], events, leases: [{ id: -2n, ttl: 60 }] } },
    { migrationFinish: { source: "s", revision: 9 } },
    { leaseGrant: { id: 1n, ttl: 5 } },
    { put: { key: a, value, lease: 1n } },
    { txn: { compare: [{ key: b, version: 0 }], success: [{ requestPut: { key: b } }] } },
    { deleteRange: { key: b } },
    { leaseRenew: { id: 1n } },
    { leaseExpire: { id: 1n, renewedAt: 9 } },
    { leaseRevoke: { id: -2n } },
    { compact: { revision: 13 } },
  ].flatMap((command) => {
    store.run(command);
    const records = store.records.splice(0).map((record) => `  record ${hex(record)}\n`);
    return [
      `${Object.keys(command).join()} ${hex(encodeCommand(command))}\n`,
      ...records,
      `  size ${store.sizeBytes}\n`,
    ];
  });
  expect(lines.join("")).toMatchInlineSnapshot(`
    "adopt 088080808008520c0a0163108080808080808002
      record 3210080110ffffffffffffffffff011a0163
      size 0
    migrationBegin 0880808080085a050a01731008
      record 0801320a080810081a0163220173
      size 0
    migrationLoad 08808080800862360a017312170a01611003180520022a010730feffffffffffffffff011a09080112050a01611809220d083c10feffffffffffffffff01
      record 08011a170a01611003180520022a010730feffffffffffffffff01
      record 080112050a01611809
      record 0801220f08feffffffffffffffff01103c1803
      size 1221
    migrationFinish 0880808080086a050a01731009
      record 0801220f08feffffffffffffffff01103c1804
      record 08013207080910081a0163
      size 1221
    leaseGrant 088080808008320408051001
      record 08012206080110051805
      size 1733
    put 08808080800812080a01611201071801
      record 0801120e0a0161100a180a20012a01073001
      size 2248
    txn 088080808008220e0a051a01622000120512030a0162
      record 080112090a0162100b180b2001
      size 2762
    deleteRange 0880808080081a030a0162
      record 080112050a0162180c
      size 2956
    leaseRenew 08808080800842020801
      record 08012206080110051809
      size 2956
    leaseExpire 0880808080084a0408011009
      record 080112050a0161180d
      record 08012801
      size 2638
    leaseRevoke 0880808080083a0b08feffffffffffffffff01
      record 080128feffffffffffffffff01
      size 2126
    compact 0880808080082a02080d
      record 08013207080d100d1a0163
      size 194
    "
  `);
});

it("rejects growth beyond the quota until keys are deleted and compacted", () => {
  const store = new TestStore();
  const quotaBytes = 2 * 514;
  store.run({ quotaBytes, put: { key: a } }, { quotaBytes, put: { key: b } });
  const puts = [{ requestPut: { key: a } }];
  for (const command of [{ put: { key: a } }, { leaseGrant: { id: 1n } }, { txn: { success: puts } }]) {
    expect(() => store.run({ quotaBytes, ...command })).toThrow(noSpace);
  }
  store.run({ quotaBytes, txn: { success: [{ requestDeleteRange: allKeys }], failure: puts } });
  store.run({ quotaBytes, compact: { revision: 4 } }, { quotaBytes, put: { key: a } });
});

it("charges a put for the value that it keeps", () => {
  const store = new TestStore();
  store.run({ put: { key: a, value: Buffer.alloc(5000) } });
  expect(() => store.run({ quotaBytes: 10_000, put: { key: a, ignoreValue: true } })).toThrow(noSpace);
});

it("lets Kubernetes announce a bounded number of compactions when it is full", () => {
  const store = new TestStore();
  const announce = (text: string) =>
    store.run({
      quotaBytes: 1,
      txn: { success: [{ requestPut: { key: fromKey("compact_rev_key"), value: fromKey(text) } }] },
    });
  expect(() => announce("1".repeat(21))).toThrow(noSpace);
  for (let count = 0; count < 1024; count++) announce("1");
  expect(() => announce("1")).toThrow(noSpace);
  store.run({ compact: { revision: store.revision } });
  announce("1");
});

it("does not let the remaining values keep compacted ones in memory", () => {
  const store = new TestStore();
  for (let index = 0; index < 1_000; index++) {
    store.run({ put: { key: index % 20 === 0 ? fromKey(`${index}`) : a, value: Buffer.alloc(1_000) } });
  }
  store.run({ compact: { revision: store.revision } });
  const buffers = new Set(store.list().kvs.map((each) => each.value.buffer));
  expect([...buffers].map(({ byteLength }) => byteLength)).toEqual([2 ** 16]);
});

it("applies a transaction in full even if its response is too large", () => {
  const store = new TestStore();
  store.run({ put: { key: a, value: Buffer.alloc(2 ** 20) } });
  const reads = Array.from({ length: 1024 }, () => ({ requestRange: allKeys }));
  expect(() => store.run({ txn: { success: reads } })).toThrow("read in pages");
  expect(() => store.run({ txn: { success: [...reads, { requestPut: { key: b } }] } })).toThrow(
    "the writes were applied",
  );
  expect(store.list().count).toBe(2);
});

it("keeps the value of a key that the same transaction has deleted", () => {
  const store = new TestStore();
  store.run({ put: { key: a, value } });
  store.run({ txn: { success: [{ requestDeleteRange: allKeys }, { requestPut: { key: a, ignoreValue: true } }] } });
  expect(store.list().kvs).toMatchObject([{ value, version: 1, createRevision: 3 }]);
});

it("expires a lease only if it has not been renewed", () => {
  const store = new TestStore();
  store.run({ leaseGrant: { id: 1n } }, { put: { key: a, lease: 1n } });
  expect(store.leases.get(1n)?.renewedAt).toBe(1);
  store.run({ leaseRenew: { id: 1n } }, { leaseExpire: { id: 1n, renewedAt: 1 } });
  expect([store.list().count, store.leases.get(1n)?.renewedAt]).toEqual([1, 3]);
  store.run({ leaseExpire: { id: 1n, renewedAt: 3 } });
  expect([store.list().count, store.leases.size]).toEqual([0, 0]);
});

it("skips revisions only when another cluster adopts it", () => {
  const store = new TestStore();
  store.run({ put: { key: a } });
  const revisions = ["x", "x", "y", "z"].map((clusterId) => {
    store.run({ adopt: { clusterId, revision: 100 } });
    return `${store.compactRevision}..${store.revision}`;
  });
  expect(revisions).toEqual(["-1..2", "-1..2", "100..100", "101..101"]);
  expect(store.list().kvs).toMatchObject([{ modRevision: 2 }]);
});

it("rejects clients during a migration, which can start over and repeat a load", () => {
  const store = new TestStore();
  const abandoned = { migrationLoad: { source: "old", kvs: [{ ...kv, key: fromKey("stale") }], leases: [{ id: 9n }] } };
  store.run({ migrationBegin: { source: "old", revision: 50 } }, abandoned);
  expect(() => store.list()).toThrow("the migration from old has not finished");
  expect(() => store.run({ put: { key: a } })).toThrow("has not finished");

  const later = { ...kv, key: b, modRevision: 6, lease: 4n };
  const migrationLoad = { source: "new", kvs: [kv], events: [{ kv }, { kv: later }], leases: [{ id: -2n, ttl: 60 }] };
  store.run({ migrationBegin: { source: "new", revision: 5 } });
  expect(() => store.run(abandoned)).toThrow("another migration");
  expect(() => store.run({ quotaBytes: 1000, migrationLoad })).toThrow(noSpace);
  store.run({ migrationLoad }, { migrationLoad }, { migrationFinish: { source: "new", revision: 7 } });
  expect(store.list()).toMatchObject({ header: { revision: 7 }, kvs: [kv, later] });
  expect([...store.changesFrom(5)].map(({ key }) => key)).toEqual(["a", "b"]);
  const leases = [...store.leases.values()].map(({ id, ttl }) => `${ttl}s ${store.leaseKeys(id).map(toKey).join()}`);
  expect(leases).toEqual(["60s a", "2s b"]);
  expect(() => store.run({ migrationBegin: { source: "new", revision: 9 } })).toThrow("already been written to");
});

it("refuses a transaction that returns the stored keys many times", () => {
  const store = new TestStore();
  for (let index = 0; index < 200; index++) store.run({ put: { key: fromKey(`k${index}`) } });
  const read = (length: number) => () =>
    store.run({ txn: { success: Array.from({ length }, () => ({ requestRange: allKeys })) } });
  expect(read(100)).not.toThrow();
  expect(read(102)).toThrow("a response must have at most 20202 keys");
});

it("copies a large value once, for the state and its record together", () => {
  const store = new TestStore();
  const large = Buffer.alloc(100_000, "v");
  store.run({ txn: { success: [a, b].map((key) => ({ requestPut: { key, value: large } })) } });
  const values = store.list().kvs.map((stored) => stored.value);
  expect(values.map((stored) => large.equals(stored))).toEqual([true, true]);
  const buffers = new Set([...values, ...store.records].map(({ buffer }) => buffer));
  expect([...buffers].map(({ byteLength }) => Math.floor(byteLength / 1_000))).toEqual([100, 100]);
});

it("does not keep a segment in memory for a large value that it restores", () => {
  const [source, store] = [new TestStore(), new TestStore()];
  source.run({ put: { key: a, value: Buffer.alloc(100_000, "v") } });
  for (const record of source.records) store.restore(Buffer.concat([record, record]).subarray(record.length));
  expect(store.list().kvs.map((stored) => stored.value.buffer.byteLength)).toEqual([100_000]);
});
