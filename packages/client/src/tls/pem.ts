import { readFileSync } from "node:fs";
import { brandError } from "@quorate/protos/calls";

/** What is wrong with a certificate, a key, or whoever shows one. The message is for whoever has to put it right. */
export class TlsError extends Error {
  static {
    brandError(this, "@quorate/client.TlsError");
  }

  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "TlsError";
  }
}

/** PEM text, and where it is from. */
export interface Pem {
  readonly text: string;
  readonly origin: string;
}

const begin = "-----BEGIN ";

/**
 * Reads PEM that was given as such, or the file of that path. `option` says for messages what it was given as. Throws a
 * {@link TlsError}.
 */
export function readPem(source: string | Uint8Array, option: string): Pem {
  if (typeof source !== "string" || source.includes(begin)) return { text: plain(source, option), origin: option };
  try {
    return { text: plain(readFileSync(source), source), origin: source };
  } catch (error) {
    if (error instanceof TlsError) throw error;
    const why = error instanceof Error ? error.message : String(error);
    throw new TlsError(`${option} ${source} cannot be read: ${why}`, { cause: error });
  }
}

/** As OpenSSL takes it: editors and shells put marks before the text, and spaces before its lines. */
function plain(content: string | Uint8Array, origin: string): string {
  const text = typeof content === "string" ? content : decoded(content);
  if (!text.includes(begin)) {
    const advice = text.trim() === "" ? "is empty" : `is not PEM, which begins with ${begin}…`;
    throw new TlsError(`${origin} ${advice}`);
  }
  return text.replaceAll(/^[\ufeff \t]+|[ \t\r]+$/gm, "");
}

function decoded(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return new TextDecoder("utf-16le").decode(bytes);
  return new TextDecoder("utf-8").decode(bytes);
}

/** The certificates in a text, one PEM each. */
export function certificatesIn(text: string): readonly string[] {
  return text.match(/-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]+-----END [^-]+-----/g) ?? [];
}
