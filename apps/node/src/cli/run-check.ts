import { resolve } from "node:path";
import { FailureLog, type Machines } from "@quorate/services/internal";
import { systemClock } from "@quorate/transport-grpc/system";
import { MachineFiles } from "../sandbox/machine-files.ts";

// The parts of `quorate machines check` that must not be bundled, because the sandbox locates its own modules.

export { checkCompatibility } from "@quorate/services/internal";

/** Longer than a node's request timeout, so that a busy host is not mistaken for a fault of the code. */
const operationMs = 60_000;

/** Loads the files in a sandbox with the limits of a node. Rejects with the reason why they cannot be used. */
export async function openSandbox(paths: readonly string[]): Promise<{ machines: Machines; close(): void }> {
  // Every failure is returned to the caller, so logging would only repeat it.
  const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  const files = paths.map((path) => resolve(path));
  const source = new MachineFiles({ files, operationMs, log, failureLog: new FailureLog(systemClock, log) });
  const machines = await source.load();
  // The sandbox does not keep this process alive while it works.
  const keepAlive = setInterval(ignore, operationMs);
  return {
    machines,
    close() {
      clearInterval(keepAlive);
      source.release(machines);
    },
  };
}

function ignore(): void {}
