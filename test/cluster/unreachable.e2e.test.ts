import { eventually } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { expect, it, onTestFinished } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { blockAt } from "./support/failpoints.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { Ledger, readBackThrough, waitForWrites } from "./support/load.ts";
import { connectRawNode, fetchView } from "./support/raw.ts";
import { startWriters } from "./support/writers.ts";

const flags = ["--reconfig-timeout", "4s", ...longTimeoutFlags];

// @quorate/replica has a test that bounds the stall, for crashed and isolated nodes, in virtual time.
it("writes resume after the abort if all joining nodes hang right after the joint configuration is chosen", async () => {
  await withEmptyCluster({ flags }, async (cluster) => {
    const failpoint = blockAt(cluster, "reconfig-adopt-joint");
    const [, ...joining] = await Promise.all([
      cluster.form({ name: "n1" }, { name: "n2" }, { name: "n3", env: failpoint.env }),
      ...["n4", "n5", "n6"].map((name) => cluster.start(name, ["--standby"])),
    ]);
    const urlOf = (name: string) => cluster.node(name).info.grpcUrl;
    const coordinator = connectRawNode(urlOf("n3"));
    onTestFinished(() => coordinator.close());
    const wanted = joining.map(({ name }) => ({ name, peerUrl: urlOf(name) }));
    const replaceAll = () => coordinator.stream(services.Cluster.Reconfigure, { members: wanted }, () => undefined);
    const { epoch, members } = await fetchView(urlOf("n1"));
    const ledger = new Ledger();
    const writers = startWriters(cluster, ledger);
    await waitForWrites(writers);

    const ended = replaceAll();
    await failpoint.whileBlocked("n3", () => joining.forEach((node) => node.pause()));
    expect(await ended).toMatchObject({ kind: "refused", reason: "RECONFIG_ABORTED", outcome: "not-applied" });
    await eventually(async () =>
      expect(await fetchView(urlOf("n1"))).toMatchObject({ members, epoch: epoch + 2, joint: false }),
    );
    await waitForWrites(writers);
    const reports = await Promise.all(writers.map((writer) => writer.stop()));
    expect(reports.flatMap(({ notApplied, unknown }) => [...notApplied, ...unknown])).toEqual([]);
    expect(await readBackThrough(members.map(urlOf), ledger)).toEqual([]);

    // Once the joining nodes have learned of the abort, the same change succeeds.
    for (const node of joining) node.resume();
    for (const { name } of joining) {
      await eventually(`${name} to become blank`, async () => (await fetchView(urlOf(name))).stage === "blank");
    }
    expect(await replaceAll()).toMatchObject({ kind: "answered" });
  });
});
