import { type Client } from "@quorate/client";
import { eventually, hangMs, settledValue } from "@quorate/harness/wait";
import { type BackupSnapshot, type BackupSnapshotEntry, OperationError } from "@quorate/replica";
import { type BackupEntry, restoreCluster } from "@quorate/replica/internal";
import { createMemoryDisk, createMemoryStore } from "@quorate/replica/memory";
import { beforeEach, expect, it, vi, onTestFinished } from "vitest";
import { MemoryReplica, memoryNode, memberNamed } from "@quorate/services/testing/memory-node.test-support";
import { startGrpcServer } from "./server.test-support.ts";
import { connectClient } from "../integration/client.test-support.ts";

let replica: MemoryReplica;
let client: Client;

beforeEach(async () => {
  replica = new MemoryReplica();
  const { port } = await startGrpcServer(memoryNode(replica));
  client = connectClient(`http://127.0.0.1:${port}`);
});

/** Returns the entries of a store that was restored from these contents. */
async function toStoreEntries(contents: readonly BackupEntry[]): Promise<readonly BackupSnapshotEntry[]> {
  const disk = createMemoryDisk();
  let drawn = 0;
  const { node, address } = memberNamed("n1");
  const options = { node, address, store: createMemoryStore(disk), random: { uint32: () => ++drawn } };
  await restoreCluster(
    options,
    (async function* () {
      yield contents;
    })(),
  );
  const store = createMemoryStore(disk);
  await store.open();
  const { entries } = await store.list("\u0001", 1_000, 1e9);
  return entries.map(([key, { accepted, value = new Uint8Array() }]) => ({ key, ballot: accepted, content: value }));
}

function fakeSnapshot(pages: () => AsyncIterable<readonly BackupSnapshotEntry[]>): {
  readonly snapshot: BackupSnapshot;
  readonly closed: () => number;
} {
  let closed = 0;
  const snapshot: BackupSnapshot = {
    epoch: 9,
    level: 2,
    members: [memberNamed("n1").node, memberNamed("n2").node],
    registers: 3,
    pages,
    close: async () => void closed++,
  };
  return { snapshot, closed: () => closed };
}

it("a backup stream delivers all entries, with the time, epoch and members of the snapshot", async () => {
  const contents = ["kv/a", "kv/b", "other/c"].map((key): BackupEntry => {
    return { key, payload: Buffer.from(key), version: 7, tag: key === "other/c" ? "tag" : undefined };
  });
  const entries = await toStoreEntries(contents);
  const { snapshot, closed } = fakeSnapshot(async function* () {
    for (const entry of entries) yield [entry];
  });
  replica.cut = async () => snapshot;
  const before = Date.now();
  const backup = await client.backup();
  expect(backup).toMatchObject({ epoch: 9, members: ["n1", "n2"], registers: 3 });
  expect(backup.takenAt.getTime()).toBeGreaterThanOrEqual(before);
  const found = [];
  for await (const page of backup.entries) found.push(...page);
  expect(found.map(({ value, ...entry }) => ({ ...entry, payload: Buffer.from(value) }))).toEqual(
    contents.map(({ tag, ...entry }) => (tag === undefined ? entry : { ...entry, tag })),
  );
  await eventually(() => expect(closed()).toBe(1));
});

it("the node releases the backup snapshot if the client closes the stream without reading", async () => {
  const [entry] = await toStoreEntries([{ key: "kv/a", payload: Buffer.alloc(1_000_000), version: 1 }]);
  const { snapshot, closed } = fakeSnapshot(async function* () {
    for (let sent = 0; sent < 1_000; sent++) yield entry === undefined ? [] : [entry];
  });
  replica.cut = async () => snapshot;
  const { entries } = await client.backup();
  await entries.return?.();
  await eventually(() => expect(closed()).toBe(1));
});

it("a backup stream applies backpressure, and releases the snapshot when the client closes it", async () => {
  const [entry] = await toStoreEntries([{ key: "kv/a", payload: Buffer.alloc(1_000_000), version: 1 }]);
  let sent = 0;
  const { snapshot, closed } = fakeSnapshot(async function* () {
    for (; sent < 1_000; sent++) yield entry === undefined ? [] : [entry];
  });
  replica.cut = async () => snapshot;
  const backup = await client.backup();
  await backup.entries.next();
  // The node keeps sending until all buffers between it and the client are full.
  expect(await settledValue(() => sent)).toBeLessThan(200);
  await backup.entries.return?.();
  await eventually(() => expect(closed()).toBe(1));
});

