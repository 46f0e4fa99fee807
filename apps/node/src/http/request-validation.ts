import type { FastifyRequest } from "fastify";
import { isSafe } from "./connection.ts";
import { HttpError } from "./problem.ts";
import { splitTarget } from "./target.ts";

/** What the writing of a key takes. */
const ofWrites = ["ttl", "lease"];
/** What each list, and a watch, takes; no other path under /v1/ has parameters. */
const parameters: readonly (readonly [path: RegExp, names: readonly string[]])[] = [
  [/^\/v1\/kv$/, ["prefix", "after", "limit", "keys-only", "reverse", "snapshot", "mark", "key"]],
  [/^\/v1\/leases$/, ["after"]],
  [/^\/v1\/watch$/, ["key", "prefix", "machine", "id", "keys-only", "after"]],
  [/^\/v1\/registers$/, ["prefix", "after", "limit"]],
  [/^\/v1\/machines\/[^/]+$/, ["prefix", "after", "limit", "reverse", "snapshot", "mark"]],
];
/** The routes that honour Idempotency-Key. Replaying a renewal or an acquisition would claim a lease or a lock that may be lost. */
const idempotentPaths = /^\/v1\/(kv\/|machines\/|txn$)/;
const listsOfKeys = "that belongs to a list of keys, GET /v1/kv?prefix=";
/** Words that have a meaning at comparable stores, or are to have one here. */
const wished: Readonly<Record<string, string>> = {
  ttl: "a time to live belongs to PUT /v1/kv/{key}",
  lease: "a lease belongs to PUT /v1/kv/{key}",
  prefix: listsOfKeys,
  after: listsOfKeys,
  limit: listsOfKeys,
  "keys-only": listsOfKeys,
  recurse: "keys are listed by GET /v1/kv?prefix=",
  reverse: listsOfKeys,
  snapshot: listsOfKeys,
  cas: "compare with If-Match and the key's ETag, or with If-None-Match: *",
};

/**
 * Refuses what a request says and the node would not do: a client that hears nothing takes it for done (R28). What
 * RFC 9110 lets a server leave out of an answer, such as a Range, stays out.
 */
export function checkWords({ method, headers, raw }: FastifyRequest): void {
  const { path, query } = splitTarget(raw.url ?? "");
  if (query !== undefined && path.startsWith("/v1/")) checkQuery(method, path, query);
  if (isSafe({ method })) return;
  if (headers["idempotency-key"] !== undefined && !idempotentPaths.test(path)) {
    const detail = `Idempotency-Key is not supported by ${method} ${path.slice(0, 100)}, only by keys, machines and /v1/txn`;
    throw refusal(400, detail);
  }
  if (headers["content-range"] !== undefined) {
    throw refusal(400, "Content-Range: a value is written whole, not in parts; send all of it without this header");
  }
  const coding = headers["content-encoding"] ?? "identity";
  if (coding.toLowerCase() !== "identity") {
    const detail = `Content-Encoding: ${coding} is not undone, nor told to who reads; leave the header out to keep these bytes`;
    throw refusal(415, detail, { "accept-encoding": "identity" });
  }
  const transfer = headers["transfer-encoding"] ?? "chunked";
  if (transfer.toLowerCase() !== "chunked")
    throw refusal(501, `Transfer-Encoding: ${transfer} is not undone; send chunked alone`);
  if (headers["if-unmodified-since"] !== undefined) {
    throw refusal(400, "If-Unmodified-Since: keys have no time of change; use If-Match with the ETag");
  }
  if (method === "POST" && (headers["if-match"] ?? headers["if-none-match"]) !== undefined) {
    throw refusal(400, "If-Match: a transition runs on any state; let the transition itself look at it");
  }
  // A proxy forwards a POST without a body like this. For a PUT, a missed body would overwrite the value with nothing.
  if (raw.httpVersion === "1.0" && method === "PUT" && headers["content-length"] === undefined) {
    throw refusal(411, "HTTP/1.0 without Content-Length does not tell where the body ends");
  }
}

function checkQuery(method: string, path: string, query: string): void {
  const isKey = path.startsWith("/v1/kv/");
  if (query === "" && !isKey) return;
  const names = query.split("&").map((part) => part.split("=", 1)[0] ?? "");
  const [, ofList] = parameters.find(([pattern]) => pattern.test(path)) ?? [];
  const known = isKey && method === "PUT" && query !== "" ? ofWrites : ofList;
  const unknown = known === undefined ? names[0] : names.find((name) => name !== "" && !known.includes(name));
  if (unknown === undefined) return;
  const why = Object.hasOwn(wished, unknown) ? wished[unknown] : "there is no such parameter";
  const escape = known === undefined || isKey ? "; write a ? that belongs to the name as %3F" : "";
  throw refusal(400, `?${query.slice(0, 100)}: ${why}${escape}`);
}

function refusal(status: number, detail: string, headers: Readonly<Record<string, string>> = {}): HttpError {
  return new HttpError(status, "INVALID_ARGUMENT", detail, headers);
}
