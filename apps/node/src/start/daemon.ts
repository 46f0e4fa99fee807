import type { Clock } from "@quorate/replica";
import { ExitCode } from "../base/exit-code.ts";
import type { ProcessLogger } from "../base/log.ts";
import type { Tracing } from "@quorate/services/base/tracing";
import type { Exits } from "./exits.ts";
import type { Host } from "./host.ts";
import { startAgain } from "./recovery/start-again.ts";
import { onStopSignal } from "./signals.ts";

/** `timeout` and a terminal signal the process and its group, so that one wish to stop arrives twice. */
const echoMs = 100;

/** A process that is nothing but its node, and ends with it. */
export function daemonHost(log: ProcessLogger, tracing?: Tracing): Host {
  return {
    failed: () => process.exit(ExitCode.error),
    ended: (error) => void exitAfter(tracing, error === undefined ? ExitCode.ok : ExitCode.error),
    startAgain: (store) => void startAgain(store, log),
  };
}

/** The last spans are those of the stop. */
async function exitAfter(tracing: Tracing | undefined, exitCode: ExitCode): Promise<never> {
  if (tracing !== undefined) await tracing.close();
  process.exit(exitCode);
}

/** A signal stops the node gracefully; a second one ends the process at once. */
export function stopOnSignals(exits: Pick<Exits, "stop">, clock: Pick<Clock, "now">, log: ProcessLogger): void {
  let first: { readonly signal: string; readonly at: number } | undefined;
  onStopSignal((signal) => {
    const at = clock.now();
    if (first !== undefined) {
      if (first.signal === signal && at - first.at < echoMs) return;
      log.warn({ signal }, "stopped at once");
      process.exit(ExitCode.error);
    }
    first = { signal, at };
    log.info({ signal }, "stopping; a second signal stops at once");
    exits.stop();
  });
}
