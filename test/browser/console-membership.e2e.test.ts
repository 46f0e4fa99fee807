import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withClient, withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { blockAt } from "../cluster/support/failpoints.ts";
import { expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { panelText, region } from "./support/page-actions.ts";

const browserFixture = useBrowser();

it("the console shows a node that waits to join, and a change that is aborted", async () => {
  browserFixture.ignoreErrors(/status of 503/);
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const copying = blockAt(cluster, "reconfig-list");
    const { info: first } = await cluster.start("node-1", ["--form"], { env: copying.env });
    const { info: second } = await cluster.start("node-2", ["--wait-to-join"]);
    const waiting = await browserFixture.open(`${second.httpUrl}/ui/`);
    await waiting.getByText("node-2 is waiting to join a cluster.").waitFor();
    expect(await waiting.getByRole("main").innerText()).not.toMatch(/rollback|not healthy|error/);
    await waiting.close();

    const page = await browserFixture.open(`${first.httpUrl}/ui/`);
    await withClient({ endpoints: [first.grpcUrl], timeoutMs: hangMs }, async (client) => {
      const members = [
        { name: "node-1", peerUrl: first.grpcUrl },
        { name: "node-2", peerUrl: second.grpcUrl },
      ];
      const change = client.reconfigure(members, { timeoutMs: hangMs }).catch((error: unknown) => error);
      await expectText(page, "Members", "joint");
      expect(await region(page, "Members").locator("svg text").allTextContents()).toEqual(["node-1", "node-2"]);
      await copying.whileBlocked("node-1", async () => cluster.node("node-2").pause());
      await client.abortReconfiguration();
      cluster.node("node-2").resume();
      expect(await change).toMatchObject({ reason: "RECONFIG_ABORTED" });
    });
    await expectText(page, "Membership change", /membership change was aborted .*node-1 \(change aborted\)/);
    await page.reload();
    await expectText(page, "Membership change", /Aborted: add node-2.*aborted on request/s);
    expect(await panelText(page, "Membership change")).not.toContain("Adopting");
    await page.close();
  });
});
