import { setTimeout as sleep } from "node:timers/promises";
import { type ClientDuplexStream, Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { withTimeout } from "@quorate/harness/wait";
import { exchangeMethod, type Hello, helloType, type PeerMessageReceived, services } from "@quorate/protos";
import { createGrpcClient } from "./raw.ts";

/** How a stream to a node's peer service ended. */
export interface StreamEnd {
  /** The status name, or `still open` if the node did not close the stream. */
  readonly code: string;
  readonly reason: string | undefined;
}

const OPEN_MS = 500;
const RESPONSE_TIMEOUT_MS = 10_000;

const stranger: Hello = {
  protocol: 3,
  speaks: 9,
  cluster: "c".repeat(24),
  node: "stranger",
  store: "s".repeat(24),
  process: "p",
};

interface PeerStream {
  readonly call: ClientDuplexStream<Buffer, Buffer>;
  readonly close: () => void;
}

function openStream(url: string, hello: Hello | undefined, credential?: string): PeerStream {
  const client = createGrpcClient(url);
  const metadata = new Metadata();
  if (hello !== undefined) metadata.set("quorate-hello-bin", Buffer.from(helloType.serialize(hello)));
  if (credential !== undefined) metadata.set("quorate-peer-credential", credential);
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
  {
    hello = true,
    expectsEnd = false,
    credential,
  }: { readonly hello?: boolean; readonly expectsEnd?: boolean; readonly credential?: string } = {},
): Promise<StreamEnd> {
  const { call, close } = openStream(url, hello ? stranger : undefined, credential);
  const ended = new Promise<StreamEnd>((resolve) => {
    call.on("data", () => undefined);
    call.on("error", (error: ServiceError) => {
      const [reason] = error.metadata.get("quorate-reason");
      resolve({ code: status[error.code] ?? "", reason: reason?.toString() });
    });
    call.on("end", () => resolve({ code: "OK", reason: undefined }));
    for (const frame of frames) call.write(frame);
  });
  if (expectsEnd) return withTimeout("the peer stream to end", RESPONSE_TIMEOUT_MS, ended).finally(close);
  return Promise.race([ended, sleep(OPEN_MS, { code: "still open", reason: undefined })]).finally(close);
}

/** A node's handshake and responses. */
interface PeerResponses {
  readonly hello: Hello;
  readonly messages: readonly PeerMessageReceived[];
}

/** Opens a stream as a node with a later protocol version does, sends one frame of requests, and waits for all of their responses. */
export function requestAsLaterVersion(url: string, frame: Buffer, requestCount: number): Promise<PeerResponses> {
  const { call, close } = openStream(url, { ...stranger, speaks: 10 });
  const responses = new Promise<PeerResponses>((resolve, reject) => {
    const messages: PeerMessageReceived[] = [];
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
  });
  return withTimeout(`${requestCount} responses`, RESPONSE_TIMEOUT_MS, responses).finally(close);
}
