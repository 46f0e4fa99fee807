import { decodeText, messageOf } from "@quorate/primitives";
import { brandError } from "@quorate/protos/calls";
import { readUserFile } from "./user-file.ts";

/** A problem with a certificate, a private key or a TLS handshake. The message is addressed to the operator. */
export class TlsError extends Error {
  static {
    brandError(this, "@quorate/client.TlsError");
  }

  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "TlsError";
  }
}

/** PEM text and its source, for messages. */
export interface Pem {
  readonly text: string;
  readonly origin: string;
}

const begin = "-----BEGIN ";

/**
 * Reads PEM from a string, from bytes or from a file path. `option` names the source in messages. Throws a {@link
 * TlsError} on failure.
 */
export function readPem(source: string | Uint8Array, option: string): Pem {
  if (typeof source !== "string" || source.includes(begin))
    return { text: normalizePem(source, option), origin: option };
  try {
    return { text: normalizePem(readUserFile(source), source), origin: source };
  } catch (error) {
    if (error instanceof TlsError) throw error;
    throw new TlsError(`${option} ${source} cannot be read: ${messageOf(error)}`, { cause: error });
  }
}

/** Normalizes PEM for OpenSSL by removing the byte order marks and whitespace that editors and shells add. */
function normalizePem(content: string | Uint8Array, origin: string): string {
  const text = typeof content === "string" ? content : decodePem(content, origin);
  if (!text.includes(begin)) {
    const advice = text.trim() === "" ? "is empty" : `is not in PEM format: it has no "${begin}…" line`;
    throw new TlsError(`${origin} ${advice}`);
  }
  return text.replaceAll(/\r\n?/g, "\n").replaceAll(/^[\ufeff \t]+|[ \t]+$/gm, "");
}

function decodePem(bytes: Uint8Array, origin: string): string {
  try {
    return decodeText(bytes);
  } catch (cause) {
    throw new TlsError(`${origin} is not in PEM format: ${messageOf(cause)}`, { cause });
  }
}

/** Splits PEM text into its individual certificates. */
export function certificatesIn(text: string): readonly string[] {
  return text.match(/-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]+-----END [^-]+-----/g) ?? [];
}
