import { hostname } from "node:os";
import { resolve } from "node:path";
import type { NodeId, Target } from "@quorate/membership";
import type { AcceptorStore } from "@quorate/synod/store";
import * as v from "valibot";
import { messageOf } from "@quorate/primitives";
import { type BackupFiles, stdioFileName } from "../../backup/files.ts";
import { type LogFormat, type LogLevel, logFormats, logLevels } from "../../base/log.ts";
import {
  type NodeUrl,
  formatUrl,
  isLoopback,
  parseDurationMs,
  parseListenUrl,
  parsePeerUrl,
  parseSizeBytes,
  validateZone,
} from "@quorate/services/values";
import { type TlsSettings, hasCertificate } from "../../net/tls/settings.ts";
import type { FlagName } from "./flags.ts";
import { type GivenFlags, UsageError } from "./sources.ts";
import { tlsSettingsFromFlags } from "./tls.ts";
import { type BootstrapMode, type StartRole, bootstrapModeOf } from "./bootstrap-mode.ts";

/** The validated options of a node. */
export interface StartOptions {
  readonly name: NodeId;
  /** The absolute path of the data directory. */
  readonly dataDirectory: string;
  /** Creates an unopened store to use instead of LevelDB, which only an embedded node can choose. */
  readonly createStore?: (() => AcceptorStore) | undefined;
  readonly listen: NodeUrl;
  /** Undefined if there is no HTTP listener, which only an embedded node can choose. */
  readonly listenHttp: NodeUrl | undefined;
  /** The value of --advertise-url, if it was given. */
  readonly advertiseUrl: string | undefined;
  /** Authenticates the join request if the cluster has authentication enabled. */
  readonly token?: string | undefined;
  readonly bootstrapMode: BootstrapMode;
  /** The value of --role. A node that started as a standby may since have been promoted. */
  readonly role?: StartRole | undefined;
  readonly zone?: string | undefined;
  /** Whether the node leaves the cluster permanently on a stop signal. */
  readonly leavesOnStop?: boolean | undefined;
  /** Whether this standby must not become a member. */
  readonly neverPromote?: boolean | undefined;
  /** The backup to restore into a newly formed cluster. */
  readonly restore: BackupFiles | undefined;
  /** The absolute paths of the state machine source files. */
  readonly machineFiles: readonly string[];
  /** Whether the node runs code that is stored in the cluster. */
  readonly allowsDeploy?: boolean | undefined;
  readonly requestTimeoutMs: number;
  readonly reconfigTimeoutMs: number;
  /** The timeout for failing over an unresponsive voter. Defaults to the round timeout (W8). */
  readonly failoverTimeoutMs?: number | undefined;
  readonly valueBytesMax: number;
  /** Whether the node listens on a non-loopback address without TLS. */
  readonly insecure: boolean;
  /** The value of --insecure. */
  readonly allowsInsecure?: boolean | undefined;
  readonly tls: TlsSettings;
  /** Accepted `Host` names, in addition to those of the node's URLs. */
  readonly allowedHosts: readonly string[];
  /** Origins that may make cross-origin requests. */
  readonly corsOrigins: readonly string[];
  readonly logLevel: LogLevel;
  readonly logFormat: LogFormat;
  /** Operations that take longer are logged with a latency breakdown. */
  readonly slowMs: number;
}

const insecureHelp =
  "listening on a non-loopback address requires TLS (an https:// URL with --cert-file, --key-file and --trusted-ca-file; see " +
  "`quorate cert --help`) or --insecure; over http://, anyone who can reach the port can read and write all data";
const valueBytesLimit = 2 * 1024 ** 2;
const tokenLengthMax = 128;
const namePattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;
const nameHelp = "must be 1 to 64 letters, digits, dots, dashes or underscores, starting with a letter or digit";

const text = v.string(({ input }) => `must be a string, got ${formatValue(input)}`);
const name = stringMatching(namePattern, nameHelp);
const booleanFlag = v.union(
  [
    v.boolean(),
    v.pipe(
      oneOf(["true", "1", "false", "0"]),
      v.transform((text) => text === "true" || text === "1"),
    ),
  ],
  ({ input }) => `must be true or false, got "${String(input)}"`,
);
// A path in another encoding arrives with U+FFFD, and the data would be written to a directory of that name.
const path = v.pipe(
  text,
  v.minLength(1, "must be a path"),
  v.regex(/^[^\ufffd]*$/, "must be valid UTF-8"),
  v.regex(/^\P{Cc}*$/u, "must not contain control characters such as a newline"),
);
const duration = allowNumbers(schemaFromParser(parseDurationMs));
const size = allowNumbers(schemaFromParser(parseSizeBytes));

