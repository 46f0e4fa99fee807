import type { BackupFile, Client } from "@quorate/client";
import { formatDurationMs } from "@quorate/services/values";
import type { Command } from "commander";
import { readNewPassphrase } from "../../../backup/files.ts";
import type { Shell } from "../../shell.ts";
import { type CommandKind, runWithClient, defineCommand, type Session } from "../../command.ts";
import { ExitCode } from "../../../base/exit-code.ts";
import { CommandError, backupAdvice } from "../../failure.ts";
import { isQuorateError } from "../../../diagnostics/client-errors.ts";
import { createCountLine } from "../../progress.ts";
import { addPassphraseOption } from "./inspect.ts";
import { type OutputFlags, checkOutput, addOverwriteOption, writeOutput } from "./output-file.ts";
import { writeBackupSummary } from "./summary.ts";

/** The timeout covers only the start of the backup, because its duration depends on the amount of data. */
const SAVE: CommandKind = { effect: "read", timeoutMs: 60_000 };

/** Added to the timeout, so that the client can report its own, more specific error first. */
const graceMs = 100;

/** `quorate backup save FILE [--since FILE]`. */
export function saveCommand(shell: Shell): Command {
  const command = defineCommand(
    "save",
    "save a consistent snapshot of all data to a file while the cluster keeps serving",
    [
      "backup save monday.backup",
      "backup save tuesday.backup --since monday.backup",
      "backup save - --passphrase-file secret | ssh elsewhere 'cat >monday.backup'",
    ],
  );
  addOverwriteOption(addPassphraseOption(command))
    .argument("<file>", 'the file to write; "-" is standard output')
    .option("--since <file>", "save only the differences from this full backup; a restore then needs both files");
  return command.action((file: string, flags: OutputFlags) =>
    runWithClient(command, shell, SAVE, `backup ${file}`, (session) => save(session, file, flags)),
  );
}

async function save({ client, shell, timeoutMs, writeOut }: Session, file: string, flags: OutputFlags): Promise<void> {
  const passphrase = await readNewPassphrase(flags.passphraseFile);
  const output = await checkOutput(shell, file, flags);
  const line = createCountLine(shell, "saved");
  const summary = await writeOutput(shell, output, flags, async (target, signal) => {
    const backup = await startBackup(client, timeoutMs);
    const { copyBackup } = await import("../../../backup/copy.ts");
    const onProgress = (count: number): void => line.show(count, backup.registers);
    return await copyBackup(backup, target, { passphrase, since: flags.since, signal, onProgress });
  }).finally(() => line.finish());
  writeBackupSummary(output === "-" ? shell.stderr : shell.stdout, writeOut, file, summary);
}

/** The client's timeout does not limit the wait for the snapshot once a node has accepted the request. */
async function startBackup(client: Client, timeoutMs: number): Promise<BackupFile> {
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), timeoutMs + graceMs).unref();
  try {
    return await client.streamBackupFile({ timeoutMs, signal: deadline.signal });
  } catch (error) {
    if (!deadline.signal.aborted || !isQuorateError(error) || error.reason !== "CANCELLED") throw error;
    throw new CommandError(`the members did not take a snapshot within ${formatDurationMs(timeoutMs)}`, {
      exitCode: ExitCode.timedOut,
      reason: "DEADLINE",
      next: backupAdvice,
    });
  } finally {
    clearTimeout(timer);
  }
}
