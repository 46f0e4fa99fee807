import { type KeyObject, X509Certificate, createPrivateKey } from "node:crypto";
import { type SecureContext, type SecureVersion, createSecureContext } from "node:tls";
import { named } from "./certificate.ts";
import { type Pem, TlsError, certificatesIn, readPem } from "./pem.ts";

/**
 * What connections to nodes at `https://` URLs need. Each part is PEM text, or the path of a file, which is read again for
 * new connections, so that renewed certificates are used by themselves.
 */
export interface TlsOptions {
  /** The authorities that the nodes' certificates come from; those that Node.js knows unless given. */
  readonly ca?: string | Uint8Array | undefined;
  /** The certificate of this client, for nodes that want one, with any intermediate authorities behind it. */
  readonly cert?: string | Uint8Array | undefined;
  /** The key of that certificate. */
  readonly key?: string | Uint8Array | undefined;
  /** Talks to whoever is there, whatever certificate it shows. Encrypts, and protects from nobody who is on the way. */
  readonly insecureSkipVerify?: boolean | undefined;
  /** The name to send in the handshake (SNI); the endpoint's host by default. The certificate must still match that host. */
  readonly serverName?: string | undefined;
}

/** A certificate with the key that belongs to it. */
export interface Pair {
  readonly certificate: X509Certificate;
  readonly origin: string;
  /** The certificate, then those above it. */
  readonly chain: string;
  readonly key: string;
}

/** What one end of a connection shows and asks for, ready to be used. */
export interface Credentials {
  readonly context: SecureContext;
  readonly own: Pair | undefined;
  /** Where the authorities are from, for messages. */
  readonly authorities: string;
  readonly verifies: boolean;
}

/** Reads what a client was given. Throws a {@link TlsError}. */
export function readCredentials({ ca, cert, key, insecureSkipVerify }: TlsOptions): Credentials {
  if ((cert === undefined) !== (key === undefined)) {
    throw new TlsError(
      cert === undefined ? "the key needs its certificate, too" : "the certificate needs its key, too",
    );
  }
  const own = cert === undefined || key === undefined ? undefined : pairOf(readPem(cert, "cert"), readPem(key, "key"));
  return credentialsOf(own, ca === undefined ? undefined : readAuthorities(ca, "ca"), insecureSkipVerify !== true);
}

/** The same of parts that were read. */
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
  return { context, own, authorities: authorities?.origin ?? "the list of authorities of Node.js", verifies };
}

/** Reads the certificates of authorities. Throws a {@link TlsError}. */
export function readAuthorities(source: string | Uint8Array, option: string): Pem {
  const pem = readPem(source, option);
  const certificates = certificatesIn(pem.text);
  if (certificates.length === 0) throw new TlsError(`${pem.origin} holds no certificate`);
  for (const certificate of certificates) parsed(certificate, pem.origin);
  return { ...pem, text: certificates.join("\n") };
}

/** Puts a certificate and its key together. Throws a {@link TlsError} if they do not fit. */
export function pairOf(cert: Pem, key: Pem): Pair {
  const texts = certificatesIn(cert.text);
  const certificates = texts.map((text) => parsed(text, cert.origin));
  const [first] = certificates;
  if (first === undefined) {
    if (cert.text.includes("BEGIN CERTIFICATE"))
      throw new TlsError(`${cert.origin} holds only a part of a certificate`);
    const advice = cert.text.includes("PRIVATE KEY") ? ": it holds a key; were the two exchanged?" : "";
    throw new TlsError(`${cert.origin} holds no certificate${advice}`);
  }
  const secret = keyIn(key);
  // Some put the authorities first; whom the key fits is meant.
  const own = certificates.findIndex((certificate) => certificate.checkPrivateKey(secret));
  const certificate = certificates[own];
  if (certificate === undefined) {
    throw new TlsError(
      `the key ${key.origin} does not belong to ${named(first, cert.origin)}: give the key that it was made with`,
    );
  }
  const chain = [texts[own], ...texts.filter((_, index) => index !== own)].join("\n");
  const pkcs8 = secret.export({ type: "pkcs8", format: "pem" }).toString();
  return usable({ certificate, origin: cert.origin, chain, key: pkcs8 });
}

/** OpenSSL rejects weak keys and signatures only when it loads them, and does not name the file. */
function usable(pair: Pair): Pair {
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

function parsed(text: string, origin: string): X509Certificate {
  try {
    return new X509Certificate(text);
  } catch (error) {
    throw new TlsError(`${origin} holds a certificate that cannot be read, or only a part of one`, { cause: error });
  }
}

function keyIn({ text, origin }: Pem): KeyObject {
  if (!text.includes("PRIVATE KEY-----")) {
    const advice = certificatesIn(text).length > 0 ? ": it holds a certificate; were the two exchanged?" : "";
    throw new TlsError(`${origin} holds no private key${advice}`);
  }
  try {
    return createPrivateKey(text);
  } catch (error) {
    const isLocked = text.includes("ENCRYPTED");
    const why = isLocked
      ? `is locked by a passphrase: write it without one, \`openssl pkey -in ${origin}\``
      : "cannot be read, or is only a part of a key";
    throw new TlsError(`the key in ${origin} ${why}`, { cause: error });
  }
}
