import { ExitCode } from "../../../base/exit-code.ts";
import type { Shell } from "../../shell.ts";

/**
 * Runs `writeRequest`, which writes a pending authentication change to a data directory. This is the recovery path for
 * an operator without a valid token.
 */
export async function saveRecoveryRequest(
  shell: Shell,
  directory: string,
  writeRequest: () => Promise<void>,
): Promise<void> {
  try {
    await writeRequest();
  } catch (error) {
    const why = (error as Error).message;
    shell.stderr.write(
      `quorate: cannot write the request to ${directory}, which must be a node's --data-dir: ${why}\n`,
    );
    shell.exitCode = ExitCode.invalidInput;
    return;
  }
  shell.stderr.write(
    "request saved; restart the node within 24 hours, and it will apply the change once it reaches a quorum\n",
  );
}