const schema = v.partial(
  v.object({
    name,
    "data-dir": path,
    "listen-url": schemaFromParser(parseListenUrl),
    "listen-http-url": schemaFromParser(parseListenUrl),
    "advertise-url": schemaFromParser(parsePeerUrl),
    form: booleanFlag,
    join: listOf(schemaFromParser(parsePeerUrl)),
    "wait-to-join": booleanFlag,
    role: oneOf(["voter", "standby", "witness"]),
    zone: schemaFromParser(parseZone),
    "leave-on-stop": booleanFlag,
    "never-promote": booleanFlag,
    "initial-cluster": listOf(schemaFromParser(parseMember)),
    "initial-cluster-token": v.pipe(
      text,
      v.minLength(1, "must not be empty"),
      v.maxLength(tokenLengthMax, `must be at most ${tokenLengthMax} characters`),
    ),
    restore: listOf(path),
    "passphrase-file": path,
    machines: listOf(path),
    "allow-deploy": booleanFlag,
    "request-timeout": duration,
    "reconfig-timeout": duration,
    "failover-timeout": v.pipe(
      duration,
      v.check((ms) => ms >= 100 && ms <= 60_000, "must be between 100ms and 1m"),
    ),
    "max-value-bytes": v.pipe(
      size,
      v.check((bytes) => bytes <= valueBytesLimit, "must be at most 2MiB"),
    ),
    insecure: booleanFlag,
    "cert-file": path,
    "key-file": path,
    "trusted-ca-file": path,
    "client-cert-auth": booleanFlag,
    "auto-tls": booleanFlag,
    "peer-cert-file": path,
    "peer-key-file": path,
    "peer-trusted-ca-file": path,
    "peer-client-cert-auth": booleanFlag,
    "peer-cert-allowed-cn": listOf(text),
    "peer-auto-tls": booleanFlag,
    "tls-min-version": oneOf(["tls1.2", "tls1.3"]),
    "allowed-hosts": listOf(stringMatching(/^(\*|[a-z0-9._-]{1,253})$/i, "must be a host name without scheme or port")),
    cors: listOf(
      stringMatching(/^(\*|[a-z][a-z0-9+.-]*:\/\/[^/\s]+)\/?$/i, "must be an origin such as https://app.example.com"),
    ),
    "log-level": oneOf(logLevels),
    "log-format": oneOf(logFormats),
    "warning-unary-request-duration": duration,
  } satisfies Record<Exclude<FlagName, "standby">, v.GenericSchema>),
);

/** Validates the result of `mergeFlagSources`. Throws a {@link UsageError} that names the flag and its value. */
export function readOptions(given: GivenFlags, host: string = hostname()): StartOptions {
  const result = v.safeParse(schema, Object.fromEntries([...given].map(([flag, { value }]) => [flag, value])));
  if (!result.success) throw new UsageError(describeIssues(result.issues, given));
  const read = result.output;
  const tls = tlsSettingsFromFlags(read);
  const byDefault = hasCertificate(tls) ? ({ host: "127.0.0.1", secure: true } as const) : { host: "127.0.0.1" };
  const listen = read["listen-url"] ?? { ...byDefault, port: 4270 };
  const listenHttp = read["listen-http-url"] ?? { ...byDefault, port: 4280 };
  const urls = [listen, listenHttp];
  const insecure = urls.some((url) => url.secure !== true && !isLoopback(url));
  if (insecure && read.insecure !== true) throw new UsageError(insecureHelp);
  const urlWithoutCertificate = hasCertificate(tls) ? undefined : urls.find(({ secure }) => secure);
  if (urlWithoutCertificate !== undefined) {
    throw new UsageError(
      `${formatUrl(urlWithoutCertificate)} requires a certificate; pass --cert-file and --key-file, or --auto-tls`,
    );
  }
  checkRoleFlags(read);
  const node = read.name ?? nodeNameFromHost(host);
  const bootstrapMode = bootstrapModeOf({
    form: read.form ?? false,
    restores: read.restore !== undefined,
    join: read.join,
    waitToJoin: read["wait-to-join"] ?? false,
    role: read.role,
    node,
    initialCluster: read["initial-cluster"],
    token: read["initial-cluster-token"] ?? "quorate",
    advertiseUrl: read["advertise-url"],
    listen,
  });
  return {
    name: node as NodeId,
    dataDirectory: resolve(read["data-dir"] ?? `${node}.quorate`),
    listen,
    listenHttp,
    advertiseUrl: read["advertise-url"],
    bootstrapMode,
    role: read.role,
    zone: read.zone,
    leavesOnStop: read["leave-on-stop"],
    neverPromote: read["never-promote"],
    restore: read.restore && resolveBackupFiles(read.restore, read["passphrase-file"]),
    machineFiles: (read.machines ?? []).map((file) => resolve(file)),
    allowsDeploy: read["allow-deploy"],
    requestTimeoutMs: read["request-timeout"] ?? 5_000,
    reconfigTimeoutMs: read["reconfig-timeout"] ?? 10_000,
    failoverTimeoutMs: read["failover-timeout"],
    valueBytesMax: read["max-value-bytes"] ?? 1024 ** 2,
    insecure,
    allowsInsecure: read.insecure,
    tls,
    allowedHosts: read["allowed-hosts"] ?? [],
    corsOrigins: read.cors ?? [],
    logLevel: read["log-level"] ?? "info",
    logFormat: read["log-format"] ?? "json",
    slowMs: read["warning-unary-request-duration"] ?? 300,
  };
}

