import { eventually, hangMs } from "@quorate/harness/wait";
import { etcd } from "../etcd/api.ts";
import type { GrpcConnection } from "../grpc.ts";
import type { StoreNode } from "./cluster.ts";
import { type EtcdCluster, fetchStatus } from "./etcd.ts";

/**
 * Adds a voter as etcd's manual recommends: as a learner, which is promoted once it has the data. A new voter would
 * count towards the quorum from the start.
 */
export async function addEtcdVoter(
  cluster: EtcdCluster,
  leader: GrpcConnection,
  name: string,
  timeoutMs: number,
): Promise<void> {
  const plan = await cluster.planMember(name);
  const { member, members } = await leader.call(etcd.MemberAdd, { peerURLs: [plan.peerUrl], isLearner: true }, hangMs);
  const peers = members.map((each) => ({ name: each.name || name, peerUrl: each.peerURLs.join() }));
  const learner = cluster.join(plan, peers);
  const { raftIndex } = await leader.call(etcd.Status, {}, hangMs);
  // etcd would promote a learner that has 90% of the log.
  const hasData = async (): Promise<boolean> =>
    Number((await fetchStatus(learner))?.raftAppliedIndex) >= Number(raftIndex);
  await eventually(`${name} to catch up`, hasData, timeoutMs);
  await eventually(() => leader.call(etcd.MemberPromote, { ID: member.ID }, hangMs));
}

/** A removal is a log entry, so it times out until a majority has caught up. */
export async function removeEtcdMember(leader: GrpcConnection, { name }: StoreNode, timeoutMs: number): Promise<void> {
  const remove = async (): Promise<boolean> => {
    const member = (await leader.call(etcd.MemberList, {}, hangMs)).members.find((each) => each.name === name);
    if (member !== undefined) await leader.call(etcd.MemberRemove, { ID: member.ID }, hangMs);
    return true;
  };
  await eventually(`the removal of ${name}`, remove, timeoutMs);
}
