import { waitForPipes } from "@quorate/client/tls";
import { expandHome, findMeantVariable } from "@quorate/node/internal";
import { messageOf } from "@quorate/primitives";
import type { Option } from "commander";
import type { Setting } from "./config-file.ts";
import { foreignFlags, isSecuritySetting } from "./etcd-flags.ts";
import { UsageError, parseBoolean } from "./flag-values.ts";
import { securityVariablesOf } from "./serve-flags.ts";

type Options = ReadonlyMap<string, Option>;
type Warn = (message: string) => void;

/** etcd has no such flags, so a configuration file does not disable them. */
const ownFlags = ["insecure", "witness", "zone", "namespace", "failover-timeout", "token-file", "unsafe-accept-loss"];

/** The flags that a gateway rejects, but that do not select a member by themselves. */
const memberOnlyFlags = [
  "initial-cluster-state",
  "zone",
  "failover-timeout",
  "listen-client-http-urls",
  "peer-client-cert-auth",
  "peer-cert-allowed-cn",
  "peer-crl-file",
  "peer-skip-client-san-verification",
  "peer-auto-tls",
];

/** Kubernetes sets these for every service whose name starts with "etcd". ETCD_SOCKET_REUSE_PORT is a setting. */
const serviceLink = /_(SERVICE_(HOST|PORT(_\w+)?)|(?<!SOCKET_REUSE_)PORT(_\d+_\w+)?)$/;

const joinAdvice =
  "run `etcdctl member remove` for a lost member and `etcdctl member add` for the new one, and start with the variables that it prints";
const restoreAdvice =
  "after the loss of a quorum, use --force-new-cluster; or restore a backup with `quorate start --form --restore FILE`, stop that node, and start the member with its --name and --data-dir";
/** The equivalents of the flags of `quorate start` that `quorate doctor` and `quorate rescue` recommend. */
const nodeFlagAdvice = new Map([
  ["join", `${joinAdvice}; if all members have moved, list their new URLs in --initial-cluster`],
  ["wait-to-join", joinAdvice],
  ["form", restoreAdvice],
  ["restore", restoreAdvice],
  ["role", "use --witness, or `etcdctl member add --learner`"],
  ["advertise-url", "use --initial-advertise-peer-urls"],
]);

/** Whether the command runs a member, as opposed to a subcommand or a standalone gateway. */
export function selectsMember(args: readonly string[], environment: NodeJS.ProcessEnv): boolean {
  const has = (names: string): boolean => args.some((arg) => new RegExp(`^--?(${names})(=|$)`).test(arg));
  if (args[0]?.startsWith("-") === false || has("h|help|V|version")) return false;
  if (
    has("data-dir|config-file|initial-cluster|initial-advertise-peer-urls|listen-peer-urls|witness|force-new-cluster")
  )
    return true;
  if (has("endpoints") || environment["QUORATE_ENDPOINTS"]) return false;
  if (environment["ETCD_CONFIG_FILE"]) return true;
  // A gateway accepts neither Go's syntax for flags nor an advertised wildcard. Both are common in commands for etcd.
  if (/^-[a-z]{2}|--advertise-client-urls[= ]\S*\/\/(0\.0\.0\.0|\[::\]):/.test(args.join(" "))) return true;
  const isSet = (name: string): boolean => Boolean(environment[`ETCD_${name}`]);
  const hasMemberVariables = ["DATA_DIR", "INITIAL_CLUSTER"].some(isSet);
  const hasSecurityVariables = securityVariablesOf(environment).length > 0;
  if (args.length === 0) return hasMemberVariables || (hasSecurityVariables && isSet("LISTEN_CLIENT_URLS"));
  // The variables may be left over from an etcd on a gateway's host, so they decide only where a gateway would refuse to start.
  const isInvalidGateway =
    hasSecurityVariables ||
    has(`(experimental-)?(${[...foreignFlags.keys(), ...memberOnlyFlags].join("|")})`) ||
    (has("cert-file") && !has("listen-client-urls|listen-metrics-urls"));
  return hasMemberVariables && isInvalidGateway;
}

/**
 * Reads flags in Go's syntax, `ETCD_*` variables and the configuration file. Returns the values of the options that
 * were set, by attribute name. Throws a {@link UsageError}.
 */
export async function readEtcdConfiguration(
  supported: readonly Option[],
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
  warn: Warn,
): Promise<Record<string, unknown>> {
  const options = new Map(supported.map((option) => [option.name(), option]));
  const values: Record<string, unknown> = {};
  const ignored = new Map<string, string[]>();
  const settings = [...(await mergeSources(options, args, environment, warn))];
  rejectMisspelled(options, settings);
  for (const setting of settings) {
    const { name, value, origin } = setting;
    const [option, foreign] = [options.get(name), foreignFlags.get(name)];
    if (setting.isSection && (option ?? foreign) !== undefined)
      throw new UsageError(`${origin} must be a value or a list, got a mapping`);
    if (value === "" || foreign?.satisfied.includes(value)) continue;
    if (option !== undefined)
      values[option.attributeName()] = parseValue(setting, (text) => option.parseArg?.(text, undefined) ?? text);
    else if (foreign?.treatment === "refuse") throw new UsageError(`${origin} is not supported; ${foreign.reason}`);
    else if (foreign === undefined && (isSecuritySetting(name) || origin.includes("-security.")))
      throw new UsageError(`${origin} is an unknown security setting; correct or remove it`);
    else if (foreign === undefined && !origin.startsWith("ETCD_"))
      throw new UsageError(`${origin} is an unknown setting; correct or remove it`);
    else ignored.getOrInsertComputed(foreign?.reason ?? "unknown setting", () => []).push(origin);
  }
  for (const [reason, origins] of ignored) warn(`ignoring ${origins.join(", ")}: ${reason}`);
  // The node's thread inherits the content of a pipe only if it is read before the thread starts.
  await waitForPipes(
    settings.flatMap(({ name, value }) => (options.has(name) && name.endsWith("-file") ? [value] : [])),
  );
  return values;
}

