import type { Client, ConnectOptions, TlsOptions } from "@quorate/client";
import { formatDurationMs } from "@quorate/services/values";
import { Command, Help, InvalidArgumentError, Option } from "commander";
import { parseDurationArgument, parseEndpointsArgument, type WriteOut, parseWriteOutArgument } from "./arguments.ts";
import { InvalidInput, reportFailure } from "./failure.ts";
import type { Shell } from "./shell.ts";
import { readTlsOptions, tlsOptions } from "./tls-flags.ts";
import { peerServerName } from "../net/tls/names.ts";
import { resolveToken, tokenOptions } from "./token.ts";

/** Whether a command writes, and its default timeout. */
export interface CommandKind {
  readonly effect: "read" | "write";
  readonly timeoutMs: number;
  /** A shorter default for finding a node that accepts the request. An explicit timeout replaces both. */
  readonly connectTimeoutMs?: number;
  /** The command reads the keys of quorate-etcd for itself. */
  readonly allowEtcdKeys?: true;
  /** The command that shows the state of the affected machine, for hints. */
  readonly stateCommand?: string;
}

/** Read-only commands. */
export const READ: CommandKind = { effect: "read", timeoutMs: 5_000 };
/** Commands that write one key or instance. */
export const WRITE: CommandKind = { effect: "write", timeoutMs: 5_000 };
/** Membership changes copy data and need a long timeout, but an unreachable cluster should still fail quickly. */
export const CHANGE: CommandKind = { effect: "write", timeoutMs: 60_000, connectTimeoutMs: 5_000 };

/** The options of every client command. A flag overrides the environment, which overrides the default. */
export interface CommonOptions {
  readonly endpoints: string[];
  /** Whether the URLs that the members advertise are used in addition to the endpoints. */
  readonly discovery: boolean;
  /** The only cluster that may serve the command; by default, that of most endpoints. */
  readonly clusterId: string | undefined;
  readonly timeoutMs: number;
  /** Undefined if no TLS option is set. */
  readonly tls: TlsOptions | undefined;
  /** Undefined if --write-out is not set. */
  readonly writeOut: WriteOut | undefined;
}

/** The context of a running command: its options and a connected client. */
export interface Session extends CommonOptions {
  readonly client: Client;
  /** The authentication token, if any. */
  readonly token: string | undefined;
  readonly shell: Shell;
}

/** The longest timeout that the client accepts for a request. Only the wait for a lock can be longer. */
export const REQUEST_MS_MAX: number = 24 * 60 * 60 * 1000;

const DEFAULT_ENDPOINT = "http://127.0.0.1:4270";
/** The default endpoint if a TLS option is set. */
const DEFAULT_TLS_ENDPOINT = "https://127.0.0.1:4270";

/** Creates a command with the common options, and with examples at the end of its help. */
export function defineCommand(name: string, description: string, examples: readonly string[]): Command {
  const command = new Command(name).description(description);
  command.enablePositionalOptions().configureHelp({ formatHelp });
  command.option(
    "--endpoints <urls>",
    `comma-separated node URLs (env QUORATE_ENDPOINTS, default ${DEFAULT_ENDPOINT})`,
    parseEndpointsArgument,
  );
  command.option(
    "--no-discovery",
    "connect only to --endpoints and not to other members, for example behind a proxy (env QUORATE_DISCOVERY=false)",
  );
  command.option(
    "--cluster-id <id>",
    "use only nodes of this cluster, as `member list -w json` shows it (env QUORATE_CLUSTER_ID; default: the cluster of most endpoints)",
    parseClusterIdArgument,
  );
  command.option(
    "--timeout <duration>",
    "request timeout, such as 500ms or 1m (env QUORATE_TIMEOUT; default 5s, but 30s for export and import, 60s for membership changes and backup save, and none for lock, elect and wait)",
    parseDurationArgument,
  );
  command.option(
    "-w, --write-out <format>",
    "output format: simple, json or table (default simple; some lists default to table on a terminal)",
    parseWriteOutArgument,
  );
  command.option("--allow-etcd-keys", "read and change the keys under etcd/, where quorate-etcd keeps its data");
  for (const option of tlsOptions()) command.addOption(option);
  command.option("--as-node", "authenticate as a node; --cert must be a node's certificate");
  for (const option of tokenOptions()) command.addOption(option);
  const lines = examples.map((example) => `  $ quorate ${example}`);
  return command.addHelpText("after", `\nExamples:\n${lines.join("\n")}`);
}

