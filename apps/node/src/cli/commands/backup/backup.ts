import type { Command } from "commander";
import type { Shell } from "../../shell.ts";
import { defineCommand } from "../../command.ts";
import { inspectCommand } from "./inspect.ts";
import { saveCommand } from "./save.ts";
import { getCommand, putCommand } from "./restore-key.ts";

/** `quorate backup save|inspect|get|put`. */
export function backupCommand(shell: Shell): Command {
  const command = defineCommand("backup", "save and inspect backups, and restore single keys from them", [
    "backup save monday.backup",
    "backup inspect monday.backup",
    "backup put monday.backup config/color",
    "start --form --restore monday.backup",
  ]);
  for (const create of [saveCommand, inspectCommand, getCommand, putCommand]) command.addCommand(create(shell));
  return command;
}
