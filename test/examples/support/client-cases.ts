import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withClient, withCluster } from "../../cluster/support/cluster-fixture.ts";
import { environmentOf, type Language, lastNumber, watchedStates } from "./programs.ts";

/** Tests the client against real nodes that hang or are replaced. */
export function testClient(language: Language): void {
  it("a holder and a watch leave a node that hangs", async (context) => {
    const start = await language(context);
    await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
      const env = { QUORATE_ENDPOINTS: cluster.node("n1").info.grpcUrl };
      await withClient({ endpoints: cluster.endpoints("n2"), timeoutMs: hangMs }, async (client) => {
        await client.put("app/old", "x");
        const holder = start("client", ["--ttl", "60", "count", "app/count"], env);
        const watcher = start("client", ["watch", "app/"], env);
        await watcher.waitFor(/app\/count.*app\/old/);
        cluster.node("n1").pause();
        await client.delete("app/old");
        const counted = lastNumber(holder, "counted");
        await eventually("the holder to go on", () => lastNumber(holder, "counted") > counted + 5);
        expect((await holder.stop()).code).toBe(0);
        const count = Buffer.from((await client.get("app/count"))?.value ?? []).toString();
        await eventually(() => expect(watchedStates(watcher).at(-1)).toEqual({ "app/count": count }));
      });
    });
  });

  it("a holder stops when it cannot renew its lease, and a client rejects another cluster", async (context) => {
    const start = await language(context);
    await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
      const [node, env] = [cluster.node("n1"), environmentOf(cluster)];
      const stranger = start("client", ["put", "k", "v"], { ...env, QUORATE_CLUSTER_ID: "0".repeat(16) });
      expect((await stranger.waitForExit()).code).toBe(1);
      expect(stranger.stderr()).toContain(node.info.clusterId);

      const holder = start("client", ["--ttl", "5", "count", "k"], env);
      await holder.waitFor(/^counted 1\n/m);
      node.pause();
      expect((await holder.waitForExit()).code).toBe(1);
      expect(holder.stderr()).toContain("the lease is lost");
      node.resume();
      const next = start("client", ["count", "k"], env);
      await next.waitFor(/^locked with fence \d+\n/);
      expect(lastNumber(next, "locked with fence")).toBeGreaterThan(lastNumber(holder, "locked with fence"));
    });
  });
}
