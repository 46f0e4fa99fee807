import { checkTimeout, checkToken } from "@quorate/client/local";
import { type AnyMachine, isMachineDefinition } from "@quorate/machine";
import type { FlagName } from "../start/settings/flags.ts";
import { type StartOptions, readOptions } from "../start/settings/options.ts";
import { type Given, UsageError } from "../start/settings/sources.ts";
import { requireBootstrapModeIfEmpty } from "../start/settings/bootstrap-mode.ts";
import { isObject } from "./object.ts";
import { type OpenTls, tlsGiven, tlsOptionOf } from "./tls.ts";
import type { LogEntry, LogOptions } from "./log.ts";
import type { LogLevel } from "../base/log.ts";

/** What {@link open} takes. Everything has a default, the same as the flag of `quorate start`. */
export interface OpenOptions {
  /** The node's name; the host's unless given. */
  readonly name?: string | undefined;
  /** Where it keeps its data, `NAME.quorate` unless given. One directory, one node; never restore it from a copy. */
  readonly dir?: string | undefined;
  /**
   * The cluster that is formed: the URLs of all its nodes by name, this one among them, the same on every node. Without
   * this, `join` and `standby` the node forms a cluster of its own. A directory that has a cluster goes on with it.
   */
  readonly peers?: Readonly<Record<string, string>> | undefined;
  /** Nodes of a running cluster, any of which admits this one. */
  readonly join?: readonly string[] | undefined;
  /** An administrator's token, for `join` where the cluster has users. */
  readonly token?: string | undefined;
  /** Wait to be added, as by `addMember`, or put in another's place by `replaceMember`. */
  readonly standby?: boolean | undefined;
  /** State machines that this node runs. Their code runs in this process: a loop in it stops everything here. */
  readonly machines?: readonly AnyMachine[] | undefined;
  /** Where other nodes and clients connect: the node's URL in `peers`, else `http://127.0.0.1:4270`; port 0 takes any. */
  readonly listen?: string | undefined;
  /** Where they reach the node, if that is not where it listens. */
  readonly advertise?: string | undefined;
  /** Where to serve HTTP: REST, metrics and the page. Nowhere unless given. */
  readonly http?: string | undefined;
  /** Allows listening beyond loopback, where whoever reaches the port reads and writes everything. */
  readonly insecure?: boolean | undefined;
  /** Certificates for `https://` URLs. */
  readonly tls?: OpenTls | undefined;
  /** How long an operation may take unless it says otherwise; 10 s unless given. */
  readonly timeoutMs?: number | undefined;
  /** The longest value in bytes; 1 MiB unless given, and at most 2 MiB. */
  readonly valueBytesMax?: number | undefined;
  /** Gets what the node logs. Without this and `logLevel` it logs nothing. */
  readonly log?: ((entry: LogEntry) => void) | undefined;
  /** From which level on; `info` unless given. Without `log` the lines go to stderr, as JSON. */
  readonly logLevel?: LogLevel | undefined;
  /** Gives the opening up, and with it the wait for other nodes. */
  readonly signal?: AbortSignal | undefined;
}

/** The same, checked. */
export interface Opening extends LogOptions {
  readonly wanted: StartOptions;
  readonly definitions: readonly AnyMachine[];
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

/** Options that are flags under a shorter name. */
const flagOf = {
  name: "name",
  dir: "data-dir",
  peers: "initial-cluster",
  join: "join",
  standby: "standby",
  listen: "listen-url",
  advertise: "advertise-url",
  http: "listen-http-url",
  insecure: "insecure",
  valueBytesMax: "max-value-bytes",
  logLevel: "log-level",
} as const satisfies Partial<Record<keyof OpenOptions, FlagName>>;

const others = [
  "machines",
  "tls",
  "token",
  "timeoutMs",
  "log",
  "signal",
] as const satisfies readonly (keyof OpenOptions)[];
const known: readonly string[] = [...Object.keys(flagOf), ...others];

/** Reads the options of a program. Throws a {@link UsageError} that speaks of options. */
export function readOpenOptions(options: OpenOptions): Opening {
  if (!isObject(options)) throw new UsageError('open takes an object of options, such as { name: "a" }');
  for (const [name, value] of Object.entries(options)) {
    if (value !== undefined && !known.includes(name)) {
      throw new UsageError(`there is no option ${name}; the options are ${known.join(", ")}`);
    }
  }
  const { name, peers, join, standby, listen, http, log, logLevel, timeoutMs, signal, token } = options;
  const words = Object.entries({ peers, join, standby: standby || undefined }).filter(([, word]) => word !== undefined);
  if (words.length > 1) throw new UsageError(`${words.map(([word]) => word).join(" and ")} exclude each other`);
  const given = new Map<FlagName, Given>();
  for (const [option, flag] of Object.entries(flagOf) as [keyof typeof flagOf, FlagName][]) {
    const value = options[option];
    if (value !== undefined) given.set(flag, { value, origin: option });
  }
  if (peers !== undefined) {
    given.set("initial-cluster", { value: listOf(peers), origin: "peers" });
    const own = name === undefined ? undefined : peers[name];
    if (listen === undefined && own !== undefined) given.set("listen-url", { value: own, origin: "peers" });
  }
  for (const [flag, value, origin] of tlsGiven(options.tls)) given.set(flag, { value, origin });
  if (words.length === 0) given.set("form", { value: true, origin: "peers" });
  if (log !== undefined && typeof log !== "function") throw new UsageError("log is a function that gets the entries");
  if (signal !== undefined && !(signal instanceof AbortSignal)) throw new UsageError("signal is an AbortSignal");
  const read = readOptions(given);
  // A variable of the environment that is empty says nothing.
  const wanted = {
    ...read,
    token: token === "" ? undefined : checkToken(token),
    ...(http === undefined && { listenHttp: undefined }),
  };
  requireBootstrapModeIfEmpty(wanted);
  return { wanted, definitions: machinesIn(options), timeoutMs: checkTimeout(timeoutMs), signal, log, logLevel };
}

function listOf(peers: unknown): readonly string[] {
  if (typeof peers !== "object" || peers === null || Array.isArray(peers)) {
    throw new UsageError('peers are URLs by name, such as { a: "http://10.0.0.1:4270", b: "http://10.0.0.2:4270" }');
  }
  return Object.entries(peers).map(([name, url]) => `${name}=${String(url)}`);
}

function machinesIn({ machines = [] }: OpenOptions): readonly AnyMachine[] {
  if (!Array.isArray(machines) || !machines.every(isMachineDefinition)) {
    throw new UsageError("machines is a list of what defineMachine made");
  }
  const names = machines.map(({ name }) => name);
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice !== undefined) throw new UsageError(`machines has two of the name ${twice}`);
  return machines;
}

const optionOf: ReadonlyMap<string, string> = new Map([
  ...Object.entries(flagOf).map(([option, flag]) => [flag, option] as const),
  ["machines", "machines"],
  // No option says it: a node forms a cluster where none of these does.
  ["form", "neither peers, join nor standby"],
]);

/** A message about flags for somebody who has options. */
export function inOptions(message: string): string {
  return message
    .replaceAll(/^ {2}quorate start .*$/gm, "  open({ standby: true, … }), with everything else as it is")
    .replaceAll(
      /(?<!^ {2}quorate .*)--([a-z-]+)/gm,
      (flag, name: string) => optionOf.get(name) ?? tlsOptionOf(name) ?? flag,
    );
}
