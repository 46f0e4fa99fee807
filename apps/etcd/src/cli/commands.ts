import { createRequire } from "node:module";
import { Command, CommanderError } from "commander";
import { etcdVersion } from "../gateway/api.ts";
import { copyBackCommand } from "./copy-back.ts";
import { foreignFlags } from "./etcd-flags.ts";
import { UsageError } from "./flag-values.ts";
import { memberOptions } from "./member-flags.ts";
import { migrateCommand } from "./migrate.ts";
import { addServeFlags } from "./serve-flags.ts";
import { serve } from "./serve.ts";
import { snapshotCommand } from "./snapshot.ts";

/** Defines `quorate-etcd` and its subcommands, for parsing `args`. */
export function buildProgram(args: readonly string[]): Command {
  const { version } = createRequire(import.meta.url)("../../package.json") as { readonly version: string };
  const program = new Command("quorate-etcd");
  // These are listed for --help. A member's command line has its own parser.
  for (const option of memberOptions()) {
    program.addOption(option).on(`option:${option.name()}`, () => {
      if (!args.includes("--help")) throw new UsageError(`${option.long} requires --data-dir`);
    });
  }
  return addServeFlags(program)
    .description("Serve the etcd v3 API: as a member with --data-dir, or as a gateway to the nodes at --endpoints.")
    .version(`quorate-etcd ${version} (etcd API ${etcdVersion})`)
    .enablePositionalOptions()
    .hook("preSubcommand", (_, command) => {
      // They would be read as flags of the server, and the subcommand would use the default cluster.
      if (args[0] !== command.name()) throw new UsageError(`flags must follow the command ${command.name()}`);
    })
    .addCommand(migrateCommand())
    .addCommand(snapshotCommand())
    .addCommand(copyBackCommand())
    .action(serve);
}

/** Runs a standalone gateway or a subcommand. Resolves with the exit code, unless it fails after parsing. */
export async function runCommand(args: readonly string[]): Promise<number> {
  try {
    await overrideExits(buildProgram(args)).parseAsync(args, { from: "user" });
    return 0;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    const [, flag = ""] = /unknown option '--(?:experimental-)?([\w-]+)/.exec(error.message) ?? [];
    if (foreignFlags.has(flag)) process.stderr.write("only a member reads this flag of etcd; add --data-dir\n");
    return error.exitCode === 0 ? 0 : 2;
  }
}

function overrideExits(command: Command): Command {
  for (const child of command.commands) overrideExits(child);
  return command.exitOverride();
}
