import { ttlMsMax, ttlMsMin } from "@quorate/services/values";
import * as v from "valibot";

// Shorthands for the JSON schemas of the routes. The descriptions go to the OpenAPI document.

type Schema<Value> = v.GenericSchema<Value>;

export function withDescription<Value>(schema: Schema<Value>, description?: string): Schema<Value> {
  return description === undefined ? schema : v.pipe(schema, v.description(description));
}

export function string(description?: string): Schema<string> {
  return withDescription(v.string(), description);
}

export function boolean(description?: string): Schema<boolean> {
  return withDescription(v.boolean(), description);
}

export function integer(description?: string, min = 0, max: number = Number.MAX_SAFE_INTEGER): Schema<number> {
  return withDescription(v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max)), description);
}

/** A TTL in milliseconds, in the range that the lease service accepts. */
export function ttl(description: string): Schema<number> {
  return integer(description, ttlMsMin, ttlMsMax);
}

export function arrayOf<Item>(item: Schema<Item>, description?: string): Schema<readonly Item[]> {
  return withDescription<readonly Item[]>(v.array(item), description);
}

export const revision: Schema<string> = string("An opaque token that changes with every write.");

export const version: Schema<number> = integer("The number of writes since the key or instance was created.");

export const next: Schema<string | null> = v.nullable(
  string("Pass it as `after` to get the next page; null on the last."),
);

/** The two forms of a value in JSON. */
export const valueFields: Record<"value" | "valueBase64", v.ExactOptionalSchema<Schema<string>, undefined>> = {
  value: v.exactOptional(string("The value, if it is valid UTF-8.")),
  valueBase64: v.exactOptional(string("The value in base64, otherwise.")),
};
