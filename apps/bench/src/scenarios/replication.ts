import type { Client } from "@quorate/client";
import { logMachine } from "@quorate/log";
import tally from "../machines/tally.ts";
import type { Metrics } from "../samples/sample.ts";
import { median } from "../samples/statistics.ts";
import type { Suite } from "../suite.ts";
import { deployWithClients } from "./clients.ts";

const LATENCIES = 300;
const EVENTS = 100_000;
const IN_FLIGHT = 256;
/** The number of events that are appended without batching, as by a sequential client. */
const SINGLE_EVENTS = 1_000;

type Tally = ReturnType<typeof logMachine<typeof tally>>;
type Machine = Pick<Tally, "execute" | "get">;

/** Compares one machine on a register and on a log: transition and read latency, stored size, and recovery time. */
export const replicationSuite: Suite = {
  cells: [{ id: "replication", title: `a state machine on a register vs on a log, after ${EVENTS} transitions` }],
  supports: ["quorate"],
  variants: ["register", "log"],
  reusesClusters: true,
  timing: () => ({ jitWarmUpMs: 0 }),
  async deploy(context) {
    const { clients } = await deployWithClients(context, { machine: "tally", timeoutMs: 60_000 });
    const measure = context.variant === "log" ? measureLogMachine : measureRegisterMachine;
    return { measure: async (_cell, { seed }) => ({ metrics: await measure(clients[0], `run-${seed}`), errors: {} }) };
  },
};

async function measureRegisterMachine(client: Client, id: string): Promise<Metrics> {
  const machine = client.machine(tally, id);
  const latencies = await measureLatencies(machine);
  const perSecond = await measureThroughput(machine);
  const { state } = await machine.get();
  return {
    ...latencies,
    perSecond,
    recoveryMs: await measureMs(() => client.machine(tally, id).get()),
    registers: 1,
    storedBytes: JSON.stringify(state).length,
  };
}

async function measureLogMachine(client: Client, id: string): Promise<Metrics> {
  // Snapshots are taken explicitly, so that they can be timed.
  const openLogMachine = (name: string): Tally =>
    logMachine(client, tally, name, { snapshotEvery: Number.POSITIVE_INFINITY });
  const latencies = await measureLatencies(openLogMachine(`${id}-latency`));
  const single = openLogMachine(`${id}-single`);
  for (let count = 0; count < SINGLE_EVENTS; count++) await single.execute("add", { by: 1 });
  const machine = openLogMachine(id);
  const perSecond = await measureThroughput(machine);
  const stored = await measureLogSize(client, id);
  const replayMs = await measureMs(() => openLogMachine(id).get());
  let position = 0;
  const snapshotMs = await measureMs(async () => {
    ({ position } = await machine.snapshot());
  });
  const recoveryMs = await measureMs(() => openLogMachine(id).get());
  const trimMs = await measureMs(() => machine.log.trim(position));
  return {
    ...latencies,
    perSecond,
    recoveryMs,
    replayMs,
    singleReplayMs: await measureMs(() => openLogMachine(`${id}-single`).get()),
    snapshotMs,
    trimMs,
    ...stored,
  };
}

/** The median latencies of a sequential client. */
async function measureLatencies(machine: Machine): Promise<Metrics> {
  const [executes, gets]: [number[], number[]] = [[], []];
  for (let count = 0; count < LATENCIES; count++) {
    executes.push(await measureMs(() => machine.execute("add", { by: 1 })));
    gets.push(await measureMs(() => machine.get()));
  }
  return { executeMs: median(executes) ?? Number.NaN, getMs: median(gets) ?? Number.NaN };
}

/** Runs all transitions concurrently, and resolves with the throughput per second. */
async function measureThroughput(machine: Machine): Promise<number> {
  const before = (await machine.get()).state.count;
  let left = EVENTS;
  const runTransitions = async (): Promise<void> => {
    while (left-- > 0) await machine.execute("add", { by: 1 });
  };
  const ms = await measureMs(() => Promise.all(Array.from({ length: IN_FLIGHT }, runTransitions)));
  const { count } = (await machine.get()).state;
  if (count - before !== EVENTS)
    throw new Error(`unexpected count after ${EVENTS} transitions: it changed from ${before} to ${count}`);
  return (EVENTS * 1_000) / ms;
}

/** The size of a log on one node: keys and values, without per-register overhead. */
async function measureLogSize(client: Client, id: string): Promise<Metrics> {
  let [registers, storedBytes] = [0, 0];
  for await (const { key, value } of client.list({ prefix: `log/${tally.name}%2F${id}/` })) {
    registers++;
    storedBytes += key.length + value.length;
  }
  return { registers, storedBytes };
}

async function measureMs(act: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await act();
  return performance.now() - startedAt;
}
