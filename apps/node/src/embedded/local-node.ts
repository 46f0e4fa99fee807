import type { LocalNode, WatchableNode } from "@quorate/client/local";
import {
  ByteBudget,
  Pipeline,
  type RequestContext,
  ServiceError,
  requestSizeOf,
  deadlineOf,
  toWireError,
  operationFor,
  operationsMax,
} from "@quorate/services/internal";
import { openLocalWatch } from "./local-watch.ts";

const isClosed = (): boolean => false;

/** Runs the operations and watches of a session for a client in the same process, without encoding them. */
export function createLocalNode(context: RequestContext, url: string): LocalNode & WatchableNode {
  const { clock, requestTimeoutMs } = context;
  const pipeline = new Pipeline(context);
  // The budget serves as a semaphore with one unit per operation. The client bounds the number of waiters.
  const slots = new ByteBudget(clock, { bytesMax: operationsMax, waitingMax: Number.POSITIVE_INFINITY });
  return {
    url,
    watch: (target, after) => openLocalWatch(context, target, after),
    async operate(request, timeoutMs) {
      const deadline = clock.now() + timeoutMs;
      const slot = slots.take(1, deadline)?.then(
        () => true,
        () => false,
      );
      if (slot !== undefined && !(await slot)) {
        const detail = `the request timed out in the queue behind ${operationsMax} running operations; start fewer at a time`;
        return toWireError(context, request.kind, new ServiceError("OVERLOADED", detail));
      }
      try {
        const call = {
          name: request.kind,
          deadline: deadlineOf(clock, requestTimeoutMs, deadline - clock.now()),
          isClosed,
        };
        return await pipeline.invoke(context, operationFor(request), request, call, requestSizeOf(request));
      } catch (error) {
        return toWireError(context, request.kind, error);
      } finally {
        slots.give(1);
      }
    },
  };
}
