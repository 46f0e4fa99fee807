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

it("etcdctl moves the leader to a running gateway, if its user is root", async (context) => {
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const [first, second] = await Promise.all([startGateway(cluster), startGateway(cluster)]);
    const urls = [first.url, second.url];
    const [anonymous, root] = [etcdctl(context, urls), etcdctl(context, urls, "--user=root:p")];
    for (const command of ["user add root:p", "auth enable"]) await anonymous.run(...command.split(" "));
    const findFollower = async () => /, (\w+), .*B, false/.exec(await root.run("endpoint", "status"))!.at(1)!;
    for (let moves = 0; moves < 2; moves++) {
      const target = await findFollower();
      await expect(anonymous.run("move-leader", target)).rejects.toThrow("user name is empty");
      await root.run("move-leader", target);
      expect(await findFollower()).not.toBe(target);
    }
    await expect(root.run("move-leader", "1")).rejects.toThrow("bad leader transferee");
  });
});
