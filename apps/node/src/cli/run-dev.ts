import { randomUUID } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { join, sep } from "node:path";
import { escapeLines } from "@quorate/primitives";
import { FailureLog } from "@quorate/services/internal";
import { isLoopback, parseListenUrl } from "@quorate/services/values";
import { systemClock } from "@quorate/transport-grpc/system";
import { findTempDirectory } from "../base/temp-directory.ts";
import { ExitCode } from "../base/exit-code.ts";
import { type ProcessLogger, createLogger } from "../base/log.ts";
import { type LoadResult, loadAndWatch } from "../dev/reloader.ts";
import { absentStamp, fileStampOf } from "../sandbox/file-stamp.ts";
import { MachineFiles } from "../sandbox/machine-files.ts";
import { stopOnSignals } from "../start/daemon.ts";
import { runLifecycle } from "../start/lifecycle.ts";
import { setYoungGenerationGrowth } from "../start/memory/heap.ts";
import { watchMemory } from "../start/memory/watch-memory.ts";
import { assembleNode, openNode } from "../start/open.ts";
import { type StartOptions, readOptions } from "../start/settings/options.ts";
import { type CommandLine, UsageError, mergeFlagSources } from "../start/settings/sources.ts";
import { exitAfterStartError, handleUncaughtErrors } from "./run-node.ts";
import { tryOrUndefined } from "../base/try.ts";

// Re-exported because the bundled CLI has its own copy of this class, and `dev` throws this one.
export { UsageError };

/** Runs a development node until it stops, then exits the process. Throws a {@link UsageError} before opening anything. */
export async function runDevNode(files: readonly string[], commandLine: CommandLine): Promise<void> {
  const options = buildDevOptions(files, commandLine);
  const isTemporary = commandLine["data-dir"] === undefined;
  const log = createLogger(options.name, options.logLevel, options.logFormat);
  handleUncaughtErrors(log);
  // A terminal that closes sends SIGHUP, which also ends in `process.exit`.
  if (isTemporary)
    process.on("exit", () => rmSync(options.dataDirectory, { recursive: true, force: true, maxRetries: 3 }));
  try {
    if (isTemporary) mkdirSync(options.dataDirectory, { mode: 0o700 });
    await serve(options, isTemporary, log);
  } catch (error) {
    await exitAfterStartError("dev", error, log);
  }
}

function buildDevOptions(files: readonly string[], commandLine: CommandLine): StartOptions {
  const missing = files.find((file) => fileStampOf(file) === absentStamp);
  if (missing !== undefined) throw new UsageError(`${missing}: no such file`);
  for (const flag of ["listen-url", "listen-http-url"]) {
    const url = commandLine[flag];
    // `readOptions` reports a malformed URL.
    if (typeof url === "string" && tryOrUndefined(() => isLoopback(parseListenUrl(url))) === false) {
      throw new UsageError(
        `--${flag} must be a loopback address, got ${url}; use \`quorate start\` to serve other hosts`,
      );
    }
  }
  const flags = {
    ...commandLine,
    name: "dev",
    form: true,
    machines: files,
    "data-dir": commandLine["data-dir"] ?? join(findTempDirectory(), `quorate-dev-${randomUUID()}`),
    "log-level": commandLine["log-level"] ?? "warn",
    "log-format": "console",
  };
  return readOptions(mergeFlagSources(flags, {}));
}

async function serve(options: StartOptions, isTemporary: boolean, log: ProcessLogger): Promise<void> {
  watchMemory(options, log);
  const failureLog = new FailureLog(systemClock, log);
  const files = new MachineFiles({
    files: options.machineFiles,
    operationMs: options.requestTimeoutMs,
    // What machine code prints has the level `info`, and a developer needs to see it.
    log: options.logLevel === "warn" ? createLogger(options.name, "info", options.logFormat) : log,
    failureLog,
  });
  const parts = await assembleNode(options, {
    host: {
      onFailed: () => process.exit(ExitCode.error),
      onEnded: (error) => process.exit(error === undefined ? ExitCode.ok : ExitCode.error),
    },
    log,
    clock: systemClock,
    definitions: [],
    dev: { files, failureLog },
  });
  stopOnSignals(parts.exits, systemClock, log);
  await loadAndWatch(parts.node.code, files, parts.exits.stopping, printResult);
  const node = await openNode(parts, options, () => Promise.resolve());
  setYoungGenerationGrowth(true);
  await runLifecycle(node, parts, log, () => {
    const lines = [
      `gRPC:  ${node.address}`,
      `REST:  ${node.httpUrl}`,
      `Live:  ${node.httpUrl}/ui/#live`,
      `Data:  ${options.dataDirectory}${isTemporary ? " (deleted on exit; use --data-dir to keep the data)" : ""}`,
      "Watching for changes. Press Ctrl-C to stop.",
    ];
    process.stdout.write(`${lines.join("\n")}\n`);
  });
}

function printResult(result: LoadResult): void {
  const time = new Date().toTimeString().slice(0, 8);
  if (result.kind === "loaded") {
    for (const warning of result.warnings) process.stderr.write(escapeLines(`${time} warning: ${warning}\n`));
    process.stdout.write(escapeLines(`${time} loaded ${result.names.join(", ")}\n`));
    return;
  }
  // The messages of the loader are written for `quorate start --machines`, and have absolute paths.
  const message = ` ${result.message.replace(/^--machines /, "")}`.replaceAll(` ${process.cwd()}${sep}`, " ").trim();
  const state = result.names.length === 0 ? "no state machines are loaded yet" : "the previous code keeps running";
  process.stderr.write(
    escapeLines(`${time} error: ${message}\n${" ".repeat(time.length)} ${state}; save a file to try again\n`),
  );
}
