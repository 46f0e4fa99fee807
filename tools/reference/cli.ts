import { startCommand } from "../../apps/node/src/cli/commands/start.ts";
import { buildProgram } from "../../apps/node/src/cli/program.ts";
import { type ProcessContext, createShell } from "../../apps/node/src/cli/shell.ts";
import { environmentName, flags } from "../../apps/node/src/start/settings/flags.ts";
import { code, renderPage, escapeMarkdown, renderTable } from "./markdown.ts";

type Command = ReturnType<typeof startCommand>;

function nameOf(command: Command): string {
  return command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;
}

function descendantsOf(command: Command): readonly Command[] {
  return command.commands.flatMap((child) => [child, ...descendantsOf(child)]);
}

function formatSentence(text: string): string {
  return escapeMarkdown(`${text.charAt(0).toUpperCase()}${text.slice(1)}`);
}

function flagRows(command: Command): readonly (readonly [flag: string, description: string])[] {
  const help = command.createHelp();
  return help
    .visibleOptions(command)
    .map((option) => [code(option.flags), escapeMarkdown(help.optionDescription(option))]);
}

/** The notes and examples that `--help` prints after the flags. */
function epilogueOf(command: Command): string {
  let text = "";
  command.configureOutput({ writeOut: (part) => (text += part), getOutHelpWidth: () => 120 }).outputHelp();
  const epilogue = text.replace(command.helpInformation(), "").replace(/^\n+/, "").trimEnd();
  return epilogue === "" ? "" : `\`\`\`text\n${epilogue}\n\`\`\``;
}

function commandSection(command: Command, globalFlags: ReadonlySet<string>): readonly string[] {
  const help = command.createHelp();
  const heading = `${command.parent?.parent === null ? "##" : "###"} ${nameOf(command)}`;
  if (command.name() === "start") return [heading, "Runs a node. See [Server flags](server-flags.md)."];
  const parameters = [
    ...help
      .visibleArguments(command)
      .map((argument) => [code(argument.name()), escapeMarkdown(help.argumentDescription(argument))]),
    ...flagRows(command).filter((row) => !globalFlags.has(row.join())),
  ];
  return [
    heading,
    formatSentence(command.description()),
    `Usage: ${code(help.commandUsage(command))}`,
    renderTable(["Argument or flag", "Description"], parameters),
    epilogueOf(command),
  ];
}

// No subcommand runs, so the program writes nothing and needs no client.
const surroundings = { argv: [], env: {}, stdout: {}, stderr: {} } as unknown as ProcessContext;
const program = await buildProgram(createShell(surroundings), surroundings, startCommand());

/** The reference of all subcommands, with the same text as `--help`. */
export function renderCliPage(): string {
  const globalFlags = flagRows(program);
  const listed = new Set(globalFlags.map((row) => row.join()));
  const link = (command: Command): string => `[${code(command.name())}](#quorate-${command.name()})`;
  return renderPage([
    "# Command-line reference",
    renderTable(
      ["Subcommand", "Description"],
      program.commands.map((command) => [link(command), formatSentence(command.summary() || command.description())]),
    ),
    "## Global flags",
    "These flags go before or after the subcommand. They do not apply to `start` and `dev`. Put a value that begins with a dash after `--`.",
    renderTable(["Flag", "Description"], globalFlags),
    "An error is three lines on stderr (problem, subject, next step), or one object with `-w json`. See [exit codes](errors.md#exit-codes).",
    ...descendantsOf(program).flatMap((command) => commandSection(command, listed)),
  ]);
}

/** The reference of the flags of `quorate start`. */
export function renderServerFlagsPage(): string {
  const start = startCommand();
  const variables = new Map(flags.map(({ name }) => [`--${name}`, code(environmentName(name))]));
  const rows = start.options.map((option) => [
    code(option.flags),
    variables.get(option.long ?? "") ?? "",
    escapeMarkdown(option.description),
  ]);
  return renderPage([
    "# Server flags",
    "The flags of `quorate start`.",
    renderTable(["Flag", "Environment variable", "Description"], rows),
    epilogueOf(start),
  ]);
}
