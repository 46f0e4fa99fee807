import { Etcd3 } from "etcd3";
import { type Driver, TTL_SECONDS } from "./driver.ts";
import { applyTransfer } from "./transfer.ts";

/**
 * `Isolation.Serializable`, a const enum that cannot be imported. The default level never commits a transaction that
 * writes two keys with different revisions.
 */
const SERIALIZABLE = 1;

/** etcd through the `etcd3` npm client, as a TypeScript application would use it. */
export function createEtcd3Driver(endpoints: readonly string[], timeoutMs: number, markerTtlSeconds?: number): Driver {
  const client = new Etcd3({
    hosts: [...endpoints],
    defaultCallOptions: ({ isStream }) => (isStream ? {} : { deadline: Date.now() + timeoutMs }),
  });
  const put = async (key: string, value: Buffer): Promise<void> => {
    await client.put(key).value(value);
  };
  let markerLease: { readonly second: number; readonly granted: Promise<{ readonly ID: string }> } | undefined;
  /** The markers of each second share a lease, which is the cheapest way to expire them in etcd. */
  const currentMarkerLease = async (TTL: number): Promise<string> => {
    const second = Math.floor(performance.now() / 1_000);
    if (markerLease?.second !== second) markerLease = { second, granted: client.leaseClient.leaseGrant({ TTL }) };
    return (await markerLease.granted).ID;
  };
  /** Runs a software transaction on these keys, and resolves with the number of retries. */
  const update = async (keys: readonly string[], change: (values: Buffer[]) => readonly Buffer[]): Promise<number> => {
    const deadline = performance.now() + timeoutMs;
    let runs = 0;
    // oxlint-disable-next-line typescript/no-unsafe-enum-assignment -- the enum has no value at run time
    await client.stm({ retries: Number.POSITIVE_INFINITY, isolation: SERIALIZABLE }).transact(async (tx) => {
      if (performance.now() > deadline) throw new Error("conflict retries exhausted");
      runs += 1;
      const read = await Promise.all(keys.map((key) => tx.get(key).buffer()));
      const values = change(read.map((value) => value ?? Buffer.alloc(0)));
      await Promise.all(values.map((value, index) => tx.put(keys[index] ?? "").value(value)));
    });
    return runs - 1;
  };
  return {
    put,
    async putOnce(key, value, idempotencyKey) {
      const marker = `markers/${idempotencyKey}`;
      const putMarker = client.put(marker).value("");
      if (markerTtlSeconds !== undefined) void putMarker.lease(await currentMarkerLease(markerTtlSeconds));
      const { succeeded } = await client
        .if(marker, "Create", "==", 0)
        .then(client.put(key).value(value), putMarker)
        .commit();
      if (!succeeded) throw new Error("duplicate marker");
    },
    ...createLeaseOperations(client),
    async snapshot(keys) {
      const { responses } = await client.kv.txn({
        success: await Promise.all(keys.map((key) => client.get(key).op())),
      });
      if (responses.some(({ response_range: { kvs } }) => kvs.length === 0)) throw new Error("missing");
    },
    async putAll(keys, value) {
      const success = await Promise.all(keys.map((key) => client.put(key).value(value).op()));
      await client.kv.txn({ success });
    },
    async get(key) {
      if ((await client.get(key).buffer()) === null) throw new Error("missing");
    },
    modify: (key, value) => update([key], () => [value]),
    prepare: put,
    async list(prefix, limit = 0) {
      const found = await client.getAll().prefix(prefix).limit(limit).buffers();
      return Object.entries(found).map(([key, value]) => ({ key, value }));
    },
    transfer: (accounts) => update(accounts, applyTransfer),
    close: () => client.close(),
  };
}

function createLeaseOperations(client: Etcd3): Pick<Driver, "putWithTtl" | "leases" | "lockAndUnlock"> {
  const grant = async (): Promise<string> => (await client.leaseClient.leaseGrant({ TTL: TTL_SECONDS })).ID;
  const putWithLease = async (key: string, value: Buffer, lease: string): Promise<void> => {
    await client.put(key).value(value).lease(lease);
  };
  const hold = async (ttlMs: number): Promise<() => boolean> => {
    let isHeld = true;
    const lease = client.lease(ttlMs / 1_000);
    lease.on("lost", () => (isHeld = false));
    await lease.grant();
    return () => isHeld;
  };
  let lockLease: Promise<string> | undefined;
  return {
    putWithTtl: async (key, value) => await putWithLease(key, value, await grant()),
    leases: { grant, put: putWithLease, hold },
    // The library's own lock also grants and revokes a lease each time.
    async lockAndUnlock(name) {
      const [key, lease] = [`locks/${name}`, await (lockLease ??= grant())];
      const { succeeded } = await client.if(key, "Create", "==", 0).then(client.put(key).lease(lease)).commit();
      if (!succeeded) throw new Error("the lock is held");
      await client.delete().key(key);
    },
  };
}