/** Only the help of the program lists the common options. Completion and suggestions still see them everywhere. */
function formatHelp(command: Command, help: Help): string {
  const { parent } = command;
  if (parent === null) return Help.prototype.formatHelp.call(help, command, help);
  let program = parent;
  while (program.parent !== null) program = program.parent;
  const common = new Set(help.visibleOptions(program).map(({ flags }) => flags));
  const own = help.visibleOptions(command).filter(({ flags }) => !common.has(flags));
  const text = Help.prototype.formatHelp.call(help, command, Object.assign(help, { visibleOptions: () => own }));
  return `${text}\nSee \`quorate --help\` for the global flags, such as --endpoints and -w.\n`;
}

/** Resolves the common options. A flag after the command name overrides the same flag before it. */
export function resolveCommonOptions(command: Command, shell: Shell, kind: CommandKind): CommonOptions {
  const tls = resolveTlsOptions(command, shell);
  return {
    endpoints: findOptionValue<string[]>(command, "endpoints") ??
      parseVariable(command, shell, "QUORATE_ENDPOINTS", parseEndpointsArgument) ?? [
        tls === undefined ? DEFAULT_ENDPOINT : DEFAULT_TLS_ENDPOINT,
      ],
    discovery:
      !hasNoDiscovery(command) && (parseVariable(command, shell, "QUORATE_DISCOVERY", parseBooleanArgument) ?? true),
    clusterId:
      findOptionValue<string>(command, "clusterId") ??
      parseVariable(command, shell, "QUORATE_CLUSTER_ID", parseClusterIdArgument),
    timeoutMs: explicitTimeout(command, shell) ?? kind.timeoutMs,
    tls,
    writeOut: findOptionValue<WriteOut>(command, "writeOut"),
  };
}

function explicitTimeout(command: Command, shell: Shell): number | undefined {
  const flag = findOptionValue<number>(command, "timeout");
  return flag ?? parseVariable(command, shell, "QUORATE_TIMEOUT", parseDurationArgument);
}

function resolveTlsOptions(command: Command, shell: Shell): TlsOptions | undefined {
  const tls = readTlsOptions((name) => findOptionValue<string | true>(command, name), shell.env);
  if (findOptionValue(command, "asNode") === undefined) return tls;
  if (tls?.cert === undefined) failUsage(command, "--as-node requires --cert and --key");
  return { ...tls, serverName: peerServerName };
}

/**
 * Commander gives a negated option the default `true` at every command level, so `findOptionValue` would stop at the
 * innermost command.
 */
function hasNoDiscovery(command: Command | null): boolean {
  return command !== null && (command.getOptionValue("discovery") === false || hasNoDiscovery(command.parent));
}

function parseClusterIdArgument(text: string): string {
  if (/^[\x21-\x7e]+$/.test(text)) return text;
  throw new InvalidArgumentError("It must be the clusterId that `quorate member list -w json` shows.");
}

function parseBooleanArgument(text: string): boolean {
  if (text === "true" || text === "1") return true;
  if (text === "false" || text === "0") return false;
  throw new InvalidArgumentError(`It must be true or false, got "${text}".`);
}

/** Runs a command with a client and closes the client afterwards. A failure is printed and sets the exit code. */
export async function runWithClient(
  command: Command,
  shell: Shell,
  kind: CommandKind,
  subject: string,
  action: (session: Session) => Promise<void>,
): Promise<void> {
  const options = resolveCommonOptions(command, shell, kind);
  if (options.timeoutMs > REQUEST_MS_MAX && Number.isFinite(kind.timeoutMs)) {
    failUsage(command, `--timeout must be at most 24h, got ${formatDurationMs(options.timeoutMs)}`);
  }
  const connectMs = explicitTimeout(command, shell) ?? kind.connectTimeoutMs ?? kind.timeoutMs;
  let client: Client | undefined;
  try {
    checkEncoding(shell.argv);
    const { endpoints, discovery, clusterId, tls } = options;
    const token = await resolveToken((name) => findOptionValue(command, name), shell);
    const timeoutMs = Math.min(connectMs, REQUEST_MS_MAX);
    const allowEtcdKeys = kind.allowEtcdKeys ?? findOptionValue<true>(command, "allowEtcdKeys");
    client = await connectClient(shell, { endpoints, timeoutMs, discovery, clusterId, tls, token, allowEtcdKeys });
    await action({ ...options, client, token, shell });
  } catch (error) {
    const lacksSafeRetry = !command.options.some((option) => option.name() === "idempotency-key");
    const context = { ...kind, ...options, command: commandName(command), subject, lacksSafeRetry };
    reportFailure(shell, options.writeOut, error, context);
  } finally {
    client?.close();
  }
}

