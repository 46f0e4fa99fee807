import { startCommand } from "../../apps/node/src/cli/commands/start.ts";
import { buildProgram } from "../../apps/node/src/cli/program.ts";
import { type ProcessContext, createShell } from "../../apps/node/src/cli/shell.ts";
import { flags } from "../../apps/node/src/start/settings/flags.ts";
import { code, renderPage, escapeMarkdown, renderTable } from "./markdown.ts";

type Command = ReturnType<typeof startCommand>;
type Parameter = readonly [name: string, description: string];

/** A flag that this many subcommands describe in the same words is documented once. */
const sharedFlagUsesMin = 4;

const commandsByTopic: Readonly<Record<string, readonly string[]>> = {
  "Running a node": ["start", "dev"],
  Keys: ["get", "put", "del", "cas", "watch", "txn"],
  "Locks and leases": ["lock", "elect", "lease"],
  "State machines": ["execute", "state", "wait", "history", "instances", "failures", "machines"],
  "Membership and upgrades": ["member", "reconfig", "autopilot", "upgrade"],
  Diagnosis: ["doctor", "endpoint", "explain"],
  "Backup and migration": ["backup", "rescue", "export", "import"],
  Security: ["cert", "auth", "user", "role", "token", "whoami"],
  Other: ["completion", "version"],
};

function nameOf(command: Command): string {
  return command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;
}

function descendantsOf(command: Command): readonly Command[] {
  return command.commands.flatMap((child) => [child, ...descendantsOf(child)]);
}

function formatSentence(text: string): string {
  return escapeMarkdown(`${text.charAt(0).toUpperCase()}${text.slice(1)}`);
}

function renderParameters(parameters: readonly Parameter[]): string {
  return parameters.map(([name, description]) => `- ${name}: ${description}`).join("\n");
}

function flagRows(command: Command): readonly Parameter[] {
  const help = command.createHelp();
  return help
    .visibleOptions(command)
    .map((option) => [code(option.flags), escapeMarkdown(help.optionDescription(option))]);
}

/** The notes that `--help` prints after the flags, without its examples. */
function notesOf(command: Command): string {
  let text = "";
  command.configureOutput({ writeOut: (part) => (text += part), getOutHelpWidth: () => 120 }).outputHelp();
  const epilogue = text.replace(command.helpInformation(), "");
  const notes = epilogue
    .replace(/^Examples:\n( .*\n?)*/m, "")
    .replace(/^\n+/, "")
    .trimEnd();
  return notes === "" ? "" : `\`\`\`text\n${notes}\n\`\`\``;
}

function isIn(parameters: readonly Parameter[], [name, description]: Parameter): boolean {
  return parameters.some((other) => other[0] === name && other[1] === description);
}

function findSharedFlags(commands: readonly Command[]): readonly Parameter[] {
  const uses = Map.groupBy(commands.flatMap(flagRows), (flag) => flag.join());
  return [...uses.values()].flatMap((same) => (same.length >= sharedFlagUsesMin ? same.slice(0, 1) : []));
}

function commandSection(command: Command): readonly string[] {
  const help = command.createHelp();
  const heading = `${command.parent?.parent === null ? "##" : "###"} ${nameOf(command)}`;
  if (command.name() === "start") return [heading, "Runs a node. See [Server flags](server-flags.md)."];
  const positionals = help
    .visibleArguments(command)
    .map((argument): Parameter => [code(argument.name()), escapeMarkdown(help.argumentDescription(argument))]);
  const usageRepeatsHeading = command.registeredArguments.length === 0 && command.aliases().length === 0;
  const accepted = flagRows(command);
  const takesServerFlags = flags.every(({ name }) => command.options.some(({ long }) => long === `--${name}`));
  const describedElsewhere = [...globalFlags, ...sharedFlags, ...(takesServerFlags ? flagRows(startCommand()) : [])];
  const shared = accepted.filter((flag) => isIn(sharedFlags, flag)).map(([name]) => name);
  return [
    heading,
    formatSentence(command.description()),
    usageRepeatsHeading ? "" : `Usage: ${code(help.commandUsage(command))}`,
    renderParameters([...positionals, ...accepted.filter((flag) => !isIn(describedElsewhere, flag))]),
    shared.length === 0 ? "" : `[Shared flags](#shared-flags): ${shared.join(", ")}`,
    takesServerFlags ? "It also takes the [server flags](server-flags.md) that configure a node." : "",
    notesOf(command),
  ];
}

function renderIndex(): string {
  const listed = new Set(Object.values(commandsByTopic).flat());
  const missing = program.commands.find((command) => !listed.has(command.name()));
  if (missing !== undefined) throw new Error(`add the subcommand ${missing.name()} to commandsByTopic`);
  const rows = Object.entries(commandsByTopic).map(([topic, names]) => [
    topic,
    names.map((name) => `[${code(name)}](#quorate-${name})`).join(", "),
  ]);
  return renderTable(["Topic", "Subcommands"], rows);
}

// No subcommand runs, so the program writes nothing and needs no client.
const surroundings = { argv: [], env: {}, stdout: {}, stderr: {} } as unknown as ProcessContext;
const program = await buildProgram(createShell(surroundings), surroundings, startCommand());
const globalFlags = flagRows(program);
const sharedFlags = findSharedFlags(descendantsOf(program)).filter((flag) => !isIn(globalFlags, flag));

/** The reference of all subcommands, with the same text as `--help`, which alone has the examples. */
export function renderCliPage(): string {
  return renderPage([
    "# Command-line reference",
    "`quorate SUBCOMMAND --help` prints the same text, with examples. `quorate --version` prints the version.",
    renderIndex(),
    "## Global flags",
    "These flags go before or after the subcommand. They do not apply to `start` and `dev`. Put a value that begins with a dash after `--`.",
    // `--version` is accepted only without a subcommand.
    renderParameters(globalFlags.filter(([name]) => name !== code("--version"))),
    "Errors go to standard error, as text or, with `-w json`, as one object. See [exit codes](errors.md#exit-codes).",
    "Control characters in the output are escaped as in JSON, so that stored text cannot control a terminal. If the output is redirected, the `simple` format prints keys and values exactly.",
    "## Shared flags",
    "Each subcommand lists those that it takes.",
    renderParameters(sharedFlags),
    ...descendantsOf(program).flatMap(commandSection),
  ]);
}

/** The reference of the flags of `quorate start`. */
export function renderServerFlagsPage(): string {
  const start = startCommand();
  const rows = start.options.map((option) => [code(option.flags), escapeMarkdown(option.description)]);
  return renderPage([
    "# Server flags",
    "The flags of `quorate start`. As an environment variable, `--listen-url` is `QUORATE_LISTEN_URL`.",
    renderTable(["Flag", "Description"], rows),
    notesOf(start),
    "In a path, a leading `~` is the home directory.",
    "## Text files",
    "Configuration files, certificates, tokens, passwords, passphrases, transactions and imports must be UTF-8, with or without a byte order mark.",
    "Each may be a pipe, such as `<(command)`. A process reads a pipe only once, so it does not reload certificates from one.",
  ]);
}