function checkRoleFlags(read: v.InferOutput<typeof schema>): void {
  if (read["leave-on-stop"] === true && read.role === "witness") {
    throw new UsageError(
      "--leave-on-stop requires a voter or a standby, got --role witness; " +
        "omit the flag, and use `quorate member replace` to move the witness",
    );
  }
  if (read["never-promote"] === true && read.role !== "standby") {
    throw new UsageError(`--never-promote requires --role standby, got ${read.role ?? "voter"}`);
  }
}

function resolveBackupFiles(files: readonly string[], passphraseFile: string | undefined): BackupFiles {
  return {
    files: files.map((file) => (file === stdioFileName ? file : resolve(file))),
    passphraseFile: passphraseFile && resolve(passphraseFile),
  };
}

function parseMember(text: string): Target {
  const [, node = "", address = ""] = /^([^=]*)=(.*)$/.exec(text) ?? [];
  if (!namePattern.test(node)) throw new Error(`must be NAME=URL, such as n1=http://127.0.0.1:4270, got "${text}"`);
  return { node: node as NodeId, address: parsePeerUrl(address) };
}

function parseZone(text: string): string {
  const problem = validateZone(text);
  if (problem !== undefined) throw new Error(problem);
  return text;
}

export function nodeNameFromHost(host: string): string {
  const cleaned = host
    .replaceAll(/[^A-Za-z0-9._-]/g, "-")
    .replace(/^[._-]+/, "")
    .slice(0, 64);
  return cleaned === "" ? "node" : cleaned;
}

function stringMatching(pattern: RegExp, requirement: string): v.GenericSchema<unknown, string> {
  return v.pipe(
    text,
    v.regex(pattern, ({ input }) => `${requirement}, got "${input}"`),
  );
}

/** A string schema that applies `parse` and reports its error message to the user. */
function schemaFromParser<Value>(parse: (text: string) => Value): v.GenericSchema<unknown, Value> {
  return v.pipe(
    text,
    v.rawTransform(({ dataset, addIssue, NEVER }) => {
      try {
        return parse(dataset.value);
      } catch (error) {
        addIssue({ message: messageOf(error) });
        return NEVER;
      }
    }),
  );
}

/** Also accepts a JSON number, as the configuration file may contain. */
function allowNumbers<Value>(schema: v.GenericSchema<unknown, Value>): v.GenericSchema<unknown, Value> {
  return preprocess((input) => (typeof input === "number" ? String(input) : input), schema);
}

/** A non-empty list: a comma-separated string, or an array of strings. */
function listOf<Value>(item: v.GenericSchema<unknown, Value>): v.GenericSchema<unknown, readonly Value[]> {
  const split = (list: string): string[] =>
    list
      .split(",")
      .map((part) => part.trim())
      .filter((part) => part !== "");
  const array = v.array(item, ({ input }) => `must be a list, got ${formatValue(input)}`);
  const list = v.pipe(array, v.minLength(1, "must not be empty"));
  return preprocess((input) => (typeof input === "string" ? split(input) : input), list);
}

/** One of the given values, ignoring case. */
function oneOf<const Values extends readonly string[]>(values: Values): v.GenericSchema<unknown, Values[number]> {
  const toLowerCase = (input: unknown): unknown => (typeof input === "string" ? input.trim().toLowerCase() : input);
  const formatIssue = ({ input }: v.BaseIssue<unknown>): string =>
    `must be one of ${values.join(", ")}, got "${String(input)}"`;
  return preprocess(toLowerCase, v.picklist(values, formatIssue));
}

/** Transforms the input before validating it. */
function preprocess<Value>(
  change: (input: unknown) => unknown,
  schema: v.GenericSchema<unknown, Value>,
): v.GenericSchema<unknown, Value> {
  return v.pipe(v.unknown(), v.transform(change), schema);
}

function describeIssues(issues: readonly v.BaseIssue<unknown>[], given: GivenFlags): string {
  const problems = issues.map(({ path, message }) => {
    const flag = path?.[0]?.key;
    const source = given.get(flag as FlagName);
    const problem =
      message.startsWith("must ") && !message.includes(", got ")
        ? `${message}, got ${formatValue(source?.value)}`
        : message;
    return `${source?.origin ?? `--${String(flag)}`}: ${problem}`;
  });
  return problems.join("\n");
}

/** Formats a value for a message. An embedding program can pass values that JSON cannot represent. */
function formatValue(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) => (typeof part === "bigint" ? String(part) : part)) ?? String(value);
}
