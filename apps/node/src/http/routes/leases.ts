import type { Socket } from "node:net";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { nodeFor } from "@quorate/services/api/view";
import type { Lease } from "@quorate/services/leases/content";
import { grantLease, listLeases, readLease, renewLease, revokeLease, showLease } from "@quorate/services/leases/lease";
import { acquireOrLeave, checkLock, holderOf, releaseLock } from "@quorate/services/leases/lock";
import { ServiceError } from "@quorate/services/base/error";
import { parseJson } from "@quorate/services/machines/execute";
import { bodyOf, operate } from "../adapter.ts";
import { parametersOf } from "../query.ts";
import { textOf } from "./machines.ts";
import type { RequestContext } from "@quorate/services/assembly/services";
import * as v from "valibot";

const bodyLimit = 64 * 1024;
/** The longest that a request waits for a lock. */
const waitMsMax = 10 * 60_000;
const ttlMsDefault = 10_000;

const count = (least: number, most: number) =>
  v.pipe(
    v.number("is not a number"),
    v.integer("is not a whole number"),
    v.minValue(least, "is too small"),
    v.maxValue(most, "is too large"),
  );
const text = v.string("is not a text");
const grantBody = v.strictObject({ ttlMs: count(1, 2 ** 31) });
const acquireBody = v.strictObject({
  ttlMs: v.optional(count(1, 2 ** 31)),
  waitMs: v.optional(count(0, waitMsMax)),
  lease: v.optional(text),
  value: v.optional(text),
});
const releaseBody = v.strictObject({ lease: text, fence: v.optional(count(1, Number.MAX_SAFE_INTEGER)) });

interface Named {
  readonly Params: { readonly name: string };
}

/** `/v1/leases` and `/v1/locks/{name}`. */
export function leaseRoutes(server: FastifyInstance, node: RequestContext): void {
  server.post("/v1/leases", { bodyLimit }, (request, reply) =>
    operate(node, reply, async (deadline) => {
      const { ttlMs } = bodyIn(request, grantBody, '{"ttlMs":10000}');
      const granted = await grantLease(nodeFor(node, request), { id: "", ttlMs }, deadline);
      return send(reply.code(201), { lease: granted.id, ttlMs: granted.ttlMs });
    }),
  );
  server.get("/v1/leases", (request, reply) =>
    operate(node, reply, async (deadline) => {
      const { ids, next } = await listLeases(node, { after: parametersOf(request)("after") ?? "", limit: 0 }, deadline);
      return send(reply, { leases: ids, next: next === "" ? null : next });
    }),
  );
  server.post<Named>("/v1/leases/:name/keep-alive", { bodyLimit }, (request, reply) =>
    operate(node, reply, async (deadline) =>
      send(reply, { ttlMs: await renewLease(nodeFor(node, request), request.params.name, deadline) }),
    ),
  );
  server.get<Named>("/v1/leases/:name", (request, reply) =>
    operate(node, reply, async (deadline) =>
      send(reply, await showLease(nodeFor(node, request), request.params.name, deadline)),
    ),
  );
  server.delete<Named>("/v1/leases/:name", { bodyLimit }, (request, reply) =>
    operate(node, reply, async (deadline) => {
      await revokeLease(nodeFor(node, request), request.params.name, deadline);
      return reply.code(204).send();
    }),
  );
  server.post<Named>("/v1/locks/:name/acquire", { bodyLimit }, (request, reply) =>
    operate(node, reply, () => acquire(nodeFor(node, request), request, reply), waitMsMax + 2 * node.requestTimeoutMs),
  );
  server.post<Named>("/v1/locks/:name/release", { bodyLimit }, (request, reply) =>
    operate(node, reply, async () => {
      const place = bodyIn(request, releaseBody, '{"lease":"ID","fence":17}');
      const released = await releaseLock(nodeFor(node, request), { name: request.params.name, by: "", ...place });
      return send(reply, { released });
    }),
  );
  server.get<Named>("/v1/locks/:name", (request, reply) =>
    operate(node, reply, async (deadline) => {
      const { fence, value, waiting } = await holderOf(
        node,
        { name: request.params.name, otherThan: undefined },
        deadline,
      );
      return send(reply, {
        held: fence > 0,
        fence: fence === 0 ? null : fence,
        value: fence === 0 ? null : value,
        waiting,
      });
    }),
  );
}

/** Waits for a lock as long as the client does, with the client's lease or a new one. */
async function acquire(
  node: RequestContext,
  request: FastifyRequest<Named>,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const given = bodyIn(request, acquireBody, '{"ttlMs":10000,"waitMs":5000}');
  const { ttlMs = ttlMsDefault, waitMs = 0, value = "" } = given;
  const { name } = request.params;
  checkLock({ name, value });
  const soon = (): number => node.clock.now() + node.requestTimeoutMs;
  if (given.lease !== undefined && given.ttlMs !== undefined) {
    checkSameTtl(given.ttlMs, await readLease(node, given.lease, soon()));
  }
  const lease = given.lease ?? (await grantLease(node, { id: "", ttlMs }, soon())).id;
  const { socket } = request.raw;
  const connection = { ended: endOf(socket), isClosed: () => socket.destroyed || reply.raw.destroyed };
  let fence: number;
  try {
    fence = await acquireOrLeave(node, { name, lease, by: "", value }, waitMs, connection);
  } catch (error) {
    // If this fails, the lease expires.
    if (given.lease === undefined) await revokeLease(node, lease, soon()).catch(() => undefined);
    throw error;
  }
  return await send(reply, { fence, lease });
}

function checkSameTtl(ttlMs: number, lease: Lease | undefined): void {
  if (lease === undefined || lease.ttlMs === ttlMs) return;
  const detail = `"ttlMs" must be omitted or equal the TTL of the lease, ${lease.ttlMs}, got ${ttlMs}`;
  throw new ServiceError("INVALID_ARGUMENT", detail, { field: "body" });
}

const ends = new WeakMap<Socket, AbortSignal>();

/**
 * Aborted when the client closes its side of the connection. The server allows half-open connections, so the FIN of an aborted
 * request destroys neither the socket nor the response.
 */
function endOf(socket: Socket): AbortSignal {
  const known = ends.get(socket);
  if (known !== undefined) return known;
  const end = new AbortController();
  if (socket.destroyed || socket.readableEnded) end.abort();
  else socket.once("end", () => end.abort()).once("close", () => end.abort());
  ends.set(socket, end.signal);
  return end.signal;
}

function bodyIn<Schema extends v.GenericSchema>(
  request: FastifyRequest,
  schema: Schema,
  example: string,
): v.InferOutput<Schema> {
  const body = bodyOf(request);
  const read = v.safeParse(schema, body.length === 0 ? {} : parseJson("body", textOf(body)));
  if (read.success) return read.output;
  const [{ path: [field] = [], message, expected }] = read.issues;
  const where = field === undefined ? "the body" : `"${String(field.key)}"`;
  const what = expected === "never" ? "is not known" : message.startsWith("is ") ? message : "is missing";
  throw new ServiceError("INVALID_ARGUMENT", `${where} ${what}; write it like ${example}`, { field: "body" });
}

function send(reply: FastifyReply, body: object): FastifyReply {
  return reply.type("application/json").send(JSON.stringify(body));
}
