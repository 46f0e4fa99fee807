import { connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos";
import { expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import { connectRawNode } from "./support/raw.ts";

const names = ["n1", "n2", "n3"];

/** Stops nodes and restarts them on new ports. `flagsFor` supplies the flags for all but the first. */
async function restartOnNewPorts(
  cluster: Cluster,
  moving: readonly string[],
  flagsFor: (first: string) => readonly string[],
) {
  await Promise.all(moving.map((name) => cluster.node(name).stop()));
  const [first = "", ...rest] = moving;
  const port = (await cluster.start(first, [], { settle: false })).info.grpcUrl;
  await Promise.all(rest.map((name) => cluster.start(name, flagsFor(port), { settle: false })));
}

async function urlsKnownTo(url: string): Promise<readonly string[]> {
  const node = connectRawNode(url);
  const response = await node.call(services.Cluster.MemberList, {});
  node.close();
  return response.kind === "answered" ? response.response.members.map(({ peerUrl }) => peerUrl) : [];
}

/** Resolves when every node's configuration has the current addresses of all nodes. */
async function waitForAddressUpdate(cluster: Cluster): Promise<void> {
  await eventually("the configuration to follow", async () => {
    const urls = names.map((name) => cluster.node(name).info.grpcUrl);
    const known = await Promise.all(urls.map(urlsKnownTo));
    return known.every((all) => urls.every((url) => all.includes(url))) || undefined;
  });
}

it("the cluster recovers when a majority restarts at new addresses, or all nodes do and are given one address to join", async () => {
  await withCluster({ names, flags: [] }, async (cluster) => {
    const read = async () => {
      const client = connect({ endpoints: cluster.endpoints("n3"), timeoutMs: hangMs });
      const entry = await client.get("k");
      client.close();
      return entry && Buffer.from(entry.value).toString();
    };
    const client = connect({ endpoints: cluster.endpoints(), timeoutMs: hangMs });
    await client.put("k", "v");
    client.close();
    await restartOnNewPorts(cluster, ["n1", "n2"], () => []);
    expect(await read()).toBe("v");
    await waitForAddressUpdate(cluster);
    await restartOnNewPorts(cluster, names, (first) => ["--join", first]);
    await waitForAddressUpdate(cluster);
    expect(await read()).toBe("v");
  });
});
