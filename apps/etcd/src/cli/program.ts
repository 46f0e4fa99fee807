import { createRequire } from "node:module";
import { TlsError } from "@quorate/client/tls";
import { messageOf } from "@quorate/primitives";
import { Command, CommanderError } from "commander";
import { etcdVersion } from "../gateway/api.ts";
import { UsageError } from "./flag-values.ts";
import { migrateCommand } from "./migrate.ts";
import { addServeFlags } from "./serve-flags.ts";
import { serve } from "./serve.ts";

const etcdOnlyFlag = /unknown option '--(data-dir|wal-dir|listen-peer|initial-|heartbeat-|election-|snapshot-)/;
const etcdOnlyAdvice =
  "a gateway has no data directory, peer URLs or initial cluster; remove etcd's storage and Raft flags, and list the quorate nodes in --endpoints\n";

/** Defines `quorate-etcd` and its subcommands, for parsing `args`. */
export function buildProgram(args: readonly string[]): Command {
  const { version } = createRequire(import.meta.url)("../../package.json") as { readonly version: string };
  return addServeFlags(new Command("quorate-etcd"))
    .description("Serve the etcd v3 API from a quorate cluster.")
    .version(`quorate-etcd ${version} (etcd API ${etcdVersion})`)
    .enablePositionalOptions()
    .hook("preSubcommand", (_, command) => {
      // They would be read as flags of the server, and the subcommand would use the default cluster.
      if (args[0] !== command.name()) throw new UsageError(`flags must follow the command ${command.name()}`);
    })
    .addCommand(migrateCommand())
    .action(serve);
}

/** Runs `quorate-etcd`, and resolves with its exit code: 2 for invalid arguments, and 1 for any other failure. */
export async function runProgram(args: readonly string[]): Promise<number> {
  const program = buildProgram(args);
  for (const command of [program, ...program.commands]) command.exitOverride();
  try {
    await program.parseAsync(args, { from: "user" });
    return 0;
  } catch (error) {
    if (error instanceof CommanderError && etcdOnlyFlag.test(error.message)) process.stderr.write(etcdOnlyAdvice);
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
    process.stderr.write(`error: ${messageOf(error)}\n`);
    return error instanceof UsageError || error instanceof TlsError ? 2 : 1;
  }
}
