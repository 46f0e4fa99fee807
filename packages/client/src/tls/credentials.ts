import { type KeyObject, X509Certificate, createPrivateKey } from "node:crypto";
import {
  type SecureContext,
  type SecureContextOptions,
  type SecureVersion,
  type Server,
  createSecureContext,
} from "node:tls";
import { shellQuote } from "@quorate/primitives";
import { named } from "./certificate.ts";
import { type Pem, TlsError, certificatesIn, readPem } from "./pem.ts";

/**
 * TLS options for `https://` endpoints. `ca`, `cert` and `key` each take PEM text or a file path. Files are reloaded
 * for new connections, so renewed certificates take effect automatically.
 */
export interface TlsOptions {
  /** The CA certificates to verify nodes against. Default: the default CAs of Node.js. */
  readonly ca?: string | Uint8Array | undefined;
  /** The client certificate for mutual TLS, followed by any intermediate CAs. */
  readonly cert?: string | Uint8Array | undefined;
  /** The private key of the client certificate. */
  readonly key?: string | Uint8Array | undefined;
  /**
   * Disables verification of the node's certificate. Traffic is still encrypted, but is open to man-in-the-middle
   * attacks.
   */
  readonly insecureSkipVerify?: boolean | undefined;
  /** The name to send in the handshake (SNI); the endpoint's host by default. The certificate must still match that host. */
  readonly serverName?: string | undefined;
}

/** A certificate with its private key. */
export interface Pair {
  readonly certificate: X509Certificate;
  readonly origin: string;
  /** The certificate followed by its intermediate CAs, as PEM. */
  readonly chain: string;
  readonly key: string;
}

/** The loaded certificate and trusted CAs of one end of a connection. */
export interface Credentials {
  readonly context: SecureContext;
  readonly own: Pair | undefined;
  /** The source of the trusted CAs, for messages. */
  readonly authorities: string;
  readonly verifies: boolean;
}

/** Loads the credentials that the options name. Throws a {@link TlsError} if they are invalid. */
export function readCredentials({ ca, cert, key, insecureSkipVerify }: TlsOptions): Credentials {
  if ((cert === undefined) !== (key === undefined)) {
    throw new TlsError(
      cert === undefined
        ? "a private key was given without a certificate; both are required"
        : "a certificate was given without a private key; both are required",
    );
  }
  const own = cert === undefined || key === undefined ? undefined : pairOf(readPem(cert, "cert"), readPem(key, "key"));
  return credentialsOf(own, ca === undefined ? undefined : readAuthorities(ca, "ca"), insecureSkipVerify !== true);
}

/** Builds credentials from a certificate and CAs that are already loaded. */
export function credentialsOf(
  own: Pair | undefined,
  authorities: Pem | undefined,
  verifies: boolean,
  minVersion: SecureVersion = "TLSv1.2",
): Credentials {
  const context = createSecureContext({
    minVersion,
    ...(own === undefined ? {} : { cert: own.chain, key: own.key }),
    // An intermediate CA is trusted without its root.
    ...(authorities === undefined ? {} : { ca: authorities.text, allowPartialTrustChain: true }),
  });
  return { context, own, authorities: authorities?.origin ?? "the default CA list of Node.js", verifies };
}

/** Loads CA certificates. Throws a {@link TlsError} if there are none or one is invalid. */
export function readAuthorities(source: string | Uint8Array, option: string): Pem {
  const pem = readPem(source, option);
  const certificates = certificatesIn(pem.text);
  if (certificates.length === 0) throw new TlsError(`${pem.origin} contains no certificate`);
  for (const certificate of certificates) parseCertificate(certificate, pem.origin);
  return { ...pem, text: certificates.join("\n") };
}

/** Pairs a certificate with its private key. Throws a {@link TlsError} if they do not match. */
export function pairOf(cert: Pem, key: Pem): Pair {
  const texts = certificatesIn(cert.text);
  const certificates = texts.map((text) => parseCertificate(text, cert.origin));
  const [first] = certificates;
  if (first === undefined) {
    if (cert.text.includes("BEGIN CERTIFICATE")) throw new TlsError(`${cert.origin} contains a truncated certificate`);
    const advice = cert.text.includes("PRIVATE KEY")
      ? " but a private key; check whether the certificate and key are swapped"
      : "";
    throw new TlsError(`${cert.origin} contains no certificate${advice}`);
  }
  const secret = parsePrivateKey(key);
  // Some files list the CAs first, so the leaf is the certificate that matches the key.
  const own = certificates.findIndex((certificate) => certificate.checkPrivateKey(secret));
  const certificate = certificates[own];
  if (certificate === undefined) {
    throw new TlsError(
      `the private key ${key.origin} does not match ${named(first, cert.origin)}: use the key that the certificate was issued for`,
    );
  }
  const chain = [texts[own], ...texts.filter((_, index) => index !== own)].join("\n");
  const pkcs8 = secret.export({ type: "pkcs8", format: "pem" });
  return requireUsablePair({ certificate, origin: cert.origin, chain, key: pkcs8 });
}

/**
 * Loads the pair into OpenSSL to detect weak keys and signatures early. OpenSSL rejects them only on loading, and its
 * error does not name the file.
 */
function requireUsablePair(pair: Pair): Pair {
  const { certificate, origin, chain, key } = pair;
  try {
    createSecureContext({ cert: chain, key });
    return pair;
  } catch (error) {
    const { code, reason, message } = error as Error & { readonly code?: string; readonly reason?: string };
    const bits = certificate.publicKey.asymmetricKeyDetails?.modulusLength;
    const why =
      code === "ERR_SSL_EE_KEY_TOO_SMALL" && bits !== undefined
        ? `has a ${bits}-bit RSA key; TLS needs at least 2048 bits`
        : `cannot be used for TLS: ${reason ?? message}`;
    throw new TlsError(`${named(certificate, origin)} ${why}`, { cause: error });
  }
}

function parseCertificate(text: string, origin: string): X509Certificate {
  try {
    return new X509Certificate(text);
  } catch (error) {
    throw new TlsError(`${origin} contains a malformed or truncated certificate`, { cause: error });
  }
}

function parsePrivateKey({ text, origin }: Pem): KeyObject {
  if (!text.includes("PRIVATE KEY-----")) {
    const advice =
      certificatesIn(text).length > 0 ? " but a certificate; check whether the certificate and key are swapped" : "";
    throw new TlsError(`${origin} contains no private key${advice}`);
  }
  try {
    return createPrivateKey(text);
  } catch (error) {
    const isLocked = text.includes("ENCRYPTED");
    const why = isLocked
      ? `is encrypted with a passphrase, which is not supported: decrypt it with \`openssl pkey -in ${shellQuote(origin)}\``
      : "is malformed or truncated";
    throw new TlsError(`the key in ${origin} ${why}`, { cause: error });
  }
}

/**
 * `tls.Server` does not pass `allowPartialTrustChain` on to its default context, and has no public way to reach it. If a
 * release of Node.js renames the field, intermediate CAs are rejected again, and the test of them fails.
 */
export function trustIntermediates(server: Server, { allowPartialTrustChain }: SecureContextOptions): void {
  if (allowPartialTrustChain !== true) return;
  const shared = Reflect.get(server, "_sharedCreds") as
    | { context?: { setAllowPartialTrustChain?(): void } }
    | undefined;
  shared?.context?.setAllowPartialTrustChain?.();
}
