import { type Client, connect } from "@quorate/client";
import { logMachine } from "@quorate/log";
import { startQuorate } from "../clusters/quorate.ts";
import tally from "../machines/tally.ts";
import type { Sample } from "../samples/sample.ts";
import { median } from "../samples/statistics.ts";
import { endpointsOf } from "../workloads/testbed.ts";
import type { Cell } from "../workloads/cell.ts";

const LATENCIES = 300;
const EVENTS = 100_000;
const IN_FLIGHT = 256;
/** The number of events that are appended without batching, as by a sequential client. */
const SINGLE_EVENTS = 1_000;

type Tally = ReturnType<typeof logMachine<typeof tally>>;
type Machine = Pick<Tally, "execute" | "get">;

/** Compares one machine on a register and on a log: transition and read latency, stored size, and recovery time. */
export function replicationCell(): Cell {
  return {
    id: "replication",
    title: `a state machine on a register vs on a log, after ${EVENTS} transitions`,
    async run({ repetitions, note }) {
      const cluster = await startQuorate({ members: 3 });
      const client = connect({ endpoints: endpointsOf(cluster), timeoutMs: 60_000 });
      const samples: Sample[] = [];
      const take = (contender: string, repetition: number, metrics: Readonly<Record<string, number>>): void => {
        const sample = { contender, repetition, metrics, errors: {} };
        note(sample);
        samples.push(sample);
      };
      try {
        for (let repetition = 1; repetition <= repetitions; repetition++) {
          take("register", repetition, await ofRegister(client, `register-${repetition}`));
          take("log", repetition, await ofLog(client, `log-${repetition}`));
        }
        return samples;
      } finally {
        client.close();
        await cluster.close();
      }
    },
  };
}

async function ofRegister(client: Client, id: string): Promise<Readonly<Record<string, number>>> {
  const machine = client.machine(tally, id);
  const latencies = await latenciesOf(machine);
  const perSecond = await load(machine);
  const { state } = await machine.get();
  return {
    ...latencies,
    perSecond,
    recoveryMs: await tookMs(() => client.machine(tally, id).get()),
    registers: 1,
    storedBytes: JSON.stringify(state).length,
  };
}

async function ofLog(client: Client, id: string): Promise<Readonly<Record<string, number>>> {
  // Snapshots are taken explicitly, so that they can be timed.
  const open = (name: string): Tally => logMachine(client, tally, name, { snapshotEvery: Number.POSITIVE_INFINITY });
  const latencies = await latenciesOf(open(`${id}-latency`));
  const single = open(`${id}-single`);
  for (let count = 0; count < SINGLE_EVENTS; count++) await single.execute("add", { by: 1 });
  const machine = open(id);
  const perSecond = await load(machine);
  const stored = await storedOf(client, id);
  const replayMs = await tookMs(() => open(id).get());
  let position = 0;
  const snapshotMs = await tookMs(async () => {
    ({ position } = await machine.snapshot());
  });
  const recoveryMs = await tookMs(() => open(id).get());
  const trimMs = await tookMs(() => machine.log.trim(position));
  return {
    ...latencies,
    perSecond,
    recoveryMs,
    replayMs,
    singleReplayMs: await tookMs(() => open(`${id}-single`).get()),
    snapshotMs,
    trimMs,
    ...stored,
  };
}

/** The median latencies of a sequential client. */
async function latenciesOf(machine: Machine): Promise<Readonly<Record<string, number>>> {
  const [executes, gets]: [number[], number[]] = [[], []];
  for (let count = 0; count < LATENCIES; count++) {
    executes.push(await tookMs(() => machine.execute("add", { by: 1 })));
    gets.push(await tookMs(() => machine.get()));
  }
  return { executeMs: median(executes) ?? Number.NaN, getMs: median(gets) ?? Number.NaN };
}

/** Runs all transitions concurrently, and resolves with the throughput per second. */
async function load(machine: Machine): Promise<number> {
  const before = (await machine.get()).state.count;
  let left = EVENTS;
  const work = async (): Promise<void> => {
    while (left-- > 0) await machine.execute("add", { by: 1 });
  };
  const ms = await tookMs(() => Promise.all(Array.from({ length: IN_FLIGHT }, work)));
  const { count } = (await machine.get()).state;
  if (count - before !== EVENTS)
    throw new Error(`unexpected count after ${EVENTS} transitions: it changed from ${before} to ${count}`);
  return (EVENTS * 1_000) / ms;
}

/** The size of a log on one node: keys and values, without per-register overhead. */
async function storedOf(client: Client, id: string): Promise<Readonly<Record<string, number>>> {
  let [registers, storedBytes] = [0, 0];
  for await (const { key, value } of client.list({ prefix: `log/${tally.name}%2F${id}/` })) {
    registers++;
    storedBytes += key.length + value.length;
  }
  return { registers, storedBytes };
}

async function tookMs(act: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await act();
  return performance.now() - startedAt;
}
