import type { AcceptorStore } from "@quorate/replica";
import { ExitCode } from "../../base/exit-code.ts";
import { endHelpers } from "../../sandbox/machine-process.ts";
import type { ProcessLogger } from "../../base/log.ts";
import { replaceProcess } from "../memory/replace-process.ts";

/** How long a store that failed may take to close, and then what was started to end. */
const closeMs = 5_000;

/**
 * Ends this process and becomes the same one anew: same pid, arguments and descriptors, so that nobody has to start it.
 * Where a process cannot be replaced it ends, for whoever looks after it to start it again.
 */
export async function startAgain(store: Pick<AcceptorStore, "close">, log: ProcessLogger): Promise<void> {
  // What it has open, or has started, the next process would have, too.
  await inTime(store.close());
  await inTime(endHelpers());
  if (process.platform !== "win32" && process.execve !== undefined) {
    log.warn("starting again with the same command");
    try {
      await replaceProcess([...process.execArgv, ...process.argv.slice(1)]);
    } catch (error) {
      log.warn({ err: error }, "this process cannot start itself again");
    }
  }
  log.fatal("start this node again: it goes on from here by itself");
  process.exit(ExitCode.error);
}

async function inTime(end: Promise<void>): Promise<void> {
  const late = new Promise((resolve) => setTimeout(resolve, closeMs));
  await Promise.race([end.catch(() => undefined), late]);
}
