import type { Network } from "@quorate/harness/network";
import { hangMs } from "@quorate/harness/wait";
import { mapConcurrently } from "@quorate/primitives";
import { importClient } from "../client-module.ts";
import { etcd } from "../etcd/api.ts";
import { connectGrpc } from "../grpc.ts";
import { driverOptions } from "../generators/driver.ts";
import { startGenerator } from "../generators/generator.ts";
import type { Keys } from "../generators/load.ts";
import { formatKey, randomValue } from "../generators/loops.ts";
import type { System } from "../systems.ts";
import type { StoreNode } from "../clusters/cluster.ts";
import { addEtcdVoter, removeEtcdMember } from "../clusters/etcd-changes.ts";
import { startEtcd } from "../clusters/etcd.ts";
import { startQuorate } from "../clusters/quorate.ts";

export interface ResizableOptions {
  readonly members: number;
  readonly proxies: Network | undefined;
  /** The timeout of a membership change. */
  readonly timeoutMs: number;
}

/** A cluster of either system whose members can change. Its first node receives all calls, and is etcd's leader. */
export interface ResizableCluster extends AsyncDisposable {
  readonly nodes: readonly StoreNode[];
  readonly newName: string;
  preload(keys: Keys, valueBytes: number): Promise<void>;
  restart(node: StoreNode): Promise<unknown>;
  /** Adds the voter `newName`, and removes `replaced` if it is given. Resolves when the new voter has the data. */
  addVoter(replaced?: StoreNode): Promise<unknown>;
}

/** etcd's default limits of a transaction are 128 operations and 1.5 MiB. */
const txnLimits = { keys: 128, bytes: 128 * 1_024 };
const concurrentTxns = 16;

export function startResizable(system: System, options: ResizableOptions): Promise<ResizableCluster> {
  return system.kind === "etcd" ? startResizableEtcd(options) : startResizableQuorate(system, options);
}

async function startResizableQuorate(system: System, options: ResizableOptions): Promise<ResizableCluster> {
  const { members, proxies, timeoutMs } = options;
  const { connect } = await importClient(system.clientModule);
  const cluster = await startQuorate(system, { members, proxies });
  const { name, peerUrl } = await cluster.startStandby(`n${members + 1}`).catch(async (error: unknown) => {
    await cluster.close();
    throw error;
  });
  const first = await cluster.leader();
  const client = connect({ endpoints: [first.endpoint], discovery: false });
  return {
    nodes: cluster.nodes,
    newName: name,
    async preload(keys, valueBytes) {
      await using generator = await startGenerator([
        { ...driverOptions(system, "session", [first]), discovery: false },
      ]);
      await generator.preload(keys, valueBytes);
    },
    async restart(node) {
      const { endpoint } = await cluster.restart(node, true);
      // It votes only once the others have confirmed its disk. If one died before that, there would be no quorum.
      const direct = connect({ endpoints: [endpoint], discovery: false, timeoutMs });
      await direct.put("restarted", "").finally(() => direct.close());
    },
    addVoter: (replaced) =>
      replaced === undefined
        ? client.addMember(name, peerUrl, { timeoutMs })
        : client.replaceMember(replaced.name, name, peerUrl, { timeoutMs }),
    async [Symbol.asyncDispose]() {
      client.close();
      await cluster.close();
    },
  };
}

async function startResizableEtcd({ members, proxies, timeoutMs }: ResizableOptions): Promise<ResizableCluster> {
  // The check would delay a change until all voters have been connected for five seconds.
  const cluster = await startEtcd({ members, proxies }, ["--strict-reconfig-check=false"]);
  await cluster.moveLeader(0);
  const leader = connectGrpc((await cluster.leader()).endpoint);
  const newName = `e${members + 1}`;
  return {
    nodes: cluster.nodes,
    newName,
    // Single puts would take minutes for a million keys.
    async preload(keys, valueBytes) {
      const value = randomValue(valueBytes);
      const step = Math.min(txnLimits.keys, Math.ceil(txnLimits.bytes / valueBytes));
      const starts = Array.from({ length: Math.ceil(keys.count / step) }, (_, index) => index * step);
      await mapConcurrently(starts, concurrentTxns, (start) => {
        const success = Array.from({ length: Math.min(step, keys.count - start) }, (_, index) => ({
          request_put: { key: Buffer.from(formatKey(keys, start + index)), value },
        }));
        return leader.call(etcd.Txn, { success }, hangMs).then(() => undefined);
      });
    },
    restart: async (node) => cluster.restart(node),
    async addVoter(replaced) {
      if (replaced !== undefined) await removeEtcdMember(leader, replaced, timeoutMs);
      await addEtcdVoter(cluster, leader, newName, timeoutMs);
    },
    async [Symbol.asyncDispose]() {
      leader.close();
      await cluster.close();
    },
  };
}
