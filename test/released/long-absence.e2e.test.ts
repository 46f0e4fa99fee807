import type { Client } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { describe, expect, it } from "vitest";
import { withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { type Nodes, planNodes, unpackMembers } from "./support/fixture.ts";
import { timeoutFlags } from "./support/release.ts";

const names = ["n1", "n2", "n3"];

/** More than the 256 configuration entries that a store retains. */
const backups = 300;

describe("a member that was down for 300 backups", () => {
  it("forms a majority with a member that joined during its absence", async () => {
    await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
      const nodes = await planNodes(cluster, {}, [...names, "n4"]);
      await nodes.start("n1", ["--form"]);
      for (const name of ["n2", "n3"]) await nodes.start(name, ["--join", nodes.urlOf("n1")]);
      await cluster.settle("n1");
      await cluster.node("n3").kill();
      await backUp(nodes.clientOf("n1"), backups);
      await rejoinWithNewMember(cluster, nodes);
    });
  });

  it("retires if that happened below format level 4, and is replaced (T5)", async () => {
    await withEmptyCluster({ flags: timeoutFlags }, async (cluster) => {
      const nodes = await planNodes(cluster, await unpackMembers(cluster, "0.2.0", "long-absence"), ["n4"]);
      await Promise.all(["n1", "n2"].map((name) => nodes.start(name)));
      for (const name of ["n1", "n2"]) await nodes.clientOf(name).put("raised", "v");
      const absent = await nodes.start("n3");
      await absent.exited;
      expect(absent.logs().join("\n")).toContain("removed");

      await nodes.start("n4", ["--standby"]);
      await nodes.clientOf("n1").replaceMember("n3", "n4", nodes.urlOf("n4"));
      await cluster.node("n1").kill();
      expect(await read(nodes.clientOf("n4"))).toBe("written without n3");
    });
  });
});

async function backUp(client: Client, times: number): Promise<void> {
  await client.put("key", "written without n3");
  for (let count = 0; count < times; count++) {
    const keys: string[] = [];
    for await (const page of (await client.backup()).entries) keys.push(...page.map(({ key }) => key));
    expect(keys).toContain("kv/key");
  }
  expect((await client.members()).epoch).toBeGreaterThan(times);
}

/** Replaces n2 with n4, kills n1, and restarts n3. */
async function rejoinWithNewMember(cluster: Cluster, { start, urlOf, clientOf }: Nodes): Promise<void> {
  await start("n4", ["--standby"]);
  await clientOf("n1").replaceMember("n2", "n4", urlOf("n4"));
  await Promise.all(["n1", "n2"].map((name) => cluster.node(name).kill()));
  await start("n3");
  const client = clientOf("n3");
  expect(await read(client)).toBe("written without n3");
  await client.put("key", "written by n3");
  expect(await read(clientOf("n4"))).toBe("written by n3");
}

async function read(client: Client): Promise<string> {
  const { value } = await eventually("a read", () => client.get("key"));
  return Buffer.from(value).toString();
}
