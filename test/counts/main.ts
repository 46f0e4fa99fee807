// Prints what an operation costs: node test/counts/main.ts [--top N] [--only WORKLOAD] [--json]
import { parseArgs } from "node:util";

/** Optimized code allocates less and inlines calls, and when V8 installs it depends on the host, as does its collector. */
const flags = [
  "--conditions=@quorate/source",
  "--no-turbofan",
  "--no-maglev",
  "--no-flush-bytecode",
  "--expose-gc",
  "--predictable",
  // A collection during a count would change it by up to a page, and these start one at a time that the host decides.
  "--no-minor-gc-task",
  "--no-incremental-marking",
  "--no-memory-reducer",
  "--no-allocation-site-pretenuring",
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
];

if (!flags.every((flag) => process.execArgv.includes(flag))) {
  process.execve?.(process.execPath, [process.execPath, ...flags, ...process.execArgv, ...process.argv.slice(1)]);
}

const { values } = parseArgs({
  options: { top: { type: "string" }, only: { type: "string" }, json: { type: "boolean" } },
});
const { enableCallCounts } = await import("./counters.ts");
await enableCallCounts();
const { printCounts } = await import("./measure.ts");
await printCounts({ top: Number(values.top ?? 0), only: values.only ?? "", isJson: values.json === true });
