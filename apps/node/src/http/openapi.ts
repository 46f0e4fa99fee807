import { type ErrorReason, wireStatus } from "@quorate/services/internal";
import { toJsonSchema } from "@valibot/to-json-schema";
import type { GenericSchema } from "valibot";
import { problemSchema, problemType } from "./problem.ts";
import type { Body } from "./request-body.ts";
import { type Route, publicAccess, pathParameters, accessRuleOf } from "./route.ts";
import { tryOrUndefined } from "../base/try.ts";

const requestHeaders = {
  "If-Match": "Proceed only if the revision is one of these entity tags; `*` requires that the resource exists.",
  "If-None-Match":
    "Proceed only if the revision is none of these entity tags; `*` requires that the resource is absent.",
  "Idempotency-Key": "Up to 255 bytes. A retry with the same key is not applied again, and returns the first result.",
  "Quorate-Cluster-Id": "The `clusterId` of `GET /v1/members`. A node of another cluster rejects the request.",
  "Quorate-Allow-Etcd-Keys": "`true` gives access to the keys under `etcd/`, where quorate-etcd keeps its data.",
  "Last-Event-ID": "The id of the last event received. It overrides `after`.",
};

const commonHeaders = ["Quorate-Cluster-Id", "Quorate-Allow-Etcd-Keys"] as const;

const responseHeaders = {
  ETag: { description: "The revision, in double quotes.", schema: { type: "string" } },
  "Retry-After": { description: "Seconds to wait before a retry.", schema: { type: "integer" } },
};

const operationErrors: readonly ErrorReason[] = ["OVERLOADED", "NO_QUORUM", "NOT_READY", "DRAINING", "NOT_A_MEMBER"];
const writeErrors: readonly ErrorReason[] = ["VALUE_TOO_LARGE", "OUTCOME_UNKNOWN", "NOSPACE"];
const problem = { [problemType]: { schema: { $ref: "#/components/schemas/Problem" } } };

/** Derives the OpenAPI 3.1 document from the route declarations. */
export function buildOpenApiDocument(routes: readonly Route[], version: string): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const route of routes) {
    const path = route.path.replace("*", ":key").replaceAll(/:(\w+)/g, "{$1}");
    paths[path] = { ...paths[path], [route.method.toLowerCase()]: describeOperation(route, path) };
  }
  return {
    openapi: "3.1.0",
    info: { title: "quorate REST API", version, license: { name: "Apache-2.0", identifier: "Apache-2.0" } },
    // The empty requirement stands for a client certificate, or a cluster with authentication disabled.
    security: [{ bearer: [] }, { basic: [] }, {}],
    paths,
    components: {
      schemas: { Problem: toOpenApiSchema(problemSchema) },
      securitySchemes: {
        bearer: { type: "http", scheme: "bearer", description: "A user's token." },
        basic: { type: "http", scheme: "basic", description: "A user's token as the password; the name is ignored." },
      },
    },
  };
}

function describeOperation(route: Route, path: string): object {
  const { id, summary, body, headers = [], query = {} } = route;
  const isPublic = accessRuleOf(route).permission === publicAccess;
  const isIdempotent = "operation" in route && route.operation.acceptsIdempotencyKey === true;
  const string = { type: "string" };
  const parameters = [
    ...Object.entries(pathParameters)
      .filter(([name]) => path.includes(`{${name}}`))
      .map(([name, description]) => ({ name, in: "path", required: true, description, schema: string })),
    ...Object.entries(query).map(([name, { description, schema }]) => ({ name, in: "query", description, schema })),
    ...[...headers, ...(isIdempotent ? (["Idempotency-Key"] as const) : []), ...commonHeaders].map((name) => ({
      name,
      in: "header",
      description: requestHeaders[name],
      schema: string,
    })),
  ];
  const content = body?.json
    ? { "application/json": { schema: toOpenApiSchema(body.json.schema), example: body.json.example } }
    : { "application/octet-stream": {} };
  return {
    operationId: id,
    summary,
    parameters,
    ...(isPublic && { security: [] }),
    ...(body && { requestBody: { required: !acceptsEmptyBody(body), content } }),
    responses: { ...successResponsesOf(route), ...errorResponsesOf(route, isPublic) },
  };
}

/** Calls the route's own parser, so that the document cannot disagree with it. */
function acceptsEmptyBody(body: Body<unknown>): boolean {
  return tryOrUndefined(() => body.read(new Uint8Array())) !== undefined;
}

function successResponsesOf({ statuses, result, hasEtag }: Route): object {
  const content =
    typeof result === "string"
      ? { [result]: {} }
      : result && { "application/json": { schema: toOpenApiSchema(result) } };
  const headers = hasEtag && { ETag: responseHeaders.ETag };
  const responses = Object.entries(statuses).map(([status, description]) => {
    return [status, { description, headers, content: Number(status) <= 201 ? content : undefined }] as const;
  });
  return Object.fromEntries(responses);
}

function errorResponsesOf(route: Route, isPublic: boolean): object {
  const reasons = new Set<ErrorReason>([
    ...(isPublic ? [] : (["INVALID_ARGUMENT", "UNAUTHENTICATED", "PERMISSION_DENIED"] as const)),
    "CLUSTER_ID_MISMATCH",
    ...("operation" in route ? operationErrors : []),
    ...(route.method === "GET" ? [] : writeErrors),
    ...(route.errors ?? []),
  ]);
  const responses = [...Map.groupBy(reasons, (reason) => wireStatus[reason].http)].map(([status, statusReasons]) => {
    const mayRetry = statusReasons.some((reason) => wireStatus[reason].retryAfterSeconds !== undefined);
    const headers = {
      ...(mayRetry && { "Retry-After": responseHeaders["Retry-After"] }),
      ...(statusReasons.includes("REVISION_MISMATCH") && { ETag: responseHeaders.ETag }),
    };
    return [status, { description: statusReasons.join(", "), headers, content: problem }] as const;
  });
  return { ...Object.fromEntries(responses), default: { description: "Any other error.", content: problem } };
}

function toOpenApiSchema(schema: GenericSchema): object {
  const { $schema: _, ...converted } = toJsonSchema(schema, { target: "draft-2020-12" });
  return converted;
}
