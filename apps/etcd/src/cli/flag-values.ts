import { InvalidArgumentError } from "commander";

/** An invalid command line. The process exits with code 2. */
export class UsageError extends Error {}

/** Returns a parser for integers in a range. */
export function integerBetween(min: number, max: number): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be an integer between ${min} and ${max}.`);
  };
}

/** Throws a {@link UsageError} if the condition holds. */
export function rejectIf(isInvalid: boolean, message: string): void {
  if (isInvalid) throw new UsageError(message);
}

/** Accepts the spellings of Go and of YAML 1.1. */
export function parseBoolean(text: string): boolean {
  if (/^(true|t|1|y|yes|on)$/i.test(text)) return true;
  if (/^(false|f|0|n|no|off)$/i.test(text)) return false;
  throw new InvalidArgumentError("It must be true or false.");
}

export function parseList(text: string): readonly string[] {
  return text.split(",").flatMap((item) => item.trim() || []);
}

/** Parses a comma-separated list of URLs that have a port and no path. */
export function parseUrls(text: string): readonly string[] {
  return text.split(",").map((item) => {
    const url = item.trim().replace(/\/$/, "");
    if (/^https?:\/\/[^/@?#]+:\d+$/.test(url) && URL.canParse(url)) return url;
    throw new InvalidArgumentError(`A URL must be http://HOST:PORT or https://HOST:PORT, got "${item}".`);
  });
}
