import type { ChannelOptions, ServerOptions } from "@grpc/grpc-js";
import { type OptionNames, checkOptions } from "@quorate/primitives";
import { type Clock, type Random, defaultReplicaLimits } from "@quorate/replica";
import type { PeerAuthentication } from "./authentication.ts";
import type { Hello, PeerIdentity } from "./hello.ts";
import type { Encrypt } from "./peer-credentials.ts";

/** The size limits and timeouts of a transport. */
export interface TransportLimits {
  /** Larger frames are split, and a single larger message is dropped. Receivers accept 64 KiB more than this. */
  readonly frameBytesMax: number;
  /**
   * The maximum bytes queued for one peer, including those buffered by gRPC. Beyond it, the oldest frames are dropped.
   */
  readonly queueBytesMax: number;
  /**
   * The maximum bytes waiting for all peers together, beyond which the longest queue drops its oldest frames. It also
   * limits the large frames that are arriving. At least one frame fits. Default: unlimited.
   */
  readonly queuesBytesMax?: number;
  /** The timeout for the handshake of a new stream. */
  readonly handshakeMs: number;
  /** The lower bound of the jittered exponential backoff between connection attempts. */
  readonly backoffMinMs: number;
  /** The upper bound of the backoff between connection attempts. */
  readonly backoffMaxMs: number;
  /** The idle time after which a connection is pinged. */
  readonly keepaliveMs: number;
  /** How long to wait for the reply to a ping before the connection is considered dead. The sender of frames waits four times as long. */
  readonly keepaliveTimeoutMs: number;
  /** How long `close` waits for streams to end gracefully. */
  readonly closeMs: number;
}

/** The names of the limits. */
export const transportLimitNames: OptionNames<TransportLimits> = {
  frameBytesMax: true,
  queueBytesMax: true,
  queuesBytesMax: true,
  handshakeMs: true,
  backoffMinMs: true,
  backoffMaxMs: true,
  keepaliveMs: true,
  keepaliveTimeoutMs: true,
  closeMs: true,
};

/** A network event, for logs and metrics. Events do not affect the transport's behaviour. */
export type TransportEvent =
  /**
   * A stream opened. `address` is the peer's URL for an outgoing stream, and its socket address for an incoming one.
   */
  | { readonly kind: "peer-up"; readonly direction: Direction; readonly address: string; readonly hello: Hello }
  /** A stream ended or could not be opened. Further failed attempts are not reported. */
  | { readonly kind: "peer-down"; readonly direction: Direction; readonly address: string; readonly reason: string }
  /** One end rejected the other because of its protocol version, handshake or credentials. Reported once. */
  | {
      readonly kind: "refused";
      readonly direction: Direction;
      readonly address: string;
      readonly reason: string;
      /** The unverified handshake of a caller from another cluster. Each of its attempts is reported. */
      readonly hello?: Hello;
    }
  /** A received frame was dropped because it could not be decoded. */
  | { readonly kind: "malformed"; readonly address: string; readonly reason: string }
  /** Frames were dropped before they were sent, or for lack of memory while they arrived. */
  | { readonly kind: "dropped"; readonly address: string; readonly frames: number; readonly reason: string };

/** Whether this node opened a stream (`outgoing`) or the peer did (`incoming`). */
export type Direction = "outgoing" | "incoming";

/** Options for `createGrpcTransport`. */
export interface GrpcTransportOptions {
  /** Returns this node's current identity. Called for every new stream. */
  readonly identity: () => PeerIdentity;
  /** The source of time for timeouts and backoff. */
  readonly clock: Clock;
  /** The source of randomness for backoff jitter. */
  readonly random: Random;
  /** The size limits and timeouts. */
  readonly limits: TransportLimits;
  /** Receives network events, for logs and metrics. */
  readonly onEvent: (event: TransportEvent) => void;
  /** Establishes TLS connections. Required to reach peers at `https://` URLs. */
  readonly encrypt?: Encrypt | undefined;
  /** Authenticates peers. Without it, every stream is accepted. */
  readonly authentication?: PeerAuthentication | undefined;
}

/** A frame of exactly `frameBytesMax` must not fail at the receiver, whose own limit may be set a little lower. */
export function receivedBytesMax({ frameBytesMax }: TransportLimits): number {
  return frameBytesMax + 64 * 1024;
}

/** The default HTTP/2 window of 64 KiB would limit throughput to about 1 MiB/s at a 50 ms round-trip time. */
export const flowControlWindowBytes: number = 1024 * 1024;
const http2WindowBytesMax = 2 ** 31 - 1;

/**
 * The window of a peer stream, which lets the largest frame pass in one round trip. Over a long distance, further ones
 * would exceed the timeout of its round. A receiver reopens the window only when half of it is used.
 */
export function peerWindowBytes({ frameBytesMax }: TransportLimits): number {
  return Math.min(http2WindowBytesMax, Math.max(flowControlWindowBytes, Math.ceil(2 * frameBytesMax)));
}

/** The options of the channel to a peer. */
export function channelOptions(limits: TransportLimits): ChannelOptions {
  return {
    ...connectionOptions(limits),
    "grpc.keepalive_permit_without_calls": 1,
    // On a slow link the ping waits behind a large frame (R87). A link notices unanswered requests much sooner.
    "grpc.keepalive_timeout_ms": 4 * limits.keepaliveTimeoutMs,
    // Each stream has its own connection, which closes with it, so a stalled connection is never reused.
    "grpc.use_local_subchannel_pool": 1,
    // A retry buffer would hold frames outside the send queue's limit.
    "grpc.enable_retries": 0,
    // Connect to peers directly, ignoring proxy environment variables.
    "grpc.enable_http_proxy": 0,
  };
}

/** Returns the options that the `grpc.Server` hosting the peer service must be created with. */
export function peerServerOptions(limits: TransportLimits): ServerOptions {
  checkOptions(limits, transportLimitNames, "limits");
  return connectionOptions(limits);
}

function connectionOptions(limits: TransportLimits): ChannelOptions {
  return {
    "grpc.keepalive_time_ms": limits.keepaliveMs,
    "grpc.keepalive_timeout_ms": limits.keepaliveTimeoutMs,
    "grpc.max_receive_message_length": receivedBytesMax(limits),
    "grpc-node.flow_control_window": peerWindowBytes(limits),
    "grpc.enable_channelz": 0,
  };
}

const { frameBytesMax } = defaultReplicaLimits;

/** Transport limits and timeouts that match `defaultReplicaLimits` of `@quorate/replica`. */
export const defaultTransportLimits: TransportLimits = Object.freeze({
  frameBytesMax,
  queueBytesMax: 8 * frameBytesMax,
  handshakeMs: 3_000,
  backoffMinMs: 50,
  backoffMaxMs: 3_000,
  keepaliveMs: 10_000,
  keepaliveTimeoutMs: 3_000,
  closeMs: 1_000,
});
