import { resolve } from "node:path";
import { performance } from "node:perf_hooks";
import { parseArgs } from "node:util";
import { type Cluster, createCluster } from "@quorate/harness";
import { withTimeout } from "@quorate/harness/wait";
import { messageOf } from "@quorate/primitives";
import { machineFiles } from "./machine-files.ts";
import { formatCheck, formatPhase, summarizePhases, writeReport } from "./report.ts";
import { COUNTERS, type RunResult, runScenario } from "./scenario.ts";

interface Options {
  /** The absolute path of the report file; undefined without `--report`. */
  readonly report: string | undefined;
  readonly keep: boolean;
  readonly tls: boolean;
}

const USAGE = `usage: npm start [-- [--report FILE] [--keep] [--tls]]

Resize a local cluster under load and verify that no acknowledged write is lost.

  --report FILE  write the full report as JSON; FILE is relative to the current directory
  --keep         keep the cluster running until Ctrl-C, and print example commands
  --tls          use TLS for all connections, with certificates generated for this run
`;
const EXIT_USAGE = 64;
const EXIT_INTERRUPTED = 130;
const RUN_WITHIN_MS = 300_000;

const startedAtMs = performance.now();
const elapsedMs = (): number => performance.now() - startedAtMs;
const log = (line: string): void =>
  void process.stdout.write(`${(elapsedMs() / 1_000).toFixed(1).padStart(5)} s  ${line}\n`);

// A closed stdout must not prevent the checks or the cleanup.
process.stdout.on("error", () => undefined);
process.exit(await main(process.argv.slice(2)));

async function main(argv: readonly string[]): Promise<number> {
  const options = readOptions(argv);
  if (options === "help") {
    process.stdout.write(USAGE);
    return 0;
  }
  if (options === undefined) return EXIT_USAGE;
  const interruption = waitForInterrupt();
  const stop = new AbortController();
  const cluster = await createCluster({
    flags: machineFiles.flatMap((file) => ["--machines", file]),
    tls: options.tls,
  });
  try {
    const run = withTimeout("the demo", RUN_WITHIN_MS, runMainJob(cluster, options, stop.signal));
    const code = await Promise.race([run, interruption]);
    if (code !== "interrupted" && options.keep) {
      printExampleCommands(cluster);
      await interruption;
    }
    if (code !== "interrupted") return code;
    process.stderr.write("interrupted; stopping the nodes\n");
    return EXIT_INTERRUPTED;
  } catch (error) {
    process.stderr.write(`\nFAIL the demo did not complete: ${messageOf(error)}\n`);
    process.stderr.write(`\nLast log lines of each node:\n${cluster.logs()}\n`);
    return 1;
  } finally {
    stop.abort();
    await cluster.close();
  }
}

async function runMainJob(cluster: Cluster, options: Options, stop: AbortSignal): Promise<number> {
  log("starting three node processes: n1 forms a cluster, then n2 and n3 join it");
  for (const name of ["n1", "n2", "n3"]) {
    const { info } = await cluster.start(name, name === "n1" ? ["--form"] : ["--join", cluster.endpoints().join(",")]);
    log(`  ${name} is ready: gRPC ${info.grpcUrl}, REST ${info.httpUrl}`);
  }
  log("workload 1: clients Lee (through n1) and Ross (through n2) sign off on launches, which need both sign-offs");
  log(`workload 2: one client per node increments the counters ${COUNTERS.join(", ")}`);
  const result = await runScenario({ cluster, now: elapsedMs, log, stop, onPhase: (phase) => log(formatPhase(phase)) });
  const passed = printSummary(result);
  if (options.report !== undefined) {
    await writeReport(options.report, result, elapsedMs());
    log(`report written to ${options.report}`);
  }
  return passed ? 0 : 1;
}

function printSummary({ phases, checks, load }: RunResult): boolean {
  const { operations, longestPauseMs, longestPauseClient } = summarizePhases(phases);
  const pause = `${Math.round(longestPauseMs)} ms (${longestPauseClient})`;
  log(`${operations} operations in total; the longest client pause was ${pause}`);
  const failures = checks.filter(({ passed }) => !passed).length;
  process.stdout.write(`\n${checks.map((check) => `${formatCheck(check)}\n`).join("")}\n`);
  if (failures > 0 && load.errors.length > 0) {
    process.stdout.write(`First client errors:\n${load.errors.slice(0, 10).join("\n")}\n`);
  }
  log(failures === 0 ? `all ${checks.length} checks passed` : `${failures} of ${checks.length} checks FAILED`);
  return failures === 0;
}

function printExampleCommands(cluster: Cluster): void {
  const { info } = cluster.runningNodes()[0] ?? {};
  if (info === undefined) return;
  // A client discovers the other endpoints from one. Only `endpoint status` needs all of them.
  const { tls } = cluster;
  const files = tls === undefined ? "" : ` --cacert ${tls.ca} --cert ${tls.cert} --key ${tls.key}`;
  const cli = `npm run -s quorate --${files} --endpoints ${info.grpcUrl}`;
  const everyEndpoint = `npm run -s quorate --${files} --endpoints ${cluster.endpoints().join(",")}`;
  const curl = `curl${files}`;
  process.stdout.write(`
The cluster runs until you press Ctrl-C. Try these commands in another terminal, from this directory:

  ${curl} -X PUT --data-binary hello ${info.httpUrl}/v1/kv/greeting
  ${curl} -i ${info.httpUrl}/v1/kv/greeting
  ${curl} ${info.httpUrl}/v1/machines/counter/${COUNTERS[0]}
  ${curl} ${info.httpUrl}/v1/machines/icbm/my-launch/execute -H 'content-type: application/json' \\
    -d '{"transition":"sign","input":{"general":"Lee"}}'
  ${cli} member list
  ${cli} autopilot status
  ${cli} get greeting
  ${cli} execute icbm my-launch sign '{"general":"Ross"}'
  ${everyEndpoint} endpoint status -w table

`);
}

/** Resolves at the first SIGINT, SIGTERM or SIGHUP. A second signal exits immediately, which kills the nodes. */
async function waitForInterrupt(): Promise<"interrupted"> {
  return await new Promise((done) => {
    let count = 0;
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
      process.on(signal, () => {
        count += 1;
        if (count > 1) process.exit(EXIT_INTERRUPTED);
        done("interrupted");
      });
    }
  });
}

function readOptions(argv: readonly string[]): Options | "help" | undefined {
  try {
    const options = {
      report: { type: "string" },
      keep: { type: "boolean" },
      tls: { type: "boolean" },
      help: { type: "boolean", short: "h" },
    } as const;
    const { values } = parseArgs({ args: [...argv], options });
    if (values.help === true) return "help";
    // Under npm the current folder is the package's, not the caller's.
    const folder = process.env["INIT_CWD"] ?? process.cwd();
    return {
      report: values.report === undefined ? undefined : resolve(folder, values.report),
      keep: values.keep === true,
      tls: values.tls === true,
    };
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n${USAGE}`);
    return undefined;
  }
}
