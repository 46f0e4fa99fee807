// @isolated: replaces globals
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Client } from "@quorate/client";
import type { Frame } from "@quorate/replica";
import { expect, it } from "vitest";
import { root } from "../../tools/workspace.ts";
import { type Setting, withHealthyCluster } from "./healthy-cluster.ts";

/** Prepares one call with a name that no other uses, and returns the call. `other` is the client of another node. */
type Operation = (client: Client, name: string, other: Client) => Promise<() => Promise<unknown>>;

const leaseMs = 3_600_000;
const deposit = { id: 1, amount: 1 };
const putBoth = (client: Client, name: string) =>
  // oxlint-disable-next-line unicorn/no-thenable -- `then` is a field of the transaction document.
  client.txn({ then: ["a", "b"].map((suffix) => ({ put: { key: `${name}/${suffix}`, value: "v" } })) });

/** An operation on keys that the node has written before. */
function onOwnKeys(call: (client: Client, name: string) => Promise<unknown>): Operation {
  return async (client, name) => {
    await Promise.all([name, `${name}/a`, `${name}/b`].map((key) => client.put(key, "0")));
    return () => call(client, name);
  };
}

/** An operation that repeats its first call, on the same keys. */
function repeated(call: (client: Client) => Promise<unknown>): Operation {
  return async (client) => {
    await call(client);
    return () => call(client);
  };
}

function withLease(call: (client: Client, lease: string, name: string) => Promise<unknown>): Operation {
  return async (client, name) => {
    const { id } = await client.leases.grant(leaseMs);
    await client.put(name, "v");
    return () => call(client, id, name);
  };
}

/** By the title of their row in the manual. */
const operations: Readonly<Record<string, Operation>> = {
  Get: onOwnKeys((client, name) => client.get(name)),
  "List of keys that nobody is writing": onOwnKeys((client, name) =>
    Array.fromAsync(client.list({ prefix: `${name}/` })),
  ),
  "The same list again": repeated((client) => Array.fromAsync(client.list({ prefix: "row1/0/" }))),
  "Snapshot of two keys": onOwnKeys((client, name) => client.snapshot([`${name}/a`, `${name}/b`])),
  Put: onOwnKeys((client, name) => client.put(name, "v")),
  "Put with a TTL": onOwnKeys((client, name) => client.put(name, "v", { ttlMs: leaseMs })),
  "Put of a new key": async (client, name) => () => client.put(name, "v"),
  "`update`": onOwnKeys((client, name) => client.update<number>(name, (count = 0) => count + 1)),
  "`txn` that puts two keys": onOwnKeys(putBoth),
  "The same on the keys of the previous `txn`": repeated((client) => putBoth(client, "same")),
  "The same with new keys": async (client, name) => () => putBoth(client, name),
  "Idempotent put": onOwnKeys((client, name) => client.put(name, "v", { idempotencyKey: name })),
  "Grant of a lease": async (client) => () => client.leases.grant(leaseMs),
  "Renewal of a lease": withLease((client, lease) => client.leases.keepAlive(lease)),
  "Put with a lease": withLease((client, lease, name) => client.put(name, "v", { lease })),
  "Acquiring and releasing a lock": repeated(async (client) =>
    (await client.lock("job", { ttlMs: leaseMs })).release(),
  ),
  "State of an instance": repeated((client) => client.machine("account", "a").get()),
  "Call of an instance": repeated((client) => client.machine("account", "a").execute("deposit", deposit)),
  "First call of a new instance": async (client, name) => () =>
    client.machine("account", name.replaceAll("/", "-")).execute("deposit", deposit),
  // The remaining rows come last, because they leave background work or make the node forward its writes.
  "Acquiring a new lock": async (client, name) => {
    await client.lock(`${name}/first`, { ttlMs: leaseMs });
    return () => client.lock(name, { ttlMs: leaseMs });
  },
  Delete: onOwnKeys((client, name) => client.delete(name)),
  "Put of a key that another node wrote": async (client, name, other) => {
    await other.put(name, "v");
    return () => client.put(name, "v");
  },
};

const callsPerOperation = 7;
/** The duration of a round trip or of a sync, whichever is counted. Everything else takes a few milliseconds. */
const unitMs = 200;

/** The median of consecutive calls, which leaves out the first one and those that coincide with periodic messages. */
const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;

/** Every node polls these registers, whatever its clients do. */
const polledKeys: ReadonlySet<string> = new Set(["\0configuration", "access/users"]);

/** Returns a function that counts the messages of each frame, except for the polls and their responses. */
function createMessageCounter(): (frame: Frame) => number {
  const polls = new Set<string>();
  return ({ from, to, messages }) =>
    messages.filter(({ kind, attempt, body }) => {
      if (kind !== "question") return !polls.has(`${to} ${attempt}`);
      if (body.kind === "read" && polledKeys.has(body.key)) polls.add(`${from.store} ${attempt}`);
      return !polls.has(`${from.store} ${attempt}`);
    }).length;
}

/** Returns the duration of each operation in units, and the messages between the nodes. */
async function measure(setting: Setting, slowSyncMs?: number) {
  const costs: { units: number; messages: number }[] = [];
  await withHealthyCluster({ ...setting, hasDefaultLimits: true }, async ({ time, cluster }, processes) => {
    const [own, other] = [processes.at(0)!, processes.at(1)!];
    let messages = 0;
    const countMessages = createMessageCounter();
    cluster.onSend = (frame) => void (messages += countMessages(frame));
    for (const [row, prepare] of Object.values(operations).entries()) {
      const calls = [];
      for (let index = 0; index < callsPerOperation; index++)
        calls.push(await own.spawn(() => prepare(own.client, `row${row}/${index}`, other.client)));
      await time.sleep(2 * unitMs);
      if (slowSyncMs !== undefined) for (const { disk } of cluster.nodes) disk.slowSyncMs = slowSyncMs;
      const [durations, counts]: [number[], number[]] = [[], []];
      for (const call of calls) {
        const [beganAtMs, sent] = [time.nowMs, messages];
        await own.spawn(call);
        durations.push(time.nowMs - beganAtMs);
        counts.push(messages - sent);
      }
      for (const { disk } of cluster.nodes) delete disk.slowSyncMs;
      costs.push({ units: Math.round(median(durations) / unitMs), messages: median(counts) });
    }
  });
  return costs;
}

/** Returns the rows of the table in the manual, with the figures for three or five voters. */
function readDocumentedCosts(voters: number): string[] {
  const page = readFileSync(join(root, "docs/reference/performance.md"), "utf8");
  const section = page.split(/^## /m).find((text) => text.startsWith("Cost of an operation")) ?? "";
  return section
    .split("\n")
    .filter((line) => line.startsWith("|"))
    .slice(2)
    .map((line) => {
      const [title, ...cells] = line.slice(1, -1).split("|");
      return [
        title?.trim(),
        ...cells.map((cell) =>
          cell
            .split("/")
            .at(voters === 3 ? 0 : -1)
            ?.trim(),
        ),
      ].join(", ");
    });
}

it.each([3, 5])(
  "operations on %i voters take the documented round trips, serial syncs and messages",
  async (voters) => {
    const distant = await measure({ voters, roundTripMs: unitMs, isSlowFromStart: true });
    const slowDisks = await measure({ voters, roundTripMs: 2 }, unitMs);
    const near = await measure({ voters, roundTripMs: 2 });
    const measured = Object.keys(operations).map((title, row) =>
      [title, distant[row]?.units, slowDisks[row]?.units, near[row]?.messages].join(", "),
    );
    expect(measured).toEqual(readDocumentedCosts(voters));
  },
);
