import { join } from "node:path";
import { connect } from "@quorate/client";
import { quorate } from "@quorate/harness";
import { hangMs } from "@quorate/harness/wait";
import { openLog } from "@quorate/log";
import { expect, it, onTestFinished } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { writeMachine } from "../cluster/support/reloaded-machine.ts";
import { createProject, timeoutFlags } from "./support/release.ts";

it("a file that release 0.5.0 rescued is repaired by a restore, and its summary names the code", async () => {
  const script = join(await createProject("0.5.0"), "node_modules/@quorate/node/dist/main.js");
  await withEmptyCluster({ flags: [...timeoutFlags, "--allow-deploy"] }, async (cluster) => {
    const openClient = () => {
      const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
      onTestFinished(() => client.close());
      return client;
    };
    await cluster.form({ name: "a", script }, { name: "b", script });
    const deploy = [
      "machines",
      "deploy",
      writeMachine(cluster, "source", 1),
      "--endpoints",
      cluster.endpoints().join(),
    ];
    expect(await quorate(deploy)).toMatchObject({ code: 0 });
    const client = openClient();
    for (const event of [0, 1, 2]) await openLog(client, "orders").append([event]);
    await client.delete("log/orders/events/0000000000000001");
    await Promise.all(cluster.runningNodes().map((node) => node.kill()));
    const file = join(cluster.directory, "rescued");
    expect(
      await quorate(["rescue", join(cluster.directory, "b"), "--unsafe", "--out", file], { script }),
    ).toMatchObject({ code: 0 });

    const summary: unknown = JSON.parse((await quorate(["backup", "inspect", file, "-w", "json"])).stdout);
    expect(summary).toMatchObject({ repairs: null, deployments: [{ machines: [{ name: "tally" }] }] });
    await cluster.start("c", ["--form", "--restore", file]);
    const [log, events] = [openLog(openClient(), "orders"), [] as unknown[]];
    await log.append(["new"]);
    for await (const { event } of log.read()) events.push(event);
    expect(events).toEqual([0, "new"]);
  });
});
