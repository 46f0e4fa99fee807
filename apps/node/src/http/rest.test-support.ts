import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { defineMachine } from "@quorate/machine";
import type { InjectOptions } from "fastify";
import { expect } from "vitest";
import { ConnectionLimiter } from "../net/connection-limiter.ts";
import { createMetrics } from "../telemetry/metrics.ts";
import { MemoryReplica, type NodeChanges, memoryNode } from "@quorate/services/testing/memory-node.test-support";
import { createHttpServer, createRoutes } from "./server.ts";
import type { OriginOptions } from "./origin-checks.ts";

const launch = defineMachine({
  name: "icbm",
  initial: { signatures: 0 },
  transitions: {
    sign: {
      apply: ({ signatures }) => {
        if (signatures >= 2) throw new Error("launched already");
        return { state: { signatures: signatures + 1 }, output: signatures + 1 };
      },
    },
  },
});

/** The routes of one node around an in-memory replica; `ask` answers what a client sees. */
export function rest(
  changes: NodeChanges = {},
  draining = false,
  pageFolder = "/there/is/no/page",
  originChecks: OriginOptions = {},
) {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([[launch.name, launch]]), ...changes });
  const metrics = createMetrics({ version: "0.0.0", status: () => replica.status(), peers: () => [] });
  const limiter = new ConnectionLimiter({ clients: 100, spare: 10 }, node.log);
  const options = { metrics, draining: () => draining, pageFolder, limiter, ...originChecks };
  const server = createRoutes(node, options);
  const ask = async (
    method: InjectOptions["method"],
    url: string,
    parts: Pick<InjectOptions, "headers" | "payload"> = {},
  ) => {
    const answer = await server.inject({ method: method ?? "GET", url, ...parts });
    const type = answer.headers["content-type"] ?? "";
    const problem = type.startsWith("application/problem+json") ? answer.json<Record<string, unknown>>() : undefined;
    return { status: answer.statusCode, headers: answer.headers, text: answer.body, type, problem };
  };
  return { replica, node, options, ask };
}

/** The problem document of a refusal that changed nothing, for `toMatchObject`. */
export const exact = (status: number, reason: string) => ({
  status,
  type: "application/problem+json",
  problem: expect.objectContaining({
    status,
    reason,
    outcome: "not-applied",
    title: expect.any(String),
    detail: expect.any(String),
  }),
});

/**
 * What a node answers on one connection to these parts, each sent on its own, until it closes it or has answered so many
 * requests. With `end` the client closes its side when it has sent them.
 */
export async function talk(
  { node, options }: ReturnType<typeof rest>,
  parts: readonly (string | Promise<string>)[],
  answers: number,
  end?: "end",
) {
  const server = createHttpServer(node, options);
  const port = await server.listenAt({ host: "127.0.0.1", port: 0 });
  const socket = connect({ port, host: "127.0.0.1", noDelay: true, allowHalfOpen: true });
  let text = "";
  const said = new Promise<void>((resolve, reject) => {
    socket.setEncoding("utf8").setTimeout(5_000, () => socket.destroy(new Error(`no answer after ${text}`)));
    socket.on("data", (part: string) => {
      text += part;
      if (text.split("HTTP/1.1 ").length > answers) resolve();
    });
    socket.on("error", reject).on("end", () => resolve());
  });
  try {
    for (const [index, part] of parts.entries()) {
      if (end !== undefined && index === parts.length - 1) socket.end(await part);
      else socket.write(await part);
      // So that each is a segment of its own; nothing is asserted about when.
      await sleep(20);
    }
    await said;
    return text.split("HTTP/1.1 ").slice(1);
  } finally {
    socket.destroy();
    await server.stop(1_000);
  }
}
