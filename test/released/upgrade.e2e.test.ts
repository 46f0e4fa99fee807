import type { Client } from "@quorate/client";
import { type Cluster, resolveCliScript } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { withEmptyCluster, restartNode } from "../cluster/support/cluster-fixture.ts";
import { install, openClient } from "./support/fixture.ts";
import { currentLevel, releases, timeoutFlags } from "./support/release.ts";

const names = ["n1", "n2", "n3"];

/**
 * The format levels that n1 (old release), n2 and n3 (current release) report before the upgrade. Release 0.1.0 reports
 * none.
 */
const levelsBefore: Readonly<Record<string, readonly number[]>> = {
  "0.1.0": [0, 1, 1],
  "0.2.0": [3, 3, 3],
  "0.3.0": [4, 4, 4],
  "0.4.0": [5, 5, 5],
  "0.5.0": [6, 6, 6],
  "0.6.0": [7, 7, 7],
};

/** A release at the current format level has no format upgrade. */
const outdatedReleases = releases.filter((release) => levelsBefore[release]?.[0] !== currentLevel);

describe.each(outdatedReleases)("a cluster of release %s with the current release rolled out", (release) => {
  it("can roll back until its format is upgraded, then serves and changes members while the old release rejects its data", async () => {
    const { script } = await install(release);
    await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
      await cluster.form(...names.map((name) => ({ name, script: name === "n3" ? undefined : script })));
      await rollingRestart(cluster, ["n1", "n2"], undefined);
      await rollingRestart(cluster, ["n1"], script);
      const client = openClient({ endpoints: cluster.endpoints("n2") });
      await client.put("k", "before");
      const rejection = { reason: "MEMBER_OUTDATED", message: expect.stringContaining("n1 at") };
      await expect(client.upgrade()).rejects.toMatchObject(rejection);
      expect(await fetchLevels(client, cluster)).toEqual(levelsBefore[release]);

      await rollingRestart(cluster, ["n1"], undefined);
      expect(await upgrade(cluster)).toContain(`now uses format level ${currentLevel}`);
      expect(await upgrade(cluster)).toContain(`already uses the latest format level, ${currentLevel}`);
      await eventually(async () => expect(await fetchLevels(client, cluster)).toEqual(names.map(() => currentLevel)));
      expect((await client.get("k"))?.version).toBe(1);

      const [current, old] = [
        await cluster.start("n4", ["--standby"]),
        await cluster.start("n5", ["--standby"], { script }),
      ];
      await expect(client.addMember("n5", old.info.grpcUrl)).rejects.toMatchObject({ reason: "MEMBER_OUTDATED" });
      await client.replaceMember("n3", "n4", current.info.grpcUrl);
      expect((await client.members()).members.map(({ name }) => name)).toEqual(["n1", "n2", "n4"]);
      await client.put("k", "after");

      await cluster.node("n1").stop();
      const refused = cluster.spawn("n1", [], { script });
      expect(await refused.exited).toMatchObject({ code: 1 });
      const logs = refused.logs().join("\n");
      expect(logs).toContain("UNSUPPORTED");
      expect(logs).toMatch(/(start the version that wrote it|run the release that wrote this store), or a later one/);
      await cluster.start("n1", []);
      expect((await client.get("k"))?.version).toBe(2);
    });
  });
});

/** Restarts these nodes one at a time with another release's script. */
async function rollingRestart(cluster: Cluster, which: readonly string[], script: string | undefined): Promise<void> {
  for (const name of which) {
    await restartNode(cluster, name, script);
  }
}

async function upgrade(cluster: Cluster): Promise<string> {
  const verb = [resolveCliScript(), "upgrade", "--endpoints", cluster.endpoints().join()];
  const { code, output } = await run(process.execPath, verb, { deadlineMs: hangMs });
  expect(code, output).toBe(0);
  return output;
}

async function fetchLevels(client: Client, cluster: Cluster): Promise<readonly number[]> {
  return await Promise.all(names.map(async (name) => (await client.status(cluster.node(name).info.grpcUrl)).level));
}
