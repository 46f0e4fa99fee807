import { EtcdError } from "../wire/errors.ts";
import { AlarmAction } from "../wire/messages.ts";
import { type Calls, etcdVersion } from "./api.ts";
import type { Members } from "./members.ts";
import { type Replica, raftTerm } from "./replica.ts";

const unimplemented = 12;

/** The supported calls of etcd's Cluster and Maintenance services. */
export function maintenanceCalls(
  replica: Replica,
  members: Members,
  hasLeader: () => boolean,
): Pick<Calls, "status" | "memberList" | "alarm"> {
  return {
    async status() {
      const running = await members.list();
      const { position, writerUrl } = replica.status;
      const { sizeBytes } = replica.store;
      // If the last writer is gone, this gateway would take over at its next write.
      const leader = running.find(({ peerUrls }) => peerUrls[0] === writerUrl)?.id ?? replica.memberId;
      return {
        header: replica.header(),
        version: etcdVersion,
        dbSize: sizeBytes,
        dbSizeInUse: sizeBytes,
        raftIndex: position,
        raftAppliedIndex: position,
        raftTerm,
        ...(hasLeader() ? { leader, errors: [] } : { leader: 0n, errors: ["etcdserver: no leader"] }),
      };
    },
    memberList: async () => ({ header: replica.header(0), members: await members.list() }),
    // There are no alarms: writes succeed again as soon as there is space.
    async alarm({ action }) {
      if (action === AlarmAction.activate) throw new EtcdError(unimplemented, "activating an alarm is not supported");
      await replica.sync();
      return { header: replica.header(), alarms: [] };
    },
  };
}
