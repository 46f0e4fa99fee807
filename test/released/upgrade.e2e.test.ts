import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Client } from "@quorate/client";
import { type Cluster, resolveCliScript } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { run } from "../../tools/run.ts";
import { withEmptyCluster, restartNode } from "../cluster/support/cluster-fixture.ts";
import { exchangeBytes } from "../cluster/support/peer-stream.ts";
import { unpack } from "./support/archive.ts";
import { readContents, type Stored } from "./support/contents.ts";
import { authHeaders } from "./support/features.ts";
import { install, openClient, planNodes, waitUntilHealthy } from "./support/fixture.ts";
import { currentLevel, dataArchivePath, previousRelease, releases, timeoutFlags } from "./support/release.ts";

const names = ["n1", "n2", "n3"];

/** The format level of a cluster that the previous release creates. */
const previousLevel = 8;

describe("a cluster of the previous release with the current release rolled out", () => {
  it("can roll back until its format is upgraded, then serves and changes members while the old release rejects its data", async () => {
    const { script } = await install(previousRelease);
    await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
      await cluster.form(...names.map((name) => ({ name, script: name === "n3" ? undefined : script })));
      await rollingRestart(cluster, ["n1", "n2"], undefined);
      await rollingRestart(cluster, ["n1"], script);
      const client = openClient({ endpoints: cluster.endpoints("n2") });
      await client.put("k", "before");
      const rejection = { reason: "MEMBER_OUTDATED", message: expect.stringContaining("n1 at") };
      await expect(client.upgrade()).rejects.toMatchObject(rejection);
      expect(await fetchLevels(client, cluster)).toEqual(names.map(() => previousLevel));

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
      expect(logs).toMatch(/run the release that wrote this store, or a later one/);
      await cluster.start("n1", []);
      expect((await client.get("k"))?.version).toBe(2);
    });
  });
});

it.each(releases)(
  "the stored cluster of release %s is upgraded, and keeps its keys over a restart",
  async (release) => {
    await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
      const { directory } = cluster;
      await unpack(dataArchivePath(release), directory);
      const { members, features, keys }: Stored = JSON.parse(readFileSync(join(directory, "expected.json"), "utf8"));
      const headers = features === undefined ? {} : authHeaders(directory);
      const machines = globSync(join(directory, "*.ts")).flatMap((file) => ["--machines", file]);
      const { start, urlOf, clientOf } = await planNodes(cluster, members);
      const urls = Object.keys(members).map(urlOf);
      const startAll = async (): Promise<readonly string[]> => {
        const nodes = await Promise.all(Object.keys(members).map((name) => start(name, machines)));
        await Promise.all(nodes.map(waitUntilHealthy));
        return nodes.map(({ info }) => info.httpUrl);
      };
      await startAll();
      const token = features === undefined ? undefined : readFileSync(join(directory, "root.token"), "utf8").trim();
      const client = clientOf("n1", token);
      await client.upgrade();
      await eventually("the new level on every member", async () => {
        const states = await Promise.all(urls.map((url) => client.status(url)));
        return states.every(({ level }) => level === currentLevel);
      });

      await Promise.all(cluster.runningNodes().map((node) => node.kill()));
      expect((await readContents(await startAll(), Object.keys(keys), headers)).keys).toEqual(keys);
      if (features === undefined) return;
      // A cluster that enabled authentication below level 4 gets its peer key when the level is raised.
      for (const url of urls) {
        await eventually(async () => expect((await exchangeBytes(url, [])).code).toBe("UNAUTHENTICATED"));
      }
    });
  },
);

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
