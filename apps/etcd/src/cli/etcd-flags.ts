/** How a member treats a flag of etcd that it does not implement. All other flags are options of the command. */
export interface ForeignFlag {
  readonly treatment: "warn" | "refuse";
  readonly reason: string;
  readonly isBoolean: boolean;
  /** The values that ask for what a member does anyway. They are accepted silently. */
  readonly satisfied: readonly string[];
}

/** Each flag is written as NAME, with `?` if it is boolean, and with `=VALUE|VALUE` if it has satisfied values. */
const groups: readonly (readonly [ForeignFlag["treatment"], reason: string, flags: string])[] = [
  [
    "warn",
    "quorate does not use Raft",
    `wal-dir snapshot-count heartbeat-interval election-timeout initial-election-tick-advance? max-snapshots max-wals
     raft-read-timeout raft-write-timeout pre-vote? snapshot-catchup-entries snapshot-catch-up-entries
     warning-apply-duration`,
  ],
  [
    "warn",
    "quorate does not use bbolt",
    `backend-bbolt-freelist-type backend-batch-interval backend-batch-limit compaction-batch-limit
     compaction-sleep-interval memory-mlock?=false txn-mode-write-with-shared-buffer?
     bootstrap-defrag-threshold-megabytes stop-grpc-service-on-defrag?`,
  ],
  [
    "warn",
    "the store has its own integrity checks",
    "initial-corrupt-check? corrupt-check-time compact-hash-check-enabled? compact-hash-check-time",
  ],
  ["warn", "writes are always synced", "unsafe-no-fsync?=false"],
  ["warn", "every new cluster gets a random ID", "initial-cluster-token=etcd-cluster"],
  ["warn", "member changes are always checked", "strict-reconfig-check?=true"],
  [
    "warn",
    "the connection settings are fixed",
    `max-concurrent-streams grpc-keepalive-min-time grpc-keepalive-interval grpc-keepalive-timeout
     socket-reuse-port?=false socket-reuse-address?=true`,
  ],
  [
    "warn",
    "the log is written to stderr as JSON",
    "logger=zap log-format=json log-outputs=default|stderr enable-log-rotation?=false log-rotation-config-json",
  ],
  [
    "warn",
    "the v2 API is not supported",
    `enable-v2?=false enable-v2v3 v2-deprecation proxy-failure-wait proxy-refresh-interval proxy-dial-timeout
     proxy-write-timeout proxy-read-timeout discovery-fallback discovery-proxy`,
  ],
  [
    "warn",
    "quorate-etcd has no equivalent",
    `feature-gates enable-pprof?=false metrics=basic|extensive enable-distributed-tracing?=false
     distributed-tracing-address distributed-tracing-service-name distributed-tracing-instance-id
     distributed-tracing-sampling-rate enable-lease-checkpoint?=false enable-lease-checkpoint-persist?=false
     downgrade-check-time max-learners warning-unary-request-duration`,
  ],
  ["refuse", "list the members in --initial-cluster", "discovery discovery-srv discovery-srv-name"],
  ["refuse", "connect the clients to the members", "proxy=off"],
  ["refuse", "create a certificate with `quorate cert`, and pass --cert-file and --key-file", "auto-tls?=false"],
  ["warn", "--peer-auto-tls creates a new certificate at every start", "self-signed-cert-validity=1"],
  [
    "refuse",
    "use one --peer-cert-file that allows serverAuth and clientAuth",
    "peer-client-cert-file peer-client-key-file",
  ],
  ["refuse", "restrict the peers with --peer-cert-allowed-cn", "peer-cert-allowed-hostname"],
  ["refuse", "the JSON API rejects all requests from browsers", "cors=* host-whitelist=*"],
  ["refuse", "the JSON API is always served, with the same authentication as gRPC", "enable-grpc-gateway?=true"],
  ["refuse", "the default tokens already work at every member", "auth-token=simple"],
  ["refuse", "passwords are hashed with scrypt at a fixed cost", "bcrypt-cost=10"],
];

/** By name, without the prefix `experimental-`, which etcd 3.6 has dropped. */
export const foreignFlags: ReadonlyMap<string, ForeignFlag> = new Map(
  groups.flatMap(([treatment, reason, flags]) =>
    flags.split(/\s+/).map((flag) => {
      const [name = "", values] = flag.split("=");
      const rule = { treatment, reason, isBoolean: name.endsWith("?"), satisfied: values?.split("|") ?? [] };
      return [name.replace("?", ""), rule] as const;
    }),
  ),
);

/** Whether ignoring a setting of this name could weaken security. It also matches names that etcd does not have. */
export function isSecuritySetting(name: string): boolean {
  // Ignoring the first leaves a check enabled. The second applies only to certificates that nobody verifies.
  if (name === "peer-skip-client-san-verification" || name === "self-signed-cert-validity") return false;
  return /cert|tls|auth|cipher|crl|crypt|security|allowed|cors|whitelist|grpc-gateway|-san-|(key|ca)-file/.test(name);
}
