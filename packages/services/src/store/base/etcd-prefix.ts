/** quorate-etcd stores each namespace under `etcd/NAMESPACE/`, where a single missing or foreign key can damage it. */
export const etcdPrefix = "etcd/";

/** Says why only a caller that asks for the keys of quorate-etcd may use a key or prefix. Undefined if any may. */
export function findEtcdKeyProblem(key: string): string | undefined {
  if (!key.startsWith(etcdPrefix)) return undefined;
  return `${JSON.stringify(key.slice(0, 200))} is under ${etcdPrefix}, where quorate-etcd keeps its data`;
}
