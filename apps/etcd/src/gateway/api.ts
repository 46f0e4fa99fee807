import type { Client } from "@quorate/client";
import type { LogSizes, LogStatus, PeerTransport, Registers } from "../log/api.ts";
import type { EtcdError } from "../wire/errors.ts";
import type * as wire from "../wire/messages.ts";
import type { Methods } from "../wire/methods.ts";
import type { DataMemory } from "./memory-quota.ts";

/** The version that the gateway reports. kube-apiserver sends progress requests only to 3.5.13 or later. */
export const etcdVersion = "3.5.16";

/** The history that automatic compaction keeps. */
export type Compaction =
  | { readonly mode: "periodic"; readonly retentionMs: number }
  | { readonly mode: "revision"; readonly revisions: number }
  | { readonly mode: "off" };

/** The members of a cluster whose gateways run their own nodes. */
export interface Membership {
  /** Omits the client URLs, which each gateway registers itself. */
  listMembers(): Promise<readonly wire.Member[]>;
  addMember(request: wire.MemberAddRequest): Promise<wire.Member>;
  updateMember(request: wire.MemberUpdateRequest): Promise<void>;
  removeMember(id: bigint): Promise<void>;
  promoteMember(id: bigint): Promise<void>;
}

/** What the recovery of a rescued namespace gives up only with the operator's consent (E10). */
export type Loss = "keys" | "auth";

export interface GatewayOptions {
  readonly client: Registers & Pick<Client, "members">;
  readonly namespace: string;
  readonly name: string;
  readonly clientUrls: readonly string[];
  /** The URL at which the other gateways reach this one. */
  readonly peerUrl: string;
  /** By default, it derives from `peerUrl`. */
  readonly memberId?: bigint | undefined;
  /** Undefined for a standalone gateway, which cannot change the cluster. */
  readonly membership?: Membership | undefined;
  /** Sets whether callers need credentials to reach the namespace at the nodes' own ports. Undefined if they always do. */
  readonly closeNativePorts?: ((isClosed: boolean) => Promise<void>) | undefined;
  /** Whether the client port requires certificates. */
  readonly requiresCertificates?: boolean | undefined;
  /** A client URL that only authentication protects. The gateway fails if it finds that disabled. */
  readonly exposedUrl?: string | undefined;
  readonly transport: PeerTransport;
  /** Whether responses are piling up unsent. Large reads and watches then slow down. */
  readonly isCongested?: (() => boolean) | undefined;
  /** Whether the gateway is listed as a member only while it runs. */
  readonly leavesOnStop?: boolean | undefined;
  /** Reports a failure of background work or of an attempt to open, which is retried. */
  readonly onError: (task: string, error: unknown) => void;
  /** Called at most once, after opening, if the cluster was replaced or the log is unreadable. The process must exit. */
  readonly onFatal: (error: Error) => void;
  /** Called with the cause when the NOSPACE alarm is raised, and with undefined when it clears. */
  readonly onAlarm?: ((cause: string | undefined) => void) | undefined;
  /** Reports the state in which a restored or rescued namespace continues, and what was dropped. */
  readonly onRecovery?: ((message: string) => void) | undefined;
  readonly acceptedLosses?: readonly Loss[] | undefined;
  /** Cancels opening, which otherwise waits until the cluster is available. */
  readonly signal?: AbortSignal | undefined;
  readonly memory?: DataMemory | undefined;
  /** Defaults to 2 GiB, or to what fits in `memory` if that is less. */
  readonly quotaBytes?: number | undefined;
  /** The limit of a write, and the size of a watch fragment. Defaults to 1.5 MiB. */
  readonly maxRequestBytes?: number | undefined;
  /** Limits the writes that wait for the log. */
  readonly queuedBytes?: number | undefined;
  /** Limits the memory of the watches, and of the calls that wait for a lock or an election. Defaults to 1 GiB. */
  readonly watchBytes?: number | undefined;
  /** Returns the encoded report for `quorate doctor`, which is stored with each registration. */
  readonly report?: (() => Promise<Uint8Array>) | undefined;
  /** Defaults to 128. */
  readonly maxTxnOps?: number | undefined;
  /** By default, history is limited by its size. */
  readonly compaction?: Compaction | undefined;
  /** The interval of progress notifications. Defaults to 10 minutes. */
  readonly progressIntervalMs?: number | undefined;
  /** The timeout of a request. Defaults to 7 seconds. */
  readonly timeoutMs?: number | undefined;
  /** How long an unused token stays valid. Defaults to 5 minutes. */
  readonly tokenTtlMs?: number | undefined;
  readonly sizes?: LogSizes | undefined;
}

