import type { Cluster } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { withClient } from "../../cluster/support/cluster-fixture.ts";

/** A restarted node reports that it lags until it has compared all keys with a majority. */
export async function waitForRepair(cluster: Cluster, withinMs?: number): Promise<void> {
  await withClient({ endpoints: cluster.endpoints() }, async (client) => {
    for (const endpoint of cluster.endpoints()) {
      await eventually(
        `the repair of ${endpoint}`,
        async () => {
          const { storeId, standings } = await client.status(endpoint);
          return standings.find((standing) => standing.storeId === storeId)?.state === "whole";
        },
        withinMs,
      );
    }
  });
}
