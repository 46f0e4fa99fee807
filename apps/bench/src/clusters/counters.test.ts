import { expect, it } from "vitest";
import { countH2loadErrors } from "../workloads/contenders.ts";
import { parseRequestCounts, parseReplicationWork } from "./counters.ts";

it("parses quorate's request counters by outcome", () => {
  const page = `# HELP quorate_proposer_requests_total Operations by outcome
quorate_proposer_requests_total{op="change",outcome="applied"} 100
quorate_proposer_requests_total{op="read",outcome="applied"} 20
quorate_proposer_requests_total{op="change",outcome="unknown"} 3
quorate_proposer_requests_total{op="change",outcome="not-applied"} 2
quorate_proposer_pending 7
`;
  expect(parseRequestCounts(page, "quorate")).toEqual({ succeeded: 120, failed: 5 });
});

it("parses etcd's request counters by status code, for the KV service only", () => {
  const page = `grpc_server_handled_total{grpc_code="OK",grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"} 69723
grpc_server_handled_total{grpc_code="Unknown",grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"} 22
grpc_server_handled_total{grpc_code="OK",grpc_method="Status",grpc_service="etcdserverpb.Maintenance",grpc_type="unary"} 9
`;
  expect(parseRequestCounts(page, "etcd")).toEqual({ succeeded: 69_723, failed: 22 });
});

it("parseReplicationWork sums the replication rounds and disk syncs of several nodes", () => {
  const ours = "quorate_disk_batch_operations_sum 30\nquorate_disk_batch_operations_count 4\n";
  expect(parseReplicationWork(ours + ours, "quorate")).toEqual({ rounds: 60, syncs: 8 });
  const theirs = `etcd_server_proposals_committed_total 1.5e+03
etcd_disk_wal_fsync_duration_seconds_count 7
etcd_disk_wal_fsync_duration_seconds_sum 0.5
etcd_disk_backend_commit_duration_seconds_count 2
`;
  expect(parseReplicationWork(theirs, "etcd")).toEqual({ rounds: 1_500, syncs: 9 });
});

it("detects failed requests that h2load counted as successes", () => {
  const before = { succeeded: 1_000, failed: 5 };
  expect(countH2loadErrors({ failed: 0, requests: 500 }, before, { succeeded: 1_600, failed: 15 }, 10)).toEqual({});
  expect(countH2loadErrors({ failed: 1, requests: 500 }, before, { succeeded: 1_400, failed: 75 }, 10)).toEqual({
    "HTTP failure": 1,
    "failed at the node": 60,
    "not served by a node": 100,
  });
});
