import { services } from "@quorate/protos";
import type { StoreNode } from "../clusters/cluster.ts";
import { etcd } from "../etcd/api.ts";
import type { H2loadCall } from "../generators/h2load.ts";
import type { Keys, Operation } from "../generators/load.ts";
import { formatKey } from "../generators/loops.ts";

/** h2load repeats one message, so each process uses one key. More processes would only compete for CPU. */
export const H2LOAD_PROCESSES = 12;

/** Whether the operation is a single request that does not depend on an earlier response. */
export function isSingleRequest(operation: Operation): operation is "put" | "get" | "modify" | "hot" {
  return ["put", "get", "modify", "hot"].includes(operation);
}

/** The requests that h2load sends to quorate, distributed over the nodes round-robin. */
export function buildQuorateCalls(
  operation: Operation,
  nodes: readonly StoreNode[],
  keys: Keys,
  value: Buffer,
): readonly H2loadCall[] | undefined {
  const { KV, Machine } = services;
  return buildCalls(nodes, keys, operation, {
    put: (key) => ({ path: KV.Put.path, message: KV.Put.requestSerialize({ key, value }) }),
    get: (key) => ({ path: KV.Get.path, message: KV.Get.requestSerialize({ key }) }),
    modify: (key) => ({
      path: Machine.Execute.path,
      message: Machine.Execute.requestSerialize({
        machine: "tally",
        id: key,
        transition: "add",
        inputJson: '{"by":1}',
      }),
    }),
  });
}

/**
 * The requests that h2load sends to etcd's leader. It cannot send a read-modify-write, which takes two dependent calls.
 */
export function buildEtcdCalls(
  operation: Operation,
  leader: StoreNode,
  keys: Keys,
  value: Buffer,
): readonly H2loadCall[] | undefined {
  return buildCalls([leader], keys, operation, {
    put: (key) => ({ path: etcd.Put.path, message: etcd.Put.requestSerialize({ key, value }) }),
    get: (key) => ({ path: etcd.Range.path, message: etcd.Range.requestSerialize({ key }) }),
  });
}

type Call = (key: string) => { readonly path: string; readonly message: Uint8Array };

function buildCalls(
  nodes: readonly StoreNode[],
  keys: Keys,
  operation: Operation,
  make: { readonly put: Call; readonly get: Call; readonly modify?: Call },
): readonly H2loadCall[] | undefined {
  const isHot = operation === "hot";
  const call = isSingleRequest(operation) ? make[isHot ? "modify" : operation] : undefined;
  if (call === undefined) return undefined;
  return Array.from({ length: H2LOAD_PROCESSES }, (_, index) => {
    const { path, message } = call(formatKey(keys, isHot ? 0 : index % keys.count));
    return { url: `${nodes[index % nodes.length]?.endpoint}${path}`, message };
  });
}
