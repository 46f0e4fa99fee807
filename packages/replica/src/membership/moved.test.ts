import { afterEach, describe, expect, it } from "vitest";
import { agreedMembers, toTargets } from "../test-support/cluster.test-support.ts";
import { type VirtualCluster, startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";

let cluster: VirtualCluster | undefined;
afterEach(() => cluster?.close());

describe("a majority of members restarted at new addresses", () => {
  it("stays reachable over its inbound connections, so that the configuration can be updated", async () => {
    cluster = await startVirtualCluster(["n1", "n2", "n3", "n4", "n5"], 7);
    const { nodes, network, put, get, now, until } = cluster;
    const stayed = cluster.node("n5");
    await put(stayed, "k", "before");
    const movers = nodes.filter((node) => node !== stayed);
    for (const node of movers) node.crash();
    for (const node of movers) await node.restart(`memory://elsewhere-${node.node}`);
    await until("the moved members are reachable", () =>
      get(stayed, "k").then(
        (value) => value === "before",
        () => false,
      ),
    );
    await put(stayed, "k", "after");
    const request = { target: toTargets(nodes), replace: [], expectedEpoch: undefined, dryRun: false };
    await stayed.replica.reconfigure(request, () => undefined, now() + 60_000);
    await until("all members have the new configuration", () => agreedMembers(nodes).length === nodes.length);
    // From here on the member that did not move is not needed.
    network.disconnect(stayed.address);
    for (const node of movers) expect(await get(node, "k")).toBe("after");
  });
});
