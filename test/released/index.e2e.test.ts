import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { startArchivedMembers, unpackMembers } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

it.each(["0.5.0", "0.6.0"])("the work that release %s added to a store after a rollback is found", async (release) => {
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    const nodes = await startArchivedMembers(cluster, await unpackMembers(cluster, release, "rolled-back"));
    const client = nodes.clientOf("n1");
    await eventually("the expiry of the key", async () => (await client.get("not indexed")) === undefined);
    expect(await client.get("indexed")).toBeDefined();
  });
});
