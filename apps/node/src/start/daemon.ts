import type { AcceptorStore, Clock } from "@quorate/replica";
import { withTimeout } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import { ExitCode } from "../base/exit-code.ts";
import type { ProcessLogger } from "../base/log.ts";
import { StartRefusal } from "../base/start-refusal.ts";
import type { Services, Tracing } from "@quorate/services/internal";
import type { ShutdownController } from "./shutdown-controller.ts";
import { exitWithoutWaiting } from "./exit.ts";
import type { Host } from "./host.ts";
import { onReloadSignal, onStopSignal } from "./signals.ts";
import { killMachineProcesses } from "../sandbox/machine-process.ts";
import { canReplaceProcess, replaceProcess } from "./memory/replace-process.ts";

/** `timeout` and terminals signal both the process and its group, so one stop request can arrive twice. */
const duplicateSignalMs = 100;

/** The host of a standalone server: the process exits when its node stops. */
export function createDaemonHost(log: ProcessLogger, tracing?: Tracing): Host {
  return {
    onFailed: (error) => process.exit(error instanceof StartRefusal ? error.exitCode : ExitCode.error),
    onEnded: (error) => void flushAndExit(tracing, error === undefined ? ExitCode.ok : ExitCode.error),
    startAgain: (store) => void restartProcess(store, log),
  };
}

/** Exports the remaining trace spans, then exits. */
async function flushAndExit(tracing: Tracing | undefined, exitCode: ExitCode): Promise<never> {
  if (tracing !== undefined) await tracing.close();
  if (exitCode !== ExitCode.ok) await exitWithoutWaiting(exitCode);
  process.exit(exitCode);
}

/** The first signal stops the node gracefully; a second one exits immediately. */
export function stopOnSignals(
  exits: Pick<ShutdownController, "stop">,
  clock: Pick<Clock, "now">,
  log: ProcessLogger,
): void {
  let first: { readonly signal: string; readonly at: number } | undefined;
  onStopSignal((signal) => {
    const at = clock.now();
    if (first !== undefined) {
      if (first.signal === signal && at - first.at < duplicateSignalMs) return;
      log.warn({ signal }, "received a second signal; exiting immediately");
      return void exitWithoutWaiting(ExitCode.error);
    }
    first = { signal, at };
    log.info({ signal }, "stopping gracefully; send the signal again to exit immediately");
    exits.stop();
  });
}

/** Reloads this node's state machines on SIGHUP. Another signal restarts a load, because the files may have changed. */
export function reloadOnSignal({ code, log }: Pick<Services, "code" | "log">): void {
  let latest: AbortController | undefined;
  onReloadSignal(() => {
    if (!code.isReloadable) return;
    latest?.abort();
    latest = new AbortController();
    const { signal } = latest;
    log.info({ signal: "SIGHUP" }, "reloading the state machines");
    code.reload({ signal }).catch((error: Error) => {
      if (!signal.aborted)
        log.error(`cannot reload the state machines; the previous code keeps running: ${error.message}`);
    });
  });
}

/** How long to wait for the failed store to close, and then for child processes to exit. */
const closeMs = 5_000;

/**
 * Re-executes this process with the same PID and arguments, so that no supervisor is needed. Where that is
 * not possible, it exits and leaves the restart to a supervisor.
 */
export async function restartProcess(store: Pick<AcceptorStore, "close">, log: ProcessLogger): Promise<void> {
  // The new process would inherit open files and child processes.
  await withTimeout(systemClock, closeMs, store.close()).catch(() => undefined);
  await withTimeout(systemClock, closeMs, killMachineProcesses()).catch(() => undefined);
  if (canReplaceProcess()) {
    log.warn("the node is restarting itself, with the same arguments, to recover from a storage failure");
    try {
      await replaceProcess([...process.execArgv, ...process.argv.slice(1)]);
    } catch (error) {
      log.warn({ err: error }, "failed to restart the process");
    }
  }
  log.fatal("exiting; restart this node to continue its recovery");
  process.exit(ExitCode.error);
}
