import { expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { enableAuthentication, removeUnderWrites } from "../cluster/support/revocation.ts";
import { install } from "./support/fixture.ts";
import { previousRelease, timeoutFlags } from "./support/release.ts";

it("members of the previous release follow a new peer key, and reject the old one", async () => {
  const { script } = await install(previousRelease);
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form(
      { name: "n1", script },
      { name: "n2" },
      { name: "n3", script },
      { name: "n4" },
      { name: "n5", script },
    );
    const { token } = await enableAuthentication(cluster);
    const reports = await removeUnderWrites(cluster, token, ["n5", "n4"]);
    expect(reports.flatMap(({ notApplied, unknown }) => [...notApplied, ...unknown])).toEqual([]);
  });
});
