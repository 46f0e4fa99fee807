import { Client, type MethodDefinition, credentials } from "@grpc/grpc-js";

/** The path and the codecs of an RPC. */
export type Method<Request, Response> = Pick<
  MethodDefinition<Request, Response>,
  "path" | "requestSerialize" | "responseDeserialize"
>;

/** A connection to one node through grpc-js. */
export type GrpcConnection = ReturnType<typeof connectGrpc>;

/** Connects to a node at `http://host:port`; the connection is made by the first call. */
export function connectGrpc(endpoint: string) {
  const client = new Client(new URL(endpoint).host, credentials.createInsecure(), {
    "grpc.use_local_subchannel_pool": 1,
    "grpc.enable_channelz": 0,
    // etcd returns a range in one message, regardless of its size.
    "grpc.max_receive_message_length": -1,
  });
  const streams = new Set<{ cancel(): void }>();
  return {
    /** Rejects with a gRPC `ServiceError`. */
    call: <Request, Response>(method: Method<Request, Response>, request: Request, timeoutMs: number) =>
      new Promise<Response>((resolve, reject) => {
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
    /** Opens a bidirectional stream, which lasts until the connection closes or an error occurs. */
    stream<Request, Response>({ path, requestSerialize, responseDeserialize }: Method<Request, Response>) {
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
