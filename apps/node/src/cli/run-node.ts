import { stepNames, upgradeStepNames } from "@quorate/membership";
import { repairFailpoint, transactionFailpoints } from "@quorate/replica";
import { ExitCode } from "../base/exit-code.ts";
import { tokenFor } from "./token.ts";
import { type ProcessLogger, createLogger, logSettled } from "../base/log.ts";
import { openTracing } from "../telemetry/tracing.ts";
import { processClock } from "../base/clock.ts";
import { isOfOneAnswer } from "../grpc/error-boundary.ts";
import { daemonHost, stopOnSignals } from "../start/daemon.ts";
import { readFailpoint } from "../start/failpoints.ts";
import { live } from "../start/live.ts";
import { letYoungGrow } from "../start/memory/heap.ts";
import { type RunningNode, assemble, openNode } from "../start/open.ts";
import { watchMemory } from "../start/memory/watch-memory.ts";
import { readOptions } from "../start/settings/options.ts";
import { restoreFailpoint } from "../start/joining/restoring.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import { type CommandLine, type Environment, UsageError, gather } from "../start/settings/sources.ts";
import { isEmpty, requireBootstrapModeIfEmpty } from "../start/settings/bootstrap-mode.ts";

const failpoints = [...stepNames, ...upgradeStepNames, repairFailpoint, ...transactionFailpoints, restoreFailpoint];

/**
 * Runs a node until it is stopped, then ends the process. Throws a {@link UsageError} before anything is opened if
 * the node was not told what to do.
 */
export async function start(commandLine: CommandLine, environment: Environment): Promise<void> {
  if (commandLine["list-failpoints"] === true) {
    process.stdout.write(failpoints.map((name) => `${name}\n`).join(""));
    return;
  }
  const given = readOptions(gather(commandLine, environment));
  // Only joining needs the token, and its file is often deleted afterwards.
  let unreadToken: UsageError | undefined;
  const token = await tokenFor(() => undefined, { env: environment, stdin: process.stdin }).catch((error: Error) => {
    unreadToken = new UsageError(error.message);
    if (isEmpty(given.dataDirectory)) throw unreadToken;
    return undefined;
  });
  const options = { ...given, token };
  const failpoint = readFailpoint(environment, failpoints);
  requireBootstrapModeIfEmpty(options);
  const log = createLogger(options.name, options.logLevel, options.logFormat);
  process.on("uncaughtException", (error) => {
    if (!isOfOneAnswer(error)) dieOf(error, log);
    log.error({ err: error }, "an answer could not be given; everything else goes on");
  });
  if (options.insecure) {
    // No --log-level hides it.
    createLogger(options.name, "warn", options.logFormat).warn(
      "--insecure: this node listens beyond loopback; whoever reaches its ports reads and writes everything",
    );
  }
  watchMemory(options, log);
  const tracing = await openTracing(environment, options.name, log);
  try {
    const parts = await assemble(options, {
      host: daemonHost(log, tracing),
      log,
      clock: processClock,
      definitions: [],
      tracing,
    });
    stopOnSignals(parts.exits, processClock, log);
    const node = await openNode(parts, options, failpoint);
    if (unreadToken !== undefined) {
      if (mustJoin(node)) throw unreadToken;
      log.warn(`${unreadToken.message}; starting without it, because a token is only needed to join`);
    }
    letYoungGrow(true);
    // It is there before the node is a member of anything.
    log.info({ url: `${node.httpUrl}/ui/` }, "the page that shows this node");
    const waitsForOthers = node.options.word.kind === "standby";
    if (waitsForOthers) sayReady(node);
    // The process lives on by its servers, and ends with its node.
    await live(node, log, () => {
      if (!waitsForOthers) sayReady(node);
    });
  } catch (error) {
    // It was stopped while it opened, and that ends the process.
    if (error instanceof DOMException && error.name === "AbortError") return;
    // What is said below comes last.
    await logSettled();
    if (error instanceof UsageError) {
      // Whoever would report it waits for listeners that are open by now.
      process.stderr.write(`error: ${error.message}\n`);
      process.exit(ExitCode.usage);
    }
    if (!(error instanceof StartRefusal)) dieOf(error, log);
    process.stderr.write(`quorate start: ${error.reason}: ${error.message}\n`);
    process.exit(error.exitCode);
  }
}

function mustJoin({ replica, options }: RunningNode): boolean {
  const { kind } = replica.status().stage;
  return options.word.kind === "join" && (kind === "blank" || kind === "retired");
}

/** The one line on stdout that tells a script the node can be used. */
function sayReady({ replica, options, address, httpUrl }: RunningNode): void {
  const { cluster, store } = replica.status();
  const line = {
    ready: true,
    name: options.name,
    grpcUrl: address,
    httpUrl,
    clusterId: cluster ?? null,
    storeId: store,
  };
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

/** Nothing is served after an error that nobody expected (R18). */
function dieOf(error: unknown, log: ProcessLogger): never {
  log.fatal({ err: error }, "the node stops at once");
  process.exit(ExitCode.error);
}
