import { type Client, QuorateError } from "@quorate/client";
import { type AnyMachine, defineMachine, reject } from "@quorate/machine";
import type { Work } from "./healthy-cluster.ts";

/** Calls that must finish beside each of some loads. The name of a call starts with the method that it covers. */
export interface Competition {
  readonly loads: Readonly<Record<string, Work>>;
  readonly calls: Readonly<Record<string, Work>>;
}

const keys = Array.from({ length: 10 }, (_, index) => `k${index}`);
const increment = (count = 0) => count + 1;
const deposit = { id: 1, amount: 1 };
const accountOf = (client: Client) => client.machine("account", "a");
const uniqueName = (stream: Parameters<Work>[1]) => `n${stream.between(0, 1e9)}`;

/** The shared lease of the current cluster. */
let lease = "";

/** Creates the keys, the instance and the lease that the calls compete for. */
export async function createData(client: Client): Promise<void> {
  await Promise.all(keys.map((key) => client.put(key, "0")));
  await accountOf(client).execute("deposit", deposit);
  lease = (await client.leases.grant(3_600_000)).id;
}

/** A call that is rejected for this reason has finished too. */
async function orRejected(reason: string, call: Promise<unknown>): Promise<void> {
  await call.catch((error: unknown) => {
    if (!(error instanceof QuorateError) || error.reason !== reason) throw error;
  });
}

async function takeFirst(events: AsyncIterableIterator<unknown>): Promise<void> {
  await events.next();
  await events.return?.();
}

function transaction(read: readonly string[], written: readonly string[], thinkMs = 0): Work {
  return (client, _, sleep) =>
    client.transaction(async (tx) => {
      await Promise.all(read.map((key) => tx.get(key)));
      await sleep(thinkMs);
      await Promise.all(written.map((key) => tx.put(key, "1")));
    });
}

const update: Work = (client) => client.update<number>("k0", increment);
const putTwo: Work = (client, stream) =>
  client.txn({ then: ["k0", stream.pick(keys)].map((key) => ({ put: { key, value: "1" } })) });

const onKeys: Competition = {
  loads: {
    puts: (client, stream) => Promise.all(["k0", stream.pick(keys)].map((key) => client.put(key, "1"))),
    updates: update,
    transactions: putTwo,
    "transaction functions": transaction(["k0", "k1"], ["k0", "k1"]),
  },
  calls: {
    update,
    "update: with a slow function": (client, _, sleep) =>
      client.update<number>("k0", (old) => sleep(50).then(() => increment(old))),
    "update: with a TTL": (client) => client.update<number>("k0", increment, { ttlMs: 60_000 }),
    "update: with a lease": (client) => client.update<number>("k0", increment, { lease }),
    "update: that throws": (client) =>
      orRejected(
        "INVALID_ARGUMENT",
        client.update("k0", () => client.get("")),
      ),
    "transaction: on one key": transaction(["k0"], ["k0"], 50),
    "transaction: on all keys": transaction(keys, keys, 50),
    "transaction: that writes another key than it reads": transaction(["k0"], ["other"], 50),
    "transaction: that only reads": transaction(keys, []),
    txn: putTwo,
    get: (client) => client.get("k0"),
    put: (client) => client.put("k0", "1"),
    "put: with an idempotency key": (client, stream) => client.put("k0", "1", { idempotencyKey: uniqueName(stream) }),
    compareAndSet: (client) => orRejected("KEY_EXISTS", client.compareAndSet("k0", { absent: true }, "1")),
    snapshot: (client) => client.snapshot(keys),
    list: (client) => Array.fromAsync(client.list({ prefix: "k" })),
    "list: as a snapshot": (client) => Array.fromAsync(client.list({ prefix: "k", snapshot: true })),
    listKeys: (client) => Array.fromAsync(client.listKeys({ prefix: "k", snapshot: true, reverse: true })),
    watch: (client) => takeFirst(client.watch({ prefix: "k" })),
    follow: (client) => {
      const followed = client.follow({ prefix: "k" });
      return followed.ready.finally(() => followed.close());
    },
    delete: (client) => client.delete("k0"),
    backup: async (client) => await Array.fromAsync((await client.backup()).entries),
    importPage: (client) =>
      client.importPage(
        keys.map((key) => ({ key, value: "1" })),
        { whileLease: lease },
      ),
    deletePrefix: (client) => client.deletePrefix("k"),
  },
};

const execute: Work = (client) => accountOf(client).execute("deposit", deposit);
const executeInTransaction: Work = (client) =>
  client.transaction((tx) => tx.machine("account", "a").execute("deposit", deposit));

const onInstances: Competition = {
  loads: { transitions: execute, "transitions in transaction functions": executeInTransaction },
  calls: {
    "machine.execute": execute,
    "machine.get": (client) => accountOf(client).get(),
    "machine.waitFor": (client) => accountOf(client).waitFor(() => true),
    "transaction: with a transition": executeInTransaction,
    "list: of instances": (client) => Array.fromAsync(client.list("account", { snapshot: true })),
    alarms: (client) => client.alarms("account", "a"),
    pending: (client) => client.pending("account", "a"),
    "instances.describe": ({ instances }) => instances.describe("account", "a"),
    "instances.pause": ({ instances }) => instances.pause("account", "a"),
    "instances.list": ({ instances }) => Array.fromAsync(instances.list({ condition: "paused" })),
    "instances.resume": ({ instances }) => instances.resume("account", "a"),
    "instances.replaceState": async (client) => {
      const { state, revision = "" } = await accountOf(client).get();
      await orRejected(
        "REVISION_MISMATCH",
        client.instances.replaceState("account", "a", state, { ifRevision: revision }),
      );
    },
    putState: (client) =>
      client.putState({ key: "machine/account/a", value: Buffer.from('{"balance":0,"history":""}') }),
    "machine.delete": (client) => accountOf(client).delete(),
  },
};

