/** The default timeout of an operation. */
export const timeoutMsDefault = 10_000;

/** The default timeout of a membership change, which has to copy every key. */
export const changeTimeoutMsDefault = 600_000;

/** The maximum timeout: 24 hours. */
export const timeoutMsMax = 86_400_000;

/** The connect timeout, after which the next endpoint is tried. */
export const connectMs = 1_000;

/**
 * The timeout of one read attempt, after which the next endpoint is tried. It doubles after each timeout, and at least
 * once per pass over all endpoints.
 */
export const readAttemptMs = 1_250;

/** An endpoint that sends nothing for this long while a write is pending is avoided for new operations. */
export const silenceMs = 1_000;

/**
 * How long a response proves that an endpoint is alive. After that, a write to the endpoint is preceded by a liveness
 * check.
 */
export const livenessValidMs = 2_000;

/** The timeout of the liveness check that precedes a write. */
export const livenessCheckTimeoutMs = 1_000;

/**
 * The minimum time that must remain before the deadline for a write to be sent. It is capped at a fifth of the write's
 * timeout.
 */
export const writeReserveMs = 1_000;

/**
 * The deadline sent to a node is earlier than the client's by this margin, or by a quarter of the timeout if that is
 * less.
 */
export const responseMarginMs = 500;

/** How long an endpoint is avoided after a failure. */
export const avoidMs = 5_000;

/** How long an endpoint that belongs to another cluster is avoided. */
export const avoidForeignMs = 60_000;

/**
 * The interval between attempts to fail back to the first configured endpoint. Jitter extends it up to twofold, so that
 * clients do not return all at once. It is long, so that a flapping endpoint costs little.
 */
export const failbackIntervalMs = 30_000;

/**
 * How long writes go directly to the node that a response named as the owner of their keys. They then return to the
 * preferred endpoint, which names the owner again if necessary.
 */
export const ownerHintTtlMs = 30_000;

/** The bounds of the jittered backoff between passes over the endpoints. */
export const backoffMsMin = 50;
export const backoffMsMax = 500;

/** The minimum interval and the timeout of background member discovery. */
export const discoveryIntervalMs = 200;
export const discoveryTimeoutMs = 2_000;

/**
 * How long a new client waits for its other endpoints after the first has responded, unless a majority agrees earlier.
 * The longer wait applies while the cluster that responded is too small to be that of most endpoints.
 */
export const stragglerWaitMs = 200;
export const smallClusterWaitMs = 1_000;

/** How often an unchanged watch of the members is reopened, and the longest pause after it has failed on all nodes. */
export const memberWatchMs = 15_000;

/** The maximum number of discovered endpoints. */
export const endpointsMax = 64;

/** The maximum number of entries that a node returns in one page. */
export const pageMax = 10_000;

/** The maximum size of a key or name, in bytes of UTF-8. */
export const keyBytesMax = 1024;

/** The highest value size limit that a node can be configured with. Its actual limit may be lower. */
export const valueBytesMax = 2_097_152;

/** The limits on the number and total size of a client's operations in flight. */
export const operationsMax = 65_536;
export const operationBytesMax = 268_435_456;

/**
 * The size limit for batching requests into one session message. A larger operation is sent in a message of its own.
 */
export const sessionMessageBytesMax = 1_048_576;

/** The size limit of a message that a node receives. */
export const requestBytesMax = 4_259_840;

/**
 * The size limit of a session stream through a proxy, which counts the whole stream as one request body. This is the
 * default of nginx's `client_max_body_size`.
 */
export const proxiedStreamBytesMax = 1_048_576;

/**
 * A session stream through a proxy takes no further operation after this long. Traefik ends a request whose body is
 * incomplete after 60 s.
 */
export const proxiedStreamMsMax = 30_000;

/**
 * How many session streams through a proxy run at once, not counting those older than `proxiedSessionTurnMs`. Each costs
 * the proxy a connection to a node, and a burst of large writes would otherwise open hundreds.
 */
export const proxiedSessionsMax = 8;
export const proxiedSessionTurnMs = 5_000;

/** The idle timeout of a further connection that blocking calls have opened to a proxy. */
export const spareConnectionIdleMs = 2_000;

/** A streaming call accepts no more messages while this many bytes are waiting to be sent. */
export const unsentBytesMax = 4_194_304;

/** The idle timeout of a session. The next operation opens a new one. */
export const sessionIdleMs = 1_000;

/** The minimum interval between a session's deadline checks. A timeout can be reported late by up to this much. */
export const sweepMs = 10;

/** The delay before reconnecting to an endpoint after a failed connection attempt. */
export const reconnectMs = 100;

/** While a connection attempt hangs, parallel attempts start at this interval, each with this timeout. */
export const parallelDialIntervalMs = 250;
export const parallelDialTimeoutMs = 1_000;

/** An endpoint that accepts no connection within this time counts as unreachable. */
export const dialTimeoutMs = 10_000;

/** A connection that receives nothing for this long while a response is pending is pinged. */
export const pingAfterMs = 250;

/** If a ping on a silent connection takes longer than this, a replacement connection is opened in parallel. */
export const pingTimeoutMs = 100;

/** A message that is incomplete for this long shows that its link is slow. */
export const slowMessageMs = 100;

/** The interval and timeout of keepalive pings on a connection in use. */
export const keepaliveMs = 10_000;
export const keepaliveTimeoutMs = 3_000;

/** The HTTP/2 flow control window. The default of 64 KiB would limit throughput on high-latency links. */
export const flowControlWindowBytes = 1_048_576;

/** The number of unread watch events at which the queue is compacted to the last event of each key. */
export const queuedEvents = 1_024;

/** The size of unread events at which a watch is paused. */
export const queuedBytesMax = 33_554_432;

/**
 * The heartbeat interval of a watch stream, and the number of missed heartbeats after which the node counts as failed.
 */
export const heartbeatMs = 1_000;
export const missedHeartbeatsMax = 3;

/** The delay before retrying a watch that a node rejected with a transient error. */
export const watchRetryMs = 500;

/** How many operations that a node has refused as overloaded are retried at a time, and how many may wait for that. */
export const overloadRetriesMax = 128;
export const overloadWaitersMax = 4_096;
