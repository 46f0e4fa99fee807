import { closeSync, openSync, writeFileSync } from "node:fs";
import { type SeedResult, planOfSeed, planWith, renderTrace, runTwice } from "@quorate/simulator";
import { messageOf } from "@quorate/primitives";
import { FileError, UsageError } from "../arguments.ts";
import type { SimulateArguments } from "./arguments.ts";
import { indentDetail } from "./report.ts";

const traceEventsMax = 1_000_000;

/** Runs one seed, prints the result, and writes its trace if requested. Resolves with the exit code. */
export async function runSingleSeed(seed: number, { plan: difference, trace }: SimulateArguments): Promise<number> {
  const plan = planWithOverrides(seed, difference);
  if (trace !== undefined)
    for (const file of [trace, `${trace}.txt`]) writeOrThrow(file, () => closeSync(openSync(file, "a")));
  const result = await runTwice(seed, { plan, traceEvents: trace === undefined ? 0 : traceEventsMax });
  const { violation, operations, reconfigurations, hash, virtualMs } = result;
  console.log(`plan ${JSON.stringify(result.plan)}`);
  console.log(`trace ${hash}, ${result.events} events in ${virtualMs} ms of virtual time`);
  console.log(`operations ${JSON.stringify(operations)}, reconfigurations ${JSON.stringify(reconfigurations)}`);
  if (violation !== undefined) {
    const { atMs, invariant, rule, detail } = violation;
    console.log(`VIOLATION after ${atMs} ms: ${invariant} (${rule})\n  ${indentDetail(detail)}`);
  }
  if (trace !== undefined) console.log(`trace written to ${writeTrace(trace, result).join(", ")}`);
  return violation === undefined ? 0 : 1;
}

/** Writes a trace as JSON and as text, and the timeline of a non-linearizable history. Returns the file names. */
export function writeTrace(file: string, { trace, timeline, ...result }: SeedResult): readonly string[] {
  const texts: (readonly [name: string, text: string])[] = [
    [file, `${JSON.stringify({ format: 1, ...result, events: trace }, shortenBytes, 1)}\n`],
    [`${file}.txt`, renderTrace(trace)],
  ];
  if (timeline !== undefined) texts.push([`${file}.html`, timeline]);
  for (const [name, text] of texts) writeOrThrow(name, () => writeFileSync(name, text));
  return texts.map(([name]) => name);
}

/** JSON takes a line for each byte, so the values of a transfer would exceed the longest string. */
function shortenBytes(_: string, value: unknown): unknown {
  return value instanceof Uint8Array ? value.subarray(0, 1_024) : value;
}

function planWithOverrides(seed: number, difference: SimulateArguments["plan"]): SeedResult["plan"] {
  try {
    return planWith(planOfSeed(seed), difference);
  } catch (error) {
    throw new UsageError(`--plan: ${messageOf(error)}`);
  }
}

/** Runs `write`, and turns its failure into a {@link FileError} for `--trace`. */
export function writeOrThrow(file: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    throw new FileError(
      `${file} cannot be written; give --trace a file in a folder that is there: ${messageOf(error)}`,
    );
  }
}
