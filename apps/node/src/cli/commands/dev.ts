import { Command } from "commander";
import { type FlagName, flags } from "../../start/settings/flags.ts";
import { failUsage } from "../command.ts";
import { optionsByFlagName, toCommanderOption } from "./start.ts";

/** The flags of `quorate start` that `quorate dev` accepts with the same meaning. */
const serverFlags: ReadonlySet<FlagName> = new Set(["listen-url", "listen-http-url", "cors"]);

const epilogue = `
The node listens only on loopback, and does not read the environment variables or the configuration file of \`quorate start\`.
If the files cannot be loaded, the error is printed and the previous code keeps running.

Examples:
  $ quorate dev shop.ts
  $ quorate dev orders.ts articles.ts --data-dir dev-data
`;

/** `quorate dev`: runs one node in the foreground and reloads its state machines when their files change. */
export function devCommand(): Command {
  const command = new Command("dev")
    .description("run one node for development, and reload its state machines when their files change")
    .argument("<file...>", "TypeScript or JavaScript files that export state machines")
    .option("--data-dir <directory>", "keep the data in this directory (default: a temporary one, deleted on exit)");
  for (const flag of flags) if (serverFlags.has(flag.name)) command.addOption(toCommanderOption(flag));
  command.option("--log-level <level>", "log level, as for `quorate start` (default: warn)");
  return command.addHelpText("after", epilogue).action(async (files: string[], parsed: Record<string, unknown>) => {
    // Otherwise each copy of grpc-js would write its own lines to stderr.
    process.env["GRPC_NODE_VERBOSITY"] = "NONE";
    // Imported lazily, so that client commands do not load the server.
    const { runDevNode, UsageError } = await import("../run-dev.ts");
    try {
      await runDevNode(files, optionsByFlagName(command, parsed));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      failUsage(command, error.message);
    }
  });
}
