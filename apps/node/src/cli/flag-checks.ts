import type { Command } from "commander";
import { failUsage } from "./command.ts";
import type { Sink } from "./shell.ts";

/**
 * Reports flags that would have no effect: an empty value (typically an unset shell variable), a second value for a flag
 * that takes one, and a flag that the command does not read (R28).
 */
export function checkFlags(program: Command, start: Command, stderr: Sink): void {
  const warn = (message: string): void => void stderr.write(`warning: ${message}\n`);
  // A wrapper script may set the global options and let its caller override them, so their last value wins.
  const overridable = new Set(program.options.map((option) => option.name()));
  // `start` validates its values itself, together with those of the environment and the configuration file, and `doctor`
  // must accept the same command line.
  const others = flattenCommands(program).filter((command) => command !== start && command.name() !== "doctor");
  for (const command of others) checkValues(command, overridable);
  program.hook("preSubcommand", (_, command) => {
    const misplaced = program.options.find((option) => program.getOptionValueSource(option.attributeName()) === "cli");
    const name = command.name();
    if (misplaced === undefined || (command !== start && name !== "dev")) return;
    const problem = `${misplaced.long} has no effect before the word "${name}"; server flags go after it: quorate ${name} [flags]`;
    failUsage(command, problem);
  });
  program.hook("preAction", (_, command) => {
    const writeOut: unknown = command.getOptionValue("writeOut") ?? command.optsWithGlobals()["writeOut"] ?? "simple";
    if (command.getOptionValue("printValueOnly") === true && writeOut !== "simple") {
      warn(`--print-value-only has no effect with --write-out ${String(writeOut)}`);
    }
  });
}

function flattenCommands(command: Command): readonly Command[] {
  return [command, ...command.commands.flatMap(flattenCommands)];
}

function checkValues(command: Command, overridable: ReadonlySet<string>): void {
  for (const option of command.options.filter(({ required }) => required)) {
    const name = option.name();
    const values = new Set<string>();
    command.on(`option:${name}`, (value: string) => {
      // An empty prefix is valid and matches every key. Any other empty value is a mistake.
      if (value === "" && !name.endsWith("prefix")) failUsage(command, `--${name} must not be empty`);
      const isList = Array.isArray(command.getOptionValue(option.attributeName()));
      if (isList || overridable.has(name) || values.has(value) || values.add(value).size !== 2) return;
      failUsage(command, `--${name} must be given only once`);
    });
  }
}
