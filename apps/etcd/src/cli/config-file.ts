import { existsSync } from "node:fs";
import { join } from "node:path";
import { readTextFile } from "@quorate/client/tls";
import { messageOf } from "@quorate/primitives";
import { parseAllDocuments } from "yaml";
import { isSecuritySetting } from "./etcd-flags.ts";
import { UsageError } from "./flag-values.ts";

/** A value for a flag, and where it came from. */
export interface Setting {
  readonly name: string;
  readonly value: string;
  readonly origin: string;
  /** Whether the file has a mapping under this name. */
  readonly isSection?: boolean;
}

type Mapping = Readonly<Record<string, unknown>>;

const sections = new Map<string, (key: string) => string>([
  ["client-transport-security", (key) => key.replace(/^allowed-/, "client-cert-$&").replace(/^crl-/, "client-$&")],
  ["peer-transport-security", (key) => `peer-${key.replace(/^allowed-/, "cert-$&")}`],
  ["socket-options", (key) => `socket-${key}`],
]);

const integerKey = /(-bytes|-ops|-ttl|-cost|notify-interval)$/;
// The schema keeps scalars as they are written, so a name such as 007 stays intact. A repeated key has its last value.
const yamlOptions = { schema: "failsafe", customTags: ["null" as const], merge: true, uniqueKeys: false };

/** Reads etcd's YAML or JSON configuration file as flags. Later ones take precedence. Throws a {@link UsageError}. */
export function readConfigFile(file: string, warn: (message: string) => void): readonly Setting[] {
  try {
    const text = readTextFile(file).replaceAll(/\r\n?/g, "\n");
    // A failed template or pipe leaves an empty file, and the defaults would start a new member.
    if (text.trim() === "") throw new Error("it is empty; check the program that writes it");
    const [first, ...others] = parseAllDocuments(text, { ...yamlOptions, logLevel: "error" });
    if (first?.errors[0] !== undefined) throw first.errors[0];
    if (others.some((document) => document.errors.length > 0 || document.toJS()))
      throw new Error('it has several YAML documents; remove the "---" between them');
    const mapping = keepDataDirectory(toMapping(first?.toJS(), "the file"), warn);
    return entriesOf(mapping).flatMap(([key, value]) => settingsOf(key, value, file));
  } catch (cause) {
    throw new UsageError(`cannot read --config-file ${file}: ${messageOf(cause)}`, { cause });
  }
}

function settingsOf(name: string, value: unknown, file: string): readonly Setting[] {
  const [nameOf, origin] = [sections.get(name), `${name} in ${file}`];
  if (nameOf !== undefined) {
    return entriesOf(toMapping(value, name)).map(([key, item]) => ({
      name: nameOf(key),
      value: textOf(key, item),
      origin: `${name}.${key} in ${file}`,
    }));
  }
  if (![value].flat().some(isMapping)) return [{ name, value: textOf(name, value), origin }];
  if (hasSecuritySetting(value))
    throw new Error(`${name} is an unknown section with security settings; correct or remove it`);
  return [{ name, value: "{…}", origin, isSection: true }];
}

/** As in etcd, keys ignore case, and of several spellings the one that sorts last wins. */
function entriesOf(mapping: Mapping): readonly (readonly [string, unknown])[] {
  return Object.keys(mapping)
    .toSorted()
    .map((key) => [key.toLowerCase(), mapping[key]]);
}

function isMapping(value: unknown): value is Mapping {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function toMapping(value: unknown, name: string): Mapping {
  if (isMapping(value)) return value;
  if (!value) return {};
  throw new Error(`${name} must be a mapping of settings`);
}

function hasSecuritySetting(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  return Object.entries(value).some(([key, item]) => isSecuritySetting(key.toLowerCase()) || hasSecuritySetting(item));
}

function textOf(key: string, value: unknown): string {
  if (Array.isArray(value)) return value.map((item) => textOf(key, item)).join();
  if (value === null) return "";
  if (typeof value !== "string") throw new Error(`${key} must be a value or a list, got a mapping`);
  // Helm writes large integers as 1.073741824e+09.
  const number = integerKey.test(key) && /\d/.test(value) ? Number(value.replaceAll("_", "")) : Number.NaN;
  if (!Number.isInteger(number)) return value;
  // The file has durations in nanoseconds.
  return key.endsWith("notify-interval") ? `${number}ns` : String(number);
}

/** A member's data may be in the directory that results from ignoring keys with capital letters. It must not start empty. */
function keepDataDirectory(mapping: Mapping, warn: (message: string) => void): Mapping {
  const directoryOf = ({ name = null, "data-dir": directory = null }: Mapping): string =>
    textOf("data-dir", directory) || `${textOf("name", name) || "default"}.etcd`;
  const [former, current] = [directoryOf(mapping), directoryOf(Object.fromEntries(entriesOf(mapping)))];
  if (!existsSync(join(former, "node")) || existsSync(join(current, "node"))) return mapping;
  const ignored = Object.keys(mapping).filter((key) => /^(name|data-dir)$/i.test(key) && key !== key.toLowerCase());
  warn(`ignoring ${ignored.join(", ")} in --config-file: the member's data is in ${former}`);
  return Object.fromEntries(Object.entries(mapping).filter(([key]) => !ignored.includes(key)));
}
