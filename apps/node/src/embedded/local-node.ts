import type { LocalNode, WatchableNode } from "@quorate/client/local";
import type { SessionAnswer, SessionOperation } from "@quorate/protos/contract";
import { bytesOf, failureOf, operate } from "@quorate/services/api/operate";
import { smallBytes } from "@quorate/services/base/byte-budget";
import { bounded, deadlineOf } from "@quorate/services/base/deadline";
import { ServiceError } from "@quorate/services/base/error";
import { localWatch } from "./local-watch.ts";
import { Turns } from "./semaphore.ts";
import type { RequestContext } from "@quorate/services/assembly/services";

/** How many operations run at a time, as many as of one session. The others wait for their turn. */
const operationsMax = 4_096;

/** A node for callers in its own process: what a session does with a request, without the session. */
export function localNode(node: RequestContext, url: string): LocalNode & WatchableNode {
  const { clock, inFlight, deadlines, requestTimeoutMs } = node;
  const turns = new Turns(deadlines, operationsMax);
  return {
    url,
    watch: (target, after) => localWatch(node, target, after),
    async operate(operation, limitMs) {
      const endBy = clock.now() + limitMs;
      const turn = turns.take(endBy);
      if (turn !== undefined && !(await turn)) {
        const detail = `${operationsMax} operations were under way, and none of them ended in time`;
        return failureOf(node, operation.kind, new ServiceError("OVERLOADED", detail));
      }
      try {
        const deadline = deadlineOf(clock, requestTimeoutMs, endBy - clock.now());
        return await inFlight.track(bounded(node, deadline, admitted(node, operation, deadline)));
      } catch (error) {
        return failureOf(node, operation.kind, error);
      } finally {
        turns.end();
      }
    },
  };
}

/** Runs it as soon as the node has memory for what it brings. */
async function admitted(node: RequestContext, operation: SessionOperation, deadline: number): Promise<SessionAnswer> {
  const bytes = bytesOf(operation);
  if (bytes <= smallBytes) return await operate(node, operation, deadline);
  await node.arriving.take(bytes, deadline);
  try {
    return await operate(node, operation, deadline);
  } finally {
    node.arriving.give(bytes);
  }
}
