import { X509Certificate } from "node:crypto";
import { hostname } from "node:os";
import { lacksUsage, readPem } from "@quorate/client/tls";
import { durationMs } from "@quorate/primitives";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { Compaction, Loss } from "../gateway/api.ts";
import type { CertificateFiles } from "../server/certificates.ts";
import type { TlsPolicyFlags } from "../server/tls-policy.ts";
import { type ClusterFlags, addClusterFlags } from "./cluster-flags.ts";
import { UsageError, integerBetween, parseBoolean, parseList, parseUrls, rejectIf } from "./flag-values.ts";

/** The flags of a gateway. */
export interface ServeFlags extends ClusterFlags, TlsPolicyFlags {
  readonly name: string;
  readonly listenClientUrls: readonly string[];
  readonly advertiseClientUrls?: readonly string[];
  readonly listenMetricsUrls?: readonly string[];
  readonly insecure?: boolean;
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly trustedCaFile?: string;
  readonly leaveOnStop?: boolean;
  readonly unsafeAcceptLoss?: readonly Loss[];
  readonly clientCertAuth?: boolean;
  readonly peerCertFile?: string;
  readonly peerKeyFile?: string;
  readonly peerTrustedCaFile?: string;
  readonly quotaBackendBytes?: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOps: number;
  readonly autoCompactionMode?: "periodic" | "revision";
  readonly autoCompactionRetention?: string;
  readonly watchProgressNotifyInterval?: number;
  readonly experimentalWatchProgressNotifyInterval?: number;
  readonly clientCertFile?: string;
  readonly clientKeyFile?: string;
  readonly clientCrlFile?: string;
  readonly authTokenTtl?: number;
  readonly logLevel: LogLevel | "panic";
}

type LogLevel = "debug" | "info" | "warn" | "error" | "fatal";

/** The files for serving, and for connecting to other gateways. */
export type GatewayCertificateFiles = Readonly<Record<"server" | "peer", CertificateFiles>>;

const mebibyte = 2 ** 20;
export const quotaBytesMax: number = 4_096 * mebibyte;
export const requestBytesMax: number = 10 * mebibyte;
const hourMs = 3_600_000;
const defaultUrl = "http://127.0.0.1:2379";
const loopbackHost = /^(localhost|\[::1\]|127(\.\d+){3})$/;
/** The variables that can secure etcd's client port. */
const securityVariable =
  /^ETCD_((CERT|KEY|TRUSTED_CA|CLIENT_CRL|CONFIG)_FILE|CLIENT_CERT_(AUTH|ALLOWED_HOSTNAME)|AUTO_TLS|CIPHER_SUITES|TLS_MIN_VERSION)$/;

/** Adds the {@link ServeFlags}, under etcd's names. */
export function addServeFlags(command: Command): Command {
  command
    .addOption(
      new Option("--name <name>", "name in the member list").default(
        hostname(),
        'the host name, or "default" for a member',
      ),
    )
    .addOption(
      new Option("--listen-client-urls <urls>", "URLs to serve").argParser(parseUrls).default([defaultUrl], defaultUrl),
    )
    .option(
      "--advertise-client-urls <urls>",
      "URLs in the member list; other gateways use the first (default: the listen URLs)",
      parseUrls,
    )
    .option("--listen-metrics-urls <urls>", "additional URLs for metrics and health checks only", parseUrls)
    .option("--insecure [bool]", "allow non-loopback URLs without TLS, or without any authentication", parseBoolean)
    .option("--cert-file <file>", "server certificate for https:// URLs")
    .option("--key-file <file>", "private key of --cert-file")
    .option("--trusted-ca-file <file>", "require client certificates from this CA")
    .option("--leave-on-stop [bool]", "leave the member list when stopped; for a URL that never returns", parseBoolean)
    .option("--client-cert-auth [bool]", "treat the common name of a client certificate as a user", parseBoolean)
    .option("--client-crl-file <file>", "reject the client certificates in this revocation list")
    .option("--client-cert-allowed-hostname <names>", "require client certificates for one of these hosts", parseList)
    .option("--client-cert-file <file>", "certificate for forwarding writes to the client ports of others")
    .option("--client-key-file <file>", "private key of --client-cert-file")
    .option("--cipher-suites <names>", "allowed cipher suites of TLS 1.2", parseList)
    .option("--tls-min-version <version>", "TLS1.2 or TLS1.3 (default: TLS1.2)")
    .option("--tls-max-version <version>", "TLS1.2 or TLS1.3 (default: TLS1.3)")
    .option(
      "--auth-token-ttl <seconds>",
      "lifetime of an unused token (default, or if 0: 300)",
      integerBetween(0, 2 ** 31),
    )
    .option("--peer-cert-file <file>", "certificate for other members, or other standalone gateways")
    .option("--peer-key-file <file>", "private key of --peer-cert-file")
    .option("--peer-trusted-ca-file <file>", "CA for verifying other members, or other standalone gateways");
  return addClusterFlags(addTuningFlags(command));
}

