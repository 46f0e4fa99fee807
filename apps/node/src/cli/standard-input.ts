import type { Command } from "commander";
import { failUsage } from "./command.ts";
import type { Shell } from "./shell.ts";

/** The arguments after `--`, none of which is a flag or a value that stands for standard input. */
export function wordsAfterSeparator(command: Command, { argv }: Shell): readonly string[] {
  const takesValue = (word = ""): boolean =>
    command.options.some(({ required, long, short }) => required && (word === long || word === short));
  const separator = argv.findIndex((word, index) => word === "--" && !takesValue(argv[index - 1]));
  return separator < 0 ? [] : argv.slice(separator + 1);
}

/** Whether a value, which is the command's last operand, stands for standard input. */
export function meansStandardInput(command: Command, shell: Shell, value: string): boolean {
  return value === "-" && wordsAfterSeparator(command, shell).length === 0;
}

/** Fails if the token is read from standard input, which would then seem empty to the command. */
export function reserveStandardInput(command: Command, { env }: Shell, what: string): void {
  const { token = env["QUORATE_TOKEN"], tokenFile } = { ...command.optsWithGlobals(), ...command.opts() };
  if ((tokenFile ?? (token ? undefined : env["QUORATE_TOKEN_FILE"])) !== "-") return;
  failUsage(command, `the token and ${what} cannot both come from standard input`);
}
