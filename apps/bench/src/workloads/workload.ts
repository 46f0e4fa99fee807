import type { ClientKind } from "../generators/driver.ts";
import type { Load } from "../generators/load.ts";
import type { Cell } from "../suite.ts";

/** The lifetime of idempotency records in the cells that let them expire. */
export const RECORD_TTL_MS = 5_000;

/** A closed-loop load on a key-value store. */
export interface Workload extends Cell, Pick<Load, "operation" | "accounts" | "background" | "lastMs"> {
  readonly client: ClientKind | "grpc-go" | "go-example";
  /** The nodes that have a client. The first is the leader, if there is one. */
  readonly through: "all nodes" | "the first node" | "the second node";
  readonly callers: number;
  /** The number of keys that are written beforehand. */
  readonly keys: number;
  /** Cells with the same prefix share their keys. Default: the cell's ID. */
  readonly prefix?: string;
  /** Default: 128. */
  readonly valueBytes?: number;
  /** Lengthens the measurement of an operation that completes only a few times per second. */
  readonly timeFactor?: number;
}

/** Makes a workload warm up by count. It must be fast enough to make that many calls. */
export function warmByCount(workload: Workload): Workload {
  return { ...workload, hotPath: `${workload.client} ${workload.operation}` };
}

/** Adds an ID, and a title that begins with `what`. */
export function defineWorkload(id: string, what: string, load: Omit<Workload, keyof Cell>): Workload {
  const callers = load.callers === 1 ? "sequential" : `${load.callers} callers`;
  return { ...load, id, title: `${what}, ${callers}, ${load.client} client, through ${load.through}` };
}
