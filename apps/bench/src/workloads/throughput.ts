import type { Keys } from "../generators/load.ts";
import type { Sample } from "../samples/sample.ts";
import type { Cell, Context } from "./cell.ts";
import { type Contender, contendersFor, keyOwnerByContender, measure, type Task } from "./contenders.ts";
import { warmUpJit } from "./jit-warm-up.ts";

export type ThroughputOperation = "put" | "get" | "modify" | "mixed" | "hot" | "list";

/** Measures one operation at one concurrency and value size, for every contender. */
export function throughputCell(operation: ThroughputOperation, inFlight: number, valueBytes: number): Cell {
  return {
    id: throughputId(operation, inFlight, valueBytes),
    title: `${operationTitles[operation]}, ${inFlight} in flight, ${formatSize(valueBytes)}`,
    run: (context) =>
      measureInterleaved(context, { operation, inFlight, valueBytes }, (contender) =>
        context.testbed.keys(valueBytes, keyOwnerByContender[contender]),
      ),
  };
}

/** Measures every contender once in each repetition, one after the other. */
export async function measureInterleaved(
  context: Context,
  task: Omit<Task, "keys" | "repetition">,
  keysFor: (contender: Contender) => Promise<Keys>,
  contenders: readonly Contender[] = contendersFor(task, context),
): Promise<readonly Sample[]> {
  await warmUpJit(context, task, keysFor, contenders);
  const samples: Sample[] = [];
  for (let repetition = 1; repetition <= context.repetitions; repetition++) {
    for (const contender of contenders) {
      const keys = await keysFor(contender);
      const sample = { contender, repetition, ...(await measure(context, contender, { ...task, keys, repetition })) };
      context.note(sample);
      samples.push(sample);
    }
  }
  return samples;
}

function throughputId(operation: ThroughputOperation, inFlight: number, valueBytes: number): string {
  return `${operation}/${inFlight}/${formatSize(valueBytes).replace(" ", "")}`;
}

/** Formats a size, such as 128 B or 4 KiB. */
export function formatSize(bytes: number): string {
  return bytes >= 1024 && bytes % 1024 === 0 ? `${bytes / 1024} KiB` : `${bytes} B`;
}

const operationTitles: Readonly<Record<ThroughputOperation, string>> = {
  put: "put",
  get: "linearizable get",
  modify: "read-modify-write",
  mixed: "90% gets, 10% puts",
  hot: "read-modify-write of one key",
  list: "list of 1,000 keys",
};
