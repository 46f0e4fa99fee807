import { setTimeout as sleep } from "node:timers/promises";
import type { CallOptions, Client, Health, NodeStatus } from "@quorate/client";
import { connectWith } from "@quorate/client/local";
import { checkOptions } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { Logger } from "../base/log.ts";
import { checkReady, readyMsMax } from "@quorate/services/internal";
import { type NodeUrl, formatUrl, isWildcard } from "@quorate/services/values";
import type { NodeComponents } from "../start/compose.ts";
import { runLifecycle } from "../start/lifecycle.ts";
import { type RunningNode, assembleNode, openNode } from "../start/open.ts";
import { createEmbeddedLogger } from "./log.ts";
import { type OpenOptions, type OpenSettings, readOpenOptions } from "./options.ts";
import { toLeaveError, toOpenError, toRunError } from "./open-error.ts";
import { createEmbeddedTransport } from "./transport.ts";
import { systemClock } from "@quorate/transport-grpc/system";
import { describeType } from "../base/text.ts";
import type { Host } from "../start/host.ts";

/** Why an embedded node stopped: it was closed, it was removed from its cluster, or it failed with `error`. */
export type End = { readonly reason: "closed" | "removed" } | { readonly reason: "failed"; readonly error: unknown };

/** The options of {@link EmbeddedNode.close}. */
export interface CloseOptions {
  /**
   * Set this if the node will not return. A voter then first transfers its vote to a standby if autopilot has one, and
   * otherwise removes itself, which may take up to a minute. `closed` then reports `removed`. If it cannot leave, as the
   * only member or without a quorum, the node closes and the call rejects with a QuorateError.
   */
  readonly leave?: boolean | undefined;
}

/**
 * A member or standby that runs in this process, with the methods of a client. Calls go directly to the node, without a
 * socket.
 */
export interface EmbeddedNode extends Omit<Client, "status" | "health" | "close">, AsyncDisposable {
  /** The node's name. */
  readonly name: string;
  /** The gRPC URL at which other nodes and clients reach this node. */
  readonly url: string;
  /** The URL of the node's HTTP server; undefined unless the `http` option was set. */
  readonly httpUrl: string | undefined;
  /** Resolves when the node has stopped, for any reason. All operations reject from then on. */
  readonly closed: Promise<End>;
  /** Returns the status of this node, or of the node at `endpoint`. */
  status(endpoint?: string, options?: CallOptions): Promise<NodeStatus>;
  /** Returns the gRPC health status of this node, or of the node at `endpoint`. */
  health(endpoint?: string, options?: CallOptions): Promise<Health>;
  /** Returns the node's metrics in Prometheus's text format, as its HTTP server does at `/metrics`. */
  metrics(): Promise<string>;
  /**
   * Finishes running operations, disconnects from peers and closes the store. A member remains a member of its cluster,
   * unless `leave` is set.
   */
  close(options?: CloseOptions): Promise<void>;
}

/** The host of an embedded node. It reports how the node ended instead of exiting the process. */
class EmbeddedHost implements Host {
  readonly #end = Promise.withResolvers<{ readonly error: unknown } | undefined>();
  /** Resolves when the node has released all resources, with its failure if it failed. */
  readonly stopped: Promise<{ readonly error: unknown } | undefined> = this.#end.promise;
  /** Set as soon as the node fails. */
  failure: { readonly error: unknown } | undefined;
  begun: Promise<void> | undefined;
  /** Called as soon as the node fails. */
  onFailure: (error: unknown) => void = () => {};

  onFailed(error: unknown): void {
    this.failure ??= { error };
    this.onFailure(error);
  }

  onEnded(error?: unknown): void {
    this.#end.resolve(this.failure ?? (error === undefined ? undefined : { error }));
  }
}

/** How often `open()` checks for a quorum while it waits. */
const pollMs = 50;

/**
 * Starts a node in this process. Resolves when the node is a member or a standby of a cluster and reaches a quorum.
 *
 * On failure it releases all resources and rejects: with a TypeError for invalid options, a QuorateError if the node
 * cannot start, or the reason of `options.signal`.
 */
export async function open(options: OpenOptions = {}): Promise<EmbeddedNode> {
  const settings = validateOptions(options);
  const { startOptions, definitions, signal } = settings;
  const log = createEmbeddedLogger(startOptions.name, settings);
  const host = new EmbeddedHost();
  const clock = createGuardedClock((error) => parts.exits.fail(error));
  const parts: NodeComponents = await assembleNode(startOptions, { host, log, clock, definitions }).catch(
    (error: unknown) => {
      throw toOpenError(error);
    },
  );
  const onAbort = (): void => void parts.exits.halt();
  signal?.addEventListener("abort", onAbort);
  try {
    signal?.throwIfAborted();
    const node = await openNode(parts, startOptions, () => Promise.resolve(), settings.founding);
    await waitUntilReady(node, parts, log);
    return createEmbeddedClient(node, parts, host, settings);
  } catch (error) {
    await parts.exits.halt();
    throw signal?.aborted === true ? signal.reason : toOpenError(host.failure?.error ?? error);
  } finally {
    signal?.removeEventListener("abort", onAbort);
  }
}

