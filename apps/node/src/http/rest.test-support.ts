import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { defineMachine } from "@quorate/machine";
import type { InjectOptions } from "fastify";
import { hangMs } from "@quorate/harness/wait";
import { expect } from "vitest";
import { ConnectionLimiter } from "../net/connection-limiter.ts";
import { createIdleMetrics } from "../telemetry/metrics.test-support.ts";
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

/** Creates the REST routes of one node with an in-memory replica. `request` calls them without a socket. */
export function createRestFixture(
  changes: NodeChanges = {},
  draining = false,
  pageFolder = "/there/is/no/page",
  originChecks: OriginOptions = {},
) {
  const replica = new MemoryReplica();
  const node = memoryNode(replica, { machines: new Map([[launch.name, launch]]), ...changes });
  const metrics = createIdleMetrics({ status: () => replica.status() });
  const limiter = new ConnectionLimiter({ clients: 100, spare: 10 }, node.log);
  const options = { metrics, draining: () => draining, pageFolder, limiter, ...originChecks };
  const server = createRoutes(node, options);
  const request = async (
    method: InjectOptions["method"],
    url: string,
    parts: Pick<InjectOptions, "headers" | "payload"> = {},
  ) => {
    const response = await server.inject({ method: method ?? "GET", url, ...parts });
    const type = response.headers["content-type"] ?? "";
    const problem = type.startsWith("application/problem+json") ? response.json<Record<string, unknown>>() : undefined;
    return { status: response.statusCode, headers: response.headers, text: response.body, type, problem };
  };
  return { replica, node, options, request };
}

/** Matches the problem document of a rejected request that changed nothing. Use it with `toMatchObject`. */
export const notAppliedProblem = (status: number, reason: string) => ({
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
 * Sends each part separately over one connection, and returns the raw responses once `responseCount` have arrived or
 * the server closes it. With `end`, the client half-closes after the last part.
 */
export async function sendRawRequests(
  { node, options }: ReturnType<typeof createRestFixture>,
  parts: readonly (string | Promise<string>)[],
  responseCount: number,
  end?: "end",
) {
  const server = createHttpServer(node, options);
  const port = await server.listenAt({ host: "127.0.0.1", port: 0 });
  const socket = connect({ port, host: "127.0.0.1", noDelay: true, allowHalfOpen: true });
  let text = "";
  const received = new Promise<void>((resolve, reject) => {
    socket.setEncoding("utf8").setTimeout(hangMs, () => socket.destroy(new Error(`no answer after ${text}`)));
    socket.on("data", (part: string) => {
      text += part;
      if (text.split("HTTP/1.1 ").length > responseCount) resolve();
    });
    socket.on("error", reject).on("end", () => resolve());
  });
  try {
    for (const [index, part] of parts.entries()) {
      if (end !== undefined && index === parts.length - 1) socket.end(await part);
      else socket.write(await part);
      // Pause so that each part is a separate TCP segment. No assertion depends on the timing.
      await sleep(20);
    }
    await received;
    return text.split("HTTP/1.1 ").slice(1);
  } finally {
    socket.destroy();
    await server.stop(1_000);
  }
}
