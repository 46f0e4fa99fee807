import { logFormats, logLevels } from "../../base/log-options.ts";

// These tables map the usage of each flag, as `--help` shows it, to its description.

const nodeHelp = {
  "name <name>": "name of this node, unique in the cluster (default: the host name)",
  "data-dir <directory>": "data directory, one per node; never restore it from a copy (default: NAME.quorate)",
  "listen-url <url>":
    "gRPC listen URL for peers and clients; port 0 selects a free port (default: http://127.0.0.1:4270)",
  "listen-http-url <url>":
    "listen URL for REST and metrics; port 0 selects a free port (default: http://127.0.0.1:4280)",
  "advertise-url <url>": "gRPC URL that peers and clients connect to (default: the listen URL)",
  form: "on first start, create a new cluster with this node as its only member",
  "join <urls>": "on first start, join a cluster through these members (URL[,URL])",
  "wait-to-join": "on first start, wait to be added by `quorate member add`",
  standby: "alias of --wait-to-join; not the same as --role standby",
  "role <role>":
    "voter, standby (relays requests, stores no data) or witness (breaks ties of two voters) (default: voter)",
  "zone <name>": "failure domain of this node, such as a rack or an availability zone",
  "leave-on-stop": "on SIGTERM or SIGINT, first hand this node's vote to a standby, or else remove it from the cluster",
  "never-promote": "with --role standby, keep this node from becoming a member, by autopilot or by command",
  "initial-cluster <members>": "on first start, create a cluster of n1=URL,n2=URL…; use the same list on every node",
  "initial-cluster-token <token>": "token that distinguishes clusters during bootstrap (default: quorate)",
  "restore <files>": "with --form, restore a backup into the new cluster (FILE, or FULL,DIFFERENTIAL)",
  "passphrase-file <file>": "file with the passphrase of the encrypted backup for --restore",
  "machines <file>": "TypeScript or JavaScript file that exports state machines to run (repeatable)",
  "allow-deploy":
    "run code that administrators upload with `quorate machines deploy`; beyond loopback, enable authentication first",
  "request-timeout <duration>": "maximum duration of a request (default: 5s)",
  "reconfig-timeout <duration>":
    "abort a membership change if a new member is unresponsive for this long (default: 10s)",
  "failover-timeout <duration>":
    "with a witness, suspend a voter that is unresponsive for this long, 100ms to 1m (default: 1s)",
  "max-value-bytes <size>": "maximum size of a value, up to 2MiB (default: 1MiB)",
  insecure: "allow non-loopback addresses without TLS, or without any authentication of clients",
} as const;

const tlsHelp = {
  "cert-file <file>": "server certificate for https:// URLs; reloaded when the file changes",
  "key-file <file>": "private key of --cert-file",
  "trusted-ca-file <file>":
    "CA certificate that verifies clients; they need a certificate unless authentication is enabled",
  "client-cert-auth [bool]": "require a client certificate even with authentication enabled; false never requires one",
  "auto-tls": "generate a self-signed certificate on each start; encrypts, but does not authenticate the server",
  "peer-cert-file <file>": "certificate for peer connections (default: --cert-file)",
  "peer-key-file <file>": "private key of --peer-cert-file",
  "peer-trusted-ca-file <file>":
    "CA certificate that verifies peers; every peer must then present a certificate (default: --trusted-ca-file)",
  "peer-client-cert-auth": "accepted for etcd compatibility; a peer CA alone already requires peer certificates",
  "peer-cert-allowed-cn <names>": "common names allowed in peer certificates (NAME[,NAME])",
  "peer-auto-tls": "like --auto-tls, for peer connections",
  "tls-min-version <version>": "minimum TLS version: TLS1.2 or TLS1.3 (default: TLS1.2)",
} as const;

const httpAndLogHelp = {
  "allowed-hosts <names>": "additional host names to accept in the HTTP Host header (NAME[,NAME]; * accepts any)",
  "cors <origins>":
    "origins allowed to make cross-origin requests (https://app.example.com[,…]; * allows any; default: none)",
  // oxlint-disable-next-line typescript/no-unnecessary-type-assertion -- required by isolatedDeclarations
  "log-level <level>": `log level: ${logLevels.join(", ")} (default: info)` as string,
  // oxlint-disable-next-line typescript/no-unnecessary-type-assertion -- required by isolatedDeclarations
  "log-format <format>": `log format: ${logFormats.join(" or ")} (default: json)` as string,
  "warning-unary-request-duration <duration>":
    "log a latency breakdown of operations that take longer than this (default: 300ms)",
} as const;

type NameIn<Usage> = Usage extends `${infer Name} ${string}` ? Name : Usage;

export type TlsFlagName = NameIn<keyof typeof tlsHelp>;

/** The names of the server's flags. */
export type FlagName = TlsFlagName | NameIn<keyof typeof nodeHelp | keyof typeof httpAndLogHelp>;

/** A server flag and its help text. */
export interface Flag {
  /** The flag's name without the dashes, which is also its key in the configuration file. */
  readonly name: FlagName;
  /** The placeholder of the value in `--help`; undefined for a boolean flag. */
  readonly value: string | undefined;
  readonly description: string;
}

/** The TLS flags, whose names match etcd's. */
export const tlsFlags: readonly Flag[] = toFlags(tlsHelp);

/** The server's flags, in the order of `--help`. Each is also an environment variable and a key of the configuration file. */
export const flags: readonly Flag[] = toFlags({ ...nodeHelp, ...tlsHelp, ...httpAndLogHelp });

function toFlags(help: Readonly<Record<string, string>>): readonly Flag[] {
  return Object.entries(help).map(([usage, description]) => {
    const [name, value] = usage.split(" ") as [FlagName, string?];
    return { name, value, description };
  });
}

/** The environment variable for a flag: `data-dir` becomes `QUORATE_DATA_DIR`. */
export function environmentName(flag: string): string {
  return `QUORATE_${flag.toUpperCase().replaceAll("-", "_")}`;
}

/** The property name for a flag: `data-dir` becomes `dataDir`. */
export function toCamelCase(flag: string): string {
  return flag.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}
