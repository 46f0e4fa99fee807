import { describe, expect, it } from "vitest";
import { type StoreNode, startStoreCluster } from "../../testing/store-nodes.test-support.ts";
import { listKeys } from "../kv/list.ts";
import { deadlineOf, write } from "../leases/keys.test-support.ts";
import { type Credentials, hashOf, noCredentials } from "./caller.ts";
import { operator } from "./change.ts";
import { backupPermission, keyPermission, rangePermission, requirePermission, withCaller } from "./context.ts";
import { checkEtcdKeys } from "./etcd-keys.ts";
import { ProxiedClient } from "../../cluster/standby/identity.ts";
import { updateUsers } from "./update-users.ts";

const keys = ["a", "etc/hosts", "etcd", "etcd/a/log/1", "etcd/ab/log/1", "etcd0", "z"];
const wholePrefix = { kind: "each", wanted: [{ right: "write", on: "kv/etcd/a/", isWhole: true }] } as const;

async function start(level?: number): Promise<StoreNode> {
  const node = (await startStoreCluster(["n1"], level === undefined ? {} : { level })).node("n1");
  for (const key of keys) await write(node, key);
  return node;
}

function as(node: StoreNode, allowsEtcdKeys: boolean | undefined, more: Partial<Credentials> = {}): StoreNode {
  return withCaller(node, node.access.callerWith({ ...noCredentials, uncertified: "open", allowsEtcdKeys, ...more }));
}

async function list(node: StoreNode, prefix: string, reverse = false): Promise<readonly string[]> {
  const query = { prefix, after: "", limit: 0, reverse, snapshot: false, mark: "", keysOnly: true };
  return (await listKeys(node, query, deadlineOf(node))).entries.map(({ key }) => key);
}

describe("R78: the keys of quorate-etcd", () => {
  it("are left out of a list, unless its caller asks for them", async () => {
    const node = await start();
    expect(await list(as(node, false), "")).toEqual(["a", "etc/hosts", "etcd", "etcd0", "z"]);
    expect(await list(as(node, undefined), "etcd", true)).toEqual(["etcd0", "etcd"]);
    expect(await list(as(node, true), "")).toEqual(keys);
  });

  it.each([false, undefined])("are refused to a caller that says %s", async (stated) => {
    const node = as(await start(), stated);
    for (const required of [keyPermission("read", "etcd/a"), rangePermission(undefined, "etcd/"), wholePrefix])
      expect(() => checkEtcdKeys(node, required)).toThrow("--allow-etcd-keys");
    expect(() => checkEtcdKeys(node, keyPermission("write", "etcd"))).not.toThrow();
  });

  it("stay open to a gateway of the previous release below level 9, but not to a deletion of a prefix", async () => {
    const node = await start(8);
    expect(() => checkEtcdKeys(as(node, undefined), keyPermission("write", "etcd/a/log/1"))).not.toThrow();
    expect(await list(as(node, undefined), "etcd/a/")).toEqual(["etcd/a/log/1"]);
    expect(await list(as(node, undefined), "etc")).toEqual(["etc/hosts", "etcd", "etcd0"]);
    expect(() => checkEtcdKeys(as(node, undefined), wholePrefix)).toThrow("--allow-etcd-keys");
    expect(() => checkEtcdKeys(as(node, false), keyPermission("write", "etcd/a/log/1"))).toThrow("--allow-etcd-keys");
  });
});

describe("R79: a sealed namespace", () => {
  async function startSealed(): Promise<StoreNode> {
    const node = await start();
    await updateUsers(
      node,
      { kind: "seal", namespace: "a", isSealed: true, token: hashOf("own") },
      operator,
      deadlineOf(node),
    );
    return node;
  }
  const read = keyPermission("read", "etcd/a/log/1");

  it.each([undefined, "Bearer other"])(
    "is closed to a caller that asks for it with the token %s",
    async (authorization) => {
      const node = as(await startSealed(), true, { authorization });
      expect(await list(node, "etcd/")).toEqual(["etcd/ab/log/1"]);
      expect(() => checkEtcdKeys(node, read)).toThrow("requires a member's token");
      expect(() => requirePermission(node, "backup", backupPermission.page)).toThrow("requires a member's token");
    },
  );

  it.each([{ authorization: "Bearer own" }, { uncertified: undefined }])("is open to %o", async (credentials) => {
    const node = as(await startSealed(), true, credentials);
    expect(await list(node, "etcd/")).toEqual(["etcd/a/log/1", "etcd/ab/log/1"]);
    expect(() => checkEtcdKeys(node, backupPermission.start)).not.toThrow();
  });

  it("is closed to an administrator that anyone could have created", async () => {
    const node = await startSealed();
    const changes = [
      { kind: "addUser", user: "eve", id: "1" },
      { kind: "giveRole", user: "eve", role: "admin" },
      { kind: "addToken", user: "eve", token: { id: "1", hash: hashOf("new"), createdMs: 0 } },
      { kind: "disable" },
    ] as const;
    for (const change of changes)
      await updateUsers(node, change, { user: undefined, token: undefined }, deadlineOf(node));
    expect(() => checkEtcdKeys(as(node, true, { authorization: "Bearer new" }), read)).toThrow("a member's token");
    await updateUsers(node, { kind: "disable" }, operator, deadlineOf(node));
    expect(() => checkEtcdKeys(as(node, true), read)).not.toThrow();
  });

  it("is closed to a certificate for which no node vouches", async () => {
    const node = await startSealed();
    const presented = Buffer.from(JSON.stringify({ from: "", allowsEtcdKeys: true })).toString("base64url");
    const caller = new ProxiedClient(node.access, as(node, true).caller, presented);
    expect(() => checkEtcdKeys(withCaller(node, caller), read)).toThrow("a member's token");
  });
});
