import type { Command } from "commander";
import { usageError } from "./command.ts";

/**
 * Rejects flags that would otherwise have no effect: an empty value (typically an unset shell variable), a second value
 * for a flag that takes one, and a flag that the command does not read.
 */
export function checkFlags(program: Command, start: Command): void {
  // A wrapper script sets these and lets its caller override them, so the last value wins.
  const overridable = new Set(program.options.map((option) => option.name()));
  // `start` validates its values itself, together with those of the environment and the configuration file, and `doctor`
  // must accept the same command line.
  const others = withSubcommands(program).filter((command) => command !== start && command.name() !== "doctor");
  for (const command of others) checkValues(command, overridable);
  program.hook("preSubcommand", (_, command) => {
    const misplaced = program.options.find((option) => program.getOptionValueSource(option.attributeName()) === "cli");
    const name = command.name();
    if ((command === start || name === "dev") && misplaced !== undefined) {
      usageError(
        command,
        `${misplaced.long} has no effect before the word "${name}"; server flags go after it: quorate ${name} [flags]`,
      );
    }
  });
  program.hook("preAction", (_, command) => {
    const writeOut: unknown = command.getOptionValue("writeOut") ?? command.optsWithGlobals()["writeOut"] ?? "simple";
    if (command.getOptionValue("printValueOnly") === true && writeOut !== "simple") {
      usageError(command, `--print-value-only cannot be used with --write-out ${String(writeOut)}`);
    }
  });
}

function withSubcommands(command: Command): readonly Command[] {
  return [command, ...command.commands.flatMap(withSubcommands)];
}

function checkValues(command: Command, overridable: ReadonlySet<string>): void {
  for (const option of command.options.filter(({ required }) => required)) {
    const name = option.name();
    let first: string | undefined;
    command.on(`option:${name}`, (value: string) => {
      // Every key starts with the empty prefix.
      if (value === "" && !name.endsWith("prefix")) usageError(command, `--${name} must not be empty`);
      first ??= value;
      const isList = Array.isArray(command.getOptionValue(option.attributeName()));
      if (value !== first && !isList && !overridable.has(name))
        usageError(command, `--${name} must be given only once`);
    });
  }
}
