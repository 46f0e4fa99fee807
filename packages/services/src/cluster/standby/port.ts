import type { SessionFailure } from "@quorate/protos/codecs";

// The connections over which a node proxies calls. They have the shape of the transport in `@quorate/client/local`.

/** How a call ended. `unsent` means that the server did not start it. */
export type Ending = { readonly kind: "ok" } | { readonly kind: "unsent" } | SessionFailure;

/** The client's callbacks for one call. None is invoked synchronously, and `ended` is invoked exactly once, last. */
export interface CallEvents {
  /** A part of a message of this size has arrived. */
  arriving?(bytes: number): void;
  message(bytes: Buffer): void;
  drained?(): void;
  ended(ending: Ending): void;
}

/** The client's end of a call, which carries encoded protobuf messages. */
export interface ClientCall {
  write(message: Uint8Array): boolean;
  end(): void;
  pause(): void;
  resume(): void;
  cancel(): void;
}

/** The gRPC metadata of a call. */
export type Metadata = Readonly<Record<string, string>>;

/** A connection to another node. It adds no credentials to a call, apart from the node's TLS certificate. */
export interface NodeConnection {
  readonly isOpen: boolean;
  /** Whether a message is on its way in either direction, behind which all others may wait. */
  readonly isTransferring?: boolean;
  call(path: string, timeoutMs: number | undefined, events: CallEvents, metadata?: object): ClientCall;
  /** Closes the connection immediately, which ends its calls. */
  destroy(): void;
  /** Closes the connection as soon as it has no calls. */
  retire(): void;
}

/** Connects to the node at a URL. `ready` never rejects; it resolves with undefined after a failure or `cancel`. */
export type Connect = (url: string) => {
  readonly ready: Promise<NodeConnection | undefined>;
  readonly cancel: () => void;
};
