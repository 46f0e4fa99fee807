import { rm } from "node:fs/promises";
import { connect } from "@quorate/client";
import type { Cluster } from "@quorate/harness";
import { freePort } from "@quorate/harness/ports";
import { withTimeout, eventually, hangMs } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withEmptyCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { readBackThrough, seedKeys } from "./support/load.ts";
import { fetchView } from "./support/raw.ts";
import { openShell } from "./support/shell.ts";

const KEYS = 200;

it("a node with a wiped directory is rejected under its old name, and prints commands that let it rejoin", async () => {
  await withEmptyCluster({ flags: longTimeoutFlags }, async (cluster) => {
    const flagsOfN2 = ["--listen-url", `http://127.0.0.1:${await freePort()}`];
    await cluster.form({ name: "n1" }, { name: "n2", flags: flagsOfN2 }, { name: "n3" });
    const [{ info }, { info: before }] = [cluster.node("n1"), cluster.node("n2")];
    const client = connect({ endpoints: cluster.endpoints("n1"), timeoutMs: hangMs });
    const ledger = await seedKeys(client, KEYS);

    await cluster.node("n2").kill();
    await rm(cluster.node("n2").directory, { recursive: true });
    const join = ["--join", `${info.grpcUrl},${cluster.node("n3").info.grpcUrl}`];
    const wiped = cluster.spawn("n2", [...flagsOfN2, ...join]);
    expect(await withTimeout("the refusal", hangMs, wiped.exited)).toEqual({ code: 5, signal: null });
    const rejectionLog = wiped.logs().join("\n");
    expect(rejectionLog).toContain("STORE_MISMATCH");
    expect(rejectionLog).toContain(before.storeId);
    const commands = rejectionLog.split("\n").filter((line) => /^ +quorate /.test(line));
    expect(commands.map((line) => line.trim().split(" ").slice(0, 3).join(" "))).toEqual([
      "quorate start --wait-to-join",
      "quorate member replace",
    ]);

    // Run the printed commands verbatim in a shell.
    const shell = await openShell(cluster.directory);
    const [start = "", replace = ""] = commands;
    const standby = shell.type(start);
    try {
      await eventually("the node to stand by", () => standby.stdout().includes('"ready":true'));
      const replacement = shell.type(replace);
      expect((await replacement.waitForExit()).code, replacement.stderr()).toBe(0);
      const { members } = await client.members();
      const storeOf = (name: string) => members.find((member) => member.name === name)?.storeId;
      expect(members.map(({ name }) => name).toSorted()).toEqual(["n1", "n2", "n3"]);
      expect(standby.stdout()).toContain(storeOf("n2"));
      expect(storeOf("n2")).not.toBe(before.storeId);

      // With n1 down, every quorum must include n2, so this shows that n2 has all the data.
      await cluster.node("n1").kill();
      expect(await readBackThrough([before.grpcUrl], ledger)).toEqual([]);
      expect((await standby.stop()).code, standby.stderr()).toBe(0);
    } finally {
      await standby.stop();
      client.close();
    }
  });
});

it("a removed node exits with 0, and is rejected with NOT_A_MEMBER when it is restarted", async () => {
  await withEmptyCluster({ flags: longTimeoutFlags }, async (cluster) => {
    const { info } = await cluster.start("n1", ["--form"]);
    const removed = await cluster.start("n2", ["--join", info.grpcUrl]);
    await eventually("n1 to finish the change", async () => !(await fetchView(info.grpcUrl)).joint);
    const client = connect({ endpoints: [info.grpcUrl], timeoutMs: hangMs });
    await client.removeMember("n2");
    client.close();
    expect(await withTimeout("the removed node to end", hangMs, removed.exited)).toEqual({ code: 0, signal: null });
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
  expect(await withTimeout("the refusal", hangMs, again.exited)).toEqual({ code: 5, signal: null });
  expect(again.logs().join("\n")).toContain("NOT_A_MEMBER");
}