function addTuningFlags(command: Command): Command {
  return command
    .option(
      "--quota-backend-bytes <bytes>",
      "quota, up to 4 GiB (default, or if 0: 2 GiB, or what fits in memory)",
      integerBetween(0, quotaBytesMax),
    )
    .option(
      "--max-request-bytes <bytes>",
      "largest write, up to 10 MiB",
      integerBetween(1_024, requestBytesMax),
      1.5 * mebibyte,
    )
    .option("--unsafe-accept-loss <kinds>", "start after a rescue that has lost keys, auth, or both", parseLosses)
    .option("--max-txn-ops <count>", "most operations in a transaction", integerBetween(1, 65_536), 128)
    .addOption(new Option("--auto-compaction-mode <mode>", "unit of the retention").choices(["periodic", "revision"]))
    .option(
      "--auto-compaction-retention <amount>",
      "history to keep: a duration, hours or revisions; 0 keeps all (default: limited by size)",
    )
    .option(
      "--watch-progress-notify-interval <duration>",
      "interval of progress notifications (default: 10m)",
      parseInterval,
    )
    .addOption(
      new Option("--experimental-watch-progress-notify-interval <duration>").argParser(parseInterval).hideHelp(),
    )
    .addOption(
      new Option("--log-level <level>", "lowest level to log")
        .choices(["debug", "info", "warn", "error", "panic", "fatal"])
        .default("info"),
    );
}

export function logLevelOf({ logLevel }: ServeFlags): LogLevel {
  return logLevel === "panic" ? "fatal" : logLevel;
}

export function isLoopback(url: string): boolean {
  return loopbackHost.test(new URL(url).hostname);
}

export function isWildcard(url: string): boolean {
  return ["0.0.0.0", "[::]"].includes(URL.parse(url)?.hostname ?? "");
}

function parseInterval(text: string): number {
  const intervalMs = durationMs(text);
  // As in etcd, zero selects the default.
  if (intervalMs === 0 || text === "0") return 600_000;
  if (intervalMs >= 100 && intervalMs <= 24 * hourMs) return intervalMs;
  throw new InvalidArgumentError("It must be a duration between 100ms and 24h.");
}

/** Lists the variables with which a standalone gateway does not start. */
export function securityVariablesOf(environment: NodeJS.ProcessEnv): readonly string[] {
  return Object.keys(environment).filter(
    (name) => securityVariable.test(name) && !["", "false"].includes(environment[name] ?? ""),
  );
}

/** Lists the `ETCD_*` variables that are set. Throws a {@link UsageError} if ignoring one could weaken security. */
export function ignoredVariablesOf(environment: NodeJS.ProcessEnv): readonly string[] {
  const names = Object.keys(environment).filter((name) => name.startsWith("ETCD_") && environment[name] !== "");
  const unsafe = securityVariablesOf(environment);
  if (unsafe.length === 0) return names;
  throw new UsageError(
    `ETCD_* variables are not read without --data-dir; unset ${unsafe.join(", ")}, and configure TLS with --cert-file, --key-file and --trusted-ca-file`,
  );
}

/** Throws a {@link UsageError} unless others can connect to the advertised URLs. */
export function checkAdvertisedUrls({ listenClientUrls, advertiseClientUrls }: ServeFlags): void {
  for (const url of advertiseClientUrls ?? listenClientUrls) {
    if (isWildcard(url) || (new URL(url).port === "0" && advertiseClientUrls !== undefined)) {
      throw new UsageError(`cannot advertise ${url}; set --advertise-client-urls to an address that others can reach`);
    }
  }
}

