/** The prefix of the native keys that hold a namespace's log. */
export function logPrefix(namespace: string): string {
  return `etcd/${namespace}/log/`;
}

/** The prefix of the native keys that list a namespace's gateways. */
export function membersPrefix(namespace: string): string {
  return `etcd/${namespace}/members/`;
}
