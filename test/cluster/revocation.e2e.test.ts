import { existsSync } from "node:fs";
import { join } from "node:path";
import { quorate } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it } from "vitest";
import { withCluster } from "./support/cluster-fixture.ts";
import { longTimeoutFlags } from "./support/flags.ts";
import { exchangeBytes } from "./support/peer-stream.ts";
import {
  clientOf,
  credentialsOf,
  enableAuthentication,
  expectRevoked,
  removeUnderWrites,
} from "./support/revocation.ts";

it("replacing the peer key fails no write, and cuts no stream between the remaining members", async () => {
  const flags = [...longTimeoutFlags, "--log-level", "debug"];
  await withCluster({ names: ["n1", "n2", "n3", "n4", "n5"], flags }, async (cluster) => {
    const { token } = await enableAuthentication(cluster);
    const enabledAt = new Date().toISOString();
    const reports = await removeUnderWrites(cluster, token, ["n5", "n4"]);
    expect(reports.flatMap(({ notApplied, unknown }) => [...notApplied, ...unknown])).toEqual([]);
    const cuts = cluster
      .runningNodes()
      .flatMap((node) => node.logs().filter((line) => line.includes('"peer disconnected"')))
      .map((line) => JSON.parse(line) as { time: string; address: string })
      .filter(({ time, address }) => time > enabledAt && cluster.endpoints().includes(address));
    expect(cuts).toEqual([]);
  });
});

it("removing a member or a standby revokes its peer key, and a member that was down learns the new one", async () => {
  await withCluster({ names: ["n1", "n2", "n3", "n4"], flags: [] }, async (cluster) => {
    const { client, token } = await enableAuthentication(cluster);
    const [url, { keys }] = [cluster.node("n1").info.grpcUrl, credentialsOf(cluster, "n4")];
    expect((await exchangeBytes(url, [], { credential: keys })).code).toBe("still open");
    await cluster.node("n3").kill();
    const env = { QUORATE_TOKEN: token };
    const removal = ["member", "remove", "n4", "--allow-degraded", "--endpoints", cluster.node("n4").info.grpcUrl];
    expect(await quorate(removal, { env })).toMatchObject({ code: 0 });
    // The key is replaced after the change, so these members must finish that after their restart.
    await Promise.all(["n1", "n2", "n4"].map((name) => cluster.node(name).kill()));
    const restart = (name: string) => cluster.start(name, ["--listen-url", cluster.node(name).info.grpcUrl]);
    await Promise.all(["n1", "n2"].map(restart));
    await expectRevoked(cluster, "n4");

    await cluster.node("n2").kill();
    await restart("n3");
    await client.put("a", "by n1 and n3");
    await expectRevoked(cluster, "n4");

    await cluster.start("s1", ["--role", "standby", "--join", url], { env });
    const standby = await eventually(() => credentialsOf(cluster, "s1"));
    await cluster.node("s1").stop();
    await client.removeMember("s1");
    await expectRevoked(cluster, "s1", standby);
  });
});

it("a voter that autopilot has replaced loses its token, and returns as a standby only with an administrator's", async () => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: [] }, async (cluster) => {
    const { client, token } = await enableAuthentication(cluster);
    const env = { QUORATE_TOKEN: token };
    const [url, dead] = [cluster.node("n1").info.grpcUrl, cluster.node("n3")];
    await cluster.start("s1", ["--role", "standby", "--join", url], { env });
    await dead.kill();
    const enable = ["autopilot", "set", "--voters", "3", "--replace-after", "1s", "--endpoints", url];
    expect(await quorate(enable, { env })).toMatchObject({ code: 0 });
    await eventually(async () => expect((await client.members()).members.map(({ name }) => name)).toContain("s1"));
    await expectRevoked(cluster, "n3");

    const flags = ["--listen-url", dead.info.grpcUrl];
    const stale = await cluster.start("n3", flags);
    expect((await stale.waitForExit()).code).toBe(0);
    expect(existsSync(join(dead.directory, "quorate-removed.json"))).toBe(true);
    await cluster.start("n3", flags, { env });
    await eventually(async () => expect((await client.members()).standbys).toMatchObject([{ name: "n3" }]));
  });
});

it("the backup right allows backups and nothing else", async () => {
  await withCluster({ names: ["n1"], flags: [] }, async (cluster) => {
    const { client, token } = await enableAuthentication(cluster);
    const cli = (as: string, ...args: string[]) =>
      quorate([...args, "--endpoints", cluster.endpoints().join()], { env: { QUORATE_TOKEN: as } });
    await client.auth.change({ addRole: "archiver" });
    await client.auth.change({ addUser: "cron" });
    await client.auth.change({ giveRole: { user: "cron", role: "archiver" } });
    const { token: own = "" } = await client.auth.change({ addToken: "cron" });
    const save = (as: string, file: string) => cli(as, "backup", "save", join(cluster.directory, file));
    expect((await save(own, "denied")).stderr).toContain("does not have backup permission on everything");
    expect((await cli(token, "role", "grant", "archiver", "backup", "--prefix", "a/")).stderr).toContain("everything");
    expect(await cli(token, "role", "grant", "archiver", "backup")).toMatchObject({ code: 0 });
    for (const as of [own, token]) expect(await save(as, `saved-${as === own}`)).toMatchObject({ code: 0 });
    const archiver = clientOf(cluster.endpoints(), own);
    for (const call of [
      () => archiver.put("a", "b"),
      () => archiver.get("a"),
      () => archiver.auth.change({ addUser: "eve" }),
    ])
      await expect(call()).rejects.toMatchObject({ reason: "PERMISSION_DENIED" });
  });
});
