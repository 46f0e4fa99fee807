import { InvalidArgumentError, Option } from "commander";
import { UnitError, UrlError, parseDurationMs, parsePeerUrl, parseTtlMs } from "@quorate/services/values";

/** The output format. */
export type WriteOut = "simple" | "json" | "table";

/** One entry of `--members`. */
export interface NamedUrl {
  readonly name: string;
  readonly peerUrl: string;
}

/** Parses a duration. Every parser in this file throws commander's InvalidArgumentError, which exits with code 64. */
export function parseDurationArgument(text: string): number {
  return parseArgument(parseDurationMs, text);
}

/** Parses the TTL of a write. `none` gives infinity. */
export function parseTtlArgument(text: string): number {
  return parseArgument(parseTtlMs, text);
}

/** Reads `simple`, `json` or `table`. */
export function parseWriteOutArgument(text: string): WriteOut {
  if (text === "simple" || text === "json" || text === "table") return text;
  throw new InvalidArgumentError(`It must be simple, json or table, got "${text}".`);
}

/** Reads `ascend` or `descend`, in any case. */
export function parseOrderArgument(text: string): "ascend" | "descend" {
  const order = text.toLowerCase();
  if (order === "ascend" || order === "descend") return order;
  throw new InvalidArgumentError(`It must be ascend or descend, got "${text}".`);
}

/** Parses a comma-separated list of `host:port` or `http://host:port`. */
export function parseEndpointsArgument(text: string): string[] {
  const endpoints = text.split(",").map((entry) => entry.trim());
  const urls = endpoints.map((endpoint) =>
    parseArgument(parsePeerUrl, endpoint.includes("://") ? endpoint : `http://${endpoint}`),
  );
  return [...new Set(urls)];
}

/** Parses a member's peer URL. */
export function parseUrlArgument(text: string): string {
  return parseArgument(parsePeerUrl, text);
}

/** Parses `n1=http://…,n2=http://…`. Names must be unique. */
export function parseMembersArgument(text: string): NamedUrl[] {
  const members = text.split(",").map((entry) => {
    const separator = entry.indexOf("=");
    const name = entry.slice(0, Math.max(separator, 0)).trim();
    if (name === "")
      throw new InvalidArgumentError(`Each member must be NAME=URL, such as n1=http://10.0.0.1:4270, got "${entry}".`);
    return { name, peerUrl: parseUrlArgument(entry.slice(separator + 1).trim()) };
  });
  const names = members.map(({ name }) => name);
  const duplicate = names.find((name, index) => names.indexOf(name) !== index);
  if (duplicate !== undefined) throw new InvalidArgumentError(`Member names must be unique, got "${duplicate}" twice.`);
  return members;
}

/** Parses a positive integer. */
export function parseCountArgument(text: string): number {
  return parsePositiveInteger(text, "");
}

/** Parses a configuration epoch, which is a positive integer. */
export function parseEpochArgument(text: string): number {
  return parsePositiveInteger(text, " `quorate member list` shows the current epoch.");
}

function parsePositiveInteger(text: string, hint: string): number {
  if (/^\d{1,15}$/.test(text) && Number(text) >= 1) return Number(text);
  throw new InvalidArgumentError(`It must be a positive integer, got "${text}".${hint}`);
}

/** Converts the errors of a shared parser to usage errors. */
function parseArgument<Value>(parse: (text: string) => Value, text: string): Value {
  try {
    return parse(text);
  } catch (error) {
    if (error instanceof UnitError || error instanceof UrlError) throw new InvalidArgumentError(error.message);
    throw error;
  }
}

/** Collects the values of a repeatable option. */
export function collectRepeated(text: string, before: readonly string[] | undefined): readonly string[] {
  return [...(before ?? []), text];
}

/** The parsed `--idempotency-key` flag. */
export interface IdempotencyFlag {
  readonly idempotencyKey?: string;
}

/** The flag of every command whose write can be made idempotent. */
export function idempotencyOption(): Option {
  return new Option(
    "--idempotency-key <key>",
    "apply the write at most once: for ten minutes, a retry with the same key returns the first result; no revision is printed",
  );
}
