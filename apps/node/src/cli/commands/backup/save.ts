import type { Backup, Client } from "@quorate/client";
import { formatDurationMs } from "@quorate/services/values";
import type { Command } from "commander";
import { readPassphrase } from "../../../backup/files.ts";
import type { BackupMetadata } from "../../../backup/format/metadata.ts";
import type { Entry } from "../../../backup/format/block.ts";
import type { Shell } from "../../shell.ts";
import { type CommandKind, runWithClient, defineCommand, type Session } from "../../command.ts";
import { packageVersion } from "../../../base/version.ts";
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
  const passphrase = await readPassphrase(flags.passphraseFile);
  const output = await checkOutput(shell, file, flags);
  const line = createCountLine(shell, "saved");
  const summary = await writeOutput(shell, output, flags, async (target, signal) => {
    const backup = await startBackup(client, timeoutMs);
    const { BackupWriter } = await import("../../../backup/format/writer.ts");
    const { diffAgainstFullBackup } = await import("../../../backup/backup-set.ts");
    const { clusterId: cluster, takenAt, epoch, members } = backup;
    const present = readEntryPages(backup);
    const differential =
      flags.since === undefined
        ? undefined
        : await diffAgainstFullBackup(flags.since, passphrase, { cluster, present }, signal);
    const metadata: BackupMetadata = {
      id: crypto.randomUUID(),
      takenAt: takenAt.toISOString(),
      cluster,
      epoch,
      members,
      writtenBy: packageVersion(),
      since: differential?.since,
    };
    const writer = await BackupWriter.begin(target, metadata, passphrase, backup.level);
    for await (const page of differential?.entries ?? present) {
      await writer.add(page);
      line.show(writer.count, backup.registers);
    }
    const totals = await writer.end();
    return { metadata, totals, isEncrypted: passphrase !== undefined, fileBytes: writer.bytes };
  }).finally(() => line.finish());
  writeBackupSummary(output === "-" ? shell.stderr : shell.stdout, writeOut, file, summary);
}

/** The client's timeout does not limit the wait for the snapshot once a node has accepted the request. */
async function startBackup(client: Client, timeoutMs: number): Promise<Backup> {
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), timeoutMs + graceMs).unref();
  try {
    return await client.backup({ timeoutMs, signal: deadline.signal });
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

async function* readEntryPages({ entries }: Backup): AsyncGenerator<readonly Entry[], void, void> {
  for await (const page of entries) yield page.map(({ value, ...entry }) => ({ ...entry, payload: value }));
}
