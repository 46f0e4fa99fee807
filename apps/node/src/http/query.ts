import { ServiceError, invalidArgument } from "@quorate/services/internal";
import { UnitError, parseDurationMs, parseTtlMs } from "@quorate/services/values";
import type { FastifyRequest } from "fastify";

/** A query parameter: its entry in the OpenAPI document, and its parser, which gets all values of the name. */
export interface Parameter<Value> {
  readonly description: string;
  readonly schema: object;
  readonly read: (values: readonly string[], name: string) => Value;
}

/** Parses the declared parameters of a request. Throws INVALID_ARGUMENT. */
export function readQuery(
  declared: Readonly<Record<string, Parameter<unknown>>>,
  { query, url }: Pick<FastifyRequest, "query" | "url">,
): Record<string, unknown> {
  try {
    decodeURIComponent(url);
  } catch {
    // Fastify keeps an invalid escape as it is, which would name another key.
    throw new ServiceError("INVALID_ARGUMENT", "the query must be percent-encoded UTF-8; write a literal % as %25");
  }
  const given = query as Readonly<Record<string, string | readonly string[] | undefined>>;
  return Object.fromEntries(
    Object.entries(declared).map(([name, { read }]) => [name, read([given[name] ?? []].flat(), name)]),
  );
}

function singleValueParameter<Value>(
  description: string,
  schema: object,
  parse: (given: string, name: string) => Value,
): Parameter<Value | undefined> {
  const read = (values: readonly string[], name: string): Value | undefined => {
    if (values.length > 1)
      throw invalidArgument(name, `${name} must be given at most once, got ${values.length} values`);
    return values[0] === undefined ? undefined : parse(values[0], name);
  };
  return { description, schema, read };
}

/** A string, which may be empty. */
export function stringParameter(description: string): Parameter<string | undefined> {
  return singleValueParameter(description, { type: "string" }, (given) => given);
}

/** A string that must not be empty. */
export function nonEmptyParameter(description: string): Parameter<string | undefined> {
  return singleValueParameter(description, { type: "string", minLength: 1 }, checkNotEmpty);
}

/** A parameter that may be repeated. */
export function repeatedParameter(description: string): Parameter<readonly string[]> {
  return { description, schema: { type: "array", items: { type: "string" } }, read: (values) => values };
}

/** A positive integer. The service checks its upper bound. */
export function countParameter(description: string): Parameter<number | undefined> {
  return singleValueParameter(description, { type: "integer", minimum: 1 }, (given, name) => {
    if (/^0*[1-9]\d*$/.test(given)) return Number(given);
    throw invalidArgument(name, `${name} must be a positive integer, got ${JSON.stringify(given)}`);
  });
}

/** `true` or `false`. A name without a value, as in `?keys-only`, means true. */
export function booleanParameter(description: string): Parameter<boolean | undefined> {
  return singleValueParameter(description, { type: "boolean", default: false }, (given, name) => {
    if (given === "true" || given === "false" || given === "") return given !== "false";
    throw invalidArgument(name, `${name} must be true or false, got ${JSON.stringify(given)}`);
  });
}

/** Like {@link booleanParameter}, but an empty value, as from an unset variable, confirms nothing. */
export function confirmationParameter(description: string): Parameter<boolean | undefined> {
  return singleValueParameter(description, { type: "boolean", default: false }, (given, name) => {
    if (given === "true" || given === "false") return given === "true";
    throw invalidArgument(name, `${name} must be true or false, got ${JSON.stringify(given)}`);
  });
}

/** A duration such as `30s` or `500ms`, in milliseconds. */
export function durationParameter(description: string): Parameter<number | undefined> {
  return millisecondsParameter(description, parseDurationMs);
}

/** The TTL of a write in milliseconds. `none` gives infinity. */
export function ttlParameter(description: string): Parameter<number | undefined> {
  return millisecondsParameter(description, parseTtlMs);
}

function millisecondsParameter(description: string, parse: (text: string) => number): Parameter<number | undefined> {
  return singleValueParameter(description, { type: "string", examples: ["30s"] }, (given, name) => {
    try {
      return parse(checkNotEmpty(given, name));
    } catch (error) {
      throw error instanceof UnitError ? invalidArgument(name, error.message) : error;
    }
  });
}

function checkNotEmpty(given: string, name: string): string {
  if (given === "") throw invalidArgument(name, `${name} must not be empty`);
  return given;
}
