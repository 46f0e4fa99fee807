import {
  type AnyMachine,
  type EffectContext,
  type Message,
  defineMachine,
  effectError,
  message,
  reject,
} from "@quorate/machine";
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { testCluster } from "./cluster.ts";

const ignore = (): void => {};
const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };

/** Version 2 adds a currency to every input. The schemas of version 1 would strip it. */
const moneySchema = (version: number) => z.object({ cents: z.int(), ...(version > 1 && { currency: z.string() }) });
const addCurrency = (input: object, version: number): object => ({ ...input, currency: `USD from ${version}` });
const [usd, eur] = [{ cents: 5 }, { cents: 5, currency: "EUR" }];
const migrated = { cents: 5, currency: "USD from 1" };

/**
 * Returns a machine whose `book` transition appends its input to the state. `do` returns its input as the transition's
 * result.
 */
function ledgerMachine(version: number, inputVersion = version): AnyMachine {
  const migrateInput = inputVersion > 1 ? addCurrency : undefined;
  return defineMachine({
    name: "ledger",
    initial: [] as unknown[],
    version,
    migrate: (state) => state,
    migrateEffectInput: version > 1 ? { charge: addCurrency } : undefined,
    transitions: {
      do: { input: z.unknown(), apply: (state, result) => ({ state, ...(result as object) }) },
      book: { input: moneySchema(inputVersion), migrateInput, apply: (state, line) => ({ state: [...state, line] }) },
      failed: { input: effectError, apply: (state, _, { effect }) => ({ state: [...state, effect?.version] }) },
    },
  });
}

function orderMachine(version: number, receiver: AnyMachine | string): AnyMachine {
  const bookingMessages = (id: string, line: unknown): Message[] => [message(receiver, id, "book", line)];
  return defineMachine({
    name: "order",
    initial: 0,
    version,
    migrate: (state) => state,
    transitions: {
      pay: {
        input: z.unknown(),
        apply: (state, line, { id }) => ({ state: state + 1, send: bookingMessages(id, line) }),
      },
    },
  });
}

const [ledger1, ledger2] = [ledgerMachine(1), ledgerMachine(2)];
const [v1, v2] = [
  [ledger1, orderMachine(1, ledger1)],
  [ledger2, orderMachine(2, ledger2)],
];

async function start(machines: readonly AnyMachine[], nodes = 1) {
  const cluster = await testCluster({ machines, nodes, log });
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  const listFailures = async () => {
    const all = [];
    for await (const failure of client.failures.list()) all.push(failure);
    return all;
  };
  return {
    cluster,
    client,
    run: (machine: string, transition: string, input: unknown) =>
      client.machine(machine, "a").execute(transition, input),
    booked: async () => (await client.machine("ledger", "a").get()).state,
    reasons: async () => (await listFailures()).map(({ kind, reason }) => `${kind} ${reason}`),
    retryAll: async () => {
      for (const { failureId } of await listFailures()) await client.failures.retry(failureId);
    },
  };
}

const stepWithAlarm = (input: object) => ({ alarms: { due: { afterMs: 60_000, transition: "book", input } } });
const chargeEffect = (input: object) => ({
  type: "charge",
  input,
  onDone: "book",
  onError: "failed",
  retry: { attempts: 1 },
});

/**
 * Returns a ledger without the transition `book`. A message to it becomes a failure, which a test can retry at any
 * time.
 */
const ledgerMissingTransition = (version: number): AnyMachine =>
  defineMachine({
    name: "ledger",
    initial: [],
    version,
    migrate: (state) => state,
    transitions: { other: { apply: (state) => ({ state }) } },
  });

describe("state machine messages across a code deployment", () => {
  it.each([
    ["both machines", [ledgerMissingTransition(2), orderMachine(2, ledger2)], v2],
    ["the receiver, given by definition", [ledgerMissingTransition(2), orderMachine(1, ledger2)], [ledger2]],
    ["the receiver, given by name", [ledgerMissingTransition(2), orderMachine(1, "ledger")], [ledger2]],
    [
      "the sender",
      [ledgerMissingTransition(1), orderMachine(2, ledger1)],
      [ledgerMachine(1, 2), orderMachine(2, ledger1)],
    ],
  ])("holds a message from newer code until a node has the new version of %s", async (_, sending, upgraded) => {
    const { cluster, run, booked, reasons, retryAll } = await start(sending, 3);
    await run("order", "pay", eur);
    await cluster.settle();
    cluster.deploy(v1);
    await retryAll();
    await cluster.advance("15s");
    expect([await booked(), await reasons()]).toEqual([[], []]);
    cluster.deploy(upgraded, "n3");
    await cluster.settle();
    expect([await booked(), await reasons()]).toEqual([[eur], []]);
  });

  it("migrates the input from the version that the sender knew, regardless of the version that the node has loaded", async () => {
    const { cluster, run, booked } = await start([ledger2, orderMachine(3, ledger1)]);
    await run("order", "pay", usd);
    await run("ledger", "do", { send: [{ machine: "ledger", id: "a", transition: "book", input: eur }] });
    await cluster.settle();
    expect(await booked()).toEqual([migrated, eur]);
  });

  it("keeps a message's original version when newer code retries it", async () => {
    const { cluster, run, booked, retryAll } = await start([ledgerMissingTransition(1), orderMachine(1, ledger1)]);
    await run("order", "pay", usd);
    await cluster.settle();
    cluster.deploy(v2);
    await retryAll();
    await cluster.settle();
    expect(await booked()).toEqual([migrated]);
  });

  it("records the versions of a message that a transaction sends", async () => {
    const { cluster, client, booked } = await start([ledger2, orderMachine(1, ledger1)]);
    await client.transaction(async (tx) => void (await tx.machine("order", "a").execute("pay", usd)));
    await cluster.settle();
    expect(await booked()).toEqual([migrated]);
  });

  it("migrates a message that is stored without a version from version 1", async () => {
    const { cluster, client, booked } = await start(v2);
    const stored = { machine: "ledger", id: "a", transition: "book", key: "k", at: cluster.now, code: "fingerprint" };
    const tag = JSON.stringify({ outbox: [{ ...stored, input: JSON.stringify(usd) }] });
    await client.putState({ key: "machine/order/a", value: Buffer.from("1"), tag }, { pendingWork: "restore" });
    await cluster.settle();
    expect(await booked()).toEqual([migrated]);
  });
});

