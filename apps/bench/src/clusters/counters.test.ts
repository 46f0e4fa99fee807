import { expect, it } from "vitest";
import { parseReplicationWork } from "./counters.ts";

it("parseReplicationWork sums the replication rounds and disk syncs of several nodes", () => {
  const ours = "quorate_disk_batch_operations_sum 30\nquorate_disk_batch_operations_count 4\n";
  expect(parseReplicationWork(ours + ours, "quorate")).toMatchObject({ rounds: 60, syncs: 8 });
  const theirs = `etcd_server_proposals_committed_total 1.5e+03
etcd_disk_wal_fsync_duration_seconds_count 7
etcd_disk_wal_fsync_duration_seconds_sum 0.5
etcd_disk_backend_commit_duration_seconds_count 2
`;
  expect(parseReplicationWork(theirs, "etcd")).toEqual({ rounds: 1_500, syncs: 9 });
});
