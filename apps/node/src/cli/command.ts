import type { Client, ConnectOptions, TlsOptions } from "@quorate/client";
import { Command, InvalidArgumentError, Option } from "commander";
import { durationArgument, endpointsArgument, type WriteOut, writeOutArgument } from "./arguments.ts";
import { explain, InvalidInput, writeFailure } from "./failure.ts";
import type { Shell } from "./shell.ts";
import { tlsOf, tlsOptions } from "./tls-flags.ts";
import { peerServerName } from "../net/tls/names.ts";
import { tokenFor, tokenOptions } from "./token.ts";

/** What a verb does: whether it changes something, and its patience where `--timeout` does not say. */
export interface VerbKind {
  readonly effect: "read" | "write";
  readonly timeoutMs: number;
  /** The longest it may take to find a node that begins it. */
  readonly findMsMax: number;
  /** The verb that shows the state of the machine it acts on. */
  readonly look?: string;
}

/** Verbs that only look. */
export const READ: VerbKind = { effect: "read", timeoutMs: 5_000, findMsMax: Number.POSITIVE_INFINITY };
/** Verbs that change one register. */
export const WRITE: VerbKind = { effect: "write", timeoutMs: 5_000, findMsMax: Number.POSITIVE_INFINITY };
/** Changes of the members copy data, so they take longer; a cluster that is not there should show at once all the same. */
export const CHANGE: VerbKind = { effect: "write", timeoutMs: 60_000, findMsMax: 5_000 };

/** The options every verb has, resolved: flag, else environment, else default. */
export interface Common {
  readonly endpoints: string[];
  /** Whether the URLs that the members advertise are used in addition to the endpoints. */
  readonly discovery: boolean;
  readonly timeoutMs: number;
  /** Undefined where nothing is said of TLS. */
  readonly tls: TlsOptions | undefined;
  /** Undefined where the user has no wish. */
  readonly writeOut: WriteOut | undefined;
}

/** A verb at work: the client to use and how to write the result. */
export interface Session extends Common {
  readonly client: Client;
  /** By which the client says who it is; undefined if it does not. */
  readonly token: string | undefined;
  readonly shell: Shell;
}

const DEFAULT_ENDPOINT = "http://127.0.0.1:4270";
/** The same for who says something of TLS. */
const DEFAULT_TLS_ENDPOINT = "https://127.0.0.1:4270";

/** A command with the common options and examples at the end of its help. */
export function verb(name: string, description: string, examples: readonly string[]): Command {
  const command = new Command(name).description(description);
  command.enablePositionalOptions();
  command.addOption(
    new Option(
      "--endpoints <urls>",
      `nodes to talk to, separated by commas (env QUORATE_ENDPOINTS, default ${DEFAULT_ENDPOINT})`,
    ).argParser(endpointsArgument),
  );
  command.option("--no-discovery", "use only --endpoints, for example behind a proxy (env QUORATE_DISCOVERY=false)");
  command.addOption(
    new Option(
      "--timeout <duration>",
      "how long to wait, such as 500ms or 1m (env QUORATE_TIMEOUT, default 5s; changes of the members 60s)",
    ).argParser(durationArgument),
  );
  command.addOption(
    new Option(
      "-w, --write-out <format>",
      "simple, json or table (default simple; table for rows on a terminal)",
    ).argParser(writeOutArgument),
  );
  for (const option of tlsOptions()) command.addOption(option);
  command.option("--as-node", "authenticate as a node; --cert must be a node's certificate");
  for (const option of tokenOptions()) command.addOption(option);
  const lines = examples.map((example) => `  $ quorate ${example}`);
  return command.addHelpText("after", `\nExamples:\n${lines.join("\n")}`);
}

/** Resolves the common options of a command: its own flags first, then those before the verb. */
export function common(command: Command, shell: Shell, kind: VerbKind): Common {
  const tls = tlsFor(command, shell);
  return {
    endpoints: flag<string[]>(command, "endpoints") ??
      fromEnvironment(command, shell, "QUORATE_ENDPOINTS", endpointsArgument) ?? [
        tls === undefined ? DEFAULT_ENDPOINT : DEFAULT_TLS_ENDPOINT,
      ],
    discovery:
      !hasNoDiscovery(command) && (fromEnvironment(command, shell, "QUORATE_DISCOVERY", booleanArgument) ?? true),
    timeoutMs:
      flag<number>(command, "timeout") ??
      fromEnvironment(command, shell, "QUORATE_TIMEOUT", durationArgument) ??
      kind.timeoutMs,
    tls,
    writeOut: flag<WriteOut>(command, "writeOut"),
  };
}

