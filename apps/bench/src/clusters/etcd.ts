import {
  type EtcdPlan,
  type EtcdProcess,
  createTempDirectory,
  formatExit,
  formatLastLogLines,
  planEtcdMember,
  spawnEtcd,
  spawnEtcdMember,
} from "@quorate/harness";
import { eventually, hangMs } from "@quorate/harness/wait";
import type { IStatusResponse } from "etcd3";
import { etcd } from "../etcd/api.ts";
import { connectGrpc } from "../grpc.ts";
import { type ClusterOptions, defaultMembers, type StoreCluster, type StoreNode, toStoreNode } from "./cluster.ts";

const STATUS_MS = 1_000;
/** Long runs exceed the default quota of 2 GiB, because etcd keeps old revisions. The quota has no other effect. */
const QUOTA_BYTES = 8 * 1024 ** 3;

export interface EtcdCluster extends StoreCluster {
  readonly moveLeader: (index: number) => Promise<void>;
  planMember(name: string): Promise<EtcdPlan>;
  /** Starts a member that has been added, and does not wait for it. */
  join(plan: EtcdPlan, peers: readonly Pick<EtcdPlan, "name" | "peerUrl">[]): StoreNode;
  /** Restarts a killed member, and does not wait for it. */
  restart(node: StoreNode): StoreNode;
}

/** Starts etcd nodes e1, e2, … with default settings, including fsync. Resolves when every node reports a leader. */
export async function startEtcd(
  { members = defaultMembers, proxies }: ClusterOptions,
  moreFlags: readonly string[] = [],
): Promise<EtcdCluster> {
  const { path: directory, remove } = createTempDirectory("bench-etcd");
  const flags = [
    `--quota-backend-bytes=${QUOTA_BYTES}`,
    "--logger=zap",
    "--log-outputs=stderr",
    "--log-level=error",
    ...moreFlags,
  ];
  const advertise = (name: string, port: number) => proxies?.openProxy(name, port);
  const processes = await spawnEtcd({ directory, members, flags, advertise });
  const register = (member: EtcdProcess): StoreNode => {
    const node = toStoreNode(member, member.url, member.url);
    proxies?.registerProcess(node.name, node.pid);
    return node;
  };
  const nodes = processes.map(register);
  const close = (): Promise<void> => Promise.all(processes.map((member) => member.kill())).then(remove);
  const findExited = () => processes.find((member) => !member.running());
  try {
    await eventually("etcd to elect a leader", async () => {
      const statuses = await Promise.all(nodes.map(fetchStatus));
      return findExited() !== undefined || statuses.every((status) => (status?.leader ?? "0") !== "0");
    });
    const failed = findExited();
    if (failed !== undefined) throw new Error(`${failed.name} exited (${formatExit(await failed.exited)})`);
  } catch (error) {
    await close();
    const logs = processes.map((member) => member.name + formatLastLogLines(member.logs())).join("\n");
    throw new Error(`etcd did not start: ${String(error)}\n${logs}`, { cause: error });
  }
  const leader = (): Promise<StoreNode> => eventually("etcd to elect a leader", () => findLeader(nodes));
  const moveLeader = async (index: number): Promise<void> => transferLeadership(await leader(), nodes[index]);
  const join: EtcdCluster["join"] = (plan, peers) => {
    const member = spawnEtcdMember(plan, peers, { directory, flags: [...flags, "--initial-cluster-state=existing"] });
    processes.push(member);
    return register(member);
  };
  return {
    system: "etcd",
    nodes,
    leader,
    moveLeader,
    planMember: (name) => planEtcdMember(name, { directory, advertise }),
    join,
    restart: (node) => join(processes.find(({ name }) => name === node.name) as EtcdPlan, processes.slice(0, members)),
    close,
    [Symbol.asyncDispose]: close,
  };
}

async function transferLeadership(leader: StoreNode, target: StoreNode | undefined): Promise<void> {
  const targetID = target && (await fetchStatus(target))?.header.member_id;
  if (targetID === undefined) throw new Error(`cannot move etcd's leader to ${target?.name}: it does not respond`);
  const connection = connectGrpc(leader.endpoint);
  await connection.call(etcd.MoveLeader, { targetID }, hangMs).finally(() => connection.close());
}

async function findLeader(nodes: readonly StoreNode[]): Promise<StoreNode | undefined> {
  for (const node of nodes) {
    const status = await fetchStatus(node);
    if (status !== undefined && status.header.member_id === status.leader) return node;
  }
  return undefined;
}

/** Resolves with undefined if the node does not respond. */
export async function fetchStatus({ endpoint }: StoreNode): Promise<IStatusResponse | undefined> {
  const connection = connectGrpc(endpoint);
  try {
    return await connection.call(etcd.Status, {}, STATUS_MS);
  } catch {
    return undefined;
  } finally {
    connection.close();
  }
}
