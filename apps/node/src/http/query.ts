import type { FastifyRequest } from "fastify";
import { ServiceError } from "@quorate/services/base/error";
import { UnitError, parseDurationMs } from "@quorate/services/base/units";

/** Answers a parameter by its name; undefined for one that is not given, or empty. */
export type Parameters = (name: string) => string | undefined;

export function parametersOf({ query, url }: FastifyRequest): Parameters {
  checkEscapes(url);
  const given = query as Readonly<Record<string, unknown>>;
  return (name) => {
    const value = given[name];
    if (value === undefined || value === "") return undefined;
    if (typeof value === "string") return value;
    throw new ServiceError("INVALID_ARGUMENT", `${name} is given more than once`, { field: name });
  };
}

/** NaN for what is no whole number. */
export function countIn(text: string): number {
  return /^\d+$/.test(text) ? Number(text) : Number.NaN;
}

/** Reads a duration such as `30s` or `500ms`. */
export function durationIn(name: string, text: string): number {
  try {
    return parseDurationMs(text);
  } catch (error) {
    if (!(error instanceof UnitError)) throw error;
    throw new ServiceError("INVALID_ARGUMENT", error.message, { field: name });
  }
}

/** Whether keys are wanted without what they hold. */
export function keysOnlyIn(request: FastifyRequest): boolean {
  return isTrueIn(request, "keys-only");
}

/** Reads `true` or `false`; false for what is not given, true for a name alone, as in `?keys-only`. */
export function isTrueIn(request: FastifyRequest, name: string): boolean {
  const given = allIn(request, name);
  const text = given.join(" and ");
  if (text === "true" || (text === "" && given.length === 1)) return true;
  if (text === "false" || text === "") return false;
  throw new ServiceError("INVALID_ARGUMENT", `${name} is true or false, not ${JSON.stringify(text)}`, { field: name });
}

/** Every value of a parameter that may be given more than once. */
export function allIn({ query }: FastifyRequest, name: string): readonly string[] {
  const value = (query as Readonly<Record<string, string | readonly string[] | undefined>>)[name] ?? [];
  return typeof value === "string" ? [value] : value;
}

/** The framework takes escapes that are none, or are no text, as they are written: another key than was meant. */
function checkEscapes(url: string): void {
  try {
    decodeURIComponent(url);
  } catch {
    const detail = "the query is not valid percent-encoded UTF-8; write a % itself as %25";
    throw new ServiceError("INVALID_ARGUMENT", detail);
  }
}
