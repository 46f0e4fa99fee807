import { shellQuote } from "@quorate/primitives";
import type { Command } from "commander";
import type { RescueResult } from "../../../backup/rescue.ts";
import { ExitCode } from "../../../base/exit-code.ts";
import { InvalidInput } from "../../failure.ts";
import type { Shell } from "../../shell.ts";
import { defineCommand, failUsage, runOffline } from "../../command.ts";
import { packageVersion } from "../../../base/version.ts";
import { createCountLine } from "../../progress.ts";
import { addPassphraseOption } from "./inspect.ts";
import { type OutputFlags, checkOutput, addOverwriteOption, writeOutput } from "./output-file.ts";
import { writeBackupSummary } from "./summary.ts";
import { readNewPassphrase } from "../../../backup/files.ts";

interface RescueFlags extends OutputFlags {
  readonly out?: string;
  readonly unsafe?: true;
}

const whyUnsafe =
  "without the data of a majority of the members, acknowledged writes may be missing from the backup. " +
  "Add --unsafe if the other members are permanently lost";

/** `quorate rescue DIR… --unsafe --out FILE`. */
export function rescueCommand(shell: Shell): Command {
  const command = defineCommand(
    "rescue",
    "create a backup from the surviving data directories after a majority of the members is permanently lost",
    ["rescue n3 --unsafe --out rescued.backup", "start --form --restore rescued.backup --name n1 --data-dir n1-new"],
  );
  addOverwriteOption(addPassphraseOption(command))
    .argument(
      "<directories...>",
      "the surviving data directories; their nodes must be stopped, and their data is not modified",
    )
    .option("--unsafe", "confirm that acknowledged writes may be lost (required)")
    .option("--out <file>", 'the backup file to write (required); "-" is standard output');
  return command.action(async (given: readonly string[], flags: RescueFlags) => {
    const { unsafe, passphraseFile } = flags;
    if (unsafe !== true) failUsage(command, whyUnsafe);
    if (flags.out === undefined) return failUsage(command, "--out is required: the backup file to write");
    let { out } = flags;
    let codeFlag = "";
    await runOffline(command, shell, `directories ${given.join(", ")}`, async (writeOut) => {
      const [{ rescueToBackup }, { StoreError }] = await Promise.all([
        import("../../../backup/rescue.ts"),
        import("@quorate/store-level"),
      ]);
      out = await checkOutput(shell, out, flags);
      const line = createCountLine(shell, "rescued");
      const passphrase = await readNewPassphrase(passphraseFile);
      const rescueOptions = { directories: given, out, passphrase, writtenBy: packageVersion(), onProgress: line.show };
      const rescued = await writeOutput(shell, out, flags, (target) => rescueToBackup(rescueOptions, target))
        .catch((error: unknown) => {
          if (!(error instanceof StoreError)) throw error;
          const [what = "", where = ""] = error.message.split("\n");
          throw new InvalidInput(`${what} ${where}`, hintForStoreError(error.code));
        })
        .finally(() => line.finish());
      const sink = out === "-" ? shell.stderr : shell.stdout;
      if (writeOut === undefined || writeOut === "simple") sink.write(formatStores(rescued));
      for (const line of rescued.healed) shell.stderr.write(`warning: ${line}\n`);
      const isEncrypted = passphrase !== undefined;
      const { metadata, totals, fileBytes, survey } = rescued;
      if (totals.deployments !== undefined) codeFlag = " --allow-deploy";
      const directories = survey.members.map(({ member, store }) => {
        const { directory, writtenAt, healed = [] } = store;
        return {
          member: member.node,
          directory,
          writtenAt: writtenAt.toISOString(),
          ...(healed.length > 0 && { healed }),
        };
      });
      const leftOut = survey.strangers.map(({ directory }) => directory);
      writeBackupSummary(sink, writeOut, out, { metadata, totals, isEncrypted, fileBytes }, { directories, leftOut });
    });
    if (shell.exitCode === ExitCode.ok && out !== "-") {
      shell.stderr.write(
        `next: quorate start --form --restore ${shellQuote(out)}${codeFlag}, with an empty --data-dir\n`,
      );
    }
  });
}

function hintForStoreError(code: string): string {
  if (code === "LOCKED") return "stop the node that uses this directory first";
  if (code === "CORRUPT") return "this directory is unreadable; omit it if you have others";
  return "pass the --data-dir directories of cluster members, or DIR/node for those of quorate-etcd";
}

function formatStores({ survey, isWhole }: RescueResult): string {
  const { members, strangers, configuration } = survey;
  const all = configuration.kind === "stable" ? configuration.members : configuration.old;
  const quorum = all.some(({ role }) => role !== undefined) ? "a majority of the voters" : "a majority";
  const lines = [
    ...members.map(({ member, store }) => {
      const role = member.role === undefined ? "" : ` (${member.role})`;
      return `${member.node}${role}: ${store.directory}, last written ${store.writtenAt.toISOString()}`;
    }),
    ...strangers.map(({ directory }) => `left out: ${directory}, which does not belong to a current member`),
    ...(isWhole ? [`these directories are ${quorum}, so no acknowledged write is missing`] : []),
  ];
  return lines.map((line) => `${line}\n`).join("");
}
