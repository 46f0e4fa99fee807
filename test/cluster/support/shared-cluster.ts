import { type Cluster, type ClusterOptions, startCluster } from "@quorate/harness";
import { afterEach, beforeAll } from "vitest";

/** Starts one cluster for the tests of a file, and prints its logs if one fails. Only the last test may damage it. */
export function shareCluster(options: ClusterOptions): () => Cluster {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await startCluster(options);
    return () => cluster.close();
  });
  afterEach(({ task }) => {
    if (task.result?.state === "fail") console.error(cluster.logs());
  });
  return () => cluster;
}
