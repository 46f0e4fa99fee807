import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { restartNode, withClient, withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { install } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

const source = `import { defineMachine } from "@quorate/machine";
const start = (options) => ({ apply: () => ({ state: "started", effects: { x: { type: "mail", onDone: "sent", ...options } } }) });
export default defineMachine({
  name: "job",
  initial: "new",
  transitions: { plain: start({}), limited: start({ limit: { concurrency: 1 } }), sent: { apply: () => ({ state: "sent" }) } },
});`;

it("a current worker and waitFor work with release 0.3.0, and limits wait for the upgrade", async () => {
  const { project, script } = await install("0.3.0");
  await withEmptyCluster({ flags: [...timeoutFlags, "--machines", join(project, "job.mjs")] }, async (cluster) => {
    writeFileSync(join(project, "job.mjs"), source);
    await cluster.form({ name: "a", script });
    await withClient({ endpoints: cluster.endpoints("a"), timeoutMs: hangMs }, async (client) => {
      client.work("job", { mail: () => {} }, { onError: () => {} });
      const run = async (transition: string): Promise<unknown> => {
        const instance = client.machine("job", transition);
        await instance.execute(transition);
        return (await instance.waitFor((state) => state !== "started", { timeoutMs: hangMs })).state;
      };
      expect(await run("plain")).toBe("sent");
      await restartNode(cluster, "a");
      await client.get("ready");
      await expect(run("limited")).rejects.toMatchObject({ reason: "MEMBER_OUTDATED", outcome: "not-applied" });
      await client.upgrade();
      expect(await run("limited")).toBe("sent");
    });
  });
});