describe("state machine alarms across a code deployment", () => {
  it("migrates the input of an alarm from an earlier version, but not the input of a client call", async () => {
    const { cluster, run, booked } = await start(v1);
    await run("ledger", "do", stepWithAlarm(usd));
    cluster.deploy(v2);
    await run("ledger", "book", eur);
    await cluster.advance("1m");
    expect(await booked()).toEqual([eur, migrated]);
  });
});

describe("state machine effects across a code deployment", () => {
  it("migrates the input of an effect from an earlier version, but not the result of a newer worker", async () => {
    const { cluster, client, run, booked } = await start(v1);
    await run("ledger", "do", { effects: { one: chargeEffect(usd) } });
    cluster.deploy(v2);
    client.work(ledger2, {
      charge: (input: object, { version }: EffectContext) => ({ ...eur, currency: JSON.stringify([input, version]) }),
    });
    await cluster.settle();
    expect(await booked()).toEqual([{ cents: 5, currency: JSON.stringify([migrated, 1]) }]);
  });

  it.each([
    ["definition", ledger1, {}],
    ["version", "ledger", { version: 1 }],
  ])(
    "does not give a newer effect to a worker with an older %s, and migrates that worker's results",
    async (_, machine, options) => {
      const { cluster, client, run, booked } = await start(v1);
      await run("ledger", "do", { effects: { old: { ...chargeEffect(usd), queue: "q" } } });
      cluster.deploy(v2);
      await run("ledger", "do", { effects: { new: chargeEffect(eur) } });
      client.work(machine, { charge: () => usd }, options);
      await cluster.advance("1m");
      expect(await booked()).toEqual([migrated]);
      client.work(ledger2, { charge: (input: object) => input });
      await cluster.settle();
      expect(await booked()).toEqual([migrated, eur]);
    },
  );

  it("holds the result of a newer worker until a node has that version, without running the effect again", async () => {
    const { cluster, client, run, booked } = await start(v1);
    let runs = 0;
    client.work(ledger2, { charge: () => ({ ...eur, runs: ++runs }) });
    await run("ledger", "do", { effects: { one: chargeEffect(usd) } });
    await cluster.advance("2m");
    expect([await booked(), runs]).toEqual([[], 1]);
    cluster.deploy(v2);
    await cluster.advance("15s");
    expect([await booked(), runs]).toEqual([[eur], 1]);
  });

  it("passes the version that started the effect to its result transition", async () => {
    const { cluster, client, run, booked } = await start(v1);
    await run("ledger", "do", { effects: { one: chargeEffect(usd) } });
    cluster.deploy(v2);
    client.work(ledger2, { charge: () => reject("DECLINED") });
    await cluster.settle();
    expect(await booked()).toEqual([1]);
  });
});

it("work from newer code is listed as failed an hour after a rollback, and runs unchanged after the next deployment", async () => {
  const { cluster, client, run, booked, reasons, retryAll } = await start([
    ledgerMissingTransition(2),
    orderMachine(2, ledger2),
  ]);
  await run("order", "pay", eur);
  await cluster.settle();
  cluster.deploy(v2);
  await run("ledger", "do", { ...stepWithAlarm(eur), effects: { one: chargeEffect(eur) } });
  cluster.deploy(v1);
  await retryAll();
  const worker = client.work("ledger", { charge: () => usd });
  await cluster.advance("55m");
  expect(await reasons()).toEqual([]);
  await cluster.advance("10m");
  expect(await reasons()).toEqual(["alarm", "effect", "message"].map((kind) => `${kind} MACHINE_OUTDATED`));
  await worker.close();
  cluster.deploy(v2);
  client.work(ledger2, { charge: (input: object) => input });
  await retryAll();
  await cluster.settle();
  expect([await booked(), await reasons()]).toEqual([[eur, eur, eur], []]);
});