function tlsFor(command: Command, shell: Shell): TlsOptions | undefined {
  const tls = tlsOf((name) => flag<string | true>(command, name), shell.env);
  if (flag(command, "asNode") === undefined) return tls;
  if (tls?.cert === undefined) command.error("error: --as-node requires --cert and --key", { code: "quorate.usage" });
  return { ...tls, serverName: peerServerName };
}

/** Commander gives a negated option the default `true` at every level, so {@link flag} would stop at the innermost. */
function hasNoDiscovery(command: Command | null): boolean {
  return command !== null && (command.getOptionValue("discovery") === false || hasNoDiscovery(command.parent));
}

function booleanArgument(text: string): boolean {
  if (text === "true" || text === "1") return true;
  if (text === "false" || text === "0") return false;
  throw new InvalidArgumentError(`It must be true or false, got "${text}".`);
}

/** Runs one verb with a client: any failure is written in words and becomes the exit code; the client is closed. */
export async function run(
  command: Command,
  shell: Shell,
  kind: VerbKind,
  subject: string,
  act: (session: Session) => Promise<void>,
): Promise<void> {
  const options = common(command, shell, kind);
  let client: Client | undefined;
  try {
    checkEncoding(shell.argv);
    const { endpoints, timeoutMs, tls } = options;
    const token = await tokenFor((name) => flag(command, name), shell);
    client = await connected(shell, {
      endpoints,
      timeoutMs: Math.min(timeoutMs, kind.findMsMax),
      ...(options.discovery ? {} : { discovery: false }),
      ...(tls === undefined ? {} : { tls }),
      ...(token === undefined ? {} : { token }),
    });
    await act({ ...options, client, token, shell });
  } catch (error) {
    const { endpoints, timeoutMs } = options;
    const name = verbName(command);
    const { effect, look } = kind;
    const failure = explain(error, { verb: name, subject, effect, endpoints, timeoutMs, look });
    writeFailure(shell.stderr, options.writeOut, name, failure);
    shell.exitCode = failure.exitCode;
  } finally {
    client?.close();
  }
}

/** A client; files that it cannot use are the caller's to put right. */
async function connected(shell: Shell, options: ConnectOptions): Promise<Client> {
  try {
    return await shell.connect(options);
  } catch (error) {
    if (!(error instanceof TypeError) || options.tls === undefined) throw error;
    throw new InvalidInput(error.message.replace(/^tls: /, ""), "correct --cacert, --cert or --key");
  }
}

/**
 * Refuses a flag that was taken for the prefix: whoever knows etcdctl, whose --prefix has no value, would otherwise hear
 * that nothing is there.
 */
export function checkPrefix(command: Command, { argv }: Shell, prefix: string | undefined): void {
  const isFlag = command.options.some(({ long, short }) => prefix === long || prefix === short);
  // Written in one word it is meant so.
  if (prefix === undefined || !isFlag || argv.includes(`--prefix=${prefix}`)) return;
  const why = `--prefix takes what the keys begin with, as in \`--prefix config/\`, and not ${prefix}`;
  command.error(`error: ${why}; for keys that begin so write --prefix=${prefix}`, { code: "quorate.usage" });
}

/** What is not UTF-8 reaches a program as U+FFFD, whatever it was, so two keys would be one (R28). */
export function checkEncoding(argv: readonly string[]): void {
  const word = argv.find((one) => one.includes("\ufffd"));
  if (word === undefined) return;
  const next =
    "write it in UTF-8, as a terminal with a UTF-8 locale does; a value of any bytes goes through `put KEY -`";
  throw new InvalidInput(`the argument "${word}" is not UTF-8`, next);
}

/** The verb as typed, for example `member add`. */
export function verbName(command: Command): string {
  const parent = command.parent;
  return parent === null || parent.parent === null ? command.name() : `${verbName(parent)} ${command.name()}`;
}

function flag<Value>(command: Command, name: string): Value | undefined {
  for (let at: Command | null = command; at !== null; at = at.parent) {
    const value: unknown = at.getOptionValue(name);
    if (value !== undefined) return value as Value;
  }
  return undefined;
}

function fromEnvironment<Value>(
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
    return command.error(`error: the environment variable ${name} is invalid. ${error.message}`, {
      code: "quorate.invalidEnvironment",
    });
  }
}