it("aborting a backup's signal rejects it with CANCELLED and releases the snapshot, before or after entries were read", async () => {
  const [entry] = await toStoreEntries([{ key: "kv/a", payload: Buffer.from("a"), version: 1 }]);
  for (const taken of [0, 3]) {
    const proceed = Promise.withResolvers<void>();
    const { snapshot, closed } = fakeSnapshot(async function* () {
      for (let sent = 0; sent < 3; sent++) yield entry === undefined ? [] : [entry];
      await proceed.promise;
    });
    replica.cut = async () => snapshot;
    const stop = new AbortController();
    const { entries } = await client.backup({ signal: stop.signal });
    for (let read = 0; read < taken; read++) await entries.next();
    const waiting = taken === 0 ? undefined : entries.next();
    const reason = new Error("it is late");
    stop.abort(reason);
    const ended = { reason: "CANCELLED", outcome: "not-applied", retryable: false, cause: reason };
    await expect(waiting ?? entries.next()).rejects.toMatchObject(ended);
    expect(await entries.next()).toEqual({ done: true, value: undefined });
    proceed.resolve();
    await eventually(() => expect(closed()).toBe(1));
  }
});

it("aborting a backup's signal rejects it while the node is still waiting to take the snapshot", async () => {
  const [requested, proceed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const { snapshot, closed } = fakeSnapshot(async function* () {});
  replica.cut = async () => {
    requested.resolve();
    await proceed.promise;
    return snapshot;
  };
  const stop = new AbortController();
  const backup = client.backup({ signal: stop.signal });
  await requested.promise;
  // Responses arrive in order, so after this round trip the backup's first message has arrived.
  await client.get("a");
  stop.abort();
  await expect(backup).rejects.toMatchObject({ reason: "CANCELLED" });
  proceed.resolve();
  await eventually(() => expect(closed()).toBe(1));
});

it.each(["NOT_READY", "MEMBER_UNREACHABLE"] as const)(
  "the client retries a backup if its snapshot fails with %s",
  async (reason) => {
    const { snapshot } = fakeSnapshot(async function* () {});
    replica.cut = () => {
      replica.cut = async () => snapshot;
      return Promise.reject(
        new OperationError(reason, "not-applied", "this node was suspended before the backup started"),
      );
    };
    expect(await client.backup()).toMatchObject({ epoch: 9 });
  },
);

it("a backup rejects with the snapshot's error, whether it occurs at the start or during streaming", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  replica.cut = () => {
    // The client retries until its timeout.
    vi.advanceTimersByTime(hangMs / 2);
    return Promise.reject(new OperationError("NOT_READY", "not-applied", "this node is stopping"));
  };
  await expect(client.backup({ timeoutMs: hangMs })).rejects.toMatchObject({
    reason: "NOT_READY",
    outcome: "not-applied",
  });
  const { snapshot } = fakeSnapshot(async function* () {
    yield [];
    throw new OperationError("NO_QUORUM", "not-applied", "n2 lost what it kept");
  });
  replica.cut = async () => snapshot;
  const { entries } = await client.backup();
  await expect(entries.next()).rejects.toMatchObject({ reason: "NO_QUORUM" });
});

it("putState restores an instance's state only if the expected revision matches and the state is valid JSON", async () => {
  const entry = { key: "machine/bell/a/b", value: Buffer.from('{"n":1}'), tag: '{"version":2}' };
  const { revision, version } = await client.putState(entry, { expected: { absent: true } });
  expect(version).toBe(1);
  expect(replica.registers.get("machine/bell/a/b")).toMatchObject({ tag: '{"version":2}', revision });
  const notAppliedError = (reason: string) => ({ reason, outcome: "not-applied" });
  await expect(client.putState(entry, { expected: { absent: true } })).rejects.toMatchObject(
    notAppliedError("KEY_EXISTS"),
  );
  const other = { expected: { revision: "1.1.x.0" } };
  await expect(client.putState(entry, other)).rejects.toMatchObject(notAppliedError("REVISION_MISMATCH"));
  const broken = { ...entry, value: Buffer.from("{") };
  await expect(client.putState(broken)).rejects.toMatchObject(notAppliedError("INVALID_ARGUMENT"));
  await client.putState(entry, { expected: { revision } });
});
