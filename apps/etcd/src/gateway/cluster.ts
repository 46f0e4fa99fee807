import { EtcdError } from "../wire/errors.ts";
import type { CallContext, Calls, Membership } from "./api.ts";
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
  const list = async () => ({ header: replica.header(0), members: await members.list() });
  // The list may be an earlier one, as when this member has removed itself.
  const listExcept = async (id: bigint) => (await members.list()).filter((member) => member.id !== id);
  const change = async <Result>(context: CallContext | undefined, run: (membership: Membership) => Promise<Result>) => {
    if (members.membership === undefined)
      throw new EtcdError(unimplemented, "a gateway becomes a member when it starts");
    await access.requireRoot(context);
    return await run(members.membership).catch(throwUnavailable);
  };
  return {
    // Patroni reads the list before it authenticates.
    memberList: list,
    async memberRemove({ id }, context) {
      await access.requireRoot(context);
      if (id === replica.memberId && members.membership === undefined)
        throw new EtcdError(failedPrecondition, "stop this gateway, and remove it through another");
      await members.remove(id).catch(throwUnavailable);
      return { header: replica.header(0), members: await listExcept(id) };
    },
    async memberAdd(request, context) {
      const member = await change(context, (membership) => membership.addMember(request));
      return { header: replica.header(0), member, members: [...(await listExcept(member.id)), member] };
    },
    memberUpdate: (request, context) => change(context, (membership) => membership.updateMember(request)).then(list),
    memberPromote: ({ id }, context) => change(context, (membership) => membership.promoteMember(id)).then(list),
  };
}
