import { AlarmAction, type AlarmResponse, AlarmType } from "../wire/messages.ts";
import { type Calls, etcdVersion } from "./api.ts";
import type { Access } from "./auth/access.ts";
import { hashKeys, hashStore } from "./hash.ts";
import type { Health } from "./health.ts";
import type { Members } from "./members.ts";
import { type Replica, raftTerm, throwUnavailable } from "./replica.ts";

/** The unary calls of etcd's Maintenance service. */
export function maintenanceCalls(
  replica: Replica,
  access: Access,
  members: Members,
  health: Health,
): Pick<Calls, "status" | "alarm" | "defragment" | "hash" | "hashKv"> {
  return {
    async status() {
      const [errors] = await Promise.all([health.listErrors(), members.list()]);
      const { position, writerUrl } = replica.status;
      // Tools for defragmentation divide by the size, which is never 0 in etcd.
      const sizeBytes = Math.max(1, replica.store.sizeBytes);
      // If the last writer is gone, this gateway would take over at its next write.
      const leader = members.idAt(writerUrl) ?? replica.memberId;
      return {
        header: replica.header(),
        version: etcdVersion,
        dbSize: sizeBytes,
        dbSizeInUse: sizeBytes,
        raftIndex: position,
        raftAppliedIndex: position,
        raftTerm,
        leader: health.hasLeader ? leader : 0n,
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
        return await access.administer<AlarmResponse>({ alarm: request }, context);
      // This alarm only reports: writes succeed again as soon as there is space.
      const alarms = action === AlarmAction.deactivate ? health.spaceAlarms.filter(isSelected) : [];
      if (alarms.length > 0) await health.quota.disarm().catch(throwUnavailable);
      // The response lists the alarms that were cleared.
      return { header: replica.header(), alarms: health.spaceAlarms.length === 0 ? alarms : [] };
    },
    // A compaction frees memory at once, and sweeps free the disks, so nothing is left to do.
    async defragment(_, context) {
      await access.requireRoot(context);
      return {};
    },
    async hash(_, context) {
      await access.requireRoot(context);
      return { header: replica.header(), hash: await hashStore(replica, context?.signal) };
    },
    async hashKv({ revision }, context) {
      await access.requireRoot(context);
      const { store } = replica;
      const response = { header: replica.header(), compactRevision: store.compactRevision };
      return { ...response, hash: await hashKeys(replica, revision > 0 ? revision : store.revision, context?.signal) };
    },
  };
}
