import { createHash } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import { HttpError } from "./problem.ts";

/** The supported algorithms by their names in the headers. Others may be ignored (RFC 9530, 2). */
const hashes: ReadonlyMap<string, string> = new Map([
  ["sha-256", "sha256"],
  ["sha-512", "sha512"],
  ["md5", "md5"],
]);

/** Throws an {@link HttpError} if the body does not match a digest header. */
export function checkDigest(headers: IncomingHttpHeaders, body: Uint8Array): void {
  checkDigestHeader("Content-MD5", "md5", headers["content-md5"], body);
  for (const name of ["content-digest", "repr-digest", "digest"]) {
    const given = headers[name];
    if (given === undefined) continue;
    for (const part of String(given).split(",")) {
      const [, algorithm = "", digest] = /^\s*([\w-]+)=:?([\w+/]*=*):?\s*$/.exec(part) ?? [];
      checkDigestHeader(name, algorithm.toLowerCase(), digest, body);
    }
  }
}

function checkDigestHeader(
  header: string,
  algorithm: string,
  digest: string | string[] | undefined,
  body: Uint8Array,
): void {
  const hash = hashes.get(algorithm);
  if (hash === undefined || digest === undefined) return;
  const actual = createHash(hash).update(body).digest("base64");
  if (actual === String(digest).trim()) return;
  const detail = `${header} does not match the request body: its ${body.length} bytes have the ${algorithm} digest ${actual}, not ${String(digest)}`;
  throw new HttpError(400, "INVALID_ARGUMENT", detail);
}
