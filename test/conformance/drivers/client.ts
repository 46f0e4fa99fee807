import { type Client, QuorateError, connect } from "@quorate/client";
import { hangMs } from "@quorate/harness/wait";
import { type Call, type Calls, type Driver, type Result, selectCall, normalizeStepResult } from "../request.ts";

type Api = Omit<Client, "close" | "status" | "health">;

const toText = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

function call(send: (client: Api) => Promise<Result>): Call<Api> {
  return {
    send: (client) =>
      send(client).catch((error: unknown) => {
        if (!(error instanceof QuorateError)) throw error;
        return { reason: error.reason, outcome: error.outcome };
      }),
  };
}

const calls: Calls<Api> = {
  put: ({ key, value, ...options }) => call(async (client) => ({ ...(await client.put(key, value, options)) })),
  delete: ({ key, ...options }) => call(async (client) => client.delete(key, options)),
  execute: ({ machine, id, transition, input, ...options }) =>
    call(async (client) => ({ ...(await client.machine(machine, id).execute(transition, input, options)) })),
  deleteState: ({ machine, id, ...options }) => call(async (client) => client.machine(machine, id).delete(options)),
  txn: ({ idempotencyKey, ...txn }) =>
    call(async (client) => {
      const { succeeded, results } = await client.txn(txn, { idempotencyKey });
      return { succeeded, results: results.map((result) => normalizeStepResult({ ...result })) };
    }),
  get: ({ key }) =>
    call(async (client) => {
      const entry = await client.get(key);
      return { value: entry && toText(entry.value), version: entry?.version ?? 0, revision: entry?.revision };
    }),
  list: (options) =>
    call(async (client) => ({
      entries: await Array.fromAsync(client.list(options), ({ key, value, version }) => ({
        key,
        value: toText(value),
        version,
      })),
    })),
  readState: ({ machine, id }) =>
    call(async (client) => ({ revision: "", ...((await client.machine(machine, id).get()) as object) })),
  listStates: ({ machine, prefix }) =>
    call(async (client) => ({
      states: await Array.fromAsync(client.list(machine, { prefix }), ({ id, state }) => ({ id, state })),
    })),
  alarms: ({ machine, id }) => call(async (client) => ({ alarms: await client.alarms(machine, id) })),
  grantLease: ({ ttlMs }) => call(async (client) => ({ ttlMs: (await client.leases.grant(ttlMs)).ttlMs })),
  keepAlive: ({ lease }) => call(async (client) => ({ ttlMs: await client.leases.keepAlive(lease) })),
  revokeLease: ({ lease }) => call(async (client) => ({ revoked: await client.leases.revoke(lease) })),
  showLease: ({ lease }) =>
    call(async (client) => {
      const { ttlMs, keys } = await client.leases.status(lease);
      return { ttlMs, keys };
    }),
  listLeases: ({ lease }) =>
    call(async (client) => ({ isListed: (await Array.fromAsync(client.leases.list())).includes(lease) })),
  lock: ({ name, value }) =>
    call(async (client) => {
      const lock = await client.lock(name, { value, ttlMs: 600_000 });
      const holder = (await client.election(name).leader())?.proposal;
      await lock.release();
      return { holder, released: (await client.election(name).leader()) === undefined };
    }),
  members: () =>
    call(async (client) => ({ hasFirst: (await client.members()).members.some(({ name }) => name === "n1") })),
};

/** The TypeScript client, which sends most operations over a session. */
export const clientDriver: Driver<Api> = {
  name: "client",
  retriesWrites: true,
  connect: ({ url, token, ca, allowEtcdKeys }) =>
    connect({
      endpoints: [url],
      discovery: false,
      timeoutMs: hangMs,
      token,
      allowEtcdKeys,
      tls: ca === undefined ? undefined : { ca },
    }),
  close: (client) => (client as Client).close(),
  prepare: (request) => selectCall(calls, request),
};

/** The node that `open()` returns. */
export const embeddedDriver: Driver<Api> = {
  name: "embedded",
  withoutUsers: "embedded calls have no user and all permissions",
  connect: (_, embedded) => embedded as Api,
  close() {},
  prepare: (request) => selectCall(calls, request),
};
