import type { System } from "../clusters/cluster.ts";
import type { Sample } from "../samples/sample.ts";
import type { Testbed } from "./testbed.ts";

/** The value size of every cell that does not vary it. */
export const VALUE_BYTES = 128;

/** One workload with fixed parameters, measured for all of its contenders in each repetition. */
export interface Cell {
  /** Such as `put/256/128B`; names it on the command line and in the results. */
  readonly id: string;
  /** A human-readable description. */
  readonly title: string;
  /** Passes each sample to `context.record`. */
  run(context: Context): Promise<void>;
}

/** The versions of the optional external programs. */
export interface Tools {
  readonly etcd: string | undefined;
  readonly h2load: string | undefined;
}

/** The settings and shared resources of a run. */
export interface Context {
  readonly repetitions: number;
  readonly warmUpMs: number;
  readonly measureMs: number;
  /** The JIT warm-up before a contender's first measurement of an operation. */
  readonly jitWarmUpMs: number;
  readonly tools: Tools;
  /** The clusters that last for the whole run. */
  readonly testbed: Testbed;
  /** Adds a sample to the results of the cell, and prints it. */
  readonly record: (sample: Sample) => void;
  /** Prints a progress message. */
  readonly log: (line: string) => void;
}

/** Measures each variant once per repetition, so that drift over time affects all of them, and records the samples. */
export async function recordInterleaved<Variant>(
  { repetitions, record }: Pick<Context, "repetitions" | "record">,
  variants: readonly Variant[],
  measure: (variant: Variant, repetition: number) => Promise<Sample>,
): Promise<void> {
  for (let repetition = 1; repetition <= repetitions; repetition++) {
    for (const variant of variants) record(await measure(variant, repetition));
  }
}

/** The systems that can be measured with the installed tools. */
export function installedSystems({ tools }: Context): readonly System[] {
  return tools.etcd === undefined ? ["quorate"] : ["quorate", "etcd"];
}
