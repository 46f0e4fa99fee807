import { Network } from "@quorate/harness/network";
import { OPERATION_TIMEOUT_MS, driverOptions } from "../generators/driver.ts";
import { startGenerator } from "../generators/generator.ts";
import { type Load, VALUE_BYTES } from "../generators/load.ts";
import { formatKey } from "../generators/loops.ts";
import { errorLabel } from "../generators/recorder.ts";
import type { Measurement } from "../samples/sample.ts";
import { countErrors } from "../samples/statistics.ts";
import type { Cell, Run, Suite } from "../suite.ts";
import type { System } from "../systems.ts";
import { type ResizableCluster, startResizable } from "./resizable-cluster.ts";

export interface TransferCell extends Cell {
  readonly members: number;
  readonly keys: number;
  readonly valueBytes: number;
  /** The rate between any two nodes, in each direction. Without it, they connect directly. */
  readonly megabits?: number;
  /** Whether the new voter replaces the second, which has died, while the third lacks all the data. */
  readonly replaces?: boolean;
}

const roundTripMs = 20;
const changeTimeoutMs = 120_000;
const smallPuts = {
  operation: "put",
  pace: { kind: "paced", perSecond: 20 },
  keys: { prefix: "small", count: 1_000 },
  valueBytes: VALUE_BYTES,
  warmUpMs: 0,
  lastMs: 2 * OPERATION_TIMEOUT_MS,
} satisfies Partial<Load>;

const cells: readonly TransferCell[] = [
  {
    id: "transfer/grow-10",
    title: "grow from one voter to two with 10 MB, at 10 Mbit/s",
    members: 1,
    keys: 1_000,
    valueBytes: 10_000,
    megabits: 10,
  },
  {
    id: "transfer/grow-100",
    title: "grow from one voter to two with 100 MB, at 100 Mbit/s",
    members: 1,
    keys: 1_000,
    valueBytes: 100_000,
    megabits: 100,
  },
  {
    id: "transfer/replace",
    title: "replace a dead voter while another is 40 MB behind, at 100 Mbit/s",
    members: 3,
    keys: 400,
    valueBytes: 100_000,
    megabits: 100,
    replaces: true,
  },
  {
    id: "transfer/small-keys",
    title: "grow from one voter to two with a million small keys, on loopback",
    members: 1,
    keys: 1_000_000,
    valueBytes: VALUE_BYTES,
  },
];

/** Membership changes that copy data, beside small puts. Each measurement has its own cluster. */
export const transferSuite: Suite<TransferCell> = {
  cells,
  supports: ["quorate", "etcd"],
  timing: () => ({ repetitions: 1, jitWarmUpMs: 0, warmUpMs: 1_000 }),
  deploy: async ({ system }) => ({ measure: (cell, run) => measureTransfer(system, cell, run) }),
};

async function measureTransfer(system: System, cell: TransferCell, { warmUpMs, seed }: Run): Promise<Measurement> {
  const { members, valueBytes, megabits, replaces = false } = cell;
  using proxies = megabits === undefined ? undefined : new Network();
  await using cluster = await startResizable(system, { members, proxies, timeoutMs: changeTimeoutMs });
  const [dead, behind] = replaces ? cluster.nodes.slice(1) : [];
  await behind?.kill();
  const keys = { prefix: "data", count: cell.keys, digits: 7 };
  await cluster.preload(keys, valueBytes);
  const driver = { ...driverOptions(system, "session", cluster.nodes.slice(0, 1)), discovery: false };
  await using generator = await startGenerator([driver]);
  await generator.run({ ...smallPuts, seed, measureMs: warmUpMs });

  const bytesPerSecond = (megabits ?? 0) * 125_000;
  const names = [...cluster.nodes.map(({ name }) => name), cluster.newName];
  const wires = proxies?.limit(names, { bytesPerSecond, delayMs: roundTripMs / 2 });
  if (behind !== undefined) await cluster.restart(behind);
  await dead?.kill();
  const [[puts], { changeMs, failure }] = await Promise.all([
    generator.run({ ...smallPuts, seed, measureMs: 2 * changeTimeoutMs }),
    timeChange(cluster, dead).finally(() => generator.stop()),
  ]);

  const dataBytes = keys.count * (formatKey(keys, 0).length + valueBytes);
  const sentBytes = wires?.reduce((sum, wire) => sum + wire.sentBytes, 0);
  const metrics = {
    failedChanges: failure === undefined ? 0 : 1,
    ...(failure === undefined && { changeMs }),
    ...(failure === undefined && wires && { timeOverLink: changeMs / ((1_000 * dataBytes) / bytesPerSecond) }),
    ...(sentBytes !== undefined && { sentPerByte: sentBytes / ((replaces ? 2 : 1) * dataBytes) }),
    puts: puts.operations + countErrors(puts.errors),
    failedPuts: countErrors(puts.errors),
    slowestPutMs: puts.latencies.maxMs,
  };
  const changeErrors = failure === undefined ? {} : { [`the change, after ${Math.round(changeMs)} ms: ${failure}`]: 1 };
  return { metrics, errors: { ...puts.errors, ...changeErrors } };
}

/** A failed change is a result, so that the other systems are still measured. */
async function timeChange(
  cluster: ResizableCluster,
  replaced: ResizableCluster["nodes"][number] | undefined,
): Promise<{ readonly changeMs: number; readonly failure: string | undefined }> {
  const startedAt = performance.now();
  const failure = await cluster.addVoter(replaced).then(() => undefined, errorLabel);
  return { changeMs: performance.now() - startedAt, failure };
}
