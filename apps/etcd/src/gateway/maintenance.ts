import { disarmCommand } from "../store/commands.ts";
import { EtcdError, etcdError } from "../wire/errors.ts";
import { AlarmAction, AlarmType } from "../wire/messages.ts";
import { type Calls, etcdVersion } from "./api.ts";
import type { Members } from "./members.ts";
import { type Replica, raftTerm } from "./replica.ts";

const [failedPrecondition, unimplemented] = [9, 12];

/** The supported calls of etcd's Cluster, Maintenance and Auth services. */
export function maintenanceCalls(
  replica: Replica,
  members: Members,
  hasLeader: () => boolean,
): Pick<Calls, "status" | "memberList" | "memberRemove" | "alarm" | "authenticate" | "authStatus"> {
  return {
    async status() {
      const listed = await members.list();
      const { position, writerUrl } = replica.status;
      const { sizeBytes } = replica.store;
      // If the last writer is gone, this gateway would take over at its next write.
      const leader = listed.find(({ peerUrls }) => peerUrls[0] === writerUrl)?.id ?? replica.memberId;
      const alarms = replica.isFull ? [`memberID:${replica.memberId} alarm:NOSPACE `] : [];
      return {
        header: replica.header(),
        version: etcdVersion,
        dbSize: sizeBytes,
        dbSizeInUse: sizeBytes,
        raftIndex: position,
        raftAppliedIndex: position,
        raftTerm,
        ...(hasLeader() ? { leader, errors: alarms } : { leader: 0n, errors: ["etcdserver: no leader", ...alarms] }),
      };
    },
    memberList: async () => ({ header: replica.header(0), members: await members.list() }),
    async memberRemove({ id }) {
      if (id === replica.memberId)
        throw new EtcdError(failedPrecondition, "stop this gateway, and remove it through another");
      await members.remove(id);
      return { header: replica.header(0), members: await members.list() };
    },
    // The alarm only reports: writes succeed again as soon as there is space.
    async alarm({ action, alarm }) {
      if (action === AlarmAction.activate) throw new EtcdError(unimplemented, "activating an alarm is not supported");
      await replica.sync();
      const isActive = replica.isFull && alarm !== AlarmType.corrupt;
      if (isActive && action === AlarmAction.deactivate) await replica.write(disarmCommand);
      return {
        header: replica.header(),
        alarms: isActive ? [{ memberId: replica.memberId, alarm: AlarmType.nospace }] : [],
      };
    },
    // Clients that have a user name continue without a token after this error.
    authenticate: () => Promise.reject(etcdError("authNotEnabled")),
    authStatus: async () => ({ header: replica.header() }),
  };
}