/** Makes a read-only command without arguments run `action` with a client. */
export function setReadAction(command: Command, shell: Shell, action: (session: Session) => Promise<void>): Command {
  return command.action(() => runWithClient(command, shell, READ, "", action));
}

/** Creates a client, and reports unusable TLS files as invalid input. */
async function connectClient(shell: Shell, options: ConnectOptions): Promise<Client> {
  try {
    return await shell.connect(options);
  } catch (error) {
    if (!(error instanceof TypeError) || options.tls === undefined) throw error;
    throw new InvalidInput(error.message.replace(/^tls: /, ""), "check --cacert, --cert and --key");
  }
}

/**
 * Rejects a flag that was parsed as the value of --prefix. In etcdctl --prefix takes no value, so its users would
 * otherwise get an empty result.
 */
export function checkPrefix(command: Command, { argv }: Shell, prefix: string | undefined): void {
  const isFlag = command.options.some(({ long, short }) => prefix === long || prefix === short);
  // The form --prefix=VALUE is unambiguous.
  if (prefix === undefined || !isFlag || argv.includes(`--prefix=${prefix}`)) return;
  const why = `--prefix requires a value, as in \`--prefix config/\`, got the flag ${prefix}`;
  failUsage(command, `${why}; if the keys really start with ${prefix}, write --prefix=${prefix}`);
}

/** Ends the command with exit code 64 and this message. */
export function failUsage(command: Command, problem: string): never {
  return command.error(`error: ${problem}`, { code: "quorate.usage" });
}

/** Node.js decodes invalid UTF-8 in arguments as U+FFFD, which could merge two different keys (R28). */
function checkEncoding(argv: readonly string[]): void {
  const word = argv.find((one) => one.includes("\ufffd"));
  if (word === undefined) return;
  const next = "use a UTF-8 locale; to store a binary value, pipe it to `quorate put KEY -`";
  throw new InvalidInput(`arguments must be valid UTF-8, got "${word}"`, next);
}

/** The full command name, for example `member add`. */
export function commandName(command: Command): string {
  const parent = command.parent;
  return parent === null || parent.parent === null ? command.name() : `${commandName(parent)} ${command.name()}`;
}

function findOptionValue<Value>(command: Command, name: string): Value | undefined {
  for (let at: Command | null = command; at !== null; at = at.parent) {
    const value: unknown = at.getOptionValue(name);
    if (value !== undefined) return value as Value;
  }
  return undefined;
}

function parseVariable<Value>(
  command: Command,
  shell: Shell,
  name: string,
  parse: (text: string) => Value,
): Value | undefined {
  const text = shell.env[name];
  if (text === undefined || text === "") return undefined;
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    failUsage(command, `the environment variable ${name} is invalid. ${error.message}`);
  }
}

/** Adds `--json` as a shorthand for `-w json`. */
export function addJsonOption(command: Command): Command {
  return command
    .addOption(new Option("--json", "the same as -w json").implies({ writeOut: "json" }))
    .hook("preAction", () => {
      const { json, writeOut } = command.opts<{ json?: true; writeOut?: string }>();
      if (json === true && writeOut !== "json")
        failUsage(command, `--json cannot be used with --write-out ${writeOut}`);
    });
}

/** Runs a command that contacts no node. A failure is printed and sets the exit code. */
export async function runOffline(
  command: Command,
  shell: Shell,
  subject: string,
  action: (writeOut: WriteOut | undefined) => Promise<void>,
): Promise<void> {
  const { writeOut, timeoutMs } = resolveCommonOptions(command, shell, READ);
  try {
    checkEncoding(shell.argv);
    await action(writeOut);
  } catch (error) {
    const context = { ...READ, command: commandName(command), subject, endpoints: [], timeoutMs };
    reportFailure(shell, writeOut, error, context);
  }
}
