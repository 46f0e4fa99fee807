import type { FastifyInstance, FastifyRequest } from "fastify";
import { valueInJson } from "../../base/json-value.ts";
import { type PageQuery, listKeys, readKeys } from "@quorate/services/kv/list";
import { listStates } from "@quorate/services/machines/list-states";
import { nodeFor } from "@quorate/services/api/view";
import { operate } from "../adapter.ts";
import { allIn, countIn, isTrueIn, keysOnlyIn, parametersOf } from "../query.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** `GET /v1/kv?prefix=` and `GET /v1/machines/{machine}?prefix=`: a page of a list each. */
export function listRoutes(server: FastifyInstance, node: RequestContext): void {
  server.get("/v1/kv", (request, reply) =>
    operate(node, reply, async (deadline) => {
      const [keys, query] = [allIn(request, "key"), { ...pageIn(request), keysOnly: keysOnlyIn(request) }];
      const own = nodeFor(node, request);
      const page = keys.length > 0 ? readKeys(own, { ...query, keys }, deadline) : listKeys(own, query, deadline);
      const { entries, next, mark } = await page;
      const shown = entries.map(({ key, value, revision, version }) => {
        return { key, ...(query.keysOnly ? {} : valueInJson(value)), revision, version };
      });
      return reply.type("application/json").send(JSON.stringify({ entries: shown, next: next ?? null, mark }));
    }),
  );
  server.get<{ Params: { readonly machine: string } }>("/v1/machines/:machine", (request, reply) =>
    operate(node, reply, async (deadline) => {
      const query = { ...pageIn(request), machine: request.params.machine };
      const { entries, next, mark } = await listStates(nodeFor(node, request), query, deadline);
      return reply.type("application/json").send(JSON.stringify({ machines: entries, next: next ?? null, mark }));
    }),
  );
}

function pageIn(request: FastifyRequest): PageQuery {
  const given = parametersOf(request);
  const limit = given("limit");
  // None at all is what an answer has that nobody needs to ask for.
  const count = limit === undefined ? 0 : countIn(limit) || Number.NaN;
  return {
    prefix: given("prefix") ?? "",
    after: given("after") ?? "",
    limit: count,
    reverse: isTrueIn(request, "reverse"),
    snapshot: isTrueIn(request, "snapshot"),
    mark: given("mark") ?? "",
  };
}
