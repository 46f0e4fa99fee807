import { cleanUpOnSignals } from "@quorate/harness";
import { runCommand } from "../../tools/arguments.ts";
import { runDeletedKeysTest } from "./deleted-keys.ts";
import { runCorruptionTest } from "./disk-images.ts";
import { saveEvidence } from "./evidence.ts";
import { readOptions, usage } from "./options.ts";
import { runOrdersTest } from "./orders.ts";
import { formatReport } from "./report.ts";
import { runChaos } from "./run.ts";

/** Runs what the command line asks for; resolves with the exit code. */
async function main(args: readonly string[]): Promise<number> {
  const { what, seed, quiet } = readOptions(args);
  const echo = quiet ? (): void => undefined : (line: string): void => console.log(line);
  switch (what.kind) {
    case "chaos": {
      console.log(`seed ${seed}, ${what.minutes} minutes`);
      const report = await runChaos({ ...what, seed, durationMs: what.minutes * 60_000, echo }, saveEvidence);
      console.log(formatReport(report));
      return report.violations.length === 0 ? 0 : 1;
    }
    case "disk-images": {
      console.log(`seed ${seed}, damaged disks`);
      const problems = await runCorruptionTest({ seed, rounds: 3, each: 40, nodes: 24, echo: console.log });
      for (const problem of problems) console.log(`violation: ${problem}`);
      console.log(`seed ${seed}: ${problems.length} violations`);
      return problems.length === 0 ? 0 : 1;
    }
    case "orders": {
      console.log(`seed ${seed}, ${what.orders} orders`);
      const reports = Object.entries(await runOrdersTest({ ...what, seed, echo }));
      for (const [cluster, { violations, orders }] of reports) {
        for (const violation of violations) console.log(`violation: ${violation}`);
        console.log(`${cluster} cluster: ${orders} orders, ${violations.length} violations`);
      }
      return reports.every(([, { violations }]) => violations.length === 0) ? 0 : 1;
    }
    case "deleted-keys": {
      console.log(`seed ${seed}, ${what.keys} deleted keys`);
      const problems = await runDeletedKeysTest({ keys: what.keys, echo: console.log });
      for (const problem of problems) console.log(`violation: ${problem}`);
      console.log(`${what.keys} deleted keys: ${problems.length} violations`);
      return problems.length === 0 ? 0 : 1;
    }
  }
}

cleanUpOnSignals();
await runCommand("chaos", usage, main);
process.exit();
