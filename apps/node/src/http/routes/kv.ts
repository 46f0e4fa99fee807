import { ServiceError, afterDeleting, anyWriter, invalidArgument, kvOperations } from "@quorate/services/internal";
import * as v from "valibot";
import { encodeValueForJson } from "../../base/json-value.ts";
import { parsePrecondition, parseDeletePrecondition, formatEntityTag, isNotModified } from "../etag.ts";
import {
  booleanParameter,
  confirmationParameter,
  nonEmptyParameter,
  repeatedParameter,
  stringParameter,
  ttlParameter,
} from "../query.ts";
import { rawBody } from "../request-body.ts";
import { type Route, defineRoute } from "../route.ts";
import { arrayOf, integer, revision, string, valueFields, version } from "../schemas.ts";
import { pageFields, paginationFieldsOf, pageParameters, pageQueryOf } from "./pages.ts";

const remainingTtl = v.optional(
  integer("With `with-ttl`: the time until the key's TTL or lease expires, or 0 if it has neither."),
);

/** The routes for keys. Values are raw bytes, and revisions are entity tags. */
export const kvRoutes: readonly Route[] = [
  defineRoute({
    id: "listKeys",
    summary: "List keys by prefix, or read several keys atomically",
    method: "GET",
    path: "/v1/kv",
    query: {
      ...pageParameters,
      "keys-only": booleanParameter("Omit the values."),
      "with-ttl": booleanParameter("Report when keys expire. Cannot be combined with `key` or `keys-only`."),
      key: repeatedParameter("Read these keys, at most 128, instead of a range. Missing keys are omitted."),
    },
    statuses: { 200: "One page of keys." },
    result: v.object({
      entries: arrayOf(v.object({ key: string(), ...valueFields, revision, version, ttlMs: remainingTtl })),
      ...pageFields,
    }),
    errors: ["RANGE_CHANGED"],
    operation: kvOperations.list,
    input: ({ query }) => ({
      ...pageQueryOf(query),
      keys: query.key,
      keysOnly: query["keys-only"] ?? false,
      withTtl: query["with-ttl"] ?? false,
    }),
    output: (page, _, { query }) => ({
      entries: page.entries.map(({ key, value, revision, version, ttlMs }) => {
        return { key, ...(query["keys-only"] === true ? {} : encodeValueForJson(value)), revision, version, ttlMs };
      }),
      ...paginationFieldsOf(page),
    }),
  }),
  defineRoute({
    id: "getKey",
    summary: "Read a key",
    method: "GET",
    path: "/v1/kv/*",
    headers: ["If-Match", "If-None-Match"],
    statuses: { 200: "The value.", 304: "The revision matches If-None-Match." },
    result: "application/octet-stream",
    hasEtag: true,
    errors: ["KEY_NOT_FOUND", "REVISION_MISMATCH"],
    operation: kvOperations.get,
    input: ({ params }) => params,
    output({ value, revision }, reply, { headers }) {
      // A precondition applies only to a response that would be successful without it (RFC 9110, 13.2.1).
      if (value === undefined) throw keyNotFoundError();
      reply.header("etag", formatEntityTag(revision));
      if (isNotModified(headers, revision)) return void reply.code(304);
      reply.header("x-content-type-options", "nosniff");
      return Buffer.from(value);
    },
  }),
  defineRoute({
    id: "putKey",
    summary: "Write a key, optionally with a precondition, a TTL or lease, and an idempotency key",
    method: "PUT",
    path: "/v1/kv/*",
    query: {
      ttl: ttlParameter(
        "Delete the key after this time, between 1s and 24h, or never if it is `none`. Without `ttl` and `lease`, a write with a precondition keeps the expiry of the key, and any other removes it.",
      ),
      lease: nonEmptyParameter("Delete the key when this lease ends. Cannot be combined with `ttl`."),
    },
    headers: ["If-Match", "If-None-Match"],
    body: rawBody,
    statuses: { 201: "The key was created.", 204: "The value was replaced." },
    hasEtag: true,
    errors: ["REVISION_MISMATCH", "KEY_EXISTS", "LEASE_NOT_FOUND"],
    operation: kvOperations.put,
    input({ params: { key }, query: { ttl, lease }, body: value, headers }) {
      if (ttl !== undefined && lease !== undefined)
        throw invalidArgument("ttl", "`ttl` and `lease` cannot be combined");
      const expiry = ttl === undefined ? (lease === undefined ? undefined : { lease }) : expiryAfter(ttl);
      return { key, value, condition: parsePrecondition(headers), expiry };
    },
    output({ created, revision }, reply) {
      // The recorded result of an idempotent write has no revision.
      if (revision !== "") reply.header("etag", formatEntityTag(revision));
      reply.code(created ? 201 : 204);
    },
  }),
  defineRoute({
    id: "deleteKey",
    summary: "Delete a key",
    method: "DELETE",
    path: "/v1/kv/*",
    headers: ["If-Match", "If-None-Match"],
    statuses: { 204: "The key was deleted." },
    errors: ["KEY_NOT_FOUND", "REVISION_MISMATCH", "KEY_EXISTS"],
    operation: kvOperations.remove,
    input: ({ params: { key }, headers }) => ({ key, condition: parseDeletePrecondition(headers) }),
    output({ deleted }) {
      if (deleted === 0) throw keyNotFoundError();
    },
  }),
  defineRoute({
    id: "deletePrefix",
    summary: "Delete all keys with a prefix, each on its own",
    method: "DELETE",
    path: "/v1/kv",
    query: {
      prefix: stringParameter("Delete the keys with this prefix. It may be empty or missing only if `all` is true."),
      all: confirmationParameter("Confirm that an empty prefix should delete every key."),
      after: stringParameter("Delete only the keys after this one."),
    },
    statuses: { 200: "The keys were deleted." },
    result: v.object({ deleted: integer("The number of deleted keys.") }),
    operation: kvOperations.deletePrefix,
    precheck: { permission: () => anyWriter },
    input: ({ query: { prefix = "", all = false, after = "" } }) => ({ prefix, all, after }),
    async repeat(invoke) {
      let { deleted, next } = await invoke();
      while (next !== "") {
        const page = await invoke({ after: next }).catch((error: unknown) => {
          throw afterDeleting(deleted, error);
        });
        [deleted, next] = [deleted + page.deleted, page.next];
      }
      return { deleted, next };
    },
    output: ({ deleted }) => ({ deleted }),
  }),
];

function expiryAfter(ttlMs: number) {
  return ttlMs === Number.POSITIVE_INFINITY ? ({ kind: "noExpiry" } as const) : { ttlMs };
}

function keyNotFoundError(): ServiceError {
  return new ServiceError("KEY_NOT_FOUND", "the key does not exist");
}