type Streaming = "snapshot" | "observe";
type RequestOf<Name extends keyof Methods> = ReturnType<Methods[Name]["request"]["decode"]>;
type ResponseOf<Name extends keyof Methods> = ReturnType<Methods[Name]["response"]["decode"]>;

/**
 * etcd's calls with one response per request. They validate and authorize it, and reject with an {@link EtcdError}.
 * `leaseKeepAlive` handles one message of its stream. Each is a write, so a stream should have many in flight.
 */
export type Calls = {
  readonly [Name in Exclude<keyof Methods, "watch" | Streaming>]: (
    request: keyof RequestOf<Name> extends never ? unknown : RequestOf<Name>,
    context?: CallContext,
  ) => Promise<ResponseOf<Name>>;
};

/** etcd's calls with one request and a stream of responses. */
export type StreamingCalls = {
  readonly [Name in Streaming]: (request: RequestOf<Name>, context: CallContext) => AsyncIterable<ResponseOf<Name>>;
};

/** What a client presents. A token takes precedence. */
export interface Credentials {
  readonly token?: string | undefined;
  /** The common name in the client's verified certificate. */
  readonly commonName?: string | undefined;
  /** The `Date.now()` at which the call started. A token does not expire during a call. */
  readonly receivedAt: number;
}

export interface CallContext {
  /** Aborted when the client leaves or its deadline passes. Node.js creates it on first access, which is slow. */
  readonly signal: AbortSignal;
  readonly credentials?: Credentials | undefined;
}

/** The connection of a watch stream. */
export interface WatchSink {
  /** Returns false if its buffer is full. The stream then sends nothing until {@link WatchStream.resume}. */
  send(response: wire.WatchResponse): boolean;
  /** Ends the call. The stream is already closed. */
  fail(error: EtcdError): void;
}

export interface WatchStream {
  /** Handles requests in the order of the calls, and never rejects. The caller bounds the number of pending ones. */
  handle(request: wire.WatchRequest): Promise<void>;
  resume(): void;
  /** Cancels all watches. They continue if the client only closes its side of the call. */
  close(): void;
}

export interface GatewayMetrics extends LogStatus {
  /** Whether its status names this gateway as the leader. */
  readonly isLeader?: boolean;
  readonly isLearner?: boolean;
  readonly revision: number;
  readonly compactRevision: number;
  readonly sizeBytes: number;
  readonly quotaBytes: number;
  readonly leases: number;
  readonly watchers: number;
}

export interface HealthCheck {
  /** Whether the check passes without a quorum. */
  readonly serializable: boolean;
  /** Whether the NOSPACE alarm fails the check. */
  readonly needsSpace?: boolean;
  /** Whether the check passes despite the CORRUPT alarm. */
  readonly allowsCorrupt?: boolean;
}

/** etcd's services on decoded messages. `openGateway` creates one. */
export interface Gateway {
  readonly calls: Calls;
  readonly streamingCalls: StreamingCalls;
  /**
   * False once the cluster has been unreachable for longer than a failover takes. Calls with the metadata `hasleader`
   * must then fail with etcd's no-leader error.
   */
  readonly hasLeader: boolean;
  readonly metrics: GatewayMetrics;
  /** Calls the listener whenever `hasLeader` becomes false, until the returned function is called. */
  onLeaderLost(listener: () => void): () => void;
  watch(sink: WatchSink, context?: CallContext): WatchStream;
  /** Resolves with the `reason` that `/health` reports, or with undefined if the gateway is healthy. */
  checkHealth(options: HealthCheck): Promise<string | undefined>;
  /** Answers a request from another gateway's transport. */
  servePeer(request: Uint8Array): Promise<Uint8Array>;
  /** Fails pending calls and watch streams. It does not close the client. */
  close(): Promise<void>;
}
