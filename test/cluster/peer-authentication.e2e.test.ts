import { readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Client, connect } from "@quorate/client";
import { type Cluster, quorate, type ReadyNode } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { withCluster, withEmptyCluster, addAdministrator } from "./support/cluster-fixture.ts";
import { blockAt } from "./support/failpoints.ts";
import { exchangeBytes } from "./support/peer-stream.ts";

const names = ["n1", "n2", "n3"];

function clientOf(endpoints: readonly string[], token?: string): Client {
  const client = connect({ endpoints, token, timeoutMs: hangMs });
  onTestFinished(() => client.close());
  return client;
}

/** Enables authentication and returns the administrator's token. */
async function enableAuthentication(cluster: Cluster): Promise<string> {
  const token = await addAdministrator(clientOf(cluster.endpoints()));
  await clientOf(cluster.endpoints(), token).auth.change({ enabled: true });
  return token;
}

async function expectUnknownPeersRejected(cluster: Cluster): Promise<void> {
  for (const url of cluster.endpoints()) {
    await eventually(async () => expect((await exchangeBytes(url, [])).code).toBe("UNAUTHENTICATED"));
  }
}

function restart(cluster: Cluster, name: string, ...flags: string[]): Promise<ReadyNode> {
  return cluster.start(name, ["--listen-url", cluster.node(name).info.grpcUrl, ...flags]);
}

it("peers stay authenticated after a damaged store is replaced, and after a restore from a backup without the peer key", async () => {
  await withCluster({ names, flags: [] }, async (cluster) => {
    const token = await enableAuthentication(cluster);
    const client = clientOf(cluster.endpoints(), token);
    for (let index = 0; index < 20; index++) await client.put(`key${index}`, "value");
    const n2 = cluster.node("n2");
    await eventually("the token of n2", () => readFile(join(n2.directory, "quorate-pass")));
    await n2.kill();
    const log = join(n2.directory, (await readdir(n2.directory)).find((file) => file.endsWith(".log")) ?? "");
    const bytes = await readFile(log);
    await writeFile(log, bytes.fill(7, bytes.length >> 1, (bytes.length >> 1) + 100));
    expect((await restart(cluster, "n2")).info.storeId).not.toBe(n2.info.storeId);
    await expectUnknownPeersRejected(cluster);

    const keyOf = async (name: string): Promise<string> => {
      const file = await readFile(join(cluster.node(name).directory, "quorate-peers.json"), "utf8");
      return (JSON.parse(file) as { keys: string }).keys;
    };
    const backup = join(cluster.directory, "backup");
    const env = { QUORATE_TOKEN: token };
    const saved = await quorate(["backup", "save", backup, "--endpoints", cluster.endpoints().join()], { env });
    expect(saved).toMatchObject({ code: 0 });
    await Promise.all(cluster.runningNodes().map((node) => node.stop()));
    const r1 = await cluster.start("r1", ["--form", "--restore", backup]);
    const r2 = await cluster.start("r2", ["--join", r1.info.grpcUrl], { env });
    await expectUnknownPeersRejected(cluster);
    expect(await clientOf([r2.info.grpcUrl], token).get("key19")).toBeDefined();
    expect(await keyOf("r1")).not.toContain(await keyOf("n1"));
  });
});

it("a member that missed the peer key forms a quorum with a member that was added while it was down", async () => {
  await withCluster({ names, flags: [] }, async (cluster) => {
    await cluster.node("n3").kill();
    const token = await enableAuthentication(cluster);
    const n4 = await cluster.start("n4", ["--standby"]);
    const replace = ["member", "replace", "n2", "n4", "--peer-urls", n4.info.grpcUrl, "--allow-degraded"];
    const env = { QUORATE_TOKEN: token };
    const replaced = await quorate([...replace, "--endpoints", cluster.node("n1").info.grpcUrl], { env });
    expect(replaced).toMatchObject({ code: 0 });
    await Promise.all(["n1", "n2"].map((name) => cluster.node(name).kill()));
    const n3 = await restart(cluster, "n3");
    await clientOf([n3.info.grpcUrl], token).put("written", "by n3 and n4");
    await expectUnknownPeersRejected(cluster);
  });
});

it("a node that was down when its first join was aborted can join again", async () => {
  await withEmptyCluster({ flags: ["--reconfig-timeout", "3s"] }, async (cluster) => {
    const failpoint = blockAt(cluster, "reconfig-copy");
    const { grpcUrl } = (await cluster.start("n1", ["--form"], { env: failpoint.env })).info;
    const token = await enableAuthentication(cluster);
    const env = { QUORATE_TOKEN: token };
    const n2 = await cluster.start("n2", ["--standby"]);
    const added = quorate(["member", "add", "n2", "--peer-urls", n2.info.grpcUrl, "--endpoints", grpcUrl], { env });
    await failpoint.whileBlocked("n1", async () => {
      cluster.node("n1").pause();
      // n2 has data by now, but has not read the users yet.
      expect((await exchangeBytes(n2.info.grpcUrl, [], { expectsEnd: true })).code).toBe("UNAUTHENTICATED");
      await n2.kill();
      cluster.node("n1").resume();
    });
    expect(await added).toMatchObject({ code: 4 });
    const again = await cluster.start("n2", ["--join", grpcUrl, "--listen-url", n2.info.grpcUrl], { env });
    expect(again.info.storeId).not.toBe(n2.info.storeId);
    await expectUnknownPeersRejected(cluster);
  });
});