/** Throws a {@link UsageError} if flags conflict. */
export function certificateFilesOf(flags: ServeFlags): GatewayCertificateFiles {
  const { clientCertFile, clientKeyFile, clientCrlFile: crl } = flags;
  const { certFile: cert, keyFile: key, trustedCaFile: ca, peerCertFile, peerKeyFile, listenClientUrls } = flags;
  const isSecure = (url: string): boolean => url.startsWith("https:");
  const secureUrl = [...listenClientUrls, ...(flags.listenMetricsUrls ?? [])].find(isSecure);
  rejectIf(!clientCertFile !== !clientKeyFile, "--client-cert-file and --client-key-file must be set together");
  rejectIf(
    (crl ?? flags.clientCertAllowedHostname) !== undefined && ca === undefined,
    "--client-crl-file and --client-cert-allowed-hostname require --trusted-ca-file",
  );
  rejectIf((cert === undefined) !== (key === undefined), "--cert-file and --key-file must be set together");
  rejectIf(
    (peerCertFile === undefined) !== (peerKeyFile === undefined),
    "--peer-cert-file and --peer-key-file must be set together",
  );
  rejectIf(secureUrl !== undefined && cert === undefined, `${secureUrl} requires --cert-file and --key-file`);
  rejectIf(flags.clientCertAuth === true && ca === undefined, "--client-cert-auth requires --trusted-ca-file");
  rejectIf(
    (cert ?? ca) !== undefined && secureUrl === undefined,
    "--cert-file and --trusted-ca-file require an https:// URL in --listen-client-urls",
  );
  const exposedUrl = listenClientUrls.find((url) => !isSecure(url) && !isLoopback(url));
  rejectIf(
    exposedUrl !== undefined && flags.insecure !== true,
    `listening on ${exposedUrl} requires TLS (an https:// URL with --cert-file, --key-file and --trusted-ca-file) ` +
      "or --insecure; over http://, anyone who can reach the port can read and write the namespace",
  );
  return {
    server: { cert, key, ca, crl },
    peer: {
      cert: clientCertFile ?? peerCertFile ?? cert,
      key: clientKeyFile ?? peerKeyFile ?? key,
      ca: flags.peerTrustedCaFile ?? ca,
    },
  };
}

/** A client URL that anyone could use while authentication is disabled, unless the user has accepted that. */
export function findExposedUrl({ listenClientUrls, trustedCaFile, insecure }: ServeFlags): string | undefined {
  return insecure === true || trustedCaFile !== undefined
    ? undefined
    : listenClientUrls.find((url) => !isLoopback(url));
}

/** Members forward writes to each other's client ports, which may not trust the peer CA, so the client files come first. */
export function memberCertificateFilesOf(flags: ServeFlags): GatewayCertificateFiles {
  const { server, peer } = certificateFilesOf(flags);
  const { cert, key } = flags.clientCertFile === undefined && allowsClientAuth(server.cert) ? server : peer;
  return { server, peer: { cert, key, ca: server.ca ?? peer.ca } };
}

function allowsClientAuth(file: string | undefined): boolean {
  try {
    return file !== undefined && !lacksUsage(new X509Certificate(readPem(file, "--cert-file").text), "clientAuth");
  } catch {
    // Loading the certificate reports the cause.
    return true;
  }
}

/** Undefined selects the gateway's default. Throws a {@link UsageError} if the retention does not suit the mode. */
export function compactionOf({
  autoCompactionMode: mode,
  autoCompactionRetention: text,
}: ServeFlags): Compaction | undefined {
  if (text === undefined && mode === undefined) return undefined;
  if (text === undefined) throw new UsageError("--auto-compaction-mode requires --auto-compaction-retention");
  const count = /^\d{1,15}$/.test(text) ? Number(text) : undefined;
  const retentionMs = count === undefined ? durationMs(text) : count * hourMs;
  if (retentionMs === 0) return { mode: "off" };
  if (mode === "revision" && count !== undefined) return { mode, revisions: count };
  if (mode !== "revision" && retentionMs >= 1_000) return { mode: "periodic", retentionMs };
  const expected = mode === "revision" ? "a number of revisions" : "a number of hours or a duration of at least 1s";
  throw new UsageError(`--auto-compaction-retention must be ${expected}, got ${text}`);
}

function parseLosses(text: string): readonly Loss[] {
  const kinds = parseList(text);
  if (kinds.every((kind) => kind === "keys" || kind === "auth")) return kinds;
  throw new InvalidArgumentError('It must be "keys", "auth" or "keys,auth".');
}
