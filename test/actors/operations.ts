import type { BackupEntry, Client, Failure } from "@quorate/client";
import { type Placement, article, fates, initialStock, order } from "./machines.ts";

/** Generates a random order for one of `articles` articles. `below(n)` returns a random integer in [0, n). */
export function randomOrder(below: (limit: number) => number, articles: number): Placement {
  const fate = fates.at(below(fates.length))!;
  const count = fate === "soldOut" ? initialStock + 1 : 1 + below(3);
  // A `reminded` order never deletes itself, because the failed alarm of a deleted order cannot be retried.
  return { sku: `a${below(articles)}`, count, fate, isDeleted: fate !== "reminded" && below(2) === 0 };
}

/** Reads all registers in one consistent snapshot. */
export async function readSnapshot(client: Client): Promise<readonly BackupEntry[]> {
  return (await Array.fromAsync((await client.backup()).entries)).flat();
}

/** The callbacks through which {@link retryFailures} reports what it does. */
export interface Operator {
  /** Called before a failure is retried. A retry whose response is lost still takes effect. */
  readonly onAttempt?: (failure: Failure) => void;
  /** Called with the kind of a failure that this call is known to have retried. */
  readonly onRetry?: (kind: string) => void;
  /** Called for a failure that the workload does not explain. */
  readonly onUnexpected: (problem: string) => void;
  /** May discard the failed review of an order, concurrently with its retry. */
  readonly onReview?: (orderId: string, failureId: string) => Promise<void>;
}

/** Removes the cause of every listed failure and retries it, as an operator would. */
export async function retryFailures(client: Client, operator: Operator): Promise<void> {
  const { onAttempt, onRetry, onUnexpected, onReview } = operator;
  const failures = await Array.fromAsync(client.failures.list());
  const retry = async (failure: Failure): Promise<void> => {
    const { kind, id, name, to, failureId } = failure;
    const isReview = failure.transition === "review" && to !== undefined;
    if (isReview) await client.machine(article, to.id).execute("allow", id);
    else if (name === "mail" || name === "remind") await client.machine(order, id).execute("allow");
    else return onUnexpected(`unexpected failure ${JSON.stringify(failure)}`);
    onAttempt?.(failure);
    const [, isRetried] = await Promise.all([isReview && onReview?.(id, failureId), client.failures.retry(failureId)]);
    if (isRetried) onRetry?.(kind);
  };
  for (let start = 0; start < failures.length; start += 16) {
    const results = await Promise.allSettled(failures.slice(start, start + 16).map(retry));
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }
}
