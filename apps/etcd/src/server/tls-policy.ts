import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { type SecureContextOptions, type SecureVersion, getCiphers } from "node:tls";
import { TlsError } from "@quorate/client/tls";

/** Restrictions on TLS connections. */
export interface TlsPolicy {
  readonly protocol: Pick<SecureContextOptions, "minVersion" | "maxVersion" | "ciphers">;
  /** Unless it is empty, a client's certificate must be valid for one of these names or addresses. */
  readonly allowedHostnames: readonly string[];
}

export interface TlsPolicyFlags {
  readonly tlsMinVersion?: string | undefined;
  readonly tlsMaxVersion?: string | undefined;
  readonly cipherSuites?: readonly string[] | undefined;
  readonly clientCertAllowedHostname?: readonly string[] | undefined;
}

/** As in Go, these are always enabled. */
const tls13Suites = ["TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"];

/** Converts the values of etcd's flags. Throws a `TlsError` if one cannot be honoured. */
export function parseTlsPolicy(flags: TlsPolicyFlags): TlsPolicy {
  const { tlsMinVersion, tlsMaxVersion, cipherSuites = [], clientCertAllowedHostname: allowedHostnames = [] } = flags;
  const minVersion = parseVersion("--tls-min-version", tlsMinVersion || "TLS1.2");
  const maxVersion = parseVersion("--tls-max-version", tlsMaxVersion || "TLS1.3");
  if (minVersion > maxVersion)
    throw new TlsError(`--tls-min-version must not exceed --tls-max-version ${tlsMaxVersion}, got ${tlsMinVersion}`);
  if (cipherSuites.length === 0) return { protocol: { minVersion, maxVersion }, allowedHostnames };
  if (minVersion === "TLSv1.3")
    throw new TlsError("--cipher-suites applies only to TLS 1.2, which --tls-min-version TLS1.3 disables");
  const suites = cipherSuites.filter((name) => !tls13Suites.includes(name)).map(toOpenSslName);
  if (suites.length === 0 && maxVersion === "TLSv1.2")
    throw new TlsError("--cipher-suites must include a TLS 1.2 suite if --tls-max-version is TLS1.2");
  const ciphers = [...tls13Suites, ...suites].join(":");
  return {
    protocol: { minVersion: suites.length === 0 ? "TLSv1.3" : minVersion, maxVersion, ciphers },
    allowedHostnames,
  };
}

/** As in Go, only the subject alternative names count, and a wildcard must be a whole label. */
export function isValidForHost(certificate: X509Certificate | undefined, host: string): boolean {
  if (isIP(host) !== 0) return certificate?.checkIP(host) !== undefined;
  // OpenSSL would match every subdomain.
  if (host.startsWith(".") || host === "") return false;
  return certificate?.checkHost(host, { subject: "never", partialWildcards: false }) !== undefined;
}

function parseVersion(flag: string, value: string): SecureVersion {
  if (value === "TLS1.2") return "TLSv1.2";
  if (value === "TLS1.3") return "TLSv1.3";
  throw new TlsError(`${flag} must be TLS1.2 or TLS1.3, got ${value}`);
}

function toOpenSslName(suite: string): string {
  const [, exchange = "", cipher = ""] =
    /^TLS_(?:RSA_|(ECDHE_(?:RSA|ECDSA)_))WITH_((?:AES|CHACHA20)_\w+)$/.exec(suite) ?? [];
  const name = (exchange + cipher.replace("AES_", "AES").replace("_CBC", "").replace("1305_SHA256", "1305")).replaceAll(
    "_",
    "-",
  );
  if (getCiphers().includes(name.toLowerCase())) return name;
  throw new TlsError(
    `--cipher-suites must list AES or ChaCha20 suites, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, got ${suite}`,
  );
}
