import { statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { readTextFile, waitForPipes } from "@quorate/client/tls";
import { messageOf, nearestName } from "@quorate/primitives";
import { expandHome } from "../../base/home.ts";
import { stdioFileName } from "../../backup/files.ts";
import { findLossyJson } from "@quorate/services/values";
import { type FlagName, environmentName, flags } from "./flags.ts";

/** A raw value and its source. */
export interface FlagValue {
  readonly value: unknown;
  /** The source as it appears in messages: `--join`, `QUORATE_JOIN`, or `"join" in FILE`. */
  readonly origin: string;
}

/** The raw value of each flag, before validation. */
export type GivenFlags = ReadonlyMap<FlagName, FlagValue>;

/** Invalid flags or configuration. The command exits with 64. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** The command-line flags by name, as commander parsed them: strings, lists of strings, or `true`. */
export type CommandLine = Readonly<Record<string, unknown>>;
export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Merges the sources: flags override the environment, which overrides the file. Throws {@link UsageError} for an
 * unreadable file or an unknown key in it.
 */
export function mergeFlagSources(commandLine: CommandLine, environment: Environment): GivenFlags {
  const file = configFileOf(commandLine, environment);
  const given = new Map<FlagName, FlagValue>();
  const fromFile = file === undefined ? [] : readConfigFile(file);
  for (const source of [fromFile, readEnvironment(environment), readCommandLine(commandLine)].map(resolveAlias)) {
    // Bootstrap flags are mutually exclusive, so one overrides all of them from a source of lower precedence.
    if (source.some(([name, { value }]) => bootstrapFlags.has(name) && !isFalseValue(value))) {
      for (const name of bootstrapFlags) given.delete(name);
    }
    for (const [name, value] of source) given.set(name, value);
  }
  return given;
}

/** Waits until {@link mergeFlagSources} does not block. */
export function waitForConfigFile(commandLine: CommandLine, environment: Environment): Promise<void> {
  return waitForPipes([configFileOf(commandLine, environment)]);
}

const bootstrapFlags: ReadonlySet<FlagName> = new Set(["form", "join", "wait-to-join", "initial-cluster"]);

function isFalseValue(value: unknown): boolean {
  return value === false || value === "false" || value === "0";
}

type Source = readonly (readonly [FlagName, FlagValue])[];

/** Reads `standby` as `wait-to-join`, unless the source has both. */
function resolveAlias(source: Source): Source {
  if (source.some(([name]) => name === "wait-to-join")) return source.filter(([name]) => name !== "standby");
  return source.map(([name, value]) => [name === "standby" ? "wait-to-join" : name, value]);
}

function readEnvironment(environment: Environment): Source {
  return flags.flatMap(({ name }) => {
    const origin = environmentName(name);
    // An environment file saved on Windows leaves a carriage return after each value.
    const value = environment[origin]?.trim();
    return value === undefined || value === ""
      ? []
      : [[name, { value: mapPaths(name, value, expandHome), origin }] as const];
  });
}

function readCommandLine(commandLine: CommandLine): Source {
  return flags.flatMap(({ name }) => {
    const value = commandLine[name];
    return value === undefined
      ? []
      : [[name, { value: mapPaths(name, value, expandHome), origin: `--${name}` }] as const];
  });
}

function configFileOf(commandLine: CommandLine, environment: Environment): string | undefined {
  const flag = commandLine["config-file"];
  if (typeof flag === "string") return expandHome(flag);
  const variable = environment[environmentName("config-file")]?.trim();
  return variable ? expandHome(variable) : undefined;
}

function readConfigFile(file: string): Source {
  const content = parseConfigFile(file);
  // Paths are relative to the directory of the file, not to the working directory. A pipe has no directory.
  const base = statSync(file).isFile() ? dirname(file) : ".";
  const toAbsolute = (path: string): string => resolve(base, expandHome(path.trim(), base));
  return Object.entries(content).map(([key, value]) => {
    const flag = flags.find(({ name }) => name === key);
    if (flag === undefined) {
      const names = flags.map(({ name }) => name);
      const nearest = nearestName(key, names);
      const guess = nearest === undefined ? "" : ` (did you mean "${nearest}"?)`;
      throw new UsageError(`--config-file ${file}: unknown key "${key}"${guess}; valid keys are ${names.join(", ")}`);
    }
    return [flag.name, { value: mapPaths(flag.name, value, toAbsolute), origin: `"${key}" in ${file}` }];
  });
}

/** Converts each path in the value of a flag. */
function mapPaths(name: FlagName, value: unknown, convert: (path: string) => string): unknown {
  const mapOne = (path: unknown): unknown =>
    typeof path === "string" && !["", stdioFileName].includes(path.trim()) ? convert(path) : path;
  if (name === "data-dir" || name.endsWith("-file")) return mapOne(value);
  if (name !== "machines" && name !== "restore") return value;
  const paths: unknown = typeof value === "string" ? value.split(",") : value;
  return Array.isArray(paths) ? paths.map(mapOne) : paths;
}

function parseConfigFile(file: string): object {
  let content: unknown;
  let lossy: string | undefined;
  try {
    const text = readTextFile(file);
    content = JSON.parse(text);
    lossy = findLossyJson(text);
  } catch (error) {
    throw new UsageError(`--config-file ${file} ${describeReadError(error)}`);
  }
  if (lossy !== undefined) throw new UsageError(`--config-file ${file} ${lossy}`);
  if (typeof content !== "object" || content === null || Array.isArray(content)) {
    throw new UsageError(`--config-file ${file} must contain a JSON object, such as {"name": "n1"}`);
  }
  return content;
}

function describeReadError(error: unknown): string {
  if (error instanceof SyntaxError) return `is not valid JSON: ${error.message}`;
  return `cannot be read: ${messageOf(error)}`;
}
