import { hostname } from "node:os";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { Compaction } from "../gateway/api.ts";
import type { CertificateFiles } from "../server/certificates.ts";
import { type ClusterFlags, addClusterFlags } from "./cluster-flags.ts";
import { UsageError, durationMs, integerBetween, parseBoolean, parseUrls } from "./flag-values.ts";

/** The flags of a gateway. */
export interface ServeFlags extends ClusterFlags {
  readonly name: string;
  readonly listenClientUrls: readonly string[];
  readonly advertiseClientUrls?: readonly string[];
  readonly listenMetricsUrls?: readonly string[];
  readonly insecure?: boolean;
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly trustedCaFile?: string;
  readonly leaveOnStop?: boolean;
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
  readonly logLevel: string;
}

const mebibyte = 2 ** 20;
const hourMs = 3_600_000;
const defaultUrl = "http://127.0.0.1:2379";
const loopbackHost = /^(localhost|\[::1\]|127(\.\d+){3})$/;
/** The variables that can secure etcd's client port. */
const securityVariable =
  /^ETCD_((CERT|KEY|TRUSTED_CA|CLIENT_CRL|CONFIG)_FILE|CLIENT_CERT_(AUTH|ALLOWED_HOSTNAME)|AUTO_TLS|CIPHER_SUITES|TLS_MIN_VERSION)$/;

/** Adds the {@link ServeFlags}, under etcd's names. */
export function addServeFlags(command: Command): Command {
  command
    .addOption(new Option("--name <name>", "name in the member list").default(hostname(), "the host name"))
    .addOption(
      new Option("--listen-client-urls <urls>", "URLs to serve").argParser(parseUrls).default([defaultUrl], defaultUrl),
    )
    .option(
      "--advertise-client-urls <urls>",
      "URLs in the member list; other gateways use the first (default: the listen URLs)",
      parseUrls,
    )
    .option("--listen-metrics-urls <urls>", "additional URLs for metrics and health checks only", parseUrls)
    .option("--insecure [bool]", "allow http:// client URLs on non-loopback addresses", parseBoolean)
    .option("--cert-file <file>", "server certificate for https:// URLs")
    .option("--key-file <file>", "private key of --cert-file")
    .option("--trusted-ca-file <file>", "require client certificates from this CA")
    .option("--leave-on-stop [bool]", "leave the member list when stopped; for a URL that never returns", parseBoolean)
    .option("--client-cert-auth [bool]", "require client certificates; implied by --trusted-ca-file", parseBoolean)
    .option("--peer-cert-file <file>", "client certificate for other gateways (default: --cert-file)")
    .option("--peer-key-file <file>", "private key of --peer-cert-file")
    .option("--peer-trusted-ca-file <file>", "CA for verifying other gateways (default: --trusted-ca-file)")
    .option(
      "--quota-backend-bytes <bytes>",
      "quota, up to 4 GiB (default, or if 0: 2 GiB)",
      integerBetween(0, 4_096 * mebibyte),
    )
    .option(
      "--max-request-bytes <bytes>",
      "largest write, up to 10 MiB",
      integerBetween(1_024, 10 * mebibyte),
      1.5 * mebibyte,
    )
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
        .choices(["debug", "info", "warn", "error", "fatal"])
        .default("info"),
    );
  return addClusterFlags(command);
}

function parseInterval(text: string): number {
  const intervalMs = durationMs(text);
  if (intervalMs >= 100 && intervalMs <= 24 * hourMs) return intervalMs;
  throw new InvalidArgumentError("It must be a duration between 100ms and 24h.");
}

/** Lists the `ETCD_*` variables that are set. Throws a {@link UsageError} if ignoring one could weaken security. */
export function ignoredVariablesOf(environment: NodeJS.ProcessEnv): readonly string[] {
  const names = Object.keys(environment).filter((name) => name.startsWith("ETCD_") && environment[name] !== "");
  const unsafe = names.filter((name) => securityVariable.test(name) && environment[name] !== "false");
  if (unsafe.length === 0) return names;
  throw new UsageError(
    `ETCD_* variables are not read; unset ${unsafe.join(", ")}, and configure TLS with --cert-file, --key-file and --trusted-ca-file`,
  );
}

/** Throws a {@link UsageError} unless others can connect to the advertised URLs. */
export function checkAdvertisedUrls({ listenClientUrls, advertiseClientUrls }: ServeFlags): void {
  for (const url of advertiseClientUrls ?? listenClientUrls) {
    const { hostname: host, port } = new URL(url);
    if (host === "0.0.0.0" || host === "[::]" || (port === "0" && advertiseClientUrls !== undefined)) {
      throw new UsageError(`cannot advertise ${url}; set --advertise-client-urls to an address that others can reach`);
    }
  }
}

/** The files for serving and for connecting to other gateways. Throws a {@link UsageError} if flags conflict. */
export function certificateFilesOf(flags: ServeFlags): Readonly<Record<"server" | "peer", CertificateFiles>> {
  const { certFile: cert, keyFile: key, trustedCaFile: ca, peerCertFile, peerKeyFile, listenClientUrls } = flags;
  const isSecure = (url: string): boolean => url.startsWith("https:");
  const secureUrl = [...listenClientUrls, ...(flags.listenMetricsUrls ?? [])].find(isSecure);
  const rejectIf = (isInvalid: boolean, message: string): void => {
    if (isInvalid) throw new UsageError(message);
  };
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
  const exposedUrl = listenClientUrls.find((url) => !isSecure(url) && !loopbackHost.test(new URL(url).hostname));
  rejectIf(
    exposedUrl !== undefined && flags.insecure !== true,
    `listening on ${exposedUrl} requires TLS (an https:// URL with --cert-file, --key-file and --trusted-ca-file) ` +
      "or --insecure; over http://, anyone who can reach the port can read and write the namespace",
  );
  return {
    server: { cert, key, ca },
    peer: { cert: peerCertFile ?? cert, key: peerKeyFile ?? key, ca: flags.peerTrustedCaFile ?? ca },
  };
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
