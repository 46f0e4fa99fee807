import type { clusterIdKey, etcdKeysKey } from "@quorate/protos/calls";
import type { Platform } from "../platform.ts";
import type { Call, CallEvents } from "./call.ts";
import type { TraceHeaders } from "./tracing.ts";

/** Carries all calls of a client to the nodes. The default uses HTTP/2; embedded nodes and the simulator use no sockets. */
export interface Transport {
  /** The clocks, timers and randomness of the client. Default: those of Node.js. */
  readonly platform?: Platform;
  /** Whether a watch of the members may stay open in the background. It must not keep the process alive. */
  readonly hasBackgroundCalls?: true;
  /** Whether the calls may reach the keys of quorate-etcd. */
  readonly allowEtcdKeys?: boolean;
  /** Starts connecting to the node at `url`. */
  connect(url: string): ConnectAttempt;
  /**
   * Explains why some of these URLs are unreachable, as text to append to an error message. Resolves with an empty
   * string if no cause is known. Never rejects.
   */
  diagnose(urls: readonly string[]): Promise<string>;
}

/** The metadata of a call, besides the credentials that the connection adds. */
export type CallMetadata = Partial<TraceHeaders> & {
  readonly [clusterIdKey]?: string;
  readonly [etcdKeysKey]?: string;
};

/** A connection attempt in progress. */
export interface ConnectAttempt {
  /** Resolves with the connection, or with undefined if the attempt failed or was cancelled. Never rejects. */
  readonly ready: Promise<Connection | undefined>;
  /** Abandons the attempt. */
  readonly cancel: () => void;
}

/** A connection to one node, shared by any number of concurrent calls. */
export interface Connection {
  /** Whether the connection accepts new calls. */
  readonly isOpen: boolean;
  /**
   * Whether the server's settings or any response have revealed an HTTP proxy. This is known before the first write,
   * because a write is sent only after the node has responded.
   */
  readonly isProxied: boolean;
  /**
   * Whether a message is on its way in either direction, and has advanced within `silenceMs`. Everything else on the
   * connection may wait behind it, so a late response then says nothing about the node. Absent without a network.
   */
  readonly isTransferring?: boolean;
  /** Starts a call of the gRPC method at `path`. The node is given `timeoutMs` to respond; undefined means no deadline. */
  call(path: string, timeoutMs: number | undefined, events: CallEvents, metadata?: CallMetadata): Call;
  /** Sends a ping and invokes `onAlive` if the node responds. */
  ping(onAlive: () => void): void;
  /** Closes the connection immediately, which ends all its calls. */
  destroy(): void;
  /** Closes the connection as soon as it has no active calls. */
  retire(): void;
}
