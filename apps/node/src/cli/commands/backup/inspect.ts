import type { Command } from "commander";
import { readChunks, readPassphrase } from "../../../backup/files.ts";
import type { Shell } from "../../shell.ts";
import { defineCommand, runOffline } from "../../command.ts";
import { writeBackupSummary } from "./summary.ts";

/** The flag of commands that read or write an encrypted backup. */
export interface PassphraseFlags {
  readonly passphraseFile?: string;
}

export function addPassphraseOption(command: Command): Command {
  return command.option("--passphrase-file <file>", "a file with the passphrase or key that encrypts the backup");
}

/** `quorate backup inspect FILE`. */
export function inspectCommand(shell: Shell): Command {
  const command = defineCommand(
    "inspect",
    "verify a backup file and summarize its contents, without contacting a node",
    ["backup inspect monday.backup", "backup inspect monday.backup -w json"],
  );
  addPassphraseOption(command).argument("<file>", 'the backup file; "-" reads standard input');
  return command.action(async (file: string, { passphraseFile }: PassphraseFlags) => {
    await runOffline(command, shell, `backup ${file}`, async (writeOut) => {
      const { openBackup } = await import("../../../backup/format/reader.ts");
      let fileBytes = 0;
      const bytes = async function* (): AsyncGenerator<Uint8Array, void, void> {
        for await (const chunk of readChunks(file, { stdin: shell.stdin })) {
          fileBytes += chunk.length;
          yield chunk;
        }
      };
      const { metadata, isEncrypted, entries } = await openBackup(bytes(), await readPassphrase(passphraseFile));
      let next = await entries.next();
      while (next.done !== true) next = await entries.next();
      writeBackupSummary(shell.stdout, writeOut, file, { metadata, totals: next.value, isEncrypted, fileBytes });
    });
  });
}
