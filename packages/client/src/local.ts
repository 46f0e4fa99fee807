import { type Client, createClient } from "./client.ts";
import type { Transport } from "./connection/transport.ts";
import { closeWorkers } from "./effects/worker.ts";
import { Runner } from "./operations/runner.ts";

export { createAtomicFile, syncDirectoryEntry } from "./backup/atomic-file.ts";
export { checkTimeout, checkToken } from "./client.ts";
export type { Call, CallEvents, Ended } from "./connection/call.ts";
export { Http2Connection } from "./connection/http2-connection.ts";
export { http2Transport } from "./connection/http2-transport.ts";
export type { Method } from "./connection/method.ts";
export type { TraceHeaders } from "./connection/tracing.ts";
export type { ConnectAttempt, Connection, Transport } from "./connection/transport.ts";
export { requireOnly, requireOptions } from "./input/validate.ts";
export type { Platform, Timer } from "./platform.ts";

/** The options of {@link connectWith}. */
export interface TransportOptions {
  /** Node URLs in the form `http://host:port`, passed to the transport as they are. */
  readonly endpoints: readonly string[];
  /** The default timeout of an operation, in milliseconds. */
  readonly timeoutMs: number;
  /** Whether the client also uses the URLs that the members advertise; true by default. */
  readonly discovery?: boolean;
  /** Whether the client belongs to an embedded node, which may call any member that it names. */
  readonly isEmbedded?: boolean;
}

/** A client on a custom transport, with the controls that the owner of an embedded node needs. */
export interface TransportConnection {
  readonly client: Client;
  /** The IDs of the leases that the client renews automatically. */
  readonly renewedLeases: ReadonlySet<string>;
  /** Closes the client's workers. Returns undefined if there are none. */
  closeWorkers(): Promise<unknown> | undefined;
  /** Stops accepting new operations. Resolves when those in flight have finished. */
  drain(): Promise<void>;
  /**
   * Like `client.close()`. `failure` is the error that forced the close, and becomes the cause of the resulting errors.
   */
  close(failure?: unknown): void;
}

/** Creates a client that sends every call through `transport` instead of HTTP/2. */
export function connectWith(transport: Transport, options: TransportOptions): TransportConnection {
  const runner = new Runner(options.endpoints, undefined, options.timeoutMs, transport, options.discovery);
  return {
    client: createClient(runner, options.isEmbedded),
    renewedLeases: runner.renewedLeases,
    closeWorkers: () => closeWorkers(runner),
    drain: () => runner.drain(),
    close: (failure) => runner.close(failure),
  };
}
