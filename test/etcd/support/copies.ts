import { expect, onTestFinished } from "vitest";
import { Connection } from "../../../apps/etcd/src/migration/connection.ts";
import { allKeys } from "../../../apps/etcd/src/migration/source.ts";
import { methods } from "../../../apps/etcd/src/wire/methods.ts";
import type { Etcdctl } from "./etcd.ts";
import { spawnQuorateEtcd } from "./gateways.ts";

/** Runs a subcommand, and resolves with its output. Rejects with the exit code and the output if it fails. */
export async function runQuorateEtcd(...args: string[]): Promise<string> {
  const command = spawnQuorateEtcd(args);
  const { code } = await command.waitForExit();
  if (code !== 0) throw new Error(`exit code ${code}: ${command.output()}`);
  return command.output();
}

/** Connects until the test ends. It also works before {@link enableAuth}. */
export function connectAsRoot(url: string): Connection {
  const connection = new Connection(url, {}, { name: "root", password: "secret" });
  onTestFinished(() => connection.close());
  return connection;
}

/** All keys, as text. */
export async function readKeys(connection: Connection, revision = 0) {
  const { kvs } = await connection.call(methods.range, { ...allKeys, revision });
  return kvs.map((kv) => ({ ...kv, key: String(kv.key), value: String(kv.value) }));
}

/** Adds the users `root:secret`, `app:word`, who may use the prefix `app/`, and `other:unknown`. */
export async function enableAuth(client: Etcdctl): Promise<void> {
  for (const user of ["root:secret", "app:word", "other:unknown"]) await client.run("user", "add", user);
  await client.run("role", "add", "app");
  await client.run("role", "grant-permission", "app", "readwrite", "app/", "--prefix");
  await client.run("user", "grant-role", "app", "app");
  await client.run("auth", "enable");
}

/** Asserts that the accounts of {@link enableAuth} are in force. */
export async function expectProtected(client: Etcdctl): Promise<void> {
  await expect(client.run("get", "app/a")).rejects.toThrow(/user name is empty|permission denied/);
  await expect(client.run("put", "outside", "1", "--user=app:word")).rejects.toThrow("permission denied");
  expect(await client.run("put", "app/a", "1", "--user=app:word")).toBe("OK");
  expect(await client.run("user", "list", "--user=root:secret")).toBe("app\nother\nroot");
}
