import { parseArgs, type ParseArgsOptionsConfig } from "node:util";
import { messageOf } from "@quorate/primitives";

const integerMax: number = Number.MAX_SAFE_INTEGER;

/** An invalid command line. The command prints its usage and exits with 64. */
export class UsageError extends Error {}

/** A file that is unreadable, unwritable or malformed. The command prints the message and exits with 2. */
export class FileError extends Error {}

/** The result of {@link parseFlags}. */
export type Parsed<Options extends ParseArgsOptionsConfig> = ReturnType<
  typeof parseArgs<{ options: Options; allowPositionals: false }>
>["values"];

/** Parses the flags of a command line. Throws a {@link UsageError} for an unknown flag or a positional argument. */
export function parseFlags<const Options extends ParseArgsOptionsConfig>(
  args: readonly string[],
  options: Options,
): Parsed<Options> {
  try {
    return parseArgs({ args: joinNegativeValues(args, options), options, allowPositionals: false }).values;
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}

/** Treats a negative number after a string flag as its value, so that the flag's own validation reports it. */
function joinNegativeValues(args: readonly string[], options: ParseArgsOptionsConfig): string[] {
  const joined: string[] = [];
  for (const arg of args) {
    const before = joined.at(-1);
    const isValue = /^-\d/.test(arg) && before?.startsWith("--") && options[before.slice(2)]?.type === "string";
    if (isValue) joined.push(`${joined.pop()}=${arg}`);
    else joined.push(arg);
  }
  return joined;
}

/** Parses a flag value as an integer from `min` to `max`. Throws a {@link UsageError} otherwise. */
export function parseIntegerFlag(flag: string, text: string, min: number, max: number = integerMax): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= min && value <= max) return value;
  const range = max === integerMax ? `of at least ${min}` : `from ${min} to ${max}`;
  throw new UsageError(`${flag} must be an integer ${range}, got ${JSON.stringify(text)}`);
}

/** Returns a flag value. Throws a {@link UsageError} if it is empty. */
export function requireNonEmpty(flag: string, value: string, what: string): string {
  if (value === "") throw new UsageError(`${flag} must not be empty; specify ${what}`);
  return value;
}

/** Parses `--jobs`, the number of threads. */
export function parseJobs(value: string | undefined): number {
  return parseIntegerFlag("--jobs", value ?? "2", 1, 256);
}

/**
 * Runs a command and sets the exit code: the result of `main`, 0 after `--help`, 64 for a {@link UsageError}, 2 for a
 * {@link FileError}, and 70 for an internal error. Exit code 1 therefore always means that a check failed.
 */
export async function runCommand(name: string, usage: string, main: (args: readonly string[]) => Promise<number>) {
  const args = process.argv.slice(2);
  if (args.includes("--help") || args.includes("-h")) {
    console.log(usage);
    return;
  }
  try {
    process.exitCode = await main(args);
  } catch (error) {
    process.exitCode = error instanceof UsageError ? 64 : error instanceof FileError ? 2 : 70;
    if (error instanceof UsageError) console.error(`${name}: ${error.message}\n${usage}`);
    else if (error instanceof FileError) console.error(`${name}: ${error.message}`);
    else console.error(error);
  }
}
