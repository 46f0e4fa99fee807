import { EtcdError } from "../wire/errors.ts";
import type { Calls } from "./api.ts";
import type { Access } from "./auth/access.ts";
import type { Members } from "./members.ts";
import { type Replica, throwUnavailable } from "./replica.ts";

const [failedPrecondition, unimplemented] = [9, 12];

/** etcd's Cluster service. */
export function clusterCalls(
  replica: Replica,
  access: Access,
  members: Members,
): Pick<Calls, keyof Calls & `member${string}`> {
  return {
    // Patroni reads the list before it authenticates.
    memberList: async () => ({ header: replica.header(0), members: await members.list() }),
    async memberRemove({ id }, context) {
      await access.requireRoot(context);
      if (id === replica.memberId)
        throw new EtcdError(failedPrecondition, "stop this gateway, and remove it through another");
      await members.remove(id).catch(throwUnavailable);
      return { header: replica.header(0), members: await members.list() };
    },
    memberAdd: rejectChange,
    memberUpdate: rejectChange,
    memberPromote: rejectChange,
  };
}

function rejectChange(): Promise<never> {
  return Promise.reject(new EtcdError(unimplemented, "a gateway becomes a member when it starts"));
}
