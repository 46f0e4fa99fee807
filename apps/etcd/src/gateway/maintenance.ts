import { QuorateError } from "@quorate/client";
import { EtcdError, etcdError } from "../wire/errors.ts";
import { AlarmAction, AlarmType } from "../wire/messages.ts";
import { type Calls, etcdVersion } from "./api.ts";
import type { Health } from "./health.ts";
import type { Members } from "./members.ts";
import { type Replica, raftTerm } from "./replica.ts";

const [failedPrecondition, unimplemented, unavailable] = [9, 12, 14];

/** The supported calls of etcd's Cluster, Maintenance and Auth services. */
export function maintenanceCalls(
  replica: Replica,
  members: Members,
  health: Health,
): Pick<Calls, "status" | "memberList" | "memberRemove" | "alarm" | "authenticate" | "authStatus"> {
  return {
    async status() {
      const [listed, errors] = await Promise.all([members.list(), health.listErrors()]);
      const { position, writerUrl } = replica.status;
      const { sizeBytes } = replica.store;
      // If the last writer is gone, this gateway would take over at its next write.
      const leader = listed.find(({ peerUrls }) => peerUrls[0] === writerUrl)?.id ?? replica.memberId;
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
    memberList: async () => ({ header: replica.header(0), members: await members.list() }),
    async memberRemove({ id }) {
      if (id === replica.memberId)
        throw new EtcdError(failedPrecondition, "stop this gateway, and remove it through another");
      await members.remove(id).catch(throwUnavailable);
      return { header: replica.header(0), members: await members.list() };
    },
    // The alarm only reports: writes succeed again as soon as there is space.
    async alarm({ action, alarm }) {
      if (action === AlarmAction.activate) throw new EtcdError(unimplemented, "activating an alarm is not supported");
      await health.refresh();
      const alarms = health.alarms.filter((each) => alarm === AlarmType.none || alarm === each.alarm);
      if (action !== AlarmAction.deactivate) return { header: replica.header(), alarms };
      if (alarms.length > 0) await health.quota.disarm().catch(throwUnavailable);
      // The response lists the alarms that were cleared.
      return { header: replica.header(), alarms: health.alarms.length === 0 ? alarms : [] };
    },
    // Clients that have a user name continue without a token after this error.
    authenticate: () => Promise.reject(etcdError("authNotEnabled")),
    authStatus: async () => ({ header: replica.header() }),
  };
}

function throwUnavailable(error: unknown): never {
  throw error instanceof QuorateError ? new EtcdError(unavailable, `quorate: ${error.message}`) : error;
}
