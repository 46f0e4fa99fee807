import type { ChangeOptions, ChangePreview, Progress } from "@quorate/client";
import type { Command } from "commander";
import type { ExitCode } from "../../base/exit-code.ts";
import { formatSize, pluralize } from "../../base/text.ts";
import { isQuorateError } from "../../diagnostics/client-errors.ts";
import { parseEpochArgument } from "../arguments.ts";
import { exitCodeOfSignal } from "../execute.ts";
import { CommandError } from "../failure.ts";
import { writeRows } from "../output.ts";
import { type PhaseDescriptions, createProgressLine } from "../progress.ts";
import type { Shell } from "../shell.ts";
import { CHANGE, runWithClient, type Session } from "../command.ts";

/** The flags of every membership change. */
export interface ChangeFlags {
  readonly changeId?: string;
  readonly dryRun?: true;
  readonly expectedEpoch?: number;
  readonly allowDegraded?: true;
}

/** Adds the flags of a membership change to a command. */
export function addChangeFlags(command: Command): Command {
  return addCommonChangeFlags(
    command
      .option(
        "--change-id <id>",
        "identify the change; if a recent one has this ID, follow it and report its result instead of starting another",
      )
      .option(
        "--allow-degraded",
        "proceed even if a new member fails before it has all data, or if failed members, links or disks, or missing TLS or state machines make the change unsafe",
      ),
  );
}

/** Adds the flags that membership changes share with `upgrade`. */
export function addCommonChangeFlags(command: Command): Command {
  return command
    .option("--dry-run", "probe the members and validate the change without applying it")
    .option(
      "--expected-epoch <epoch>",
      "proceed only if no other membership change has begun since this epoch; otherwise exit with code 4",
      parseEpochArgument,
    );
}

/** The messages for a change. `done` receives the phases that the change went through. */
interface ChangeMessages {
  readonly subject: string;
  readonly done: string | ((last: Progress, phases: ReadonlySet<string>) => string);
  /** Overrides the default descriptions of the phases. */
  readonly phases?: PhaseDescriptions;
}

/** Runs a membership change, with progress on standard error and the result on standard output. */
export async function runChange(
  command: Command,
  shell: Shell,
  flags: ChangeFlags,
  change: ChangeMessages,
  action: (session: Session, options: ChangeOptions) => Promise<Progress>,
): Promise<void> {
  await runWithClient(command, shell, CHANGE, change.subject, async (session) => {
    const line = createProgressLine(shell.stderr, shell.now, change.phases);
    const phases = new Set<string>();
    const signal = shell.interruption();
    const options: ChangeOptions = {
      signal,
      timeoutMs: session.timeoutMs,
      onProgress: (progress: Progress) => {
        phases.add(progress.phase);
        line.show(progress);
      },
      changeId: flags.changeId,
      expectedEpoch: flags.expectedEpoch,
      dryRun: flags.dryRun,
      allowDegraded: flags.allowDegraded,
    };
    const last = await action(session, options)
      .catch((error: unknown) => {
        throw signal.aborted && isQuorateError(error)
          ? interruptedError(signal, flags.dryRun ? "not-applied" : error.outcome)
          : error;
      })
      .finally(() => line.finish());
    const done = typeof change.done === "string" ? change.done : change.done(last, phases);
    writeResult(session, flags.dryRun === true, done, last);
  });
}

/**
 * Builds the error for an interrupted command. Cancelling the request stops only the progress reports, not the change.
 */
function interruptedError(signal: AbortSignal, outcome: string): CommandError {
  const [message, next] =
    outcome === "not-applied"
      ? ["interrupted; nothing was changed", "run it again"]
      : [
          "interrupted, but the change continues in the cluster",
          "follow it with `quorate reconfig status`, or stop a membership change with `quorate reconfig abort`",
        ];
  const exitCode = exitCodeOfSignal(signal.reason) as ExitCode;
  return new CommandError(message, { exitCode, reason: "CANCELLED", outcome, next });
}

function writeResult({ shell, writeOut }: Session, dryRun: boolean, done: string, last: Progress): void {
  const { phase, epoch, keysDone, keysTotal, bytesDone, silent = [], level, preview, result } = last;
  if (writeOut === undefined || writeOut === "simple") {
    const sentence = dryRun
      ? `dry run: nothing changed, the change is possible from epoch ${epoch}${preview === undefined ? "" : formatPreview(preview)}`
      : `${done}, epoch ${epoch}${silent.length === 0 ? "" : `; no answer yet from ${silent.join(", ")}`}`;
    shell.stdout.write(`${sentence}\n`);
    return;
  }
  const columns = ["PHASE", "EPOCH", "KEYS DONE", "KEYS TOTAL", "DRY RUN"];
  const row = [phase, String(epoch), String(keysDone), String(keysTotal), String(dryRun)];
  const document = { phase, epoch, keysDone, keysTotal, bytesDone, silent, dryRun, level, preview, result };
  if (preview !== undefined) {
    columns.push("TOLERATED BEFORE", "TOLERATED AFTER", "DATA TO COPY");
    row.push(String(preview.failuresToleratedBefore), String(preview.failuresToleratedAfter), formatCopy(preview));
  }
  writeRows(shell.stdout, writeOut, { columns, rows: [row] }, document);
}

function formatPreview(preview: ChangePreview): string {
  const { failuresToleratedBefore: before, failuresToleratedAfter: after } = preview;
  return `\nfailures tolerated: ${before} before, ${after} after\ndata to copy: ${formatCopy(preview)}`;
}

function formatCopy({ copyTo, keysToCopy, bytesToCopy }: ChangePreview): string {
  if (copyTo.length === 0) return "none";
  const size = bytesToCopy === undefined ? "" : ` (${formatSize(bytesToCopy)} on disk)`;
  return `about ${pluralize(keysToCopy, "key")}${size} to ${copyTo.join(", ")}`;
}
