import { Client, credentials, Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { hangMs } from "@quorate/harness/wait";
import { services } from "@quorate/protos";

/** How a plain gRPC call ended. */
export type RawResult<Response> =
  | { readonly kind: "answered"; readonly response: Response }
  /** The node rejected the call. The details come from its trailers. */
  | { readonly kind: "refused"; readonly code: string; readonly reason: string; readonly outcome: string }
  /** There was no connection, so nothing was sent. */
  | { readonly kind: "unsent"; readonly code: string; readonly details: string }
  /** An error from the connection or the gRPC library, not from the node. */
  | { readonly kind: "broken"; readonly code: string; readonly details: string };

/** The part of a method definition that a call needs. */
export interface RawMethod<Request, Response> {
  readonly path: string;
  readonly requestSerialize: (request: Request) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Response;
}

/** A plain gRPC connection to one node, without this project's client logic. */
export interface RawNode {
  call<Request, Response>(method: RawMethod<Request, Response>, request: Request): Promise<RawResult<Response>>;
  /** Makes a call with arbitrary bytes as its request. */
  send(path: string, bytes: Uint8Array): Promise<RawResult<Buffer>>;
  /** Makes a server-streaming call. `onMessage` receives each response. */
  stream<Request, Response>(
    method: RawMethod<Request, Response>,
    request: Request,
    onMessage: (message: Response) => void,
  ): Promise<RawResult<undefined>>;
  close(): void;
}

/** Longer than the node's own timeout, so that the node is the one to end an operation. */
const CALL_MS = 2 * hangMs;

/** Creates a gRPC client with its own connection and no limit on the size of requests. */
export function createGrpcClient(url: string): Client {
  return new Client(url.replace("http://", ""), credentials.createInsecure(), {
    "grpc.enable_http_proxy": 0,
    "grpc.max_send_message_length": -1,
    "grpc.use_local_subchannel_pool": 1,
  });
}

/** Creates a connection to a node, which is opened on first use. */
export function connectRawNode(url: string): RawNode {
  const client = createGrpcClient(url);
  const callOptions = () => ({ deadline: Date.now() + CALL_MS });
  const target = client.getChannel().getTarget();
  const call = <Request, Response>(
    { path, requestSerialize, responseDeserialize }: RawMethod<Request, Response>,
    request: Request,
  ): Promise<RawResult<Response>> =>
    new Promise((resolve) => {
      const running = client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        new Metadata(),
        callOptions(),
        (error, response) => {
          if (error !== null) resolve(classifyError(error, running.getPeer() === target));
          else if (response !== undefined) resolve({ kind: "answered", response });
        },
      );
    });
  return {
    call,
    send: (path, bytes) =>
      call({ path, requestSerialize: (given: Buffer) => given, responseDeserialize: (got) => got }, Buffer.from(bytes)),
    stream: ({ path, requestSerialize, responseDeserialize }, request, onMessage) =>
      new Promise((resolve) => {
        const running = client.makeServerStreamRequest(
          path,
          requestSerialize,
          responseDeserialize,
          request,
          callOptions(),
        );
        running.on("data", onMessage);
        running.on("error", (error: ServiceError) => resolve(classifyError(error, running.getPeer() === target)));
        running.on("end", () => resolve({ kind: "answered", response: undefined }));
      }),
    close: () => client.close(),
  };
}

/** How one node sees the cluster. */
export interface View {
  readonly stage: string;
  readonly epoch: number;
  readonly joint: boolean;
  /** The sorted names of the current members; in a joint configuration, the old set. */
  readonly members: readonly string[];
}

/** Fetches one node's view of the cluster. Rejects if the node does not respond. */
export async function fetchView(url: string): Promise<View> {
  const node = connectRawNode(url);
  try {
    const list = await node.call(services.Cluster.MemberList, {});
    const status = await node.call(services.Maintenance.Status, {});
    if (status.kind !== "answered") throw new Error(`${url} does not answer: ${JSON.stringify(status)}`);
    const { stage } = status.response;
    // A node that belongs to no cluster knows of no members.
    if (list.kind === "refused" && list.reason === "NOT_READY") return { stage, epoch: 0, joint: false, members: [] };
    if (list.kind !== "answered") throw new Error(`${url} does not answer: ${JSON.stringify(list)}`);
    const { header, joint, members } = list.response;
    const names = members.map(({ name }) => name).toSorted();
    return { stage, epoch: Number(header?.epoch), joint, members: names };
  } finally {
    node.close();
  }
}

function classifyError(error: ServiceError, unconnected: boolean): RawResult<never> {
  const code = status[error.code] ?? String(error.code);
  const [reason] = error.metadata.get("quorate-reason");
  const [outcome] = error.metadata.get("quorate-outcome");
  if (reason !== undefined) {
    return { kind: "refused", code, reason: reason.toString(), outcome: outcome?.toString() ?? "none" };
  }
  return { kind: unconnected ? "unsent" : "broken", code, details: error.details };
}
