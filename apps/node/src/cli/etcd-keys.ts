import type { Client } from "@quorate/client";
import { Option } from "commander";
import { InvalidInput } from "./failure.ts";

/** quorate-etcd stores the logs of its namespaces under this prefix, and a single missing or foreign key can damage one. */
const etcdPrefix = "etcd/";

export interface EtcdKeysFlag {
  readonly allowEtcdKeys?: true;
}

/** The flag of every command that changes keys. */
export function etcdKeysOption(): Option {
  return new Option(
    "--allow-etcd-keys",
    `allow changes to keys under ${etcdPrefix}, where quorate-etcd keeps its data`,
  );
}

/** Says why a key must not be changed. Undefined if it may be. */
export function findEtcdKeyProblem(key: string, { allowEtcdKeys }: EtcdKeysFlag): string | undefined {
  if (allowEtcdKeys === true || !key.startsWith(etcdPrefix)) return undefined;
  return `key ${JSON.stringify(key)} is under ${etcdPrefix}, where a change can damage the data of quorate-etcd`;
}

/** Throws {@link InvalidInput} unless the key may be changed. */
export function checkEtcdKey(key: string, flags: EtcdKeysFlag): void {
  const problem = findEtcdKeyProblem(key, flags);
  if (problem === undefined) return;
  throw new InvalidInput(problem, "use etcdctl to change etcd's keys, or pass --allow-etcd-keys if you mean this one");
}

/** Rejects unless all existing keys with the prefix may be changed. */
export async function checkEtcdPrefix(client: Client, prefix: string, flags: EtcdKeysFlag): Promise<void> {
  const shared = etcdPrefix.startsWith(prefix) ? etcdPrefix : prefix;
  if (findEtcdKeyProblem(shared, flags) === undefined) return;
  for await (const key of client.listKeys({ prefix: shared, limit: 1, snapshot: false })) checkEtcdKey(key, flags);
}
