import { checkTimeout, checkToken } from "@quorate/client/local";
import { type AnyMachine, isMachineDefinition } from "@quorate/machine";
import { type OptionNames, findOptionsProblem } from "@quorate/primitives";
import type { AcceptorStore } from "@quorate/synod/store";
import type { FlagName } from "../start/settings/flags.ts";
import { type StartOptions, readOptions } from "../start/settings/options.ts";
import { type FlagValue, UsageError } from "../start/settings/sources.ts";
import { requireBootstrapModeIfEmpty } from "../start/settings/bootstrap-mode.ts";
import type { Founding } from "../start/joining/second-cluster.ts";
import { fromSnapshot } from "./from-snapshot.ts";
import { isOptionsObject } from "./object.ts";
import { type OpenTls, readPeerAdmission, tlsOptionsToFlags, tlsOptionOf } from "./tls.ts";
import type { LogEntry, LogOptions } from "./log.ts";
import type { LogLevel } from "../base/log.ts";
import { expandHome } from "../base/home.ts";
import { describeType } from "../base/text.ts";

/** The options of {@link open}. Most correspond to a flag of `quorate start`, and all are optional. */
export interface OpenOptions {
  /** The node's name, unique in its cluster. Default: the host name. */
  readonly name?: string | undefined;
  /** The data directory. It belongs to one node and must never be restored from a copy. Default: `NAME.quorate`. */
  readonly dir?: string | undefined;
  /**
   * Creates a store to use instead of LevelDB. Each call must return a new, unopened store on the same storage. `dir`
   * still holds the node's own files.
   */
  readonly store?: (() => AcceptorStore) | undefined;
  /**
   * Bootstraps a cluster: the URLs of all initial members by name, including this node. It must be the same on every
   * node. Without `peers`, `join` or `waitToJoin`, the node forms a single-node cluster. Ignored once `dir` belongs to a
   * cluster.
   */
  readonly peers?: Readonly<Record<string, string>> | undefined;
  /** Joins a running cluster through any of the members at these URLs. */
  readonly join?: readonly string[] | undefined;
  /**
   * Forms a single-node cluster from a backup: a file, or a full and a differential one. `dir` must be empty, or the
   * result of this restore.
   */
  readonly restore?: string | readonly string[] | undefined;
  /** The file with the passphrase of an encrypted backup for `restore`. */
  readonly passphraseFile?: string | undefined;
  /** An administrator's token. Required for `join` if the cluster has authentication enabled. */
  readonly token?: string | undefined;
  /** Waits until a cluster adds this node with `addMember` or `replaceMember`. */
  readonly waitToJoin?: boolean | undefined;
  /** @deprecated Use `waitToJoin`. A node with this option is not a standby; see `role`. */
  readonly standby?: boolean | undefined;
  /**
   * The role in which the node joins. A `standby` stores no data and relays every call to a voter, where its transitions
   * run; it requires `join`, and may be promoted to a voter. A `witness` breaks ties between two voters, and also relays
   * calls. Default: `voter`.
   */
  readonly role?: "voter" | "standby" | "witness" | undefined;
  /** The node's failure domain, such as a rack or an availability zone. Autopilot spreads the voters over zones. */
  readonly zone?: string | undefined;
  /** With `role: "standby"`, keeps the node from becoming a member, by autopilot or by request. */
  readonly neverPromote?: boolean | undefined;
  /** The state machines to host. They run in this process without a sandbox, so an endless loop blocks the process. */
  readonly machines?: readonly AnyMachine[] | undefined;
  /** The gRPC listen URL; port 0 picks a free port. Default: the node's URL in `peers`, or `http://127.0.0.1:4270`. */
  readonly listen?: string | undefined;
  /** The URL that other nodes and clients use to reach this node, if it differs from `listen`. */
  readonly advertise?: string | undefined;
  /** The listen URL for the REST API, metrics and the UI. Default: no HTTP server. */
  readonly http?: string | undefined;
  /**
   * Allows listening beyond loopback without TLS, or without any authentication. Unless authentication is enabled,
   * anyone who connects has full access.
   */
  readonly insecure?: boolean | undefined;
  /** The TLS settings for `https://` URLs. */
  readonly tls?: OpenTls | undefined;
  /**
   * Requires a peer's certificate from clients too, with a name in `tls.peerCertAllowedCn` if that is set. It requires
   * `tls.clientCertAuth`, and `tls.trustedCaFile` must be the peers' CA.
   */
  readonly peersOnly?: boolean | undefined;
  /** Whether the program may read and change the keys under `etcd/`, where quorate-etcd keeps its data. Default: false. */
  readonly allowEtcdKeys?: boolean | undefined;
  /** The default timeout of an operation, in milliseconds. Default: 10,000. */
  readonly timeoutMs?: number | undefined;
  /** With a witness, how long a voter may be unresponsive before it is suspended: 100 to 60,000 ms. Default: 1,000. */
  readonly failoverTimeoutMs?: number | undefined;
  /** The maximum size of a value in bytes, up to 2 MiB. Default: 1 MiB. */
  readonly valueBytesMax?: number | undefined;
  /** Receives the node's log entries. Without it, they are written to stderr as JSON. */
  readonly log?: ((entry: LogEntry) => void) | undefined;
  /** The minimum level to log, or `silent`. Default: `warn`, or `info` with `log`. */
  readonly logLevel?: LogLevel | undefined;
  /** Cancels `open()`, including its wait for other nodes. It has no effect once the node is open. */
  readonly signal?: AbortSignal | undefined;
}

