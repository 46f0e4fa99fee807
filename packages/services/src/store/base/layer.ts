import { DeadlineTimer, ignoreExpected } from "@quorate/primitives";
import {
  type Clock,
  type Current,
  type IndexItem,
  OperationError,
  type PeerChannelHandler,
  type Random,
  type Replica,
  type WriteSubscription,
} from "@quorate/replica";
import type { CommandHandlers, PeerProtocol } from "./commands.ts";
import type { BaseContext, Logger } from "./context.ts";
import { ServiceError } from "./error.ts";

/**
 * What the store, the cluster and the actors each contribute to a node. `Context` is what the layer needs from the
 * assembled node, which has the services of all three.
 */
export interface Layer<Services, Context> {
  readonly services: Services;
  /** Executes the commands that other nodes forward. */
  readonly commands: CommandHandlers;
  /** Serves the requests on the peer channel, by their first byte. */
  readonly peerHandlers: Readonly<Partial<Record<PeerProtocol, PeerHandler<Context>>>>;
  readonly indexer: LayerIndexer;
  /** Selects the registers to pass to `stored`, besides leases, locks and instances. It is called for every write. */
  readonly tracks: (register: string) => boolean;
  /** Receives the writes of the local store that any layer tracks. */
  readonly stored: WriteSubscription["stored"];
  /** Starts the background work, once the replica is attached. */
  readonly start: (node: Context) => void;
  readonly stop: () => void;
}

/** Serves one request on the peer channel. */
export type PeerHandler<Context> = (node: Context, ...request: Parameters<PeerChannelHandler>) => Promise<Uint8Array>;

/** The entries that a layer's registers have in the index of pending work (R46). A change needs a new index version. */
export interface LayerIndexer {
  /** Whether a register can have entries. It is called for every write, so it must be cheap. */
  readonly selects: (register: string, isTagged: boolean) => boolean;
  /** Returns the entries of a register; undefined to leave it to a lower layer. */
  readonly itemsOf: (register: string, current: Current) => readonly IndexItem[] | undefined;
  /** The queues whose registers are passed to `stored` at startup. */
  readonly startupQueues?: readonly string[];
}

/** The entry of a register that a service tracks in memory, and must therefore be told of at startup. */
export const startupEntry: IndexItem = { queue: "startup" };

/** The settings that all layers share. */
export interface NodeOptions {
  /** The name of the node. */
  readonly name: string;
  readonly clock: Clock;
  /** The source of tokens and peer keys, which must be cryptographically secure in production. */
  readonly random: Random;
  readonly log: Logger;
  /** The maximum duration of one operation. Default: 5 s. */
  readonly requestTimeoutMs?: number;
}

/** What all layers are built on. They exist before the replica, because `openReplica` needs their callbacks. */
export interface LocalNode {
  readonly base: BaseContext;
  /** Returns the replica; undefined until it is attached. */
  readonly attached: () => Replica | undefined;
  readonly attach: (replica: Replica) => void;
}

/** Creates a node without a replica. */
export function createLocalNode({ name, clock, random, log, requestTimeoutMs = 5_000 }: NodeOptions): LocalNode {
  let attached: Replica | undefined;
  let cause: Parameters<BaseContext["explainNotReady"]>[0];
  const replica = (): Replica => {
    if (attached !== undefined) return attached;
    throw new ServiceError("NOT_READY", cause?.message ?? `${name} is starting`, cause?.metadata);
  };
  const explainNotReady = (given: typeof cause): void => void (cause = given);
  const ignoreOperationError = ignoreExpected([OperationError, ServiceError], (err) =>
    log.error({ err }, "ignored an unexpected error"),
  );
  const deadlines = new DeadlineTimer(clock);
  return {
    base: { name, clock, random, log, replica, explainNotReady, ignoreOperationError, requestTimeoutMs, deadlines },
    attached: () => attached,
    attach: (opened) => void (attached = opened),
  };
}
