import { type Command, Option } from "commander";
import { failUsage } from "./command.ts";

/** Adds `--json` as a shorthand for `-w json`. */
export function addJsonOption(command: Command): Command {
  return command
    .addOption(new Option("--json", "the same as -w json").implies({ writeOut: "json" }))
    .hook("preAction", () => {
      const { json, writeOut } = command.opts<{ json?: true; writeOut?: string }>();
      if (json === true && writeOut !== "json")
        failUsage(command, `--json cannot be used with --write-out ${writeOut}`);
    });
}