/** The validated options. */
export interface OpenSettings extends LogOptions {
  readonly startOptions: StartOptions;
  readonly definitions: readonly AnyMachine[];
  readonly timeoutMs: number;
  readonly allowEtcdKeys: boolean;
  readonly founding: Founding;
  readonly signal: AbortSignal | undefined;
}

/** The options that map to a flag of `quorate start`. */
const flagByOption = {
  name: "name",
  dir: "data-dir",
  peers: "initial-cluster",
  join: "join",
  // A later option overrides an earlier one of the same flag, and is the one that messages name.
  standby: "wait-to-join",
  waitToJoin: "wait-to-join",
  restore: "restore",
  passphraseFile: "passphrase-file",
  role: "role",
  zone: "zone",
  neverPromote: "never-promote",
  failoverTimeoutMs: "failover-timeout",
  listen: "listen-url",
  advertise: "advertise-url",
  http: "listen-http-url",
  insecure: "insecure",
  valueBytesMax: "max-value-bytes",
  logLevel: "log-level",
} as const satisfies Partial<Record<keyof OpenOptions, FlagName>>;

const optionNames: OptionNames<OpenOptions> = {
  ...flagByOption,
  store: true,
  machines: true,
  tls: true,
  peersOnly: true,
  token: true,
  timeoutMs: true,
  allowEtcdKeys: true,
  log: true,
  signal: true,
};

/** Validates the options of `open()`. Throws a {@link UsageError}. */
export function readOpenOptions(options: OpenOptions): OpenSettings {
  if (!isOptionsObject(options))
    throw new UsageError(`options must be an object such as { name: "a" }, got ${describeType(options)}`);
  const problem = findOptionsProblem(options, optionNames);
  if (problem !== undefined) throw new UsageError(problem);
  const { name, peers, join, waitToJoin, standby, listen, http, log, logLevel, timeoutMs, signal, token } = options;
  const modes = Object.entries({ peers, join, waitToJoin: waitToJoin || undefined, standby: standby || undefined });
  const bootstrap = modes.filter(([, mode]) => mode !== undefined);
  if (bootstrap.length > 1) throw new UsageError(`${bootstrap.map(([mode]) => mode).join(" and ")} cannot be combined`);
  if (options.restore !== undefined && bootstrap[0] !== undefined)
    throw new UsageError(
      `restore and ${bootstrap[0][0]} cannot be combined; restore on one node, and let the others join it`,
    );
  const given = new Map<FlagName, FlagValue>();
  for (const [option, flag] of Object.entries(flagByOption) as [keyof typeof flagByOption, FlagName][]) {
    const value = options[option];
    const isDuration = option === "failoverTimeoutMs" && typeof value === "number";
    if (value !== undefined) given.set(flag, { value: isDuration ? `${value}ms` : value, origin: option });
  }
  for (const [flag, value] of pathOptionsToFlags(options)) given.set(flag, value);
  if (peers !== undefined) {
    given.set("initial-cluster", { value: formatPeerList(peers), origin: "peers" });
    const own = name === undefined ? undefined : peers[name];
    if (listen === undefined && own !== undefined) given.set("listen-url", { value: own, origin: "peers" });
  }
  for (const [flag, value] of tlsOptionsToFlags(options.tls)) given.set(flag, value);
  if (bootstrap.length === 0 && (options.role === "standby" || options.role === "witness")) {
    throw new UsageError(`role "${options.role}" requires \`join\` with the URL of a running node of the cluster`);
  }
  if (bootstrap.length === 0) given.set("form", { value: true, origin: "peers" });
  if (log !== undefined && typeof log !== "function")
    throw new UsageError(`\`log\` must be a function, got ${describeType(log)}`);
  if (signal !== undefined && !(signal instanceof AbortSignal))
    throw new UsageError(`\`signal\` must be an AbortSignal, got ${describeType(signal)}`);
  const read = readOptions(given);
  // An empty token usually comes from an unset environment variable.
  const startOptions = {
    ...read,
    ...(readPeersOnly(options, read) && {
      tls: { ...read.tls, peersOnly: true, peerAdmission: readPeerAdmission(options.tls) },
    }),
    createStore: readStoreFactory(options),
    token: token === "" ? undefined : checkToken(token),
    ...(http === undefined && { listenHttp: undefined }),
  };
  requireBootstrapModeIfEmpty(startOptions);
  const definitions = validateMachines(options);
  const founding = { restoresFrom: Reflect.get(options, fromSnapshot) as Founding["restoresFrom"] };
  const { allowEtcdKeys = false } = options;
  if (typeof allowEtcdKeys !== "boolean")
    throw new UsageError(`\`allowEtcdKeys\` must be a boolean, got ${describeType(allowEtcdKeys)}`);
  return {
    startOptions,
    founding,
    definitions,
    timeoutMs: checkTimeout(timeoutMs),
    allowEtcdKeys,
    signal,
    log,
    logLevel,
  };
}

