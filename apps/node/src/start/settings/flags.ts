import { logFormats, logLevels } from "../../base/log-options.ts";
import { type TlsFlagName, tlsFlags } from "./tls-flags.ts";

/** The names of the server's flags. */
export type FlagName =
  | TlsFlagName
  | "name"
  | "data-dir"
  | "listen-url"
  | "listen-http-url"
  | "advertise-url"
  | "form"
  | "join"
  | "standby"
  | "role"
  | "zone"
  | "leave-on-stop"
  | "never-promote"
  | "initial-cluster"
  | "initial-cluster-token"
  | "restore"
  | "passphrase-file"
  | "machines"
  | "request-timeout"
  | "reconfig-timeout"
  | "failover-timeout"
  | "max-value-bytes"
  | "insecure"
  | "allowed-hosts"
  | "cors"
  | "log-level"
  | "log-format"
  | "warning-unary-request-duration";

/** A server flag and its help text. */
export interface Flag {
  /** The flag's name without the dashes, which is also its key in the configuration file. */
  readonly name: FlagName;
  /** The placeholder of the value in `--help`; undefined for a boolean flag. */
  readonly value: string | undefined;
  /** Whether the flag may be given several times. */
  readonly repeatable?: true;
  readonly description: string;
}

/** The server's flags, in the order of `--help`. Each is also an environment variable and a key of the configuration file. */
export const flags: readonly Flag[] = [
  { name: "name", value: "<name>", description: "name of this node, unique in the cluster (default: the host name)" },
  {
    name: "data-dir",
    value: "<directory>",
    description: "data directory, one per node; never restore it from a copy (default: NAME.quorate)",
  },
  {
    name: "listen-url",
    value: "<url>",
    description: "gRPC listen URL for peers and clients; port 0 selects a free port (default: http://127.0.0.1:4270)",
  },
  {
    name: "listen-http-url",
    value: "<url>",
    description: "listen URL for REST and metrics; port 0 selects a free port (default: http://127.0.0.1:4280)",
  },
  {
    name: "advertise-url",
    value: "<url>",
    description: "gRPC URL that peers and clients connect to (default: the listen URL)",
  },
  {
    name: "form",
    value: undefined,
    description: "on first start, create a new cluster with this node as its only member",
  },
  { name: "join", value: "<urls>", description: "on first start, join a cluster through these members (URL[,URL])" },
  { name: "standby", value: undefined, description: "on first start, wait to be added by `quorate member add`" },
  {
    name: "role",
    value: "<role>",
    description:
      "voter, standby (relays requests, stores no data) or witness (breaks ties of two voters) (default: voter)",
  },
  { name: "zone", value: "<name>", description: "failure domain of this node, such as a rack or an availability zone" },
  {
    name: "leave-on-stop",
    value: undefined,
    description: "on SIGTERM or SIGINT, first hand this node's vote to a standby; requires autopilot",
  },
  {
    name: "never-promote",
    value: undefined,
    description: "with --role standby, keep this node from becoming a member, by autopilot or by command",
  },
  {
    name: "initial-cluster",
    value: "<members>",
    description: "on first start, create a cluster of n1=URL,n2=URL…; use the same list on every node",
  },
  {
    name: "initial-cluster-token",
    value: "<token>",
    description: "token that distinguishes clusters during bootstrap (default: quorate)",
  },
  {
    name: "restore",
    value: "<files>",
    description: "with --form, restore a backup into the new cluster (FILE, or FULL,DIFFERENTIAL)",
  },
  {
    name: "passphrase-file",
    value: "<file>",
    description: "file with the passphrase of the encrypted backup for --restore",
  },
  {
    name: "machines",
    value: "<file>",
    repeatable: true,
    description: "TypeScript or JavaScript file that exports state machines to run (repeatable)",
  },
  { name: "request-timeout", value: "<duration>", description: "maximum duration of a request (default: 5s)" },
  {
    name: "reconfig-timeout",
    value: "<duration>",
    description: "abort a membership change if a new member is unresponsive for this long (default: 10s)",
  },
  {
    name: "failover-timeout",
    value: "<duration>",
    description: "with a witness, suspend a voter that is unresponsive for this long, 100ms to 1m (default: 1s)",
  },
  { name: "max-value-bytes", value: "<size>", description: "maximum size of a value, up to 2MiB (default: 1MiB)" },
  { name: "insecure", value: undefined, description: "allow listening on non-loopback addresses without TLS" },
  ...tlsFlags,
  {
    name: "allowed-hosts",
    value: "<names>",
    description: "additional host names to accept in the HTTP Host header (NAME[,NAME]; * accepts any)",
  },
  {
    name: "cors",
    value: "<origins>",
    description:
      "origins allowed to make cross-origin requests (https://app.example.com[,…]; * allows any; default: none)",
  },
  { name: "log-level", value: "<level>", description: `log level: ${logLevels.join(", ")} (default: info)` },
  { name: "log-format", value: "<format>", description: `log format: ${logFormats.join(" or ")} (default: json)` },
  {
    name: "warning-unary-request-duration",
    value: "<duration>",
    description: "log a latency breakdown of operations that take longer than this (default: 300ms)",
  },
];

/** `--data-dir` is `QUORATE_DATA_DIR` in the environment. */
export function environmentName(flag: string): string {
  return `QUORATE_${flag.toUpperCase().replaceAll("-", "_")}`;
}
