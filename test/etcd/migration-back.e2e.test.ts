import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { planMember, spawnMember, startGateway } from "@quorate/harness";
import { eventually } from "@quorate/harness/wait";
import { expect, it, type TestContext, vi } from "vitest";
import type { Connection } from "../../apps/etcd/src/migration/connection.ts";
import { CopyBack } from "../../apps/etcd/src/migration/copy-back/copy-back.ts";
import { Target } from "../../apps/etcd/src/migration/copy-back/target.ts";
import { Source } from "../../apps/etcd/src/migration/source.ts";
import { methods } from "../../apps/etcd/src/wire/methods.ts";
import { withCluster, withEmptyCluster } from "../cluster/support/cluster-fixture.ts";
import { connectAsRoot, enableAuth, expectProtected, readKeys, runQuorateEtcd } from "./support/copies.ts";
import { etcdctl, startEtcd } from "./support/etcd.ts";

const oneNode = { names: ["n1"], flags: [] };
const fastEtcd = ["--heartbeat-interval=20", "--election-timeout=100", "--bcrypt-cost=4"];

it("keys, leases and accounts move from etcd and back, over TLS with passwords", async (context) => {
  await withEmptyCluster({ flags: [], tls: true }, async (cluster) => {
    const file = (name: string): string => join(cluster.directory, "certs", name);
    const serverTls = [
      `--cert-file=${file("node.pem")}`,
      `--key-file=${file("node.key")}`,
      `--trusted-ca-file=${file("ca.pem")}`,
    ];
    const tls = [`--cacert=${file("ca.pem")}`, `--cert=${file("client.pem")}`, `--key=${file("client.key")}`];
    const side = (name: string, url: string) => [
      `--${name}=${url}`,
      ...tls.map((flag) => flag.replace("--", `--${name}-`)),
    ];
    const first = await startEtcd(context, [...fastEtcd, ...serverTls]);
    const last = await startEtcd(context, [...fastEtcd, ...serverTls]);
    const plan = await planMember(cluster.directory, "m1", "https");
    const peerTls = serverTls.map((flag) => flag.replace("--", "--peer-"));
    const { url, peerUrl } = await cluster.adopt(spawnMember(plan, [...serverTls, ...peerTls])).ready();
    const asPeer = [`--cacert=${file("ca.pem")}`, `--cert=${file("node.pem")}`, `--key=${file("node.key")}`];
    const original = etcdctl(context, [first.url], ...tls);
    const [, lease = ""] = (await original.run("lease", "grant", "600")).split(" ");
    await original.run("put", "key", "value", `--lease=${lease}`);
    await enableAuth(original);
    writeFileSync(file("passwords"), "\ufeffapp:word\r\nroot:mistake\n");
    const credentials = ["--from-user=root:secret", `--passwords-file=${file("passwords")}`];

    const migrate = ["migrate", "--finish", `--endpoints=${peerUrl}`, ...asPeer, ...side("from", first.url)];
    const copyBack = ["copy-back", "--allow-revision-reset", ...side("from", url), ...side("to", last.url)];
    for (const [args, target] of [
      [migrate, url],
      [copyBack, last.url],
    ] as const) {
      await expect(runQuorateEtcd(...args, "--from-user=app:word")).rejects.toThrow("the root role");
      expect(await runQuorateEtcd(...args, ...credentials)).toContain("cannot copy the passwords of other;");
      const client = etcdctl(context, [target], ...tls);
      await expectProtected(client);
      expect(await client.run("lease", "timetolive", lease, "--keys", "--user=root:secret")).toMatch(/600s.*\[key\]/);
      await expect(client.run("user", "get", "other", "--user=other:unknown")).rejects.toThrow("authentication failed");
    }
    await expect(etcdctl(context, [url], ...tls).run("del", "key", "--user=root:secret")).rejects.toThrow("corrupt");
    await expect(runQuorateEtcd(...copyBack, ...credentials)).rejects.toThrow("etcd must be empty");
  });
});

const put = (connection: Connection, key: string, value = "", lease = 0n) =>
  connection.call(methods.put, { key: Buffer.from(key), value: Buffer.from(value), lease });

async function inCreationOrder(connection: Connection) {
  const sorted = (await readKeys(connection)).toSorted((a, b) => a.createRevision - b.createRevision);
  return sorted.map(({ key, value, lease }) => ({ key, value, lease }));
}

