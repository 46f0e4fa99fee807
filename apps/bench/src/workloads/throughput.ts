import type { Keys } from "../generators/load.ts";
import type { Sample } from "../samples/sample.ts";
import type { Cell, Context } from "./cell.ts";
import { type Contender, contendersFor, keysOf, measure, type Task } from "./contenders.ts";
import { warmUpJit } from "./jit-warm-up.ts";

export type ThroughputOperation = "put" | "get" | "modify" | "mixed" | "hot" | "list";

/** Measures one operation at one concurrency and value size, for every contender. */
export function throughputCell(operation: ThroughputOperation, inFlight: number, valueBytes: number): Cell {
  return {
    id: throughputId(operation, inFlight, valueBytes),
    title: `${words[operation]}, ${inFlight} in flight, ${sizeInWords(valueBytes)}`,
    run: (context) =>
      takeTurns(context, { operation, inFlight, valueBytes }, (contender) =>
        context.testbed.keys(valueBytes, keysOf[contender]),
      ),
  };
}

/** Measures every contender once in each repetition, one after the other. */
export async function takeTurns(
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
  return `${operation}/${inFlight}/${sizeInWords(valueBytes).replace(" ", "")}`;
}

/** Formats a size, such as 128 B or 4 KiB. */
export function sizeInWords(bytes: number): string {
  return bytes >= 1024 && bytes % 1024 === 0 ? `${bytes / 1024} KiB` : `${bytes} B`;
}

const words: Readonly<Record<ThroughputOperation, string>> = {
  put: "put",
  get: "linearizable get",
  modify: "read-modify-write",
  mixed: "90% gets, 10% puts",
  hot: "read-modify-write of one key",
  list: "list of 1,000 keys",
};
