import type { Member } from "@quorate/membership";
import type { FastifyInstance } from "fastify";
import type { Metrics } from "../../telemetry/metrics.ts";
import { ServiceError } from "@quorate/services/base/error";
import { headerOf, knownMembership } from "@quorate/services/cluster/header";
import { checkReady, checkWhole, readyMsMax, statusOf } from "@quorate/services/cluster/status";
import { operate } from "../adapter.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** What the operator's pages need beside the node. */
export interface OperatorOptions {
  readonly metrics: Pick<Metrics, "text" | "contentType">;
  /** Whether the node has begun to stop. */
  readonly draining: () => boolean;
}

/** `/v1/members`, `/v1/status`, `/livez`, `/readyz`, `/healthz` and `/metrics`. */
export function operatorRoutes(server: FastifyInstance, node: RequestContext, options: OperatorOptions): void {
  server.get("/livez", (_, reply) => reply.type("application/json").send('{"status":"alive"}'));
  const probe = (path: string, check: typeof checkReady, answer: string): void => {
    server.get(path, (_, reply) =>
      operate(
        node,
        reply,
        async (deadline) => {
          if (options.draining()) throw new ServiceError("DRAINING", `${node.name} is stopping`);
          await check(node, deadline);
          return reply.type("application/json").send(answer);
        },
        Math.min(readyMsMax, node.requestTimeoutMs),
      ),
    );
  };
  probe("/readyz", checkReady, '{"status":"ready"}');
  // What `quorate endpoint health` says, for those who restart one node after the other.
  probe("/healthz", checkWhole, '{"status":"healthy"}');
  server.get("/metrics", async (_, reply) =>
    reply.type(options.metrics.contentType).send(await options.metrics.text()),
  );
  server.get("/v1/status", (_, reply) =>
    operate(node, reply, async () => reply.type("application/json").send(JSON.stringify(statusOf(node)))),
  );
  server.get("/v1/members", (_, reply) =>
    operate(node, reply, async () => {
      const { epoch, joint, members, joining } = knownMembership(node);
      const { clusterId } = headerOf(node);
      const body = { clusterId, epoch, joint, members: members.map(shown), joining: joining.map(shown) };
      return reply.type("application/json").send(JSON.stringify(body));
    }),
  );
}

function shown({ node, store, address }: Member): { name: string; storeId: string; peerUrl: string } {
  return { name: node, storeId: store, peerUrl: address };
}
