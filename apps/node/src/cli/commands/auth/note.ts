import { ExitCode } from "../../../base/exit-code.ts";
import type { Shell } from "../../shell.ts";

/** Runs what leaves a change of the users in a node's directory, for whoever has no token that is good for it. */
export async function leaving(shell: Shell, directory: string, leave: () => Promise<void>): Promise<void> {
  try {
    await leave();
  } catch (error) {
    const why = (error as Error).message;
    shell.stderr.write(`quorate: nothing is left in ${directory}, which has to be a node's --data-dir: ${why}\n`);
    shell.exitCode = ExitCode.invalidInput;
    return;
  }
  shell.stderr.write("the node does it when it is started next, within a day, and reaches a majority of the members\n");
}
