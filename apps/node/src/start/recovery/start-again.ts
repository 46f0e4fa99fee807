import type { AcceptorStore } from "@quorate/replica";
import { withTimeout } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import { ExitCode } from "../../base/exit-code.ts";
import { killMachineProcesses } from "../../sandbox/machine-process.ts";
import type { ProcessLogger } from "../../base/log.ts";
import { canReplaceProcess, replaceProcess } from "../memory/replace-process.ts";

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
