import { connect } from "@quorate/client";
import { eventually, withTimeout, hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { expect, it, onTestFinished } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { failpointEnv } from "./support/failpoints.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import {
  createClientWriter,
  readBackThrough,
  roundRobin,
  seedKeys,
  startWriter,
  waitForWrites,
  withDelay,
} from "./support/load.ts";
import { connectRawNode, fetchView } from "./support/raw.ts";

// @quorate/replica has a test that kills the coordinator at every step, in virtual time.
it("the other members finish or abort a membership change whose coordinator is killed while it copies data", async () => {
  await withEmptyCluster({ flags: longTimeoutFlags }, async (cluster) => {
    await Promise.all([
      cluster.form({ name: "n1" }, { name: "n2" }, { name: "n3", env: failpointEnv("reconfig-copy", "exit") }),
      cluster.start("n4", ["--standby"]),
    ]);
    const urlOf = (name: string) => cluster.node(name).info.grpcUrl;
    const client = connect({ endpoints: cluster.endpoints("n2"), timeoutMs: hangMs });
    const coordinator = connectRawNode(urlOf("n3"));
    const ledger = await seedKeys(client, 200);
    const writer = startWriter(
      "a client",
      roundRobin(ledger.keys().slice(0, 20)),
      ledger,
      withDelay(createClientWriter(client)),
    );
    onTestFinished(async () => {
      for (const each of [client, coordinator]) each.close();
      await writer.stop();
    });
    const { epoch } = await fetchView(urlOf("n2"));
    const wanted = ["n2", "n3", "n4"].map((name) => ({ name, peerUrl: urlOf(name) }));
    void coordinator.stream(services.Cluster.Reconfigure, { members: wanted }, () => undefined);
    const { signal } = await withTimeout("the coordinator to reach its step", hangMs, cluster.node("n3").exited);
    expect(signal).toBe("SIGKILL");

    const agreed = await eventually(async () => {
      const { members } = await fetchView(urlOf("n2"));
      for (const { name } of cluster.runningNodes()) {
        const expected = members.includes(name) ? { members, epoch: epoch + 2, joint: false } : { stage: "blank" };
        expect(await fetchView(urlOf(name)), name).toMatchObject(expected);
      }
      return members;
    });
    expect(["n1,n2,n3", "n2,n3,n4"]).toContain(agreed.join());
    await waitForWrites([writer]);
    await writer.stop();
    expect(await readBackThrough(agreed.filter((name) => name !== "n3").map(urlOf), ledger)).toEqual([]);
  });
});
