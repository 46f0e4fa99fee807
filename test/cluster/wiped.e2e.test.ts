import { rm } from "node:fs/promises";
import { type Client, connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { withTimeout, eventually } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { Ledger, createGrpcReader, readBack } from "./support/load.ts";
import { connectRawNode, fetchView } from "./support/raw.ts";
import { openShell } from "./support/shell.ts";

const KEYS = 200;
const END_MS = 20_000;

it.concurrent("a node with a wiped directory is rejected under its old name, and prints commands that let it rejoin", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const flagsOfN2 = ["--listen-url", `http://127.0.0.1:${await freePort()}`];
    await cluster.form({ name: "n1" }, { name: "n2", flags: flagsOfN2 }, { name: "n3" });
    const [{ info }, { info: before }] = [cluster.node("n1"), cluster.node("n2")];
    const client = connect({ endpoints: cluster.endpoints("n1") });
    const ledger = new Ledger();
    await seedKeys(client, ledger);

    await cluster.node("n2").kill();
    await rm(cluster.node("n2").directory, { recursive: true });
    const join = ["--join", `${info.grpcUrl},${cluster.node("n3").info.grpcUrl}`];
    const wiped = cluster.spawn("n2", [...flagsOfN2, ...join]);
    expect(await withTimeout("the refusal", END_MS, wiped.exited)).toEqual({ code: 5, signal: null });
    const rejectionLog = wiped.logs().join("\n");
    expect(rejectionLog).toContain("STORE_MISMATCH");
    expect(rejectionLog).toContain(before.storeId);
    const commands = rejectionLog.split("\n").filter((line) => /^ +quorate /.test(line));
    expect(commands.map((line) => line.trim().split(" ").slice(0, 3).join(" "))).toEqual([
      "quorate start --standby",
      "quorate member replace",
    ]);

    // Run the printed commands verbatim in a shell.
    const shell = await openShell(cluster.directory);
    const [start = "", replace = ""] = commands;
    const standby = shell.type(start);
    try {
      await eventually("the node to stand by", () => standby.stdout().includes('"ready":true') || undefined);
      const replacement = shell.type(replace);
      expect(await withTimeout("the replacement", END_MS, replacement.ended), replacement.stderr()).toBe(0);
      const { members } = await client.members();
      const storeOf = (name: string) => members.find((member) => member.name === name)?.storeId;
      expect(members.map(({ name }) => name).toSorted()).toEqual(["n1", "n2", "n3"]);
      expect(standby.stdout()).toContain(storeOf("n2"));
      expect(storeOf("n2")).not.toBe(before.storeId);

      // With n1 down, every quorum must include n2, so this shows that n2 has all the data.
      await cluster.node("n1").kill();
      const n2 = connectRawNode(before.grpcUrl);
      expect(await readBack(createGrpcReader(n2), ledger, ledger.keys())).toEqual([]);
      n2.close();
    } finally {
      expect(await standby.stop(), standby.stderr()).toBe(0);
      client.close();
    }
  });
});

it.concurrent("a removed node exits with 0, and is rejected with NOT_A_MEMBER when it is restarted", async () => {
  await withEmptyCluster({ flags: [] }, async (cluster) => {
    const { info } = await cluster.start("n1", ["--form"]);
    const removed = await cluster.start("n2", ["--join", info.grpcUrl]);
    await eventually("n1 to finish the change", async () => !(await fetchView(info.grpcUrl)).joint || undefined);
    const client = connect({ endpoints: [info.grpcUrl] });
    await client.removeMember("n2");
    client.close();
    expect(await withTimeout("the removed node to end", END_MS, removed.exited)).toEqual({ code: 0, signal: null });
    expect(removed.logs().join("\n")).toContain("was removed");
    await expectRestartRejected(cluster, []);
    // The node is rejected with a bootstrap flag too.
    await expectRestartRejected(cluster, ["--join", info.grpcUrl]);
    await expectRestartRejected(cluster, ["--standby"]);
    expect((await fetchView(info.grpcUrl)).members).toEqual(["n1"]);
  });
});

async function expectRestartRejected(cluster: Cluster, flags: readonly string[]): Promise<void> {
  const again = cluster.spawn("n2", flags);
  expect(await withTimeout("the refusal", END_MS, again.exited)).toEqual({ code: 5, signal: null });
  expect(again.logs().join("\n")).toContain("NOT_A_MEMBER");
}

async function seedKeys(client: Client, ledger: Ledger): Promise<void> {
  const keys = Array.from({ length: KEYS }, (_, index) => `key/${index}`);
  await mapConcurrently(keys, KEYS, async (key) => {
    await client.put(key, key);
    ledger.acknowledge(key, key);
  });
}
