import type { Client } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withEmptyCluster, restartNode } from "../cluster/support/cluster-fixture.ts";
import { install, openClient } from "./support/fixture.ts";
import { currentLevel, timeoutFlags } from "./support/release.ts";

const names = ["n1", "n2", "n3"];

/** More than the 256 configuration entries that a store retains. */
const backups = 300;

describe("a member that was down for 300 backups", () => {
  it("forms a majority with a member that joined during its absence", async () => {
    await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
      await cluster.form(...names.map((name) => ({ name })));
      await cluster.node("n3").kill();
      await backUp(cluster, backups);
      await rejoinWithNewMember(cluster);
    });
  });

  it("forms a majority with a new member before the format upgrade from release 0.2.0, and restarts successfully after it", async () => {
    const { script } = await install("0.2.0");
    await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
      await cluster.form(...names.map((name) => ({ name, script })));
      await cluster.node("n3").kill();
      await backUp(cluster, backups);
      await Promise.all(["n1", "n2"].map((name) => restartNode(cluster, name)));
      await rejoinWithNewMember(cluster, script);

      await Promise.all(["n1", "n3"].map((name) => restartNode(cluster, name)));
      const client = clientOf(cluster, "n4");
      await client.upgrade();
      await Promise.all(["n1", "n3", "n4"].map((name) => restartNode(cluster, name)));
      expect((await client.status(cluster.node("n3").info.grpcUrl)).level).toBe(currentLevel);
      expect(await read(client)).toBe("written by n3");
    });
  });
});

function clientOf(cluster: Cluster, name: string): Client {
  return openClient({ endpoints: [cluster.node(name).info.grpcUrl] });
}

async function backUp(cluster: Cluster, times: number): Promise<void> {
  const client = clientOf(cluster, "n1");
  await client.put("key", "written without n3");
  for (let count = 0; count < times; count++) {
    const keys: string[] = [];
    for await (const page of (await client.backup()).entries) keys.push(...page.map(({ key }) => key));
    expect(keys).toContain("kv/key");
  }
  expect((await client.members()).epoch).toBeGreaterThan(times);
}

/** Replaces n2 with n4, kills n1, and restarts n3, with `script` if one is given. */
async function rejoinWithNewMember(cluster: Cluster, script?: string): Promise<void> {
  const n4 = await cluster.start("n4", ["--standby"]);
  await clientOf(cluster, "n1").replaceMember("n2", "n4", n4.info.grpcUrl);
  await Promise.all(["n1", "n2"].map((name) => cluster.node(name).kill()));
  await restartNode(cluster, "n3", script);
  const client = clientOf(cluster, "n3");
  expect(await read(client)).toBe("written without n3");
  await client.put("key", "written by n3");
  expect(await read(clientOf(cluster, "n4"))).toBe("written by n3");
}

async function read(client: Client): Promise<string> {
  const { value } = await eventually("a read", () => client.get("key"));
  return Buffer.from(value).toString();
}
