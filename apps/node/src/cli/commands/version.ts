import type { Command } from "commander";
import { packageVersion } from "../../base/version.ts";
import { writeRows } from "../output.ts";
import type { Shell } from "../shell.ts";
import { resolveCommonOptions, READ, defineCommand } from "../command.ts";

/** `quorate version`: prints the version of this program without contacting a node. */
export function versionCommand(shell: Shell): Command {
  const command = defineCommand("version", "print the version of this program", ["version", "version -w json"]);
  return command.action(() => {
    const version = packageVersion();
    const { writeOut } = resolveCommonOptions(command, shell, READ);
    if (writeOut === undefined || writeOut === "simple") return void shell.stdout.write(`quorate ${version}\n`);
    const rows = { columns: ["VERSION", "NODE"], rows: [[version, process.versions.node]] };
    return writeRows(shell.stdout, writeOut, rows, { version, node: process.versions.node });
  });
}
