import type { X509Certificate } from "node:crypto";
import { decodeText } from "@quorate/primitives";
import { tryOrUndefined } from "../../base/try.ts";

// OpenSSL's own check is not used, because it rejects every certificate whose CA has no list or an expired one. That
// would disconnect all members at once. As in etcd, the file is trusted, so its signature and dates are not checked.

/** The issuers and serial numbers of revoked certificates, as {@link revocationIdOf} returns them. */
export type RevocationList = ReadonlySet<string>;

interface DerElement {
  readonly tag: number;
  readonly content: Buffer;
}

const tags = { integer: 0x02, utcTime: 0x17, generalizedTime: 0x18, sequence: 0x30, certificateVersion: 0xa0 };
const malformed = "it must be a complete certificate revocation list, in PEM or DER; save PEM as UTF-8";

/** Parses one or more lists (RFC 5280, section 5.1). Throws if the file is empty, truncated or of another kind. */
export function parseRevocationList(file: Buffer): RevocationList {
  return new Set(listsIn(file).flatMap(({ ids }) => ids));
}

/** The earliest time by which a list of a valid file should be replaced, as in `Date.now()`. Infinity if none has one. */
export function nextUpdateOf(file: Buffer): number {
  return Math.min(...listsIn(file).map(({ nextUpdateMs }) => nextUpdateMs));
}

/** Identifies a certificate in a {@link RevocationList}. */
export function revocationIdOf({ raw }: X509Certificate): string {
  const fields = childrenOf(childrenOf(readElement(raw))[0]);
  const [serial, , issuer] = fields.slice(fields[0]?.tag === tags.certificateVersion ? 1 : 0);
  return `${nameOf(issuer)} ${serialOf(serial)}`;
}

function listsIn(file: Buffer): readonly ReturnType<typeof parseList>[] {
  const blocks = [...(tryOrUndefined(() => decodeText(file)) ?? "").matchAll(/-----BEGIN X509 CRL-----([^-]*)/g)];
  return (blocks.length === 0 ? [file] : blocks.map(([, text = ""]) => Buffer.from(text, "base64"))).map(parseList);
}

function parseList(der: Buffer): { readonly ids: readonly string[]; readonly nextUpdateMs: number } {
  const fields = childrenOf(childrenOf(readElement(der))[0]);
  const [, issuer, thisUpdate, ...rest] = fields.slice(fields[0]?.tag === tags.integer ? 1 : 0);
  if (timeOf(thisUpdate) === undefined) throw new Error(malformed);
  const [name, entries] = [nameOf(issuer), rest.find(({ tag }) => tag === tags.sequence)];
  const ids =
    entries === undefined ? [] : childrenOf(entries).map((entry) => `${name} ${serialOf(childrenOf(entry)[0])}`);
  return { ids, nextUpdateMs: timeOf(rest[0]) ?? Number.POSITIVE_INFINITY };
}

/** Returns undefined if the element is not a time, and NaN if it is malformed. */
function timeOf(time: DerElement | undefined): number | undefined {
  if (time?.tag !== tags.utcTime && time?.tag !== tags.generalizedTime) return undefined;
  const text = time.content.toString("latin1");
  const century = time.tag === tags.generalizedTime ? "" : text < "50" ? "20" : "19";
  return Date.parse((century + text).replace(/^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)/, "$1-$2-$3T$4:$5:"));
}

/** Ignores the order and the string types of the attributes, because some tools re-encode the issuer in a list. */
function nameOf(name: DerElement | undefined): string {
  const attributes = childrenOf(name).flatMap(childrenOf);
  return attributes
    .map((each) => childrenOf(each)[1]?.content.toString().toLowerCase() ?? "")
    .toSorted()
    .join();
}

function serialOf(serial: DerElement | undefined): string {
  if (serial?.tag !== tags.integer) throw new Error(malformed);
  return serial.content.toString("hex").replace(/^0+/, "");
}

function childrenOf(parent: DerElement | undefined): readonly DerElement[] {
  if (parent === undefined) throw new Error(malformed);
  const children: DerElement[] = [];
  for (let offset = 0; offset < parent.content.length;) {
    const child = readElement(parent.content, offset);
    children.push(child);
    offset = child.end;
  }
  return children;
}

function readElement(bytes: Buffer, offset = 0): DerElement & { readonly end: number } {
  const [tag = 0, first = 0] = [bytes[offset], bytes[offset + 1]];
  // From 128, the first byte gives the size of the length that follows it.
  const start = offset + 2 + Math.max(0, first - 128);
  const length = first < 128 ? first : bytes.subarray(offset + 2, start).reduce((sum, byte) => sum * 256 + byte, 0);
  const end = start + length;
  if (end > bytes.length) throw new Error(malformed);
  return { tag, content: bytes.subarray(start, end), end };
}
