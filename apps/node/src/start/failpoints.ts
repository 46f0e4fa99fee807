import type { Failpoint } from "@quorate/replica";
import type { Environment } from "./settings/sources.ts";
import { UsageError } from "./settings/sources.ts";

/** What a failpoint does when it is reached. */
type Action = { readonly kind: "exit" } | { readonly kind: "sleep"; readonly durationMs: number };

/**
 * Parses `QUORATE_FAILPOINT=<name>=exit|sleep:<ms>`. Throws UsageError for an unknown name or action, or if
 * `QUORATE_UNSAFE_FAILPOINTS=1` is not set.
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
  const armed = readAction(action);
  return (reached) => (reached === name ? perform(armed) : Promise.resolve());
}

function readAction(text: string): Action {
  if (text === "exit") return { kind: "exit" };
  const [, digits] = /^sleep:(\d{1,9})$/.exec(text) ?? [];
  if (digits === undefined) {
    throw new UsageError(`QUORATE_FAILPOINT: the action must be exit or sleep:<milliseconds>, got "${text}"`);
  }
  return { kind: "sleep", durationMs: Number(digits) };
}

function perform(action: Action): Promise<void> {
  // SIGKILL simulates a crash: nothing is flushed, closed or answered.
  if (action.kind === "exit") process.kill(process.pid, "SIGKILL");
  const durationMs = action.kind === "sleep" ? action.durationMs : 2 ** 31 - 1;
  return new Promise((done) => setTimeout(done, durationMs));
}
