import { createHash } from "node:crypto";
import { withTimeout } from "@quorate/primitives";
import { timers } from "../log/timing.ts";
import { encodeKeys, encodeSnapshot } from "../snapshot/encode.ts";
import { etcdError } from "../wire/errors.ts";
import { AlarmAction, type AlarmResponse, AlarmType } from "../wire/messages.ts";
import { type CallContext, type Calls, type GatewayOptions, type StreamingCalls, etcdVersion } from "./api.ts";
import type { Access } from "./auth/access.ts";
import { type Health, statusTimeoutMs } from "./health.ts";
import type { Leadership } from "./leadership.ts";
import type { Members } from "./members.ts";
import { type Replica, raftTerm, throwUnavailable } from "./replica.ts";

interface MaintenanceParts extends Pick<GatewayOptions, "onError"> {
  readonly replica: Replica;
  readonly access: Access;
  readonly members: Members;
  readonly health: Health;
  readonly leadership: Leadership;
}

/** The unary calls of etcd's Maintenance service. */
export function maintenanceCalls(
  parts: MaintenanceParts,
): Pick<Calls, "status" | "alarm" | "defragment" | "hash" | "hashKv"> {
  const { replica, access, members, health, leadership } = parts;
  return {
    async status() {
      const [errors] = await Promise.all([health.listErrors(), health.hasLeader ? members.list() : undefined]);
      // A gateway that has just started may not have a leader yet. The periodic check reports failures.
      if (!health.isStalled)
        await withTimeout(timers, statusTimeoutMs, leadership.ensureLeader()).catch(() => undefined);
      const { position } = replica.status;
      // Tools for defragmentation divide by the size, which is never 0 in etcd.
      const sizeBytes = Math.max(1, replica.store.sizeBytes);
      return {
        header: replica.header(),
        version: etcdVersion,
        dbSize: sizeBytes,
        dbSizeInUse: sizeBytes,
        raftIndex: position,
        raftAppliedIndex: position,
        raftTerm,
        leader: leadership.leaderId ?? 0n,
        isLearner: members.isLearner(replica.memberId),
        errors,
      };
    },
    async alarm(request, context) {
      const { action, alarm, memberId } = request;
      await health.refresh();
      const isSelected = (each: { readonly alarm: number }): boolean =>
        alarm === AlarmType.none || alarm === each.alarm;
      if (action === AlarmAction.get) return { header: replica.header(), alarms: health.alarms.filter(isSelected) };
      access.permissions(context).requireRoot();
      const isActivated = replica.store.alarms.some((each) => each.alarm === alarm && each.memberId === memberId);
      if (action === AlarmAction.activate || isActivated)
        return await access.write<AlarmResponse>({ alarm: request }, context);
      // This alarm only reports: writes succeed again as soon as there is space.
      const alarms = action === AlarmAction.deactivate ? health.spaceAlarms.filter(isSelected) : [];
      if (alarms.length > 0) await health.quota.disarm().catch(throwUnavailable);
      // The response lists the alarms that were cleared.
      return { header: replica.header(), alarms: health.spaceAlarms.length === 0 ? alarms : [] };
    },
    // A compaction frees memory at once, and sweeps free the disks, so nothing is left to do.
    async defragment(_, context) {
      await authorize(parts, context);
      return {};
    },
    // Hashes the keys, leases, users and roles.
    async hash(_, context) {
      await authorize(parts, context);
      return { header: replica.header(), hash: await digest(replica, encodeSnapshot(replica.store), context) };
    },
    // Hashes the keys at a revision. Without their history, the result does not depend on compactions.
    async hashKv({ revision }, context) {
      await authorize(parts, context);
      const { store } = replica;
      if (revision > store.revision) throw etcdError("futureRevision");
      if (revision > 0 && revision < store.compactRevision) throw etcdError("compacted");
      const keys = encodeKeys(store.keysAt(revision > 0 ? revision : store.revision));
      const response = { header: replica.header(), compactRevision: store.compactRevision };
      return { ...response, hash: await digest(replica, keys, context) };
    },
  };
}

/** etcd's Snapshot call. */
export function snapshotCall(parts: MaintenanceParts): StreamingCalls["snapshot"] {
  const { replica, onError } = parts;
  return async function* (_, context) {
    const { isCurrent } = await authorize(parts, context);
    const header = replica.header();
    if (!isCurrent)
      onError(
        "snapshot",
        new Error(`no quorum responds, so the snapshot omits any write after revision ${header.revision}`),
      );
    for (const part of replica.scans.run(encodeSnapshot(replica.store, replica.store.clusterId)))
      yield { header, ...part };
  };
}

/** Requires the root role in the state that the call reads, which is the local one if there is no quorum (E12). */
async function authorize(
  { health, access }: MaintenanceParts,
  context: CallContext | undefined,
): Promise<{ readonly isCurrent: boolean }> {
  const isCurrent = await health.syncIfAvailable();
  access.permissions(context).requireRoot();
  return { isCurrent };
}

async function digest(
  { scans }: Replica,
  parts: ReturnType<typeof encodeKeys>,
  context?: CallContext,
): Promise<number> {
  const hash = createHash("sha256");
  for (const { blob } of scans.run(parts)) {
    hash.update(blob);
    await new Promise((resolve) => setImmediate(resolve));
    context?.signal.throwIfAborted();
  }
  return hash.digest().readUInt32BE();
}
