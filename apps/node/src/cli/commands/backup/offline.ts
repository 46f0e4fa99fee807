import type { Command } from "commander";
import type { WriteOut } from "../../arguments.ts";
import { explain, writeFailure } from "../../failure.ts";
import type { Shell } from "../../shell.ts";
import { READ, checkEncoding, common, commandName } from "../../command.ts";

/** Runs a command that contacts no node. A failure is printed and sets the exit code. */
export async function offline(
  command: Command,
  shell: Shell,
  subject: string,
  act: (writeOut: WriteOut | undefined) => Promise<void>,
): Promise<void> {
  const { writeOut, timeoutMs } = common(command, shell, READ);
  try {
    checkEncoding(shell.argv);
    await act(writeOut);
  } catch (error) {
    const name = commandName(command);
    const failure = explain(error, { command: name, subject, effect: "read", endpoints: [], timeoutMs });
    writeFailure(shell.stderr, writeOut, name, failure);
    shell.exitCode = failure.exitCode;
  }
}
