import { resolve } from "node:path";
import { type TlsSettings, findTlsFlagConflict } from "../../net/tls/settings.ts";
import { UsageError } from "./sources.ts";
import type { TlsFlagName } from "./tls-flags.ts";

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
  const absolute = (file: string | undefined): string | undefined => (file === undefined ? undefined : resolve(file));
  const settings = {
    clients: {
      certFile: absolute(flags["cert-file"]),
      keyFile: absolute(flags["key-file"]),
      trustedCaFile: absolute(flags["trusted-ca-file"]),
      certAuth: flags["client-cert-auth"] ?? false,
      auto: flags["auto-tls"] ?? false,
    },
    peers: {
      certFile: absolute(flags["peer-cert-file"]),
      keyFile: absolute(flags["peer-key-file"]),
      trustedCaFile: absolute(flags["peer-trusted-ca-file"]),
      certAuth: flags["peer-client-cert-auth"] ?? false,
      auto: flags["peer-auto-tls"] ?? false,
      allowedNames: flags["peer-cert-allowed-cn"],
    },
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
    ...(peers.allowedNames === undefined ? [] : ["--peer-cert-allowed-cn", peers.allowedNames.join(",")]),
    ...(minVersion === "TLSv1.3" ? ["--tls-min-version", "TLS1.3"] : []),
  ];
}
