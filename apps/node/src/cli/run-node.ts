import { escapeLines } from "@quorate/primitives";
import { stepNames } from "@quorate/membership";
import { upgradeStepNames } from "@quorate/membership/internal";
import { repairFailpoint, transactionFailpoints } from "@quorate/replica/internal";
import { systemClock } from "@quorate/transport-grpc/system";
import { ExitCode } from "../base/exit-code.ts";
import { resolveToken } from "./token.ts";
import { type ProcessLogger, createLogger, logProcessWarnings, flushLog } from "../base/log.ts";
import { openTracing } from "../telemetry/tracing.ts";
import type { NodeComponents } from "../start/compose.ts";
import { createDaemonHost, reloadOnSignal, stopOnSignals } from "../start/daemon.ts";
import { readFailpoint } from "../start/failpoints.ts";
import { runLifecycle } from "../start/lifecycle.ts";
import { setYoungGenerationGrowth } from "../start/memory/heap.ts";
import { type RunningNode, assembleNode, openNode } from "../start/open.ts";
import { watchMemory } from "../start/memory/watch-memory.ts";
import { readOptions } from "../start/settings/options.ts";
import { restoreFailpoint } from "../start/joining/restore.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import {
  type CommandLine,
  type Environment,
  UsageError,
  mergeFlagSources,
  waitForConfigFile,
} from "../start/settings/sources.ts";
import { isEmptyDirectory, requireBootstrapModeIfEmpty } from "../start/settings/bootstrap-mode.ts";

// Re-exported because the bundled CLI has its own copy of this class, and `start` throws this one.
export { UsageError };

const failpoints = [...stepNames, ...upgradeStepNames, repairFailpoint, ...transactionFailpoints, restoreFailpoint];

/**
 * Runs a node until it stops, then exits the process. Throws a {@link UsageError} for invalid options, before opening
 * anything.
 */
export async function start(commandLine: CommandLine, environment: Environment): Promise<void> {
  if (commandLine["list-failpoints"] === true) {
    process.stdout.write(failpoints.map((name) => `${name}\n`).join(""));
    return;
  }
  await waitForConfigFile(commandLine, environment);
  const flags = mergeFlagSources(commandLine, environment);
  const given = readOptions(flags);
  // Only joining needs the token, and its file is often deleted afterwards.
  let tokenError: UsageError | undefined;
  const token = await resolveToken(() => undefined, { env: environment, stdin: process.stdin }).catch(
    (error: Error) => {
      tokenError = new UsageError(error.message);
      if (isEmptyDirectory(given.dataDirectory)) throw tokenError;
      return undefined;
    },
  );
  const options = { ...given, token };
  const failpoint = readFailpoint(environment, failpoints);
  requireBootstrapModeIfEmpty(options);
  const log = createLogger(options.name, options.logLevel, options.logFormat);
  handleUncaughtErrors(log);
  if (options.insecure) {
    // A separate logger, so that --log-level cannot hide this warning.
    createLogger(options.name, "warn", options.logFormat).warn(
      "--insecure: this node listens on a non-loopback address without TLS; restrict access to its ports",
    );
  }
  // Not an error: the flag often stays in a configuration after --restore is removed.
  if (flags.has("passphrase-file") && options.restore === undefined) {
    log.warn("ignoring --passphrase-file, which applies only to --restore; it does not encrypt the data directory");
  }
  watchMemory(options, log);
  const tracing = await openTracing(environment, options.name, log);
  try {
    const parts = await assembleNode(options, {
      host: createDaemonHost(log, tracing),
      log,
      clock: systemClock,
      definitions: [],
      tracing,
    });
    stopOnSignals({ stop: () => parts.exits.stop(options.leavesOnStop) }, systemClock, log);
    reloadOnSignal(parts.node);
    const node = await openNode(parts, options, failpoint);
    if (tokenError !== undefined) {
      if (mustJoin(node)) throw tokenError;
      log.warn(`${tokenError.message}; starting without it, because a token is only needed to join`);
    }
    setYoungGenerationGrowth(true);
    // The web UI is available before the node has joined a cluster.
    log.info({ url: `${node.httpUrl}/ui/` }, "serving the web UI");
    const waitsForOthers = node.options.bootstrapMode.kind === "wait-to-join";
    if (waitsForOthers) printReady(node, parts);
    // The listeners keep the process alive until the node stops.
    await runLifecycle(node, parts, log, () => {
      if (!waitsForOthers) printReady(node, parts);
    });
  } catch (error) {
    await exitAfterStartError("start", error, log);
  }
}

/**
 * Logs process warnings, and exits the process after any uncaught error (R18). The servers catch the errors of a request
 * where it enters.
 */
export function handleUncaughtErrors(log: ProcessLogger): void {
  logProcessWarnings(log);
  process.on("uncaughtException", (error) => exitOnError(error, log));
}

/** Reports why the subcommand could not start its node, and exits the process. */
export async function exitAfterStartError(subcommand: string, error: unknown, log: ProcessLogger): Promise<void> {
  // A signal arrived during startup, and its handler exits the process.
  if (error instanceof DOMException && error.name === "AbortError") return;
  // Flush the log so that the error below is the last output.
  await flushLog();
  if (error instanceof UsageError) {
    // Exit here: the listeners are open by now and would keep the process alive.
    process.stderr.write(escapeLines(`error: ${error.message}\n`));
    process.exit(ExitCode.usage);
  }
  if (!(error instanceof StartRefusal)) exitOnError(error, log);
  process.stderr.write(escapeLines(`quorate ${subcommand}: ${error.reason}: ${error.message}\n`));
  process.exit(error.exitCode);
}

function mustJoin({ replica, options }: RunningNode): boolean {
  const { kind } = replica.status().stage;
  return options.bootstrapMode.kind === "join" && (kind === "blank" || kind === "retired");
}

/** Prints the one line on stdout that tells a script that the node is ready. */
function printReady({ replica, options, address, httpUrl }: RunningNode, { node }: NodeComponents): void {
  const { cluster, store } = replica.status();
  const line = {
    ready: true,
    name: options.name,
    grpcUrl: address,
    httpUrl,
    clusterId: cluster ?? node.role.view?.cluster ?? null,
    storeId: store,
  };
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

/** A node must not serve requests after an unexpected error (R18). */
function exitOnError(error: unknown, log: ProcessLogger): never {
  log.fatal({ err: error }, "unexpected error; the node is exiting");
  process.exit(ExitCode.error);
}