const journalOf = (client: Client) => client.machine("journal", "a");

const onPendingWork: Competition = {
  loads: { "transitions of an instance with pending work": (client) => journalOf(client).execute("note", "") },
  calls: {
    "machine.execute: that starts work": (client) =>
      Promise.all(["x", "y"].map((job) => journalOf(client).execute("start", job))),
    "instances.history": ({ instances }) => instances.history("journal", "a"),
    "instances.retryEffect": ({ instances }) => instances.retryEffect("journal", "a", "x"),
    "instances.cancelEffect": ({ instances }) => instances.cancelEffect("journal", "a", "x"),
    work: async (client) => {
      const worker = client.work("journal", { run: () => null });
      await journalOf(client).waitFor((state) => JSON.stringify(state).includes("done y"));
      await worker.close();
    },
  },
};

/** Each `start` sends a message that fails. */
export const failing: AnyMachine = defineMachine({
  name: "failing",
  initial: 0,
  transitions: {
    count: { apply: (count: number) => ({ state: count + 1 }) },
    start: { apply: (state, _, { machine, id }) => ({ state, send: [{ machine, id, transition: "fail" }] }) },
    fail: { apply: () => reject("REJECTED") },
  },
});

async function waitForFailure(...[client, , sleep]: Parameters<Work>): Promise<string> {
  for (; ; await sleep(10)) {
    const [failure] = await Array.fromAsync(client.failures.list());
    if (failure !== undefined) return failure.failureId;
  }
}

const onFailures: Competition = {
  loads: {
    "transitions of an instance with a failure": (client) => client.machine(failing.name, "a").execute("count"),
  },
  calls: {
    "machine.execute: whose message fails": (client) => client.machine(failing.name, "a").execute("start"),
    "failures.list": waitForFailure,
    "failures.retry": async (client, ...rest) => await client.failures.retry(await waitForFailure(client, ...rest)),
    "failures.discard": async (client, ...rest) => await client.failures.discard(await waitForFailure(client, ...rest)),
  },
};

const putWithLease: Work = (client, stream) => client.put(stream.pick(keys), "1", { lease });

const onLeases: Competition = {
  loads: { "puts with one lease": (...args) => orRejected("LEASE_NOT_FOUND", putWithLease(...args)) },
  calls: {
    "put: with a lease": putWithLease,
    lease: async (client) => await (await client.lease()).end(),
    "leases.grant": ({ leases }) => leases.grant(60_000),
    "leases.keepAlive": ({ leases }) => leases.keepAlive(lease),
    "leases.status": ({ leases }) => leases.status(lease),
    "leases.list": ({ leases }) => Array.fromAsync(leases.list()),
    "leases.revoke": ({ leases }) => leases.revoke(lease),
  },
};

const lock: Work = async (client) => await (await client.lock("lock")).release();
const campaign: Work = async (client) => await (await client.election("election").campaign("v")).resign();

const onLocks: Competition = {
  loads: { "locks and campaigns": (...args) => Promise.all([lock(...args), campaign(...args)]) },
  calls: {
    lock,
    "election.campaign": campaign,
    "election.leader": (client) => client.election("election").leader(),
    "election.observe": (client) => takeFirst(client.election("election").observe()),
  },
};

const changeUsers: Work = async ({ auth }, stream) => {
  const role = uniqueName(stream);
  await auth.change({ addRole: role });
  await auth.change({ deleteRole: role });
};
const setAutopilot: Work = ({ autopilot }) => autopilot.set({ voters: 3 });

const onSettings: Competition = {
  loads: { "changes of settings": (...args) => Promise.all([changeUsers(...args), setAutopilot(...args)]) },
  calls: {
    "auth.change": changeUsers,
    "auth.list": ({ auth }) => auth.list(),
    "auth.isEnabled": ({ auth }) => auth.isEnabled(),
    "auth.whoAmI": ({ auth }) => auth.whoAmI(),
    "autopilot.set": setAutopilot,
    "autopilot.status": ({ autopilot }) => autopilot.status(),
    "autopilot.pause": ({ autopilot }) => autopilot.pause(),
    "autopilot.resume": ({ autopilot }) => autopilot.resume(),
    "autopilot.disable": ({ autopilot }) => autopilot.disable(),
    "machines.status": ({ machines }) => machines.status(),
  },
};

export const competitions: readonly Competition[] = [
  onKeys,
  onInstances,
  onPendingWork,
  onFailures,
  onLeases,
  onLocks,
  onSettings,
];

/** The methods that no competition covers, by the reason. */
export const exemptMethods: Readonly<Record<string, readonly string[]>> = {
  "they run no round": [
    "close",
    "examine",
    "health",
    "inspect",
    "machines.reload",
    "members",
    "reconfigurationStatus",
    "status",
    "watchMembers",
  ],
  "the replica simulator checks the progress of membership changes": [
    "abortReconfiguration",
    "addMember",
    "reconfigure",
    "removeMember",
    "replaceMember",
    "upgrade",
  ],
  "they take the same snapshot as `backup`, but a simulated node writes no files": ["saveBackup", "streamBackupFile"],
  "they need a sandbox process": ["machines.deploy", "machines.rollback"],
};
