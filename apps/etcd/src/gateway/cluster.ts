import { EtcdError } from "../wire/errors.ts";
import type { Member } from "../wire/messages.ts";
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
  const respond = (list: readonly Member[]) => ({ header: replica.header(0), members: list });
  // A change that has succeeded must not fail for lack of a list.
  const listChanged = () => members.listLatest().catch(() => members.known);
  const change = async <Result>(context: CallContext | undefined, run: (membership: Membership) => Promise<Result>) => {
    if (members.membership === undefined)
      throw new EtcdError(unimplemented, "a gateway becomes a member when it starts");
    await access.requireRoot(context);
    return await run(members.membership).catch(throwUnavailable);
  };
  return {
    // Patroni reads the list before it authenticates.
    memberList: async ({ linearizable }) => respond(await (linearizable ? members.listLatest() : members.list())),

    async memberRemove({ id }, context) {
      await access.requireRoot(context);
      if (id === replica.memberId && members.membership === undefined)
        throw new EtcdError(failedPrecondition, "stop this gateway, and remove it through another");
      await members.remove(id).catch(throwUnavailable);
      // The list may be an earlier one, as when this member has removed itself.
      return respond((await members.list()).filter((member) => member.id !== id));
    },
    async memberAdd(request, context) {
      const member = await change(context, (membership) => membership.addMember(request));
      const others = (await listChanged()).filter(({ id }) => id !== member.id);
      return { ...respond([...others, member]), member };
    },
    memberUpdate: (request, context) =>
      change(context, (membership) => membership.updateMember(request))
        .then(listChanged)
        .then(respond),
    memberPromote: ({ id }, context) =>
      change(context, (membership) => membership.promoteMember(id))
        .then(listChanged)
        .then(respond),
  };
}
