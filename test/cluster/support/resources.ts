import type { Cluster } from "@quorate/harness";
import { eventually, withTimeout } from "@quorate/harness/wait";
import { expect } from "vitest";

/** The gauges of the resources that a call can hold on a node. All are 0 on a node without clients. */
const resourceGauges = [
  "quorate_backup_snapshots",
  "quorate_backup_waiting",
  "quorate_requests_in_flight",
  "quorate_watch_streams",
  "quorate_watch_watchers",
];

/** Reads metrics without labels from one node. Rejects if the node has exited or lacks one of them. */
export async function readGauges(
  cluster: Cluster,
  name: string,
  gauges: readonly string[],
): Promise<readonly number[]> {
  const text = await (await fetch(`${cluster.node(name).info.httpUrl}/metrics`)).text();
  return gauges.map((gauge) => {
    const value = new RegExp(`^${gauge} (\\S+)$`, "m").exec(text)?.[1];
    if (value === undefined) throw new Error(`${name} has no metric ${gauge}`);
    return Number(value);
  });
}

/** A long poll ends by itself after 30 s, which would hide an ignored cancellation. Only timing files may rely on this. */
export const releaseMs = 8_000;

/** Expects the nodes to be running and to release all per-call resources sooner than an idle timeout would. */
export async function expectIdle(cluster: Cluster, names: readonly string[]): Promise<void> {
  expect(names.filter((name) => !cluster.node(name).running())).toEqual([]);
  const nonZeroGauges = async (name: string): Promise<readonly string[]> =>
    (await readGauges(cluster, name, resourceGauges)).flatMap((value, at) =>
      value === 0 ? [] : `${name} ${resourceGauges[at]} ${value}`,
    );
  const idle = eventually(async () => expect((await Promise.all(names.map(nonZeroGauges))).flat()).toEqual([]));
  await withTimeout("the nodes to become idle", releaseMs, idle);
}