/**
 * Unknown variables are ignored as in etcd, because images and scripts define their own. But a near miss would leave a
 * setting at its default, such as a data directory outside the volume.
 */
function rejectMisspelled(options: Options, settings: readonly Setting[]): void {
  const refused = [...foreignFlags].flatMap(([name, { treatment }]) => (treatment === "refuse" ? [name] : []));
  const known = [...options.keys(), ...refused].map((name) => `ETCD_${name}`);
  for (const { name, value, origin } of settings) {
    if (value === "" || options.has(name) || foreignFlags.has(name) || isSecuritySetting(name)) continue;
    const meant = findMeantVariable(`ETCD_${name}`, "ETCD", known)?.slice("ETCD_".length);
    if (meant !== undefined) throw new UsageError(`${origin} is unknown; did you mean ${meant}? Correct or remove it`);
  }
}

/** As in etcd, flags override variables, and a file replaces both. */
async function mergeSources(
  options: Options,
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
  warn: Warn,
): Promise<Iterable<Setting>> {
  const byName = (settings: readonly Setting[]): Map<string, Setting> =>
    new Map(settings.map((setting) => normalize(options, setting)).map((setting) => [setting.name, setting]));
  const [variables, flags] = [byName(readVariables(environment)), byName(readFlags(options, args))];
  let merged = new Map([...variables, ...flags]);
  const file = merged.get("config-file")?.value;
  if (file) {
    const { readConfigFile } = await import("./config-file.ts");
    await waitForPipes([file]);
    const kept = [...merged].filter(([name]) => name === "config-file" || ownFlags.includes(name));
    merged = new Map([...byName(readConfigFile(file, warn).filter(({ value }) => value !== "")), ...kept]);
  }
  for (const { name, value, origin } of [...variables.values(), ...flags.values()]) {
    if (value === (merged.get(name)?.value ?? "")) continue;
    const winner = file ? "--config-file" : `--${name}`;
    if (isSecuritySetting(name) && value !== "false" && !foreignFlags.get(name)?.satisfied.includes(value))
      throw new UsageError(`${winner} would override the security setting ${origin}; set it only in ${winner}`);
    warn(`ignoring ${origin}: ${winner} takes precedence`);
  }
  return merged.values();
}

function readVariables(environment: NodeJS.ProcessEnv): readonly Setting[] {
  return Object.entries(environment).flatMap(([origin, value]) =>
    origin.startsWith("ETCD_") && value && !serviceLink.test(origin)
      ? { name: origin.slice(5).toLowerCase().replaceAll("_", "-"), value, origin }
      : [],
  );
}

function readFlags(options: Options, args: readonly string[]): readonly Setting[] {
  const settings: Setting[] = [];
  for (let index = 0; index < args.length; index++) {
    const [, given, inline] = /^--?([^-=][^=]*)(?:=(.*))?$/s.exec(args[index] ?? "") ?? [];
    if (given === undefined) throw new UsageError(`expected a flag such as --NAME=VALUE, got "${args[index]}"`);
    const [name, origin] = [canonicalName(given), `--${given}`];
    if (name === "endpoints")
      throw new UsageError("--endpoints is for a gateway that has no data directory, peer URLs or initial cluster");
    if (!options.has(name) && !foreignFlags.has(name))
      throw new UsageError(
        `${origin} is not a flag of a member; ${nodeFlagAdvice.get(name) ?? "see `quorate-etcd --help`"}`,
      );
    const value = inline ?? (isBoolean(options, name) ? "true" : args[++index]);
    // Go would take the next flag as the value, and so drop that flag.
    if (value === undefined || (inline === undefined && value.startsWith("--")))
      throw new UsageError(`${origin} requires a value`);
    settings.push({ name, value, origin });
  }
  return settings;
}

function normalize(options: Options, setting: Setting): Setting {
  const name = canonicalName(setting.name);
  if (name === "data-dir" || name.endsWith("-file")) return { ...setting, name, value: expandHome(setting.value) };
  return { ...setting, name, ...(isBoolean(options, name) && { value: String(parseValue(setting, parseBoolean)) }) };
}

function canonicalName(name: string): string {
  return name.replace(/^experimental-/, "");
}

function isBoolean(options: Options, name: string): boolean {
  return options.get(name)?.optional ?? foreignFlags.get(name)?.isBoolean ?? false;
}

function parseValue<Value>({ value, origin }: Setting, parse: (text: string) => Value): Value {
  try {
    return parse(value);
  } catch (cause) {
    throw new UsageError(`${origin} has the invalid value "${value}". ${messageOf(cause)}`, { cause });
  }
}
