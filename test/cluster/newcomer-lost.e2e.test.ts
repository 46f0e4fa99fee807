import { connect } from "@quorate/client";
import { quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { sameUrlFlags, withEmptyCluster } from "./support/cluster-fixture.ts";
import { blockAt } from "./support/failpoints.ts";
import { seedKeys } from "./support/load.ts";
import { fetchView } from "./support/raw.ts";

const members = ["n1", "n2", "n3"];
const keys = 300;

// @quorate/replica has a test that tries every step with every kind of loss, in virtual time.
it("a replacement is aborted with an error that names the joining node, if that node is killed during the copy", async () => {
  await withEmptyCluster({ flags: ["--reconfig-timeout", "5s"] }, async (cluster) => {
    const failpoint = blockAt(cluster, "reconfig-copy");
    await Promise.all([
      cluster.form({ name: "n1" }, { name: "n2", env: failpoint.env }, { name: "n3" }),
      cluster.start("n4", ["--standby"]),
    ]);
    const urlOf = (name: string) => cluster.node(name).info.grpcUrl;
    const client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
    onTestFinished(() => client.close());
    await seedKeys(client, keys);
    const { epoch } = await fetchView(urlOf("n2"));
    const ended = quorate(["member", "replace", "n3", "n4", "--peer-urls", urlOf("n4"), "--endpoints", urlOf("n2")]);
    await failpoint.whileBlocked("n2", () => cluster.node("n4").kill());

    const message = `n4 at ${urlOf("n4")} did not answer`;
    expect(await ended).toMatchObject({ code: 4, stderr: expect.stringContaining(message) });
    await eventually(() => expect(cluster.node("n2").logs().join()).toContain(message));
    expect(cluster.node("n2").logs().join()).not.toContain("reconfig-done");
    await cluster.start("n4", ["--standby", ...sameUrlFlags(cluster, "n4")]);
    await eventually(async () => {
      for (const url of members.map(urlOf)) {
        expect(await fetchView(url)).toMatchObject({ members, epoch: epoch + 2, joint: false });
        // The count includes the configuration register.
        expect(await client.status(url)).toMatchObject({ registers: keys + 1 });
      }
    });
  });
});
