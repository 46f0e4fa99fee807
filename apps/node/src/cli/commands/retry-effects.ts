import { mapConcurrently } from "@quorate/primitives";
import type { Command } from "commander";
import { ExitCode } from "../../base/exit-code.ts";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { type Session, WRITE, defineCommand, runWithClient, addJsonOption } from "../command.ts";
import { escapeControls, writeReport } from "../output.ts";
import type { Shell } from "../shell.ts";

interface Filter {
  readonly machine?: string;
  readonly type?: string;
}

const concurrency = 16;

/** `quorate instances retry-all`. */
export function retryAllCommand(shell: Shell): Command {
  const command = defineCommand("retry-all", "end the backoff of all retrying effects, for example after an outage", [
    "instances retry-all",
    "instances retry-all --machine order --type charge",
  ]);
  return addJsonOption(command)
    .option("--machine <name>", "only the effects of this state machine")
    .option("--type <type>", "only the effects of this type")
    .action((filter: Filter) => runWithClient(command, shell, WRITE, "", (session) => retryAll(session, filter)));
}

async function retryAll({ client: { instances }, shell, writeOut }: Session, filter: Filter): Promise<void> {
  const listed = await Array.fromAsync(instances.list({ condition: "retrying", machine: filter.machine }));
  const skipped: Record<"machine" | "id" | "reason" | "message", string>[] = [];
  let [retried, fatal] = [0, undefined as Error | undefined];
  await mapConcurrently(listed, concurrency, async ({ machine, id }) => {
    if (fatal !== undefined) return;
    try {
      for (const { effectId, type, status, error } of (await instances.describe(machine, id)).effects) {
        if (error === undefined || status !== "waiting" || (filter.type ?? type) !== type) continue;
        if ((await instances.retryEffect(machine, id, effectId).catch(ignoreEnded))?.changed === true) retried++;
      }
    } catch (error) {
      // Any other error would recur for the next instance.
      if (isQuorateError(error) && ["PERMISSION_DENIED", "UNKNOWN_MACHINE", "MACHINE_OUTDATED"].includes(error.reason))
        skipped.push({ machine, id, reason: error.reason, message: error.message });
      else fatal ??= error as Error;
    }
  });
  writeReport(shell.stdout, writeOut, { retried, skipped }, `retried ${retried}\n`);
  if (writeOut !== "json") {
    for (const { machine, id, reason, message } of skipped)
      shell.stderr.write(`${escapeControls(`${machine} ${id}: ${message} [${reason}]`)}\n`);
  }
  if (fatal !== undefined) throw fatal;
  if (skipped.length > 0) shell.exitCode = ExitCode.preconditionFailed;
}

/** The effect or its instance may have ended since it was listed. */
function ignoreEnded(error: unknown): undefined {
  if (!isQuorateError(error) || (error.reason !== "NAME_NOT_FOUND" && error.reason !== "KEY_NOT_FOUND")) throw error;
}
