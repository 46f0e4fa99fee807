import { join } from "node:path";
import { connect } from "@quorate/client";
import { quorate } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

it("a map from client.follow is marked stale during an outage, and closes after a restore at the same address", async () => {
  await withCluster({ names: ["n1", "n2"], flags: [] }, async (cluster) => {
    const { grpcUrl } = cluster.node("n1").info;
    const client = connect({ endpoints: cluster.endpoints("n1") });
    onTestFinished(() => client.close());
    const file = join(cluster.directory, "backup");
    expect(await quorate(["backup", "save", file, "--endpoints", grpcUrl])).toMatchObject({ code: 0 });
    const map = client.follow({ prefix: "" });
    await map.ready;
    const readyAt = Date.now();
    await eventually(() => expect(map.currentAt?.getTime()).toBeGreaterThan(readyAt));

    // n1 still sends heartbeats, but has no quorum.
    await cluster.node("n2").kill();
    const lostAt = Date.now();
    await expect(client.get("a", { timeoutMs: 3_000 })).rejects.toMatchObject({ outcome: "not-applied" });
    expect(map.currentAt?.getTime()).toBeLessThanOrEqual(lostAt);

    await cluster.node("n1").kill();
    const directory = join(cluster.directory, "restored");
    await cluster.start("n1", ["--form", "--restore", file, "--listen-url", grpcUrl], { directory });
    expect(await map.closed).toMatchObject({ reason: "CLUSTER_ID_MISMATCH" });
  });
});
