import type { FastifyInstance, FastifyRequest } from "fastify";
import { type RegistersRequest, listRegisters } from "@quorate/services/cluster/registers";
import { operate } from "../adapter.ts";
import { countIn, parametersOf } from "../query.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

const limitDefault = 100;

/** `GET /v1/registers?prefix=&after=&limit=`: what this node's store holds. */
export function registerRoutes(server: FastifyInstance, node: RequestContext): void {
  server.get("/v1/registers", (request, reply) =>
    operate(node, reply, async () => {
      const page = await listRegisters(node, requestOf(request));
      return reply.type("application/json").send(JSON.stringify(page));
    }),
  );
}

function requestOf(request: FastifyRequest): RegistersRequest {
  const given = parametersOf(request);
  const limit = countIn(given("limit") ?? String(limitDefault));
  return { prefix: given("prefix") ?? "", after: given("after"), limit };
}
