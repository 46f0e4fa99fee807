import type { BackupEntry, Client } from "@quorate/client";
import { collect } from "../chaos/load/collect.ts";
import { type Placement, article, fates, initialStock, order } from "./machines.ts";

/** Draws an order for one of `articles` articles. `below` returns an integer below its argument. */
export function drawPlacement(below: (limit: number) => number, articles: number): Placement {
  const fate = fates[below(fates.length)]!;
  const count = fate === "soldOut" ? initialStock + 1 : 1 + below(3);
  return { sku: `a${below(articles)}`, count, fate, isDeleted: below(2) === 0 };
}

/** Reads all registers in one consistent snapshot. */
export async function snapshotOf(client: Client): Promise<readonly BackupEntry[]> {
  return (await collect((await client.backup()).entries)).flat();
}

/**
 * Removes the cause of every listed failure and retries it, as an operator would. Calls `onRetry` with its kind, or
 * `onUnexpected` if the workload does not explain it.
 */
export async function retryFailures(
  client: Client,
  onRetry: (kind: string) => void,
  onUnexpected: (problem: string) => void,
): Promise<void> {
  const failures = await collect(client.failures.list());
  const retry = async (failure: (typeof failures)[number]): Promise<void> => {
    if (failure.kind === "message" && failure.transition === "review" && failure.to !== undefined) {
      await client.machine(article, failure.to.id).execute("allow", failure.id);
    } else if (failure.kind === "effect" && failure.name === "mail") {
      await client.machine(order, failure.id).execute("allow");
    } else {
      return onUnexpected(`unexpected failure ${JSON.stringify(failure)}`);
    }
    if (await client.failures.retry(failure.failureId)) onRetry(failure.kind);
  };
  for (let start = 0; start < failures.length; start += 16) {
    const results = await Promise.allSettled(failures.slice(start, start + 16).map(retry));
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }
}
