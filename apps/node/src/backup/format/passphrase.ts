import { decodeText } from "@quorate/primitives";
import { tryOrUndefined } from "../../base/try.ts";

/**
 * The secret in a passphrase file, without the final newline. Text is converted to UTF-8 without a byte order mark, so
 * that the passphrase survives an editor. Any other content is a binary key.
 */
export function secretOf(content: Uint8Array): Uint8Array {
  return withoutFinalNewline(tryOrUndefined(() => Buffer.from(decodeText(content))) ?? content);
}

/**
 * The secrets that a file may have been used as. A backup can have been encrypted with the bytes of a text file,
 * including its byte order mark. And editors add and remove blank lines at the end, which are part of the secret: a binary
 * key may end in such bytes, so they cannot be stripped when a backup is written.
 */
export function possibleSecretsOf(content: Uint8Array): readonly Uint8Array[] {
  const given = [secretOf(content), withoutFinalNewline(content)].map(toLatin1);
  const others = given.flatMap((secret) => {
    let end = secret.length;
    while (end > 0 && "\r\n".includes(secret.charAt(end - 1))) end--;
    return ["", "\n", "\r\n", "\n\n", "\r\n\r\n"].map((lineEnds) => secret.slice(0, end) + lineEnds);
  });
  return [...new Set([...given, ...others])].map((secret) => Buffer.from(secret, "latin1"));
}

function withoutFinalNewline(bytes: Uint8Array): Uint8Array {
  return bytes.subarray(0, bytes.length - (/\r?\n$/.exec(toLatin1(bytes.subarray(-2)))?.[0].length ?? 0));
}

function toLatin1(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("latin1");
}
