import { existsSync } from "node:fs";
import type { Failpoint } from "@quorate/replica";
import { sleep } from "@quorate/primitives";
import { systemClock } from "@quorate/transport-grpc/system";
import { UsageError, type Environment } from "./settings/sources.ts";

const pollMs = 10;

/**
 * Parses `QUORATE_FAILPOINT=<name>=exit|sleep:<ms>|block:<file>`. Throws UsageError for an unknown name or action,
 * or if `QUORATE_UNSAFE_FAILPOINTS=1` is not set.
 */
export function readFailpoint(environment: Environment, known: readonly string[]): Failpoint {
  const text = environment["QUORATE_FAILPOINT"];
  if (text === undefined || text === "") return () => Promise.resolve();
  if (environment["QUORATE_UNSAFE_FAILPOINTS"] !== "1") {
    throw new UsageError(`QUORATE_FAILPOINT=${text} is for tests only and requires QUORATE_UNSAFE_FAILPOINTS=1`);
  }
  const [, name = "", action = ""] = /^([^=]*)=(.*)$/.exec(text) ?? [];
  if (!known.includes(name)) {
    throw new UsageError(
      `QUORATE_FAILPOINT: unknown failpoint "${name}"; list the names with \`quorate start --list-failpoints\``,
    );
  }
  const perform = readAction(action);
  return (reached) => (reached === name ? perform() : Promise.resolve());
}

function readAction(text: string): () => Promise<void> {
  if (text === "exit") return crash;
  const [, file] = /^block:(.+)$/.exec(text) ?? [];
  if (file !== undefined) return () => waitForRemoval(file);
  const [, digits] = /^sleep:(\d{1,9})$/.exec(text) ?? [];
  if (digits === undefined) {
    throw new UsageError(
      `QUORATE_FAILPOINT: the action must be exit, sleep:<milliseconds> or block:<file>, got "${text}"`,
    );
  }
  return () => sleep(systemClock, Number(digits));
}

async function waitForRemoval(file: string): Promise<void> {
  while (existsSync(file)) await sleep(systemClock, pollMs);
}

/** Simulates a crash: nothing is flushed, closed or answered. */
function crash(): Promise<never> {
  process.kill(process.pid, "SIGKILL");
  return new Promise(() => {});
}
