import { Command, Option } from "commander";
import { environmentName, flags, type Flag } from "../../start/settings/flags.ts";
import type { CommandLine } from "../../start/settings/sources.ts";
import { failUsage } from "../command.ts";
import { collectRepeated } from "../arguments.ts";

const epilogue = `
Every flag can also be set as an environment variable (--data-dir is ${environmentName("data-dir")}) or as a key of the JSON
object in --config-file ({"data-dir": "…", "machines": ["a.ts"]}). Flags override the environment, which overrides the file.
Relative paths in the file are resolved against its directory.
Durations have the form 250ms, 10s or 1m, and sizes 64KiB or 1MiB. When the node is ready, it prints one line of JSON on stdout:
{"ready":true,"name":…,"grpcUrl":…,"httpUrl":…,"clusterId":…,"storeId":…}. Logs go to stderr.

Examples:
  $ quorate start --form
  $ quorate start --name n2 --listen-url http://127.0.0.1:4271 --listen-http-url http://127.0.0.1:4281 \\
      --join http://127.0.0.1:4270
`;

/** `quorate start`: runs a node in the foreground until it is stopped. Usage errors are thrown as CommanderErrors. */
export function startCommand(): Command {
  const command = new Command("start").description("run a node").allowExcessArguments(false);
  for (const flag of flags) command.addOption(toCommanderOption(flag));
  command.option("--config-file <file>", `read flags from this JSON file (env ${environmentName("config-file")})`);
  command.option(
    "--list-failpoints",
    "for testing: list the fault injection points that QUORATE_FAILPOINT accepts, and exit",
  );
  command.addHelpText("after", epilogue);
  return command.action((parsed: Record<string, unknown>) => runStart(command, optionsByFlagName(command, parsed)));
}

async function runStart(command: Command, commandLine: CommandLine): Promise<void> {
  // Otherwise each copy of grpc-js would write unstructured lines into the log on stderr.
  process.env["GRPC_NODE_VERBOSITY"] = "NONE";
  // Imported lazily, so that client commands do not load the server.
  const { start, UsageError } = await import("../run-node.ts");
  try {
    await start(commandLine, process.env);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    failUsage(command, error.message);
  }
}

/** Converts a server flag to a commander option. */
export function toCommanderOption({ name, value, description }: Flag): Option {
  const option = new Option(value === undefined ? `--${name}` : `--${name} ${value}`, description);
  return name === "machines" ? option.argParser(collectRepeated) : option;
}

/** Returns the parsed options, keyed by flag name. */
export function optionsByFlagName(command: Command, parsed: Record<string, unknown>): CommandLine {
  return Object.fromEntries(command.options.map((option) => [option.name(), parsed[option.attributeName()]]));
}
