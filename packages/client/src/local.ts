import { type Client, createClient } from "./client.ts";
import { http2Transport } from "./connection/http2-transport.ts";
import type { Transport } from "./connection/transport.ts";
import { closeWorkers } from "./effects/worker.ts";
import { type LocalNode, LocalOperator } from "./operations/local.ts";
import { Runner } from "./operations/runner.ts";
import type { Encryption } from "./tls/renewal.ts";
import { LocalSource, type WatchableNode } from "./watching/local.ts";
import { NetworkSource } from "./watching/network.ts";

export { createAtomicFile, syncDirectoryEntry } from "./backup/atomic-file.ts";
export { checkTimeout, checkToken } from "./client.ts";
export type { Call, CallEvents, Ended } from "./connection/call.ts";
export { Http2Connection } from "./connection/http2-connection.ts";
export { http2Transport } from "./connection/http2-transport.ts";
export type { Method } from "./connection/method.ts";
export type { TraceHeaders } from "./connection/tracing.ts";
export type { ConnectAttempt, Connection, Transport } from "./connection/transport.ts";
export { requireOnly, requireOptions } from "./input/validate.ts";
export type { LocalNode } from "./operations/local.ts";
export type { Platform, Timer } from "./platform.ts";
export type { LocalWatch, WatchableNode } from "./watching/local.ts";
export type { Target, Told } from "./watching/source.ts";

/** A client of an embedded node, with the controls that the node's owner needs. */
export interface LocalConnection {
  readonly client: Client;
  /** Closes the client's workers. Returns undefined if there are none. */
  closeWorkers(): Promise<unknown> | undefined;
  /** Stops accepting new operations. Resolves when those in flight have finished. */
  drain(): Promise<void>;
  /**
   * Like `client.close()`. `failure` is the error that forced the close, and becomes the cause of the resulting errors.
   */
  close(failure?: unknown): void;
}

/**
 * Creates a client for a node embedded in this process, as `@quorate/node` does. Operations on keys and machines, and
 * watches, call the node directly. Other calls use `transport`, without discovery, or else HTTP/2 with `encryption`.
 */
export function connectLocally(
  node: LocalNode & WatchableNode,
  timeoutMs: number,
  encryption?: Encryption,
  transport?: Transport,
): LocalConnection {
  const discovery = transport === undefined;
  const runner = new Runner([node.url], undefined, timeoutMs, transport ?? http2Transport(encryption), discovery);
  return createLocalConnection(runner, createClient(runner, new LocalOperator(runner, node), new LocalSource(node)));
}

/** The options of {@link connectWith}. */
export interface TransportOptions {
  /** Node URLs in the form `http://host:port`, passed to the transport as they are. */
  readonly endpoints: readonly string[];
  /** The default timeout of an operation, in milliseconds. */
  readonly timeoutMs: number;
  /** Whether the client also uses the URLs that the members advertise; true by default. */
  readonly discovery?: boolean;
}

/** A client on a custom transport. */
export interface TransportConnection extends LocalConnection {
  /** The IDs of the leases that the client renews automatically. */
  readonly renewedLeases: ReadonlySet<string>;
}

/** Creates a client that sends every call through `transport` instead of HTTP/2. */
export function connectWith(transport: Transport, options: TransportOptions): TransportConnection {
  const runner = new Runner(options.endpoints, undefined, options.timeoutMs, transport, options.discovery);
  const client = createClient(runner, runner, new NetworkSource(runner));
  return { ...createLocalConnection(runner, client), renewedLeases: runner.renewedLeases };
}

function createLocalConnection(runner: Runner, client: Client): LocalConnection {
  return {
    client,
    closeWorkers: () => closeWorkers(runner),
    drain: () => runner.drain(),
    close: (failure) => runner.close(failure),
  };
}
