import { setTimeout as sleep } from "node:timers/promises";
import { type Client, QuorateError } from "@quorate/client";
import type { FailedOutcome, Statistics } from "./statistics.ts";
import counter from "./machines/counter.ts";
import icbm from "./machines/icbm.ts";

/** The increments that one client sent to one counter, by sequence number. The numbers start at 1 and have no gaps. */
export interface SentIncrements {
  readonly client: string;
  readonly counter: string;
  readonly acknowledged: readonly number[];
  /** Increments with an unknown outcome, which may be applied at most once. */
  readonly unknown: readonly number[];
  /** Increments that were not applied, and were not retried because the load ended. */
  readonly refused: readonly number[];
}

/** The options that all load clients share. */
export interface LoadOptions {
  readonly statistics: Statistics;
  /** Milliseconds since the start. */
  readonly now: () => number;
  /** Aborted to end the load. An operation in flight is finished first. */
  readonly stop: AbortSignal;
  readonly onError: (client: string, error: QuorateError) => void;
}

/**
 * The think time between the operations of a sign-off client. Without it there would be thousands of missile launches
 * per second.
 */
const THINKING_MS = 4;
const AFTER_FAILURE_MS = 20;

/**
 * Alternates `unsign` and `sign` on one missile instance until it launches, then moves to the next instance. Resolves
 * with the launches that it observed.
 */
export async function runSignOffClient(
  general: string,
  client: Client,
  options: LoadOptions,
): Promise<readonly string[]> {
  const { statistics, now, stop } = options;
  const launched: string[] = [];
  statistics.addClient(general, now());
  for (let turn = 0; !stop.aborted; turn += 1) {
    const id = launchId(launched.length + 1);
    const transition = turn % 2 === 0 ? "unsign" : "sign";
    const result = await tryOperation(general, options, () =>
      client.machine(icbm, id).execute(transition, { general }),
    );
    if (result.kind === "acknowledged" && result.output.launched) {
      launched.push(id);
      turn = -1;
    }
    await sleep(THINKING_MS);
  }
  statistics.removeClient(general, now());
  return launched;
}

/** The instance ID of the n-th missile launch, counting from 1. */
export function launchId(number: number): string {
  return `launch-${String(number).padStart(5, "0")}`;
}

/**
 * Increments the counters round-robin. A not-applied increment is retried with the same sequence number; one with an
 * unknown outcome is not. Resolves with the record of all increments.
 */
export async function runIncrements(
  name: string,
  client: Client,
  counters: readonly string[],
  options: LoadOptions,
): Promise<readonly SentIncrements[]> {
  const { statistics, now, stop } = options;
  const records = counters.map((id) => ({ client: name, counter: id, ...emptyOutcomes() }));
  statistics.addClient(name, now());
  for (let turn = 0; !stop.aborted; turn += 1) {
    const record = records[turn % records.length];
    if (record === undefined) throw new Error("there are no counters to increment");
    const sequence = record.acknowledged.length + record.unknown.length + 1;
    let refused: boolean;
    do {
      const result = await tryOperation(name, options, () =>
        client.machine(counter, record.counter).execute("increment", { client: name, sequence }),
      );
      refused = result.kind === "not-applied";
      if (result.kind === "acknowledged") record.acknowledged.push(sequence);
      else if (result.kind === "unknown") record.unknown.push(sequence);
    } while (refused && !stop.aborted);
    if (refused) record.refused.push(sequence);
  }
  statistics.removeClient(name, now());
  return records;
}

type OperationResult<Output> =
  { readonly kind: "acknowledged"; readonly output: Output } | { readonly kind: FailedOutcome };

async function tryOperation<Output>(
  client: string,
  { statistics, now, onError }: LoadOptions,
  operation: () => Promise<{ readonly output: Output }>,
): Promise<OperationResult<Output>> {
  try {
    const { output } = await operation();
    statistics.acknowledge(client, now());
    return { kind: "acknowledged", output };
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error;
    const kind = error.outcome === "not-applied" ? "not-applied" : "unknown";
    statistics.recordFailure(kind);
    onError(client, error);
    await sleep(AFTER_FAILURE_MS);
    return { kind };
  }
}

function emptyOutcomes(): { acknowledged: number[]; unknown: number[]; refused: number[] } {
  return { acknowledged: [], unknown: [], refused: [] };
}
