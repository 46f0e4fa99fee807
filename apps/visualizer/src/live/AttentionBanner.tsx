import type { JSX } from "preact";
import { consoleHash } from "../ui/routes.ts";
import { labels } from "./labels.ts";
import { Problem } from "./list-controls.tsx";
import { fetchByCondition } from "./machine-api.ts";
import type { ApiResponse } from "./node-api.ts";
import type { Backlog } from "./overview-api.ts";
import { usePolledRequest } from "./use-polled.ts";

const text = labels.attention;
/** Each counted instance costs the node a quorum read. */
const countedMax = 10;
/** A shorter wait is normal while workers are busy or restarting. */
const workerWaitMsMax = 30_000;

/** Links to the work that is stuck, if there is any. */
export function AttentionBanner({
  base,
  backlog,
}: {
  readonly base: string;
  readonly backlog: Backlog | undefined;
}): JSX.Element | null {
  const { value: counts = [], problem } = usePolledRequest(base, (signal) => fetchCounts(base, signal));
  if (problem !== undefined) return <Problem problem={text.unknown(problem)} />;
  const unclaimed = backlog?.effects.find(({ isLimited, waitMs }) => !isLimited && waitMs > workerWaitMsMax);
  if (counts.length === 0 && unclaimed === undefined) return null;
  return (
    <section class="live-bad live-attention" aria-label={text.title}>
      <strong role="status">{text.title}</strong>
      {counts.map((count, index) => (
        <a key={index} href={consoleHash("failures")}>
          {count}
        </a>
      ))}
      {unclaimed !== undefined && (
        <a href={consoleHash("machines", unclaimed.machine)}>
          {text.noWorker(unclaimed.machine, unclaimed.type, unclaimed.waitMs)}
        </a>
      )}
    </section>
  );
}

async function fetchCounts(base: string, signal: AbortSignal): Promise<ApiResponse<readonly string[]>> {
  const counts: string[] = [];
  for (const condition of ["retrying", "failed", "paused"] as const) {
    const response = await fetchByCondition(base, { condition, limit: countedMax }, signal);
    if (response.kind !== "ok") return response;
    const { items, next } = response.value;
    if (items.length > 0) counts.push(text.instances(items.length, next !== undefined, condition));
  }
  return { kind: "ok", value: counts };
}
