import { resolve } from "node:path";
import { type TlsSettings, findTlsFlagConflict, type TlsRoleSettings } from "../../net/tls/settings.ts";
import { UsageError } from "./sources.ts";
import type { TlsFlagName } from "./flags.ts";

/** The parsed TLS flags. */
type ParsedTlsFlags = {
  readonly [Name in TlsFlagName]?: Name extends "peer-cert-allowed-cn"
    ? readonly string[] | undefined
    : Name extends `${string}-file` | "tls-min-version"
      ? string | undefined
      : boolean | undefined;
};

/** Combines the TLS flags into settings. Throws a {@link UsageError} if they conflict. */
export function tlsSettingsFromFlags(flags: ParsedTlsFlags): TlsSettings {
  const toAbsolute = (file: string | undefined): string | undefined => (file === undefined ? undefined : resolve(file));
  const settingsFor = (prefix: "" | "peer-"): TlsRoleSettings => ({
    certFile: toAbsolute(flags[`${prefix}cert-file`]),
    keyFile: toAbsolute(flags[`${prefix}key-file`]),
    trustedCaFile: toAbsolute(flags[`${prefix}trusted-ca-file`]),
    certAuth: flags[`${prefix}client-cert-auth`] ?? false,
    ...(flags[`${prefix}client-cert-auth`] === false && { isCertificateOptional: true }),
    auto: flags[`${prefix}auto-tls`] ?? false,
  });
  const settings = {
    clients: settingsFor(""),
    peers: { ...settingsFor("peer-"), allowedNames: flags["peer-cert-allowed-cn"] },
    minVersion: flags["tls-min-version"] === "tls1.3" ? "TLSv1.3" : "TLSv1.2",
  } as const;
  const problem = findTlsFlagConflict(settings);
  if (problem !== undefined) throw new UsageError(problem);
  return settings;
}

/** Converts settings back to equivalent command-line arguments. */
export function tlsArguments({ clients, peers, minVersion }: TlsSettings): readonly string[] {
  const sides = [
    [clients, "--"],
    [peers, "--peer-"],
  ] as const;
  return [
    ...sides.flatMap(([{ certFile, keyFile, trustedCaFile, certAuth, auto }, prefix]) => [
      ...(certFile === undefined ? [] : [`${prefix}cert-file`, certFile]),
      ...(keyFile === undefined ? [] : [`${prefix}key-file`, keyFile]),
      ...(trustedCaFile === undefined ? [] : [`${prefix}trusted-ca-file`, trustedCaFile]),
      ...(certAuth ? [`${prefix}client-cert-auth`] : []),
      ...(auto ? [`${prefix}auto-tls`] : []),
    ]),
    ...(clients.isCertificateOptional === true ? ["--client-cert-auth=false"] : []),
    ...(peers.allowedNames === undefined ? [] : ["--peer-cert-allowed-cn", peers.allowedNames.join(",")]),
    ...(minVersion === "TLSv1.3" ? ["--tls-min-version", "TLS1.3"] : []),
  ];
}
