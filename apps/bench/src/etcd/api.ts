import { createRequire } from "node:module";
import {
  Client,
  type ClientDuplexStream,
  type MethodDefinition,
  type ServiceDefinition,
  credentials,
} from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import type * as Rpc from "etcd3";

type Method<Request, Response> = MethodDefinition<Request, Response>;

/** The etcd RPCs that the benchmark uses, with their codecs. */
export interface EtcdMethods {
  readonly Range: Method<Rpc.IRangeRequest, Rpc.IRangeResponse>;
  readonly Put: Method<Rpc.IPutRequest, object>;
  readonly Txn: Method<Rpc.ITxnRequest, Rpc.ITxnResponse>;
  readonly Watch: Method<Rpc.IWatchRequest, Rpc.IWatchResponse>;
  readonly MemberAdd: Method<Rpc.IMemberAddRequest, Rpc.IMemberAddResponse>;
  readonly MemberList: Method<object, Rpc.IMemberListResponse>;
  readonly MemberPromote: Method<Rpc.IMemberPromoteRequest, object>;
  readonly MemberRemove: Method<Rpc.IMemberRemoveRequest, object>;
  readonly MoveLeader: Method<Rpc.IMoveLeaderRequest, object>;
  readonly Status: Method<object, Rpc.IStatusResponse>;
}

const file = createRequire(import.meta.url).resolve("etcd3/proto/rpc.proto");
const loaded = loadSync(file, { keepCase: true, longs: String, enums: String, defaults: true, oneofs: true });

/** The methods of etcd's services KV, Watch, Cluster and Maintenance. */
export const etcd: EtcdMethods = {
  ...getServiceDefinition("etcdserverpb.KV"),
  ...getServiceDefinition("etcdserverpb.Watch"),
  ...getServiceDefinition("etcdserverpb.Cluster"),
  ...getServiceDefinition("etcdserverpb.Maintenance"),
} as unknown as EtcdMethods;

/** A connection to one etcd node. */
export interface EtcdConnection {
  /** Rejects with a gRPC `ServiceError`. */
  call<Request, Response>(method: Method<Request, Response>, request: Request, timeoutMs: number): Promise<Response>;
  /** Opens a bidirectional stream, which lasts until the connection closes or an error occurs. */
  stream<Request, Response>(method: Method<Request, Response>): ClientDuplexStream<Request, Response>;
  close(): void;
}

/** Connects to an etcd node at `http://host:port`; the connection is made by the first call. */
export function connectEtcd(endpoint: string): EtcdConnection {
  const client = new Client(new URL(endpoint).host, credentials.createInsecure(), {
    "grpc.use_local_subchannel_pool": 1,
    "grpc.enable_channelz": 0,
    // etcd returns a range in one message, regardless of its size.
    "grpc.max_receive_message_length": -1,
  });
  const streams = new Set<{ cancel(): void }>();
  return {
    call: (method, request, timeoutMs) =>
      new Promise((resolve, reject) => {
        client.makeUnaryRequest(
          method.path,
          method.requestSerialize,
          method.responseDeserialize,
          request,
          { deadline: Date.now() + timeoutMs },
          (error, response) => {
            if (error === null && response !== undefined) resolve(response);
            else reject(error ?? new Error(`${method.path} returned no response`));
          },
        );
      }),
    stream({ path, requestSerialize, responseDeserialize }) {
      const stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
      streams.add(stream);
      return stream;
    },
    close() {
      for (const stream of streams) stream.cancel();
      client.close();
    },
  };
}

function getServiceDefinition(name: string): ServiceDefinition {
  const found = loaded[name];
  if (found === undefined) throw new Error(`${file} does not define ${name}`);
  return found as ServiceDefinition;
}
