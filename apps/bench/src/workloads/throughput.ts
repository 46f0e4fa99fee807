import type { Keys } from "../generators/load.ts";
import { type Cell, type Context, recordInterleaved, VALUE_BYTES } from "./cell.ts";
import { type Contender, contendersFor, keyOwnerByContender, measureContender, type Task } from "./contenders.ts";
import { warmUpJit } from "./jit-warm-up.ts";

export type ThroughputOperation = "put" | "get" | "modify" | "mixed" | "hot" | "list";

/** Measures one operation at one concurrency and value size, for every contender. */
export function throughputCell(operation: ThroughputOperation, inFlight: number, valueBytes: number): Cell {
  return {
    id: `${operation}/${inFlight}/${formatSize(valueBytes).replace(" ", "")}`,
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
): Promise<void> {
  await warmUpJit(context, task, keysFor, contenders);
  await recordInterleaved(context, contenders, async (contender, repetition) => {
    const keys = await keysFor(contender);
    return { contender, repetition, ...(await measureContender(context, contender, { ...task, keys, repetition })) };
  });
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

/** Returns a function that preloads the keys of a cell. Each kind of client has its own, as in the put workloads. */
export function createKeyPreloader(
  { testbed }: Context,
  id: string,
  count: number,
): (contender: Contender) => Promise<Keys> {
  return (contender) => {
    const user = keyOwnerByContender[contender];
    return testbed.preloadNamedKeys({ prefix: `${user}/${id}`, count }, VALUE_BYTES, user);
  };
}
