import { type Client, connect } from "@quorate/client";
import { resolveToken } from "@quorate/node/internal";
import { messageOf } from "@quorate/primitives";
import { type Command, InvalidArgumentError, Option } from "commander";
import { UsageError, parseBoolean } from "./flag-values.ts";
import { readOwnToken } from "./own-token.ts";

/** The flags that select a quorate cluster and a namespace in it. */
export interface ClusterFlags {
  readonly endpoints?: string;
  readonly namespace: string;
  readonly discovery: boolean;
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly insecureSkipTlsVerify?: boolean;
  readonly token?: string | undefined;
  readonly tokenFile?: string;
}

/** Adds the {@link ClusterFlags}, under the names that the `quorate` command uses. */
export function addClusterFlags(command: Command): Command {
  const options = [
    new Option("--endpoints <urls>", "comma-separated URLs of quorate nodes (default: 127.0.0.1:4270)").env(
      "QUORATE_ENDPOINTS",
    ),
    new Option("--namespace <name>", "store the data under etcd/NAME/").default("default").argParser(parseNamespace),
    new Option("--no-discovery", "connect only to --endpoints and not to other members (env: QUORATE_DISCOVERY=false)"),
    new Option("--cacert <file>", "CA certificate for verifying the nodes").env("QUORATE_CACERT"),
    new Option("--cert <file>", "client certificate, for nodes that require one").env("QUORATE_CERT"),
    new Option("--key <file>", "private key of --cert").env("QUORATE_KEY"),
    new Option("--insecure-skip-tls-verify [bool]", "do not verify the nodes' certificates").argParser(parseBoolean),
    new Option("--token-file <file>", "file with the authentication token (env: QUORATE_TOKEN_FILE)"),
    new Option("--token <token>", "authentication token; prefer --token-file (env: QUORATE_TOKEN)").conflicts(
      "tokenFile",
    ),
  ];
  for (const option of options) command.addOption(option.helpGroup("Connection to the quorate cluster:"));
  return command;
}

/** Creates a client, which connects on first use. Throws a {@link UsageError} if a flag or its file is invalid. */
export async function connectCluster(flags: ClusterFlags): Promise<Client> {
  // An empty environment variable counts as unset.
  const [ca, cert, key] = [flags.cacert, flags.cert, flags.key].map((file) => file || undefined);
  const insecureSkipVerify = flags.insecureSkipTlsVerify;
  const tls = (ca ?? cert ?? key ?? insecureSkipVerify) ? { ca, cert, key, insecureSkipVerify } : undefined;
  const endpoints = (flags.endpoints || `${tls ? "https" : "http"}://127.0.0.1:4270`)
    .split(",")
    .map((url) => url.trim());
  try {
    const clusterId = process.env["QUORATE_CLUSTER_ID"]?.trim() || undefined;
    const discovery = flags.discovery && readDiscovery(process.env["QUORATE_DISCOVERY"]?.trim() || "true");
    // A token would take precedence over the certificate.
    const token =
      (await readToken(flags, process.env)) ?? (cert === undefined ? await readOwnToken(process.env) : undefined);
    return connect({ endpoints, discovery, clusterId, tls, token, allowEtcdKeys: true });
  } catch (error) {
    throw new UsageError(`invalid settings for the quorate cluster: ${messageOf(error)}`, { cause: error });
  }
}

/** Reads the token for the quorate cluster, as the `quorate` command does. Throws a {@link UsageError}. */
export async function readToken(flags: ClusterFlags, env: NodeJS.ProcessEnv): Promise<string | undefined> {
  // A script passes an unset variable as an empty path.
  if (flags.tokenFile === "") return undefined;
  try {
    // Deployments mount an empty secret until authentication is enabled.
    return await resolveToken(
      (name) => flags[name as "token" | "tokenFile"],
      { env, stdin: process.stdin },
      { allowsEmpty: true },
    );
  } catch (cause) {
    throw new UsageError(messageOf(cause), { cause });
  }
}

function parseNamespace(text: string): string {
  if (/^[\w.-]{1,64}$/.test(text)) return text;
  throw new InvalidArgumentError('It must be 1 to 64 letters, digits, ".", "_" or "-".');
}

function readDiscovery(text: string): boolean {
  try {
    return parseBoolean(text);
  } catch {
    throw new UsageError(`QUORATE_DISCOVERY must be true or false, got ${JSON.stringify(text)}`);
  }
}
