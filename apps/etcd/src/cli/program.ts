import { TlsError } from "@quorate/client/tls";
import { findMisspelledVariable, flushLog } from "@quorate/node/internal";
import { escapeLines, messageOf } from "@quorate/primitives";
import { StartRefusal } from "../member/settings.ts";
import { selectsMember } from "./etcd-configuration.ts";
import { UsageError } from "./flag-values.ts";
import { isFormerGateway } from "./former-gateway.ts";

/** Runs `quorate-etcd`, and resolves with its exit code: 2 if a retry cannot help, and 1 for any other failure. */
export async function runProgram(args: readonly string[]): Promise<number> {
  try {
    const misspelled = findMisspelledVariable(process.env);
    if (misspelled !== undefined) throw new UsageError(misspelled);
    // Each mode loads only its own code, which keeps a witness small.
    if (!selectsMember(args, process.env) || (await isFormerGateway(args, process.env)))
      return await (await import("./commands.ts")).runCommand(args);
    await (await import("./run-member.ts")).runMember(args);
    return 0;
  } catch (error) {
    // The error must be the last output.
    await flushLog();
    process.stderr.write(escapeLines(`error: ${messageOf(error)}\n`));
    return [UsageError, TlsError, StartRefusal].some((type) => error instanceof type) ? 2 : 1;
  }
}
