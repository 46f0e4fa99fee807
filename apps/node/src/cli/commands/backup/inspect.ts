import type { Command } from "commander";
import type { Shell } from "../../shell.ts";
import { verb } from "../../command.ts";
import { offline } from "./offline.ts";
import { writeBackup } from "./summary.ts";

/** The flag of whatever reads or writes a backup that may be encrypted. */
export interface Passphrase {
  readonly passphraseFile?: string;
}

export function withPassphrase(command: Command): Command {
  return command.option("--passphrase-file <file>", "where the passphrase, or a key, of an encrypted backup is");
}

/** `quorate backup inspect FILE`. */
export function inspectCommand(shell: Shell): Command {
  const command = verb("inspect", "say what a backup has in it, and check it to its end; asks no node", [
    "backup inspect monday.backup",
    "backup inspect monday.backup -w json",
  ]);
  withPassphrase(command).argument("<file>", 'the backup; "-" is standard input');
  return command.action(async (file: string, { passphraseFile }: Passphrase) => {
    await offline(command, shell, `backup ${file}`, async (writeOut) => {
      const [{ bytesOf, passphraseIn }, { openBackup }] = await Promise.all([
        import("../../../backup/files.ts"),
        import("../../../backup/format/reader.ts"),
      ]);
      let fileBytes = 0;
      const bytes = async function* (): AsyncGenerator<Uint8Array, void, void> {
        for await (const chunk of bytesOf(file, shell.stdin)) {
          fileBytes += chunk.length;
          yield chunk;
        }
      };
      const { about, isEncrypted, entries } = await openBackup(bytes(), await passphraseIn(passphraseFile));
      let next = await entries.next();
      while (next.done !== true) next = await entries.next();
      writeBackup(shell.stdout, writeOut, file, { about, totals: next.value, isEncrypted, fileBytes });
    });
  });
}
