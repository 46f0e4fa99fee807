import { type Cell, VALUE_BYTES } from "./cell.ts";
import { contenders, type Task } from "./contenders.ts";
import { measureInterleaved, createKeyPreloader } from "./throughput.ts";

/** A workload that applications are built from, run by one client per node against both systems. */
export interface Application extends Pick<Task, "operation" | "inFlight" | "background"> {
  readonly id: string;
  readonly title: string;
  readonly keys: number;
  /** The required throughput, as a multiple of etcd's. */
  readonly required: number;
}

/** The cell in which the p99 latency is also compared. */
export const hotTransfersId = "app/transfers-10";

/** The application workloads and their targets. */
export const applications: readonly Application[] = [
  {
    id: "app/idempotent",
    title: "idempotent puts of one key",
    operation: "idempotent",
    keys: 1,
    inFlight: 48,
    required: 1.5,
  },
  {
    id: hotTransfersId,
    title: "transfers among 10 accounts",
    operation: "transfer",
    keys: 10,
    inFlight: 12,
    required: 1.5,
  },
  {
    id: "app/transfers-3000",
    title: "transfers among 3,000 accounts",
    operation: "transfer",
    keys: 3_000,
    inFlight: 48,
    required: 2,
  },
  { id: "app/ttl", title: "puts with a TTL", operation: "expiring", keys: 3_000, inFlight: 96, required: 3 },
  {
    id: "app/beside-large",
    title: "small puts beside five 1 MB puts per second",
    operation: "put",
    keys: 3_000,
    inFlight: 3,
    background: { perSecond: 5, valueBytes: 1_000_000 },
    required: 1,
  },
  { id: "app/shared", title: "puts of shared keys", operation: "put", keys: 3_000, inFlight: 96, required: 3.5 },
];

/** The cell that shows whether any client starves. */
export const starvationId = "app/starvation";

const STARVATION_MS = 60_000;

/** Measures one application workload. */
export function applicationCell({ id, title, keys, ...task }: Omit<Application, "required">): Cell {
  const { quorateClients, quorateDirect, etcd3Clients } = contenders;
  const ours = task.operation === "put" ? [quorateClients, quorateDirect] : [quorateClients];
  return {
    id,
    title: `${title}, ${task.inFlight} in flight`,
    run: (context) =>
      measureInterleaved(
        context,
        { ...task, valueBytes: VALUE_BYTES },
        createKeyPreloader(context, id, keys),
        context.tools.etcd === undefined ? ours : [...ours, etcd3Clients],
      ),
  };
}

/** Measures the longest wait of any client in one minute of heavy contention. */
export function starvationCell(): Cell {
  const title = "transfers among 4 accounts for one minute";
  const cell = applicationCell({ id: starvationId, title, operation: "transfer", keys: 4, inFlight: 64 });
  return { ...cell, run: (context) => cell.run({ ...context, repetitions: 1, measureMs: STARVATION_MS }) };
}
