/**
 * The options of an HTTP/2 server that limit how fast a client may cancel calls. By default, Node.js drops a connection
 * after 1,000 cancellations, with all its other calls. One signal can cancel more, as can the clients of one proxy.
 */
export const streamResetLimits = { streamResetBurst: 100_000, streamResetRate: 10_000 } as const;
