import { type Precondition, ServiceError, invalidArgument } from "@quorate/services/internal";

/** The conditional headers of a request. */
export interface ConditionalHeaders {
  readonly "if-match"?: string | undefined;
  readonly "if-none-match"?: string | undefined;
}

/** A revision as an entity tag. */
export function formatEntityTag(revision: string): string {
  return `"${revision}"`;
}

/**
 * The precondition of a request (RFC 9110, 13.1): If-Match compares strongly, so that a weak tag never
 * matches; If-None-Match compares weakly. Undefined if the request has none.
 */
export function parsePrecondition(headers: ConditionalHeaders): Precondition | undefined {
  const { "if-match": ifMatch, "if-none-match": ifNoneMatch } = headers;
  if (ifMatch === undefined && ifNoneMatch === undefined) return undefined;
  const wanted = ifMatch === undefined ? undefined : parseTags("If-Match", ifMatch);
  const unwanted = ifNoneMatch === undefined ? undefined : parseTags("If-None-Match", ifNoneMatch);
  return {
    holds: (revision) =>
      (wanted === undefined || matchesAnyTag(wanted, revision, "strong")) &&
      (unwanted === undefined || !matchesAnyTag(unwanted, revision, "weak")),
    refusal: wanted === undefined && unwanted === "*" ? "KEY_EXISTS" : "REVISION_MISMATCH",
    never: wanted !== undefined && wanted !== "*" && wanted.every(({ weak }) => weak) ? weakNeverMatches : undefined,
    text: `${ifMatch ?? ""}\n${ifNoneMatch ?? ""}`,
  };
}

/** Parses the precondition of a delete. Deleting a missing resource returns 404 regardless of the precondition. */
export function parseDeletePrecondition(headers: ConditionalHeaders): Precondition | undefined {
  const condition = parsePrecondition(headers);
  return condition && { ...condition, holds: (revision) => revision === undefined || condition.holds(revision) };
}

/**
 * Evaluates the preconditions of a GET or HEAD in the order of RFC 9110, 13.2.2. Throws REVISION_MISMATCH if If-Match
 * fails. A malformed If-None-Match matches nothing, because the full response is never wrong.
 */
export function isNotModified(headers: ConditionalHeaders, revision: string | undefined): boolean {
  const { "if-match": ifMatch, "if-none-match": ifNoneMatch } = headers;
  const wanted = parsePrecondition({ "if-match": ifMatch });
  if (wanted?.holds(revision) === false) {
    if (revision === undefined)
      throw new ServiceError("REVISION_MISMATCH", "If-Match does not match: nothing is stored");
    const message = `If-Match does not match the current revision ${revision}${wanted.never ?? ""}`;
    throw new ServiceError("REVISION_MISMATCH", message, { currentRevision: revision });
  }
  if (ifNoneMatch === undefined || findMalformedPart(ifNoneMatch) !== undefined) return false;
  return matchesAnyTag(parseTags("If-None-Match", ifNoneMatch), revision, "weak");
}

const weakNeverMatches = "; a weak tag never matches If-Match, so remove the W/ prefix, which a proxy may have added";

interface Tag {
  readonly weak: boolean;
  readonly value: string;
}

type Tags = "*" | readonly Tag[];

function matchesAnyTag(tags: Tags, revision: string | undefined, comparison: "strong" | "weak"): boolean {
  if (revision === undefined) return false;
  if (tags === "*") return true;
  return tags.some(({ weak, value }) => value === revision && (comparison === "weak" || !weak));
}

/** One entity tag, which may contain commas. */
const tag = /(W\/)?"([\u0021\u0023-\u007e\u0080-\u00ff]*)"/g;

function parseTags(header: string, text: string): Tags {
  const malformed = findMalformedPart(text);
  if (malformed !== undefined) {
    throw invalidArgument(
      header,
      `${header} must be * or entity tags in double quotes, as in the ETag header, got ${malformed}`,
    );
  }
  if (text.trim() === "*") return "*";
  return [...text.matchAll(tag)].map(([, weak, value = ""]) => ({ weak: weak !== undefined, value }));
}

/** Describes the first part of a conditional header that is not an entity tag. */
function findMalformedPart(text: string): string | undefined {
  if (text.trim() === "*") return undefined;
  // With each tag replaced by a marker, only markers, commas and empty elements may remain (RFC 9110, 5.6.1).
  const parts = text.replaceAll(tag, "\0").split(",");
  const malformed = parts.map((part) => part.trim()).find((part) => part !== "" && part !== "\0");
  if (malformed === undefined && text.includes('"')) return undefined;
  return (malformed ?? text.trim()).replaceAll("\0", '"…"') || "nothing";
}
