import { hash } from "node:crypto";

/** Derives an id that also fits the signed integers of some clients. */
export function idOf(text: string): bigint {
  return hash("sha256", text, "buffer").readBigUInt64BE() >> 1n;
}

/** The prefix of the native keys that hold a namespace's log. */
export function logPrefix(namespace: string): string {
  return `etcd/${namespace}/log/`;
}

/**
 * The prefix of the native keys that list a namespace's gateways. Backups include these keys, and the cluster's id keeps
 * a restored cluster from directing its clients to the original.
 */
export function membersPrefix(namespace: string, clusterId: string): string {
  return `etcd/${namespace}/members/${clusterId}/`;
}

/** The native key that exists while a namespace has the NOSPACE alarm. */
export function alarmKey(namespace: string): string {
  return `etcd/${namespace}/alarm`;
}

/** The native key that must exist for a namespace's leases to expire. */
export function expiryPermitKey(namespace: string): string {
  return `etcd/${namespace}/expiry-permit`;
}

/**
 * The native key whose presence in a backup allows a restore to use short revisions (E6). Unless it is empty, it
 * names the cluster that has adopted the namespace (E10).
 */
export function shortRevisionsKey(namespace: string): string {
  return `etcd/${namespace}/short-revisions`;
}

/** The native key that lists the members that `etcdctl member add` has added. */
export function rosterKey(namespace: string, clusterId: string): string {
  return `etcd/${namespace}/roster/${clusterId}`;
}
