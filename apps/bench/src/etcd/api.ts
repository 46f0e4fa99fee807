import { createRequire } from "node:module";
import type { ServiceDefinition } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import type * as Rpc from "etcd3";
import type { Method } from "../grpc.ts";

/** The etcd RPCs that the benchmark uses, with their codecs. */
export interface EtcdMethods {
  readonly Range: Method<Rpc.IRangeRequest, Rpc.IRangeResponse>;
  readonly Put: Method<Rpc.IPutRequest, object>;
  readonly Txn: Method<Rpc.ITxnRequest, Rpc.ITxnResponse>;
  readonly Watch: Method<Rpc.IWatchRequest, Rpc.IWatchResponse>;
  readonly LeaseGrant: Method<Rpc.ILeaseGrantRequest, Rpc.ILeaseGrantResponse>;
  readonly LeaseKeepAlive: Method<Rpc.ILeaseKeepAliveRequest, object>;
  readonly MemberAdd: Method<Rpc.IMemberAddRequest, Rpc.IMemberAddResponse>;
  readonly MemberList: Method<object, Rpc.IMemberListResponse>;
  readonly MemberPromote: Method<Rpc.IMemberPromoteRequest, object>;
  readonly MemberRemove: Method<Rpc.IMemberRemoveRequest, object>;
  readonly MoveLeader: Method<Rpc.IMoveLeaderRequest, object>;
  readonly Status: Method<object, Rpc.IStatusResponse>;
}

const file = createRequire(import.meta.url).resolve("etcd3/proto/rpc.proto");
const loaded = loadSync(file, { keepCase: true, longs: String, enums: String, defaults: true, oneofs: true });

/** The methods of etcd's services KV, Watch, Lease, Cluster and Maintenance. */
export const etcd: EtcdMethods = {
  ...getServiceDefinition("etcdserverpb.KV"),
  ...getServiceDefinition("etcdserverpb.Watch"),
  ...getServiceDefinition("etcdserverpb.Lease"),
  ...getServiceDefinition("etcdserverpb.Cluster"),
  ...getServiceDefinition("etcdserverpb.Maintenance"),
} as unknown as EtcdMethods;

function getServiceDefinition(name: string): ServiceDefinition {
  const found = loaded[name];
  if (found === undefined) throw new Error(`${file} does not define ${name}`);
  return found as ServiceDefinition;
}
