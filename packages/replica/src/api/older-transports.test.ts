import { expect, it, onTestFinished } from "vitest";
import { formCluster } from "../test-support/cluster.test-support.ts";
import { withOneWayLatency } from "../test-support/latency.test-support.ts";
import { announcing } from "../test-support/older-transport.test-support.ts";
import { startVirtualCluster } from "../test-support/virtual-cluster.test-support.ts";
import { isReadableBy, newestPeerProtocol, peerProtocol } from "./protocol.ts";

it("peerProtocol never changes", () => {
  expect(peerProtocol).toBe(5);
});

it.each([peerProtocol, newestPeerProtocol, newestPeerProtocol + 1])(
  "a transport without localProtocol gets only the messages of release 0.2.0 if its peers announce %i",
  async (announced) => {
    const cluster = await startVirtualCluster([], Number(process.env["SEED"]), {
      // The latency makes the nodes want each other's distances.
      transport: (plain, clock) =>
        announcing(
          withOneWayLatency(plain, clock, "", () => 15),
          announced,
        ),
    });
    onTestFinished(() => cluster.close());
    const unreadable = new Set<string>();
    cluster.network.filter(({ messages }) => {
      for (const message of messages) if (!isReadableBy(4, message)) unreadable.add(message.body.kind);
      return "deliver";
    });
    for (const name of ["a", "b", "c"]) await cluster.start(name);
    await formCluster(cluster);
    const writes = new Map(["x", "y"].map((key) => [key, Uint8Array.of(1)]));
    for (const { replica } of [...cluster.nodes, ...cluster.nodes]) {
      await replica.transact(["x", "y"], () => ({ writes, output: undefined }), cluster.now() + 5_000);
      // Like a contended key, this makes the node rank the voters by distance.
      replica.relay?.coordinator();
      await cluster.pause(2_000);
    }
    expect([...unreadable]).toEqual([]);
  },
);
