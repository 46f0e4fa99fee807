import { startGateway } from "@quorate/harness";
import { expect, it } from "vitest";
import { withCluster } from "../cluster/support/cluster-fixture.ts";
import { etcdctl } from "./support/etcd.ts";

it("etcdctl sees a stopped gateway until it removes it, and a full namespace, also with a user name", async (context) => {
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const start = (name: string) => startGateway(cluster, { flags: ["--name", name, "--quota-backend-bytes=100000"] });
    const [first, second] = await Promise.all([start("g1"), start("g2")]);
    const client = etcdctl(context, [first.url], "--user=u:p");
    await second.stop();
    const [id = ""] = /^\w+(?=, started, g2)/m.exec(await client.run("member", "list")) ?? [];
    await expect(client.run("endpoint", "health", "--cluster", "--command-timeout=1s")).rejects.toThrow("unhealthy");
    await client.run("member", "remove", id);
    await client.run("endpoint", "health", "--cluster");

    await client.run("put", "a", "x".repeat(60_000));
    await expect(client.run("put", "b", "x".repeat(60_000))).rejects.toThrow("space exceeded");
    await expect(client.run("endpoint", "health")).rejects.toThrow("NOSPACE");
    const paths = ["/health", "/health?exclude=NOSPACE", "/readyz"];
    expect(await Promise.all(paths.map(async (path) => (await fetch(first.url + path)).status))).toEqual([
      503, 200, 200,
    ]);
    await first.waitFor(/alarm NOSPACE raised/);
    await second.restart();
    expect(await etcdctl(context, [second.url]).run("alarm", "list")).toContain("alarm:NOSPACE");
    await client.run("alarm", "disarm");
    await client.run("endpoint", "health", "--cluster");
  });
});
