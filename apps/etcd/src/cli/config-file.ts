import { readFileSync } from "node:fs";
import { messageOf } from "@quorate/primitives";
import { parse } from "yaml";
import { UsageError } from "./flag-values.ts";

/** A value for a flag, and where it came from. */
export interface Setting {
  readonly name: string;
  readonly value: string;
  readonly origin: string;
}

const sections = new Map<string, (key: string) => string>([
  ["client-transport-security", (key) => key.replace(/^allowed-/, "client-cert-$&").replace(/^crl-/, "client-$&")],
  ["peer-transport-security", (key) => `peer-${key.replace(/^allowed-/, "cert-$&")}`],
  ["socket-options", (key) => `socket-${key}`],
]);

/** Reads etcd's YAML or JSON configuration file as flags. Throws a {@link UsageError}. */
export function readConfigFile(file: string): readonly Setting[] {
  try {
    // This schema keeps scalars as they are written, so a name such as 007 stays intact.
    const options = { schema: "failsafe", customTags: ["null" as const], merge: true, logLevel: "error" as const };
    return entriesOf(parse(readFileSync(file, "utf8"), options), "the file").flatMap(([key, value]) => {
      const nameOf = sections.get(key);
      if (nameOf === undefined) return { name: key, value: textOf(key, value), origin: `${key} in ${file}` };
      return entriesOf(value, key).map(([inner, item]) => ({
        name: nameOf(inner),
        value: textOf(inner, item),
        origin: `${key}.${inner} in ${file}`,
      }));
    });
  } catch (cause) {
    throw new UsageError(`cannot read --config-file ${file}: ${messageOf(cause)}`, { cause });
  }
}

function entriesOf(value: unknown, name: string): readonly [string, unknown][] {
  if (typeof value !== "object" || Array.isArray(value)) throw new Error(`${name} must be a mapping of settings`);
  return Object.entries(value ?? {});
}

function textOf(key: string, value: unknown): string {
  if (Array.isArray(value)) return value.map((item) => textOf(key, item)).join();
  if (value === null) return "";
  if (typeof value !== "string") throw new Error(`${key} must be a value or a list, got a mapping`);
  // The file has durations in nanoseconds.
  return key.endsWith("notify-interval") && /^\d+$/.test(value) ? `${value}ns` : value;
}
