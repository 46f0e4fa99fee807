import type { TlsOptions } from "@quorate/client";
import { Option } from "commander";

/** How each is written, and its place in what the client takes. */
const flags = [
  ["cacert", "ca", "<file>", "the authority of the nodes' certificates, for https:// endpoints"],
  ["cert", "cert", "<file>", "this client's certificate, for nodes that want one"],
  ["key", "key", "<file>", "its key"],
  ["insecure-skip-tls-verify", "insecureSkipVerify", undefined, "accept any certificate"],
] as const;

/** The options of every verb about TLS. */
export function tlsOptions(): readonly Option[] {
  return flags.map(([name, , value, description]) => {
    const written = value === undefined ? `--${name}` : `--${name} ${value}`;
    return new Option(written, `${description} (env ${variable(name)})`);
  });
}

/** What was said of TLS: flag, else environment. Undefined where nothing was. */
export function tlsOf(
  flag: (name: string) => string | true | undefined,
  environment: Readonly<Record<string, string | undefined>>,
): TlsOptions | undefined {
  const given = flags.flatMap(([name, option, value]) => {
    const attribute = name.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
    const said = flag(attribute) ?? (environment[variable(name)] || undefined);
    if (said === undefined) return [];
    return [[option, value === undefined ? said !== "false" && said !== "0" : said] as const];
  });
  return given.length === 0 ? undefined : (Object.fromEntries(given) as TlsOptions);
}

function variable(name: string): string {
  return `QUORATE_${name.toUpperCase().replaceAll("-", "_")}`;
}
