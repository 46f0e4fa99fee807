import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { nodeFor } from "@quorate/services/api/view";
import { ServiceError } from "@quorate/services/base/error";
import { deleteState, execute, parseJson, pendingAlarms, readState } from "@quorate/services/machines/execute";
import { stepOnce, stepOnceIf } from "@quorate/services/idempotency/idempotency";
import { bodyOf, idempotencyKeyOf, operate } from "../adapter.ts";
import { entityTag } from "../etag.ts";
import { deletePreconditionOf } from "./kv.ts";
import type { RequestContext } from "@quorate/services/assembly/services";
import * as v from "valibot";

interface Address {
  readonly machine: string;
  readonly id: string;
}

const utf8 = new TextDecoder("utf-8", { fatal: true });
// The transition itself judges its input, over gRPC and HTTP alike.
const executeBody = v.strictObject(
  { transition: v.string("is not a text"), input: v.optional(v.unknown()) },
  ({ path, expected }) => {
    if (path === undefined) return "is not an object";
    return expected === "never" ? "is not known" : "is missing";
  },
);

/** `POST /v1/machines/{machine}/{id}/execute`, `GET` and `DELETE /v1/machines/{machine}/{id}`. */
export function machineRoutes(server: FastifyInstance, node: RequestContext): void {
  server.get<{ Params: Address }>("/v1/machines/:machine/:id", (request, reply) =>
    operate(node, reply, async (deadline) => {
      const { state, revision, version } = await readState(node, request.params.machine, request.params.id, deadline);
      return answer(reply, revision, { state, revision: revision ?? null, version });
    }),
  );
  server.get<{ Params: Address }>("/v1/machines/:machine/:id/alarms", (request, reply) =>
    operate(node, reply, async (deadline) => {
      const alarms = await pendingAlarms(node, request.params.machine, request.params.id, deadline);
      const shown = alarms.map(({ name, at, transition, input }) => {
        const given = input === undefined ? {} : { input: JSON.parse(input) as unknown };
        return { name, at: new Date(at).toISOString(), transition, ...given };
      });
      return reply.type("application/json").send(JSON.stringify({ alarms: shown }));
    }),
  );
  server.delete<{ Params: Address }>("/v1/machines/:machine/:id", (request, reply) =>
    operate(node, reply, async (deadline) => {
      const { machine, id } = request.params;
      const condition = deletePreconditionOf(request);
      const idempotencyKey = idempotencyKeyOf(request);
      const step = { kind: "deleteState", machine, id, ifRevision: undefined } as const;
      const deleted =
        idempotencyKey === undefined
          ? await deleteState(node, machine, id, condition, deadline)
          : (await stepOnceIf(nodeFor(node, request), idempotencyKey, step, condition, deadline)).deleted;
      if (deleted === 0) throw new ServiceError("KEY_NOT_FOUND", "nothing is stored there: it has its initial state");
      return reply.code(204).send();
    }),
  );
  server.post<{ Params: Address }>(
    "/v1/machines/:machine/:id/execute",
    { bodyLimit: node.valueBytesMax },
    (request, reply) =>
      operate(node, reply, async (deadline) => {
        const own = nodeFor(node, request);
        const execution = { ...request.params, ...executionOf(request) };
        const idempotencyKey = idempotencyKeyOf(request);
        if (idempotencyKey !== undefined) {
          const { input, ...step } = execution;
          const inputJson = input === undefined ? "" : JSON.stringify(input);
          const made = await stepOnce(own, idempotencyKey, { kind: "execute", ...step, inputJson }, deadline);
          return answer(reply, undefined, {
            output: JSON.parse(made.outputJson) as unknown,
            revision: null,
            version: made.version,
          });
        }
        const { output, revision, version } = await execute(own, execution, deadline);
        return answer(reply, revision, { output, revision: revision ?? null, version });
      }),
  );
}

function executionOf(request: FastifyRequest): { transition: string; input: unknown } {
  const body = v.safeParse(executeBody, parseJson("body", textOf(bodyOf(request))));
  if (!body.success) {
    const [{ path: [field] = [], message }] = body.issues;
    const where = field === undefined ? "the body" : `"${String(field.key)}"`;
    const example = '{"transition":"sign","input":{}}';
    throw new ServiceError("INVALID_ARGUMENT", `${where} ${message}; write it like ${example}`, {
      field: "body",
    });
  }
  return { transition: body.output.transition, input: body.output.input };
}

/** A body as text. Throws INVALID_ARGUMENT if it is none. */
export function textOf(body: Uint8Array): string {
  try {
    return utf8.decode(body);
  } catch {
    throw new ServiceError("INVALID_ARGUMENT", "the body is not valid UTF-8", { field: "body" });
  }
}

function answer(reply: FastifyReply, revision: string | undefined, body: object): FastifyReply {
  if (revision !== undefined) reply.header("etag", entityTag(revision));
  return reply.type("application/json").send(JSON.stringify(body));
}
