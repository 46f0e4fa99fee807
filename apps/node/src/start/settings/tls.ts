import { resolve } from "node:path";
import { type TlsSettings, problemIn } from "../../net/tls/settings.ts";
import { UsageError } from "./sources.ts";
import type { TlsFlagName } from "./tls-flags.ts";

/** The parsed TLS flags. */
type Read = {
  readonly [Name in TlsFlagName]?: Name extends "peer-cert-allowed-cn"
    ? readonly string[] | undefined
    : Name extends `${string}-file` | "tls-min-version"
      ? string | undefined
      : boolean | undefined;
};

/** Combines the TLS flags into settings. Throws a {@link UsageError} if they conflict. */
export function tlsOf(read: Read): TlsSettings {
  const absolute = (file: string | undefined): string | undefined => (file === undefined ? undefined : resolve(file));
  const settings = {
    clients: {
      certFile: absolute(read["cert-file"]),
      keyFile: absolute(read["key-file"]),
      trustedCaFile: absolute(read["trusted-ca-file"]),
      certAuth: read["client-cert-auth"] ?? false,
      auto: read["auto-tls"] ?? false,
    },
    peers: {
      certFile: absolute(read["peer-cert-file"]),
      keyFile: absolute(read["peer-key-file"]),
      trustedCaFile: absolute(read["peer-trusted-ca-file"]),
      certAuth: read["peer-client-cert-auth"] ?? false,
      auto: read["peer-auto-tls"] ?? false,
      allowedNames: read["peer-cert-allowed-cn"],
    },
    minVersion: read["tls-min-version"] === "tls1.3" ? "TLSv1.3" : "TLSv1.2",
  } as const;
  const problem = problemIn(settings);
  if (problem !== undefined) throw new UsageError(problem);
  return settings;
}

/** Converts settings back to equivalent command-line arguments. */
export function tlsArguments({ clients, peers, minVersion }: TlsSettings): readonly string[] {
  const words = [
    [clients, "--"],
    [peers, "--peer-"],
  ] as const;
  return [
    ...words.flatMap(([{ certFile, keyFile, trustedCaFile, certAuth, auto }, prefix]) => [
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
