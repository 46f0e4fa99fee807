import { rmSync } from "node:fs";
import { type Client, type MembershipState, connect } from "@quorate/client";
import { type Cluster, quorate } from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import { expect, it, onTestFinished } from "vitest";
import { addAdministrator, sameUrlFlags, withCluster } from "./support/cluster-fixture.ts";

function clientOf(cluster: Cluster, names: readonly string[], token?: string): Client {
  const endpoints = names.map((name) => cluster.node(name).info.grpcUrl);
  const client = connect({ endpoints, tls: cluster.tls, token, timeoutMs: hangMs, discovery: false });
  onTestFinished(() => client.close());
  return client;
}

/** Collects the states of a watch until its client is closed. */
function watch(client: Client): readonly MembershipState[] {
  const states: MembershipState[] = [];
  const reading = (async () => {
    for await (const state of client.watchMembers()) states.push(state);
  })().catch((error: unknown) => error);
  onTestFinished(async () => {
    client.close();
    expect(await reading).toMatchObject({ reason: "CLIENT_CLOSED" });
  });
  return states;
}

it("with mutual TLS and authentication, a member list converges, and every node reports the results", async () => {
  await withCluster({ names: ["n1", "n2", "n3"], flags: [], tls: true }, async (cluster) => {
    const token = await addAdministrator(clientOf(cluster, ["n1"]));
    const at = (...names: string[]) => clientOf(cluster, names, token);
    const listOf = (...names: string[]) => names.map((name) => ({ name, peerUrl: cluster.node(name).info.grpcUrl }));
    const { ca = "", cert = "", key = "" } = cluster.tls ?? {};
    const cli = (name: string, ...args: string[]) =>
      quorate([...args, "--endpoints", cluster.node(name).info.grpcUrl, "--cacert", ca, "--cert", cert, "--key", key], {
        env: { QUORATE_TOKEN: token },
      });
    const client = at("n1");
    await client.auth.change({ enabled: true });
    await client.put("greeting", "hello");
    const states = watch(at("n1", "n2"));
    const { epoch } = await client.members();
    await client.saveBackup(`${cluster.directory}/backup`);

    await cluster.node("n3").kill();
    rmSync(cluster.node("n3").directory, { recursive: true });
    const { storeId } = (await cluster.start("n3", ["--wait-to-join", ...sameUrlFlags(cluster, "n3")])).info;
    const refill = await client.reconfigure(listOf("n1", "n2", "n3"), { changeId: "refill", expectedEpoch: epoch });
    expect(refill.result).toMatchObject({ id: "refill", state: "DONE", added: ["n3"], removed: ["n3"] });
    expect((await client.members()).members.map((member) => member.storeId)).toContain(storeId);

    await cluster.start("n4", ["--wait-to-join"]);
    const replace = [
      "member",
      "replace",
      "n1",
      "n4",
      "--peer-urls",
      cluster.node("n4").info.grpcUrl,
      "--change-id",
      "swap",
      "-w",
      "json",
    ];
    const { result } = JSON.parse((await cli("n1", ...replace)).stdout) as { result: object };
    expect(result).toMatchObject({ id: "swap", state: "DONE", added: ["n4"], removed: ["n1"] });
    await eventually(() => expect(states.at(-1)?.changes.slice(-2)).toEqual([refill.result, result]));

    await Promise.all(["n3", "n4"].map((name) => cluster.node(name).kill()));
    await cluster.start("n3", sameUrlFlags(cluster, "n3"), { settle: false });
    expect(JSON.parse((await cli("n3", ...replace)).stdout)).toMatchObject({ result });
    // n2 reports COMMITTED until one of its own polls has reached a quorum of the new members (R11).
    await eventually(async () =>
      expect((await cli("n2", "reconfig", "status")).stdout).toContain("last change swap (add n4; remove n1): DONE"),
    );
    expect(await at("n3").reconfigure(listOf("n2", "n3", "n4"))).toMatchObject({ silent: ["n4"] });
    await eventually(() => expect(states.at(-1)?.unreachable).toEqual([cluster.node("n4").info.storeId]));

    const join = ["--role", "standby", "--join", cluster.node("n2").info.grpcUrl];
    await cluster.start("s1", join, { env: { QUORATE_TOKEN: token }, settle: false });
    const relayed = watch(at("s1"));
    await eventually(() => expect(relayed.at(-1)?.changes.at(-1)).toEqual(result));
    const anonymous = clientOf(cluster, ["n2"]).watchMembers()[Symbol.asyncIterator]();
    await expect(anonymous.next()).rejects.toMatchObject({ reason: "UNAUTHENTICATED" });
  });
});
