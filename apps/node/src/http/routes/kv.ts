import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import type { Expiry } from "@quorate/services/leases/attach";
import { putWithLease } from "@quorate/services/leases/put";
import { ServiceError } from "@quorate/services/base/error";
import { type Condition, type Written, deleteKey, getKey, putKey, putKeyIf } from "@quorate/services/kv/kv";
import { nodeFor } from "@quorate/services/api/view";
import { type Precondition, putWithLeaseOnce, stepOnceIf } from "@quorate/services/idempotency/idempotency";
import { bodyOf, idempotencyKeyOf, operate } from "../adapter.ts";
import { conditionOf, entityTag } from "../etag.ts";
import { allIn, durationIn, parametersOf } from "../query.ts";
import { keyOf } from "../target.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

const prefix = "/v1/kv/";

interface Put {
  readonly key: string;
  readonly value: Uint8Array;
  readonly condition: Condition | undefined;
  readonly life: Expiry | undefined;
}

/** `GET`, `HEAD`, `PUT` and `DELETE /v1/kv/{key}`: raw values, revisions as entity tags. */
export function keyValueRoutes(server: FastifyInstance, node: RequestContext): void {
  const bodyLimit = node.valueBytesMax;
  server.get(`${prefix}*`, (request, reply) => operate(node, reply, (deadline) => get(node, request, reply, deadline)));
  server.put(`${prefix}*`, { bodyLimit }, (request, reply) =>
    operate(node, reply, (deadline) => put(node, request, reply, deadline)),
  );
  server.delete(`${prefix}*`, { bodyLimit }, (request, reply) =>
    operate(node, reply, (deadline) => remove(node, request, reply, deadline)),
  );
}

async function get(
  node: RequestContext,
  request: FastifyRequest,
  reply: FastifyReply,
  deadline: number,
): Promise<FastifyReply> {
  const key = keyOf(request);
  const { "if-match": ifMatch, "if-none-match": ifNoneMatch } = request.headers;
  const wanted = conditionOf({ "if-match": ifMatch });
  const unknown = conditionOf({ "if-none-match": ifNoneMatch });
  const current = await getKey(node, key, deadline);
  // Before any precondition, which is about the answer there would be without it (RFC 9110, 13.2.1).
  if (current === undefined) throw noSuchKey();
  reply.header("etag", entityTag(current.revision));
  if (wanted?.holds(current.revision) === false) {
    const facts = { currentRevision: current.revision };
    throw new ServiceError("REVISION_MISMATCH", `the key has another revision${wanted.never ?? ""}`, facts);
  }
  if (unknown?.holds(current.revision) === false) return reply.code(304).send();
  reply.header("x-content-type-options", "nosniff").type("application/octet-stream");
  return reply.send(Buffer.from(current.payload));
}

async function put(
  node: RequestContext,
  request: FastifyRequest,
  reply: FastifyReply,
  deadline: number,
): Promise<FastifyReply> {
  const key = keyOf(request);
  const condition = preconditionOf(request);
  const value = bodyOf(request);
  const life = lifeOf(request);
  const idempotencyKey = idempotencyKeyOf(request);
  if (condition !== undefined && life !== undefined) {
    const detail = "If-Match and If-None-Match cannot be combined with ttl or lease";
    throw new ServiceError("INVALID_ARGUMENT", detail, { field: "ttl" });
  }
  if (idempotencyKey !== undefined) {
    const own = nodeFor(node, request);
    const { created: isNew } =
      life === undefined
        ? await stepOnceIf(own, idempotencyKey, { kind: "put", key, value }, condition, deadline)
        : await putWithLeaseOnce(own, idempotencyKey, { key, value, life }, deadline);
    return reply.code(isNew ? 201 : 204).send();
  }
  const { revision, created } = await putAs(
    life === undefined ? node : nodeFor(node, request),
    { key, value, condition, life },
    deadline,
  );
  return reply
    .code(created ? 201 : 204)
    .header("etag", entityTag(revision))
    .send();
}

async function putAs(
  node: RequestContext,
  { key, value, condition, life }: Put,
  deadline: number,
): Promise<Pick<Written, "revision" | "created">> {
  if (life !== undefined) return await putWithLease(node, { key, value, life }, deadline);
  if (condition === undefined) return await putKey(node, key, value, deadline);
  return await putKeyIf(node, key, condition, value, deadline);
}

/** `?ttl=30s` or `?lease=ID`. */
function lifeOf(request: FastifyRequest): Expiry | undefined {
  const parameter = parametersOf(request);
  // An empty parameter counts as absent elsewhere; here that would write a key that never expires.
  const empty = ["ttl", "lease"].find((name) => allIn(request, name).includes(""));
  if (empty !== undefined) throw new ServiceError("INVALID_ARGUMENT", `${empty} must not be empty`, { field: empty });
  const [ttl, lease] = [parameter("ttl"), parameter("lease")];
  if (ttl === undefined) return lease === undefined ? undefined : { lease };
  if (lease !== undefined) throw new ServiceError("INVALID_ARGUMENT", "give ttl or lease, not both", { field: "ttl" });
  return { ttlMs: durationIn("ttl", ttl) };
}

async function remove(
  node: RequestContext,
  request: FastifyRequest,
  reply: FastifyReply,
  deadline: number,
): Promise<FastifyReply> {
  const key = keyOf(request);
  const condition = deletePreconditionOf(request);
  const idempotencyKey = idempotencyKeyOf(request);
  const step = { kind: "delete", key, ifRevision: undefined } as const;
  const deleted =
    idempotencyKey === undefined
      ? await deleteKey(node, key, condition, deadline)
      : (await stepOnceIf(nodeFor(node, request), idempotencyKey, step, condition, deadline)).deleted;
  if (deleted === 0) throw noSuchKey();
  return reply.code(204).send();
}

function preconditionOf({ headers }: FastifyRequest): Precondition | undefined {
  const condition = conditionOf(headers);
  return condition && { ...condition, text: `${headers["if-match"] ?? ""}\n${headers["if-none-match"] ?? ""}` };
}

/** Deleting something that is missing answers 404, whatever the precondition. */
export function deletePreconditionOf(request: FastifyRequest): Precondition | undefined {
  const condition = preconditionOf(request);
  return condition && { ...condition, holds: (revision) => revision === undefined || condition.holds(revision) };
}

function noSuchKey(): ServiceError {
  return new ServiceError("KEY_NOT_FOUND", "there is no such key");
}
