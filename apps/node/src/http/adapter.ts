import type { FastifyReply, FastifyRequest } from "fastify";
import { bounded } from "@quorate/services/base/deadline";
import { serviceErrorOf } from "@quorate/services/base/error";
import { connectionOf, isSafe } from "./connection.ts";
import { checkDigest } from "./digest.ts";
import { HttpError, sendServiceError, sendHttpError } from "./problem.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** Runs one request under the node's time limit; whatever is thrown becomes a problem document. */
export async function operate(
  node: RequestContext,
  reply: FastifyReply,
  operation: (deadline: number) => Promise<FastifyReply>,
  limitMs: number = node.requestTimeoutMs,
): Promise<FastifyReply> {
  try {
    const { raw } = reply.request;
    if (!isSafe(raw)) await connectionOf(raw.socket).checkEnd(raw);
    const deadline = node.clock.now() + limitMs;
    return await node.inFlight.track(
      bounded(
        node,
        deadline,
        traced(node, reply.request, () => operation(deadline)),
      ),
    );
  } catch (error) {
    return sendThrown(node, reply, error);
  }
}

function traced<Result>(
  { tracing }: RequestContext,
  { method, routeOptions, headers }: FastifyRequest,
  run: () => Promise<Result>,
): Promise<Result> {
  const caller = { traceparent: headers["traceparent"], tracestate: headers["tracestate"] };
  return tracing?.serve(`${method} ${routeOptions.url ?? ""}`.trim(), caller, run) ?? run();
}

/** Answers with any thrown thing. */
export function sendThrown(node: RequestContext, reply: FastifyReply, thrown: unknown): FastifyReply {
  if (thrown instanceof HttpError) return sendHttpError(reply, thrown);
  const { method, url } = reply.request;
  const error = serviceErrorOf(thrown, node.random, (errorId, cause) =>
    node.log.error({ err: cause, errorId, method, url }, "internal error"),
  );
  return sendServiceError(reply, error);
}

/** The body as it came; empty if there was none. Throws an {@link HttpError} if its sender says that it is another. */
export function bodyOf({ body, headers }: FastifyRequest): Uint8Array {
  const bytes = body instanceof Uint8Array ? body : new Uint8Array();
  checkDigest(headers, bytes);
  return bytes;
}

/** `Idempotency-Key`, as it is or quoted. */
export function idempotencyKeyOf({ headers }: FastifyRequest): string | undefined {
  const given = headers["idempotency-key"];
  return typeof given === "string" ? given.replace(/^"(.*)"$/, "$1") : undefined;
}
