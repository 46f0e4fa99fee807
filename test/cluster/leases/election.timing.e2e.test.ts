import { connect } from "@quorate/client";
import { resolveCliScript, spawnProcess } from "@quorate/harness";
import { eventually, withTimeout, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withCluster } from "../support/cluster-fixture.ts";

const names = ["n1", "n2", "n3"];

it("a new leader is elected within the TTL plus one second after the leader is killed, and keys with a TTL expire", async () => {
  await withCluster({ names, flags: [] }, async (cluster) => {
    const client = connect({ endpoints: cluster.endpoints("n2"), timeoutMs: hangMs });
    try {
      let last = 0;
      for (const killed of [[], ["n1"], ["n3"]]) {
        const args = [
          resolveCliScript(),
          "elect",
          "boss",
          "old",
          "--ttl",
          "2s",
          "--endpoints",
          cluster.endpoints("n1").join(),
        ];
        const leader = cluster.adopt(spawnProcess(process.execPath, args));
        await eventually("the first leader", () => leader.stdout() !== "");
        await client.put("session", "old", { ttlMs: 2_000 });
        const next = client.election("boss").campaign("new", { ttlMs: 2_000 });
        const dead = killed.map((name) => cluster.node(name));
        for (const { pid } of dead) process.kill(pid as number, "SIGKILL");
        leader.child.kill("SIGKILL");
        const diedAtMs = performance.now();
        const leadership = await next;
        const { fence } = leadership;
        const tookMs = performance.now() - diedAtMs;
        console.log(`without ${killed.join() || "another failure"}: led again after ${Math.round(tookMs)} ms`);
        expect(tookMs).toBeLessThan(3_000);
        expect(fence).toBeGreaterThan(last);
        last = fence;
        await leadership.resign();
        const expired = eventually("the key to expire", async () => (await client.get("session")) === undefined);
        await withTimeout("the key to expire", 3_000, expired);
        for (const { name, info } of dead) await cluster.start(name, ["--listen-url", info.grpcUrl]);
      }
    } finally {
      client.close();
    }
  });
});