async function copy(gateway: Connection, etcd: Connection, passwords = new Map([["root", "secret"]])): Promise<void> {
  const copyBack = new CopyBack({
    gateway,
    etcd,
    passwords,
    allowsRevisionReset: true,
    report: () => undefined,
    warn: () => undefined,
  });
  await copyBack.check();
  await copyBack.copy();
}

const connectToNewEtcd = async (context: TestContext, ...flags: string[]) =>
  connectAsRoot((await startEtcd(context, [...fastEtcd, ...flags])).url);

/** Runs `act` during the next copy, once the keys are written. */
function beforeVerification(act: () => Promise<unknown>): void {
  const spy = vi.spyOn(Target.prototype, "verify").mockImplementation(async function (this: Target, contents) {
    spy.mockRestore();
    await act();
    await this.verify(contents);
  });
}

it("a copy that cannot succeed is refused while the source is still writable", async (context) => {
  await withCluster(oneNode, async (cluster) => {
    const { url } = await startGateway(cluster, { flags: ["--max-request-bytes=10000000"] });
    const [gateway, etcd] = [connectAsRoot(url), await connectToNewEtcd(context)];
    await expect(copy(gateway, gateway)).rejects.toThrow("must be different clusters");
    await expect(copy(etcd, gateway)).rejects.toThrow("must be a client URL of quorate-etcd");
    for (const size of [1_700_000, 9_000_000]) {
      await put(gateway, "size", "x".repeat(size));
      await expect(copy(gateway, etcd)).rejects.toThrow(`--max-request-bytes=${size + 4_100}`);
    }
    await etcd.call(methods.leaseGrant, { id: 10n, ttl: 600 });
    await expect(copy(gateway, etcd)).rejects.toThrow("must be empty, but has lease a");
    await enableAuth(etcdctl(context, [url]));
    await expect(copy(gateway, etcd, new Map())).rejects.toThrow("add root:PASSWORD");
    expect(await new Source(gateway).isFrozen()).toBe(false);
    expect(await new Source(etcd).header()).toMatchObject({ revision: 1 });

    const larger = await connectToNewEtcd(context, "--max-request-bytes=9004100");
    await copy(gateway, larger);
    expect(await inCreationOrder(larger)).toEqual(await inCreationOrder(gateway));
  });
});

it("a failed copy can be repeated, keeps the order of creation, and outlasts its leases' TTL", async (context) => {
  await withCluster(oneNode, async (cluster) => {
    const { url } = await startGateway(cluster);
    const [gateway, etcd, client] = [connectAsRoot(url), await connectToNewEtcd(context), etcdctl(context, [url])];
    await enableAuth(client);
    for (const key of ["z", "a", "m", "z"]) await put(gateway, key, key);
    const failures: [string, () => Promise<unknown>][] = [
      ["only 2 of 3 keys", () => etcd.call(methods.deleteRange, { key: Buffer.from("z") })],
      [
        "another order",
        () => etcd.call(methods.deleteRange, { key: Buffer.from("z") }).then(() => put(etcd, "z", "z")),
      ],
      ["users or roles changed", () => gateway.call(methods.roleAdd, { name: "late" })],
      ["disarmed", () => client.run("alarm", "disarm", "--user=root:secret")],
      ['"a" in etcd differs', () => put(etcd, "a", "from a client")],
    ];
    for (const [message, act] of failures) {
      beforeVerification(act);
      await expect(copy(gateway, etcd)).rejects.toThrow(message);
    }
    await expect(copy(gateway, etcd)).rejects.toThrow('must be empty, but has the key "a"');
    await put(etcd, "a", "a");

    await client.run("alarm", "disarm", "--user=root:secret");
    await gateway.call(methods.leaseGrant, { id: 7n, ttl: 8 });
    await put(gateway, "lock", "", 7n);
    beforeVerification(() => Promise.reject(new Error("interrupted")));
    await expect(copy(gateway, etcd)).rejects.toThrow(/interrupted.*Run the command again/s);
    beforeVerification(async () => {
      await etcd.call(methods.leaseGrant, { id: 8n, ttl: 9 });
      await eventually("a longer lease to expire", async () =>
        (await new Source(etcd).leases()).every(({ id }) => id !== 8n),
      );
    });
    await copy(gateway, etcd);
    expect(await inCreationOrder(etcd)).toEqual(await inCreationOrder(gateway));
    expect(await new Source(etcd).leases()).toEqual([{ id: 7n, ttl: 8 }]);
  });
});