/** Expands `~`. Unlike a flag, a single backup file may have a comma in its name. */
function pathOptionsToFlags({
  dir,
  restore,
  passphraseFile,
}: OpenOptions): readonly (readonly [FlagName, FlagValue])[] {
  const expand = (path: unknown): unknown => (typeof path === "string" ? expandHome(path) : path);
  const files = restore === undefined ? undefined : [restore].flat().map(expand);
  return Object.entries({ dir: expand(dir), restore: files, passphraseFile: expand(passphraseFile) })
    .filter(([, value]) => value !== undefined)
    .map(([origin, value]) => [flagByOption[origin as keyof typeof flagByOption], { value, origin }]);
}

function readStoreFactory({ store }: OpenOptions): StartOptions["createStore"] {
  if (store === undefined) return undefined;
  const invalid = (got: string): UsageError =>
    new UsageError(`\`store\` must be a function that returns a new AcceptorStore, got ${got}`);
  if (typeof store !== "function") throw invalid(describeType(store));
  return () => {
    const created = store();
    if (typeof created?.open !== "function") throw invalid(`one that returns ${describeType(created)}`);
    return created;
  };
}

function readPeersOnly({ peersOnly = false, tls: given }: OpenOptions, { listen, tls }: StartOptions): boolean {
  if (typeof peersOnly !== "boolean")
    throw new UsageError(`\`peersOnly\` must be a boolean, got ${describeType(peersOnly)}`);
  const { certAuth, trustedCaFile } = tls.clients;
  if (peersOnly && !(listen.secure && certAuth && trustedCaFile === (tls.peers.trustedCaFile ?? trustedCaFile)))
    throw new UsageError("`peersOnly` requires an https:// URL, tls.clientCertAuth, and one CA for clients and peers");
  if (!peersOnly && given?.peerAdmission !== undefined) throw new UsageError("tls.peerAdmission requires `peersOnly`");
  return peersOnly;
}

function formatPeerList(peers: unknown): readonly string[] {
  if (typeof peers !== "object" || peers === null || Array.isArray(peers)) {
    throw new UsageError(
      `\`peers\` must be an object that maps node names to URLs, such as { a: "http://10.0.0.1:4270" }, got ${describeType(peers)}`,
    );
  }
  return Object.entries(peers).map(([name, url]) => `${name}=${String(url)}`);
}

function validateMachines({ machines = [] }: OpenOptions): readonly AnyMachine[] {
  if (!Array.isArray(machines) || !machines.every(isMachineDefinition)) {
    throw new UsageError("`machines` must be an array of state machines created by defineMachine()");
  }
  const names = machines.map(({ name }) => name);
  const duplicate = names.find((name, index) => names.indexOf(name) !== index);
  if (duplicate !== undefined) throw new UsageError(`state machines must have unique names, got ${duplicate} twice`);
  return machines;
}

const optionByFlag: ReadonlyMap<string, string> = new Map([
  ...Object.entries(flagByOption).map(([option, flag]) => [flag, option] as const),
  ["machines", "machines"],
  // This flag has no option: it is implied if `peers`, `join` and `waitToJoin` are all absent.
  ["form", "neither peers, join nor waitToJoin"],
]);

/** Rewrites a message about flags in terms of the options of `open()`. */
export function replaceFlagsWithOptions(message: string): string {
  return message
    .replaceAll(/^ {2}quorate start .*$/gm, "  open({ waitToJoin: true, … }), with the other options unchanged")
    .replaceAll(
      /(?<!^ {2}quorate .*)--([a-z-]+)/gm,
      (flag, name: string) => optionByFlag.get(name) ?? tlsOptionOf(name) ?? flag,
    );
}
