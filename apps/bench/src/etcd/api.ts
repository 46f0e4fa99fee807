import { fileURLToPath } from "node:url";
import {
  Client,
  type ClientDuplexStream,
  type MethodDefinition,
  type ServiceDefinition,
  credentials,
} from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";

/** A key-value pair in an etcd response. 64-bit integers are decimal strings. */
export interface KeyValue {
  readonly key: string;
  readonly modRevision: string;
  readonly version: string;
  readonly value: Buffer;
}

export interface RangeRequest {
  readonly key: string;
  /** The exclusive end of the range that starts at `key`. */
  readonly rangeEnd?: string;
  readonly limit?: string;
}

export interface RangeResponse {
  readonly kvs: readonly KeyValue[];
}

export interface PutRequest {
  readonly key: string;
  readonly value: Uint8Array;
}

/** An operation within a transaction. */
export type RequestOp = { readonly requestPut: PutRequest } | { readonly requestRange: RangeRequest };

export interface TxnRequest {
  readonly compare: readonly {
    readonly target: "MOD";
    readonly result: "EQUAL";
    readonly key: string;
    readonly modRevision: string;
  }[];
  readonly success: readonly RequestOp[];
  readonly failure?: readonly RequestOp[];
}

export interface TxnResponse {
  readonly succeeded: boolean;
  /** One response for each operation of the transaction branch that ran. */
  readonly responses: readonly { readonly responseRange?: RangeResponse }[];
}

export interface WatchRequest {
  readonly createRequest: { readonly key: string; readonly rangeEnd?: string; readonly watchId: string };
}

export interface WatchResponse {
  readonly watchId: string;
  readonly created: boolean;
  readonly canceled: boolean;
  readonly cancelReason: string;
  readonly events: readonly { readonly type: "PUT" | "DELETE"; readonly kv: KeyValue }[];
}

export interface StatusResponse {
  readonly header: { readonly memberId: string } | null;
  readonly version: string;
  readonly leader: string;
}

type Method<Request, Response> = MethodDefinition<Request, Response>;

/** The etcd RPCs that the benchmark uses, with their codecs. */
export interface EtcdMethods {
  readonly Range: Method<RangeRequest, RangeResponse>;
  readonly Put: Method<PutRequest, object>;
  readonly Txn: Method<TxnRequest, TxnResponse>;
  readonly Watch: Method<WatchRequest, WatchResponse>;
  readonly Status: Method<object, StatusResponse>;
}

const file = fileURLToPath(new URL("../../proto/etcd.proto", import.meta.url));
const loaded = loadSync(file, { keepCase: false, longs: String, enums: String, defaults: true, oneofs: true });

/** The methods of etcd's services KV, Watch and Maintenance. */
export const etcd: EtcdMethods = {
  ...getServiceDefinition("etcdserverpb.KV"),
  ...getServiceDefinition("etcdserverpb.Watch"),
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
