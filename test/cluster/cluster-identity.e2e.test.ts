import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { type ConnectOptions, connect } from "@quorate/client";
import { quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";

function open(options: ConnectOptions) {
  const client = connect({ timeoutMs: hangMs, ...options });
  onTestFinished(() => client.close());
  return client;
}

it("no client ends up on another cluster that is the first of its endpoints", async () => {
  await withCluster({ names: ["n1", "n2"], flags: [] }, async (cluster) => {
    const own = cluster.endpoints();
    const { clusterId } = cluster.node("n1").info;
    await open({ endpoints: own }).put("order", "paid");
    const { grpcUrl: stray } = (await cluster.start("stray", ["--form"], { settle: false })).info;
    const endpoints = [stray, ...own];

    const informed = open({ endpoints, clusterId });
    const map = open({ endpoints, clusterId }).follow({ prefix: "" });
    await Promise.all([informed.lock("job"), informed.put("mine", "v"), map.ready]);
    expect(map.has("order")).toBe(true);
    expect(await open({ endpoints }).get("order")).toBeDefined();
    expect(await quorate(["get", "order", "--endpoints", endpoints.join()])).toMatchObject({ code: 0 });
    const pinned = await quorate(["put", "k", "v", "--endpoints", stray, "--cluster-id", clusterId]);
    expect(pinned).toMatchObject({ code: 4, stderr: expect.stringContaining("CLUSTER_ID_MISMATCH") });

    const strayClient = open({ endpoints: [stray] });
    expect(await Array.fromAsync(strayClient.listKeys())).toEqual([]);
    expect(await Array.fromAsync(strayClient.leases.list())).toEqual([]);
  });
});

it("a restored cluster applies no call of a client of the original, also through a standby", async () => {
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const { grpcUrl, clusterId } = cluster.node("n1").info;
    const file = join(cluster.directory, "backup");
    expect(await quorate(["backup", "save", file, "--endpoints", grpcUrl])).toMatchObject({ code: 0 });
    const old = open({ endpoints: [grpcUrl] });
    await old.get("k");
    await cluster.node("n1").kill();
    const directory = join(cluster.directory, "restored");
    await cluster.start("n1", ["--form", "--restore", file, "--listen-url", grpcUrl], { directory });
    const standby = await cluster.start("s1", ["--join", grpcUrl, "--role", "standby"], { settle: false });

    for (const client of [old, open({ endpoints: [standby.info.grpcUrl], clusterId })]) {
      const calls = [() => client.lease(), () => client.put("k", "v"), () => client.get("k"), () => client.backup()];
      for (const call of calls)
        await expect(call()).rejects.toMatchObject({ reason: "CLUSTER_ID_MISMATCH", outcome: "not-applied" });
    }
    expect(await Array.fromAsync(open({ endpoints: [grpcUrl] }).leases.list())).toEqual([]);
  });
});

it("an idle client releases its lock after all members were replaced", async () => {
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const idle = open({ endpoints: cluster.endpoints() });
    const lock = await idle.lock("job", { ttlMs: 3_600_000 });
    for (const [from, to] of [["n1", "n2"] as const, ["n2", "n3"] as const]) {
      const { grpcUrl } = (await cluster.start(to, ["--wait-to-join"])).info;
      await open({ endpoints: [cluster.node(from).info.grpcUrl] }).replaceMember(from, to, grpcUrl);
      await eventually(() => expect(idle.endpoints).toEqual([grpcUrl]));
      await cluster.node(from).kill();
    }
    await lock.release();
    await open({ endpoints: cluster.endpoints() }).lock("job");
  });
});

it("a program that does not close its idle client still exits", async () => {
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const program = `import { connect } from "@quorate/client";
      await connect({ endpoints: process.argv.slice(1) }).put("k", "v");
      console.log("done");`;
    const args = ["--input-type=module", "--eval", program, ...cluster.endpoints()];
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: import.meta.dirname, timeout: hangMs });
    expect(stdout).toBe("done\n");
  });
});
