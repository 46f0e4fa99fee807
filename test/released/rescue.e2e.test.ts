import { join } from "node:path";
import { quorate } from "@quorate/harness";
import { openLog } from "@quorate/log";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { unpack } from "./support/archive.ts";
import { openClient } from "./support/fixture.ts";
import { extraArchivePath, timeoutFlags } from "./support/release.ts";

it("a file that release 0.5.0 rescued is repaired by a restore, and its summary names the code", async () => {
  await withEmptyCluster({ flags: [...timeoutFlags, "--allow-deploy"] }, async (cluster) => {
    await unpack(extraArchivePath("0.5.0", "rescued"), cluster.directory);
    const file = join(cluster.directory, "rescued");

    const summary: unknown = JSON.parse((await quorate(["backup", "inspect", file, "-w", "json"])).stdout);
    expect(summary).toMatchObject({ repairs: null, deployments: [{ machines: [{ name: "tally" }] }] });
    await cluster.start("c", ["--form", "--restore", file]);
    const [log, events] = [openLog(openClient({ endpoints: cluster.endpoints() }), "orders"), [] as unknown[]];
    await log.append(["new"]);
    for await (const { event } of log.read()) events.push(event);
    expect(events).toEqual([0, "new"]);
  });
});
