import { hangMs } from "@quorate/harness/wait";
import { it } from "vitest";
import { withEmptyCluster, restartNode } from "../cluster/support/cluster-fixture.ts";
import { startContention } from "../cluster/support/contention.ts";
import { install, openClient } from "./support/fixture.ts";
import { previousRelease, timeoutFlags } from "./support/release.ts";

const names = ["n1", "n2", "n3"];

it("a rolling upgrade from the previous release loses no contended transaction", async () => {
  const { script } = await install(previousRelease);
  await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
    await cluster.form(...names.map((name) => ({ name, script })));
    const clients = names.map((name) => openClient({ endpoints: cluster.endpoints(name), timeoutMs: hangMs }));
    const load = startContention(clients);
    for (const name of names) {
      await load.progress();
      await restartNode(cluster, name);
    }
    await load.progress();
    await load.stopAndVerify();
  });
});
