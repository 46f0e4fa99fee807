import { type Call, type Reply, errorOf } from "./endpoint.ts";

// Every difference that the test tolerates. docs/reference/etcd-compatibility.md lists the deliberate ones, and
// docs/internals/etcd-gateway.md the defects of etcd. Those that random requests cannot reach, such as certificate
// names and the expiry of tokens, are only listed there.

/** Differences that a scenario steps around. It passes the name to `Comparison.except`, which counts it. */
export type Exception =
  /** The gateway denies a call that etcd 3.5.16 does not check. See {@link isUncheckedInOldEtcd}. */
  | "stricter than 3.5.16"
  /** The gateway answers everyone as etcd answers root, even with an invalid token. See {@link isOpen}. */
  | "open as in 3.5.16"
  /** In etcd, a watch outlasts its user's permission. */
  | "watch loses its permission"
  /** For a watch without an upper bound, etcd checks only the first key. */
  | "unbounded watch"
  /** Whether etcd permits a range that ends before its start depends on the order of the user's permissions. */
  | "inverted range"
  /** If a repeated campaign changes the value, etcd's header has the revision before that write. */
  | "header of a repeated campaign"
  /** etcd remembers the hashes of its last compactions. */
  | "hash of a compaction"
  /** The gateway rewrites the key if the earlier attempt waited. */
  | "repeated claim"
  /** etcd notices only when it is the waiter's turn, and lets a campaign succeed even then. */
  | "waiter loses its key"
  /** With authentication, etcd leaves the key of a cancelled waiter in the queue. */
  | "cancelled waiter"
  /** etcd ends the stream without an error. */
  | "denied observer"
  /** The gateway refuses bcrypt hashes. */
  | "hashedPassword"
  /** etcd revokes only one of a user's tokens. */
  | "second token"
  /** etcd duplicates a permission if another one with the same key precedes it. */
  | "duplicate permission"
  /** During an alarm, etcd does not authorize writes, and enforces only the type of alarm that changed last. */
  | "checks during an alarm"
  /** NOSPACE does not stop a put in a nested transaction in etcd. */
  | "nested put without space"
  /** etcd 3.5.16 can lose a key, and then crash, if it compacts at a revision that changed the key twice. */
  | "compaction at a repeated change";

export function isDenial(reply: Reply): boolean {
  return /permission denied|user name is empty|invalid auth token/.test(errorOf(reply) ?? "");
}

export function isUncheckedInOldEtcd({ method, request }: Call): boolean {
  if (method === "Txn")
    return /"request_txn"|"request_put":{[^}]*("lease":"|"prev_kv":true)/.test(JSON.stringify(request));
  return method.startsWith("Lease") || method === "Compact" || (method === "Alarm" && "action" in request);
}

export function isOpen({ method, request }: Call): boolean {
  return method === "MemberList" || method === "Status" || (method === "Alarm" && !("action" in request));
}

/** These fields describe the server or its storage. */
const serverFields = /^(cluster_id|member_id|raft_term|raft[A-Z]\w+|dbSize\w*|token|hash|members)$/;

/** Masks what may differ: the server's own values, remaining TTLs, and the order of leases, their keys and alarms. */
export function normalize(reply: unknown): unknown {
  return JSON.parse(JSON.stringify(reply), function (this: object, name, value) {
    if (serverFields.test(name) || ("raftTerm" in this && (name === "version" || name === "leader"))) return "present";
    if (name === "TTL" && "grantedTTL" in this) return Number(value) > 0 && Number(value) <= Number(this.grantedTTL);
    if (name === "keys" || name === "leases" || name === "alarms" || name === "errors")
      return (value as unknown[]).map((item) => JSON.stringify(item)).toSorted();
    // The fields of a JSON error differ between builds of etcd, and the gateway sends those of all.
    if (name === "error" && typeof value === "object")
      return { code: value.code ?? value.grpc_code, message: value.message };
    return name === "error" && "message" in this && value === this.message ? undefined : value;
  });
}

const denialStatuses: Readonly<Record<string, readonly [grpc: number, http: number]>> = {
  "auth: user name is empty": [3, 400],
  "auth: permission denied": [7, 403],
  "auth: invalid auth token": [16, 401],
};

/** Corrects a reply of etcd: some calls report a denial as an unknown error, so clients do not renew their token. */
export function correct({ api, method }: Call, reply: Reply): Reply {
  const [code, status] = denialStatuses[reply.message ?? ""] ?? [];
  if (code === undefined || !["Defragment", "Hash", "HashKV"].includes(method)) return reply;
  return { code, message: reply.message!.replace("auth", "etcdserver"), ...(api === "json" && { status }) };
}