function validateOptions(options: OpenOptions): OpenSettings {
  try {
    return readOpenOptions(options);
  } catch (error) {
    throw toOpenError(error);
  }
}

/** Resolves when the node is a member and reaches a quorum. Its membership tasks continue in the background. */
async function waitUntilReady(node: RunningNode, parts: NodeComponents, log: Logger): Promise<void> {
  const { exits, node: shared } = parts;
  await new Promise<void>((resolve, reject) => {
    let isMember = false;
    const onJoined = (): void => {
      isMember = true;
      resolve();
    };
    const onFailed = (error: Error): void => (isMember ? exits.fail(error) : reject(error));
    runLifecycle(node, parts, log, onJoined).then(() => reject(exits.stopping.reason as Error), onFailed);
  });
  const isReady = (): Promise<boolean> =>
    checkReady(shared, shared.clock.now() + readyMsMax).then(
      () => !shared.code.isBrieflyWithheld,
      () => false,
    );
  while (!(await isReady())) await sleep(pollMs, undefined, { signal: exits.stopping });
}

function createEmbeddedClient(
  node: RunningNode,
  parts: NodeComponents,
  host: EmbeddedHost,
  { timeoutMs, allowEtcdKeys }: OpenSettings,
): EmbeddedNode {
  const { exits, node: shared } = parts;
  const { replica, address, httpUrl, options } = node;
  // With TLS, the certificate is issued for the advertised address.
  const ownUrl = options.listen.secure === true ? address : formatUrl(toConnectableUrl(options.listen));
  const transport = { ...createEmbeddedTransport(parts, [ownUrl, address]), allowEtcdKeys };
  shared.access.embedderAllowsEtcdKeys = allowEtcdKeys;
  const connection = connectWith(transport, { endpoints: [ownUrl], timeoutMs, discovery: false, isEmbedded: true });
  const { client } = connection;
  host.onFailure = (error) => connection.close(toRunError(error));
  const closed = host.stopped.then((failure): End => {
    connection.close(toRunError(failure?.error));
    if (failure !== undefined) return { reason: "failed", error: toRunError(failure.error) };
    const { stage } = replica.status();
    return { reason: stage.kind === "retired" && stage.removed ? "removed" : "closed" };
  });
  const close = async (given?: CloseOptions): Promise<void> => {
    const isLeaving = readLeaveOption(given);
    // Effect workers need a running node to release the effects that they have claimed. If there are no workers, new
    // calls are rejected before this function first yields.
    const workers = connection.closeWorkers();
    if (workers !== undefined) await workers;
    host.begun = connection.drain();
    exits.stop(isLeaving);
    const end = await closed;
    if (isLeaving && replica.status().stage.kind === "member")
      throw toLeaveError(options.name, "error" in end ? end.error : undefined);
  };
  return {
    ...client,
    get endpoints() {
      return client.endpoints;
    },
    name: options.name,
    url: address,
    httpUrl,
    closed,
    metrics: parts.metrics.text,
    status: (endpoint = ownUrl, given) => client.status(endpoint, given),
    health: (endpoint = ownUrl, given) => client.health(endpoint, given),
    close,
    [Symbol.asyncDispose]: () => close(),
  };
}

/** `close` is often passed as an event listener, so an argument without a `leave` field is not an error. */
function readLeaveOption(options: CloseOptions | undefined): boolean {
  checkOptions(options, { leave: true });
  const leave: unknown = options?.leave ?? false;
  if (typeof leave !== "boolean") throw new TypeError(`\`leave\` must be a boolean, got ${describeType(leave)}`);
  return leave;
}

/** Replaces a wildcard address, which cannot be connected to, with loopback. */
function toConnectableUrl({ host, port }: NodeUrl): NodeUrl {
  if (!isWildcard({ host, port })) return { host, port };
  return { host: host === "0.0.0.0" ? "127.0.0.1" : "[::1]", port };
}

/** Wraps the system clock so that errors in its tasks go to `onError` instead of the embedding application. */
function createGuardedClock(onError: (error: unknown) => void): Clock {
  const catchErrors = (task: () => void) => (): void => {
    try {
      task();
    } catch (error) {
      onError(error);
    }
  };
  return {
    ...systemClock,
    after: (delayMs, task) => systemClock.after(delayMs, catchErrors(task)),
    defer: (task) => systemClock.defer(catchErrors(task)),
  };
}
