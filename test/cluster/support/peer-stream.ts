import { Client, type ClientDuplexStream, credentials, Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { exchangeMethod, type Hello, helloType, type PeerMessageReceived, services } from "@quorate/protos";

/** How a stream to a node's peer service ended. */
export interface StreamEnd {
  /** The status name, or `still open` if the node did not close the stream. */
  readonly code: string;
  readonly reason: string | undefined;
}

const OPEN_MS = 500;
const RESPONSE_TIMEOUT_MS = 10_000;

/** The handshake of a 0.1.0 node. */
const firstRelease: Hello = {
  protocol: 3,
  cluster: "c".repeat(24),
  node: "stranger",
  store: "s".repeat(24),
  process: "p",
};

interface PeerStream {
  readonly call: ClientDuplexStream<Buffer, Buffer>;
  readonly close: () => void;
}

function openStream(url: string, hello: Hello | undefined): PeerStream {
  const client = new Client(url.replace("http://", ""), credentials.createInsecure(), {
    "grpc.enable_http_proxy": 0,
    "grpc.max_send_message_length": -1,
    "grpc.use_local_subchannel_pool": 1,
  });
  const metadata = new Metadata();
  if (hello !== undefined) metadata.set("quorate-hello-bin", Buffer.from(helloType.serialize(hello)));
  const { path, requestSerialize, responseDeserialize } = exchangeMethod;
  const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
  const close = (): void => {
    call.cancel();
    client.close();
  };
  return { call, close };
}

/** Opens a peer stream, writes these bytes as its frames, and resolves with how the stream ended. */
export function exchangeBytes(
  url: string,
  frames: readonly Buffer[],
  { hello = true }: { readonly hello?: boolean } = {},
): Promise<StreamEnd> {
  const { call, close } = openStream(url, hello ? firstRelease : undefined);
  let timer: NodeJS.Timeout | undefined;
  return new Promise<StreamEnd>((resolve) => {
    timer = setTimeout(() => resolve({ code: "still open", reason: undefined }), OPEN_MS);
    call.on("data", () => undefined);
    call.on("error", (error: ServiceError) => {
      const [reason] = error.metadata.get("quorate-reason");
      resolve({ code: status[error.code] ?? "", reason: reason?.toString() });
    });
    call.on("end", () => resolve({ code: "OK", reason: undefined }));
    for (const frame of frames) call.write(frame);
  }).finally(() => {
    clearTimeout(timer);
    close();
  });
}

/** A node's handshake and responses. */
interface PeerResponses {
  readonly hello: Hello;
  readonly messages: readonly PeerMessageReceived[];
}

/** Opens a stream as a 0.1.0 node does, sends one frame of requests, and waits for all of their responses. */
export function requestAsFirstRelease(url: string, frame: Buffer, requestCount: number): Promise<PeerResponses> {
  const { call, close } = openStream(url, firstRelease);
  let timer: NodeJS.Timeout | undefined;
  return new Promise<PeerResponses>((resolve, reject) => {
    const messages: PeerMessageReceived[] = [];
    timer = setTimeout(
      () => reject(new Error(`${messages.length} answers within ${RESPONSE_TIMEOUT_MS} ms`)),
      RESPONSE_TIMEOUT_MS,
    );
    let hello: Hello | undefined;
    call.on("error", reject);
    call.on("metadata", (metadata: Metadata) => {
      hello = helloType.deserialize(metadata.get("quorate-hello-bin")[0] as Buffer);
    });
    call.on("data", (responseFrame: Buffer) => {
      messages.push(...services.Peer.Exchange.requestDeserialize(responseFrame).messages);
      if (hello !== undefined && messages.length >= requestCount) resolve({ hello, messages });
    });
    call.write(frame);
  }).finally(() => {
    clearTimeout(timer);
    close();
  });
}
