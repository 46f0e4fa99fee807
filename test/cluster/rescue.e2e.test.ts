import { join } from "node:path";
import { connect } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { openLog } from "@quorate/log";
import { rescue } from "@quorate/node";
import { expect, it, onTestFinished } from "vitest";
import { compareRevisions } from "../../packages/simulator/src/invariants/revisions-increase.ts";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { writeMachine } from "./support/reloaded-machine.ts";

const repair =
  'truncate logs that have gaps: "orders" (positions kept: 0 to 999; events dropped: 2; next position: 4000)';

function clientOf(cluster: Cluster, node: string) {
  const client = connect({ endpoints: [cluster.node(node).info.grpcUrl], timeoutMs: hangMs });
  onTestFinished(() => client.close());
  return client;
}

async function expectRescued(cluster: Cluster, node: string, oldRevision: string): Promise<void> {
  const client = clientOf(cluster, node);
  const [log, events] = [openLog(client, "orders"), [] as unknown[]];
  await log.append(["new"]);
  for await (const { event } of log.read()) events.push(event);
  expect(events).toEqual([0, "new"]);
  expect(compareRevisions((await client.get("key"))!.revision, oldRevision)).toBeGreaterThan(0);
  await eventually(() => client.machine("tally", "a").get());
  await client.machine("tally", "a").execute("start", { to: "b" });
}

it("a rescue reports and repairs a gap in a log, keeps the deployed code, and raises the revisions", async () => {
  await withEmptyCluster({ flags: [...longTimeoutFlags, "--allow-deploy"] }, async (cluster) => {
    await cluster.form({ name: "a" }, { name: "b" });
    const [client, { grpcUrl }] = [clientOf(cluster, "a"), cluster.node("a").info];
    expect(
      await quorate(["machines", "deploy", writeMachine(cluster, "source", 1), "--endpoints", grpcUrl]),
    ).toMatchObject({ code: 0 });
    for (const event of [0, 1, 2, 3]) await openLog(client, "orders").append([event]);
    // Background repair would race with a write that the survivor really missed.
    await client.delete("log/orders/events/0000000000000001");
    const { revision } = await client.put("key", "old");
    await Promise.all(cluster.runningNodes().map((node) => node.kill()));

    const [survivor, file] = [join(cluster.directory, "b"), join(cluster.directory, "rescued")];
    const rescued = await quorate(["rescue", survivor, "--unsafe", "--out", file]);
    expect(rescued.stderr).toContain(`--restore ${file} --allow-deploy`);
    for (const { stdout } of [rescued, await quorate(["backup", "inspect", file])]) {
      expect(stdout).toContain(`a restore will ${repair}`);
      expect(stdout).toMatch(/deployed code: [0-9a-f]{12} \(tally version 1\); restore with --allow-deploy/);
    }
    const first = await cluster.start("c", ["--form", "--restore", file]);
    await cluster.start("d", ["--join", first.info.grpcUrl]);
    await expectRescued(cluster, "d", revision);

    const options = { from: [survivor], dir: join(cluster.directory, "e"), name: "e", advertise: grpcUrl };
    await expect(rescue({ ...options, name: "a b" })).rejects.toThrow(/name.*must be 1 to 64/);
    await expect(rescue({ ...options, dir: survivor })).rejects.toMatchObject({ code: "LOCKED" });
    expect(await rescue(options)).toMatchObject({ repairs: [repair] });
    await expect(rescue(options)).rejects.toThrow("must be empty");
    await cluster.start("e", ["--listen-url", grpcUrl]);
    await expectRescued(cluster, "e", revision);
  });
});
