import type { TlsOptions } from "@quorate/client";
import { Option } from "commander";
import { environmentName, toCamelCase } from "../start/settings/flags.ts";

/** For each flag: its name, its key in TlsOptions, its value placeholder and its help text. */
const flags = [
  ["cacert", "ca", "<file>", "CA certificate for verifying https:// endpoints"],
  ["cert", "cert", "<file>", "client certificate, for nodes that require one"],
  ["key", "key", "<file>", "private key of the client certificate"],
  ["insecure-skip-tls-verify", "insecureSkipVerify", undefined, "do not verify the nodes' certificates"],
] as const;

/** The TLS flags of every client command. */
export function tlsOptions(): readonly Option[] {
  return flags.map(([name, , value, description]) => {
    const written = value === undefined ? `--${name}` : `--${name} ${value}`;
    return new Option(written, `${description} (env ${environmentName(name)})`);
  });
}

/** Reads the TLS options from flags, or else from the environment. Returns undefined if none is set. */
export function readTlsOptions(
  flag: (name: string) => string | true | undefined,
  environment: Readonly<Record<string, string | undefined>>,
): TlsOptions | undefined {
  const given = flags.flatMap(([name, option, value]) => {
    const setting = flag(toCamelCase(name)) ?? (environment[environmentName(name)] || undefined);
    if (setting === undefined) return [];
    return [[option, value === undefined ? setting !== "false" && setting !== "0" : setting] as const];
  });
  return given.length === 0 ? undefined : (Object.fromEntries(given) as TlsOptions);
}
