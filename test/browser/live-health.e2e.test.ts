import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { buildSyncFaults } from "../cluster/support/slow-sync.ts";
import { requireProgram } from "../support/programs.ts";
import { expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";

const browserFixture = useBrowser();

it("the console leads with a hung disk, and with its recovery", async (context) => {
  const compiler = requireProgram(context, "cc");
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const folder = cluster.directory;
    await cluster.form({ name: "n1" }, { name: "n2" }, { name: "n3", env: buildSyncFaults(compiler, folder) });
    const page = await browserFixture.open(`${cluster.node("n3").info.httpUrl}/ui/#live`);
    const expectHealth = (text: RegExp) =>
      eventually(async () => expect(await page.locator(".live-health").innerText()).toMatch(text));
    await expectHealth(/^n3 is healthy\.$/);
    writeFileSync(join(folder, "hung"), "");
    await expectHealth(/^n3 is not healthy\.\s+the disk of n3 is hung/);
    await expectText(page, "Members", "disk hung");
    rmSync(join(folder, "hung"));
    await expectHealth(/^n3 is healthy\.$/);
    // The page keeps polling, and would report the end of the cluster as an error.
    await page.close();
  });
});
