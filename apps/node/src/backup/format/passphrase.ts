import { decodeText, messageOf } from "@quorate/primitives";
import { BackupError } from "./backup-error.ts";

/**
 * The secret with which a passphrase file encrypts a new backup: its text, without the final newline. Bytes in another
 * encoding would be another secret than the same phrase typed again, so they are rejected.
 */
export function secretOf(content: Uint8Array): Uint8Array {
  try {
    const secret = withoutFinalNewline(Buffer.from(decodeText(content)));
    if (secret.length === 0) throw new Error("it is empty");
    return secret;
  } catch (error) {
    const next =
      "for a binary key, save the output of `base64 FILE` as a new passphrase; keep the old file for its backups";
    throw new BackupError("FILE_FAILED", `cannot encrypt with the passphrase file: ${messageOf(error)}`, next);
  }
}

/** The encodings from which stored backups have converted their passphrase to UTF-8, by the first two bytes of its file. */
const markedEncodings: Readonly<Record<string, string>> = { fffe: "utf-16le", feff: "utf-16be" };

/**
 * The secrets that a file may have been used as by a stored backup: its text, or its bytes, which may be a binary key or
 * include a byte order mark. And editors add and remove blank lines at the end, which are part of the secret.
 */
export function possibleSecretsOf(content: Uint8Array): readonly Uint8Array[] {
  const encoding = markedEncodings[Buffer.from(content.subarray(0, 2)).toString("hex")];
  // Replacing invalid bytes only adds a secret that fails.
  const text = Buffer.from(new TextDecoder(encoding).decode(content));
  const given = [text, content].map(withoutFinalNewline).map(toLatin1);
  const others = given.flatMap((secret) => {
    let end = secret.length;
    while (end > 0 && "\r\n".includes(secret.charAt(end - 1))) end--;
    return ["", "\n", "\r\n", "\n\n", "\r\n\r\n"].map((lineEnds) => secret.slice(0, end) + lineEnds);
  });
  return [...new Set([...given, ...others])].map((secret) => Buffer.from(secret, "latin1"));
}

/** Removes one line ending. */
export function withoutFinalNewline(bytes: Uint8Array): Uint8Array {
  return bytes.subarray(0, bytes.length - (/\r?\n$/.exec(toLatin1(bytes.subarray(-2)))?.[0].length ?? 0));
}

function toLatin1(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("latin1");
}
