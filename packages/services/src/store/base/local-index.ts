import type { LocalIndex } from "@quorate/replica";
import type { BaseContext } from "./context.ts";
import { ServiceError } from "./error.ts";

/** The entries that a scan of the index reads at a time. */
export const pageEntriesMax = 128;

/** Returns the index of pending work in this node's store (R46), or undefined until the store is open. */
export type IndexSource = () => LocalIndex | undefined;

/** Returns the index of pending work in this node's store. Throws NOT_READY until the store is open. */
export function localIndex({ replica }: Pick<BaseContext, "replica">): LocalIndex {
  return replica().index;
}

/** Waits for a read of the local index. Rejects with NOT_READY at the deadline, because the disk may be hung. */
export function awaitLocalRead<Result>(node: BaseContext, read: Promise<Result>, deadline: number): Promise<Result> {
  const toError = () => new ServiceError("NOT_READY", `${node.name} timed out reading its store; use another node`);
  return node.deadlines.within(deadline, read, toError);
}
