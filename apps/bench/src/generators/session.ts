import type { Client } from "@quorate/client";
import { type Driver, TTL_SECONDS } from "./driver.ts";
import { applyTransfer } from "./transfer.ts";

/** Creates a driver that sends the load to quorate through `@quorate/client`. */
export function createSessionDriver(client: Client): Driver {
  return {
    async put(key, value) {
      await client.put(key, value);
    },
    async putOnce(key, value, idempotencyKey) {
      await client.put(key, value, { idempotencyKey });
    },
    async putWithTtl(key, value) {
      await client.put(key, value, { ttlMs: TTL_SECONDS * 1_000 });
    },
    async putAll(keys, value) {
      // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
      await client.txn({ then: keys.map((key) => ({ put: { key, value } })) });
    },
    leases: {
      grant: async () => (await client.leases.grant(TTL_SECONDS * 1_000)).id,
      put: async (key, value, lease) => void (await client.put(key, value, { lease })),
      hold: (ttlMs) =>
        client.lease({ ttlMs }).then(
          ({ signal }) =>
            () =>
              !signal.aborted,
        ),
    },
    async lockAndUnlock(name) {
      await (await client.lock(name)).release();
    },
    async snapshot(keys) {
      if ((await client.snapshot(keys)).includes(undefined)) throw new Error("missing");
    },
    async get(key) {
      if ((await client.get(key)) === undefined) throw new Error("missing");
    },
    async modify(key) {
      await client.machine("tally", key).execute("add", { by: 1 });
      return 0;
    },
    async prepare(key, value) {
      await client.machine("tally", key).execute("fill", { bytes: value.length });
    },
    list: (prefix, limit) => Array.fromAsync(client.list({ prefix, limit })),
    async transfer(accounts) {
      let runs = 0;
      await client.transaction(async (tx) => {
        runs += 1;
        const read = await Promise.all(accounts.map((name) => tx.get(name)));
        const values = applyTransfer(read.map((entry) => entry?.value ?? new Uint8Array()));
        await Promise.all(values.map((value, index) => tx.put(accounts[index] ?? "", value)));
      });
      return runs - 1;
    },
    watch: (what, onChange) =>
      new Promise((resolve, reject) => {
        const forwardWatchEvents = async (): Promise<void> => {
          for await (const event of client.watch(what)) {
            if (event.type === "synced") resolve();
            if (event.type === "put") onChange(event.key, event.value);
          }
          throw new Error("a watch ended unexpectedly");
        };
        forwardWatchEvents().catch(reject);
      }),
    close: () => client.close(),
  };
}
