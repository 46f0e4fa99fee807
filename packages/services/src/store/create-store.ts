import type { Current } from "@quorate/replica";
import { Gate } from "./admission/gate.ts";
import { HeapBudget } from "./admission/heap.ts";
import { type MemoryPlan, planMemory } from "./admission/plan.ts";
import { serveUsersChange } from "./auth/announce-users.ts";
import { system } from "./auth/caller.ts";
import { accessRegister } from "./auth/content.ts";
import { withCaller } from "./auth/context.ts";
import { type UserSource, createAccess } from "./auth/create-access.ts";
import { type CommandHandlers, peerProtocol } from "./base/commands.ts";
import { localIndex, phaseLatencyMs } from "./base/context.ts";
import { InFlight } from "./base/in-flight.ts";
import { type Layer, type LayerIndexer, type LocalNode, startupEntry } from "./base/layer.ts";
import { TaskErrors } from "./base/task-errors.ts";
import type { Tracing } from "./base/tracing.ts";
import { runForwardedTxn } from "./idempotency/coordinator.ts";
import { kvCommands } from "./kv/commands.ts";
import { isTrackedInMemory, leasePrefix, timePrefix } from "./leases/content.ts";
import { countdownOf } from "./leases/countdown.ts";
import { createExpiredDeleter, createExpiryRanker } from "./leases/delete-expired.ts";
import { LeaseExpiry } from "./leases/expiry.ts";
import { serveAdoption, serveRemainingTimes } from "./leases/handover.ts";
import type { LeaseContext } from "./leases/permissions.ts";
import { TtlExpiry, ttlEntries } from "./leases/ttl-expiry.ts";
import { listLocksOfLease } from "./locks/list.ts";
import { type LockFollowers, notifyLockFollowers } from "./locks/lock-events.ts";
import { LockMaintenance } from "./locks/lock-maintenance.ts";
import { LockWaiters } from "./locks/lock-waiters.ts";
import { lockCommands } from "./locks/queue.ts";
import type { TxnContext } from "./txn/planning.ts";
import type { InstanceSteps } from "./txn/plan.ts";
import { RetryPriorities } from "./txn/priorities.ts";
import { Router } from "./txn/router.ts";
import type { WatchContext } from "./watch/watch.ts";
import { Watchers } from "./watch/watchers.ts";
import { DelayedWrites } from "./writes/delayed-writes.ts";

/** The settings of the store. */
export interface StoreOptions {
  /** The maximum size of a value. Default: 1 MiB. */
  readonly valueBytesMax?: number;
  /** Default: the plan for 2 GiB. */
  readonly memory?: MemoryPlan;
  readonly tracing?: Tracing | undefined;
}

/** What the store needs from the layers above it. It calls none of these while it is being created. */
export interface StoreDependencies {
  readonly instanceSteps: InstanceSteps;
  readonly users: () => UserSource;
  /** The least memory for leases and held locks that the other voters last reported. */
  readonly storedBytesMaxElsewhere: () => number;
}

/** The services of the store. */
export interface StoreServices extends Omit<TxnContext & WatchContext, "caller">, LockFollowers {
  readonly inFlight: InFlight;
  readonly taskErrors: TaskErrors;
  readonly delayedWrites: DelayedWrites;
  readonly tracing: Tracing | undefined;
}

/** The lowest layer of a node. */
export type StoreLayer = Layer<StoreServices, StoreServices>;

/** The commands on keys and locks that other nodes forward. */
export const storeCommands: CommandHandlers = { ...kvCommands, ...lockCommands };

/** Assembles the store: users, keys, leases, locks, transactions and watches. */
export function createStore(node: LocalNode, options: StoreOptions, above: StoreDependencies): StoreLayer {
  const services = createStoreServices(node, options, above);
  return {
    services,
    commands: storeCommands,
    peerHandlers: {
      [peerProtocol.transaction]: runForwardedTxn,
      [peerProtocol.usersChanged]: (context, _request, _origin, deadline) => serveUsersChange(context, deadline),
      [peerProtocol.remainingTimes]: serveRemainingTimes,
      [peerProtocol.adoptCountdowns]: serveAdoption,
    },
    indexer: storeIndexer,
    tracks: (key) => key === accessRegister,
    stored: (key, current) => notifyOfWrite(services, key, current),
    start: (context) => startExpiry(withCaller(context, system)),
    stop() {
      services.leaseExpiry.stop();
      services.ttlExpiry.stop();
      services.lockWaiters.stop();
      services.lockMaintenance.stop();
      services.priorities.stop();
    },
  };
}

function createStoreServices(node: LocalNode, options: StoreOptions, above: StoreDependencies): StoreServices {
  const { base, attached } = node;
  const { clock } = base;
  const { valueBytesMax = 1024 * 1024, memory = planMemory({ memoryBytes: 2 * 1024 ** 3 }) } = options;
  const ttlBytesMax = memory.stateBytes;
  const leaseExpiry = new LeaseExpiry(clock);
  const hasLease = (id: string): boolean => leaseExpiry.tracks(leasePrefix + id);
  const lockMaintenance = new LockMaintenance(clock, hasLease, undefined, ttlBytesMax / 4);
  return {
    ...base,
    valueBytesMax,
    ttlBytesMax,
    gate: new Gate(base, attached, memory, valueBytesMax),
    heap: new HeapBudget(base, memory, {
      leaseBytes: () => leaseExpiry.ages.bytes,
      heldLocks: lockMaintenance.held,
      bytesMaxElsewhere: above.storedBytesMaxElsewhere,
    }),
    inFlight: new InFlight(),
    taskErrors: new TaskErrors(base),
    tracing: options.tracing,
    access: createAccess(node, above.users),
    leaseExpiry,
    ttlExpiry: new TtlExpiry(base, () => attached()?.index, leaseExpiry),
    lockWaiters: new LockWaiters(clock, hasLease),
    lockMaintenance,
    listLocks: listLocksOfLease,
    router: new Router(),
    priorities: new RetryPriorities(clock, () => attached()?.internal.intents),
    instanceSteps: above.instanceSteps,
    delayedWrites: new DelayedWrites(clock, () => attached()?.internal.intents),
    watchers: new Watchers(),
  };
}

function notifyOfWrite(services: StoreServices, key: string, current: Current | undefined): void {
  if (key === accessRegister) {
    services.access.stored(current);
  } else if (isTrackedInMemory(key)) {
    services.leaseExpiry.stored(key, current);
    notifyLockFollowers(services, key, current);
  }
}

/** Starts the schedulers that expire leases, keys and locks while this node is a member. */
function startExpiry(node: LeaseContext & LockFollowers): void {
  const index = localIndex(node);
  const phaseMs = (): number => phaseLatencyMs(node);
  const expiry = { rankOf: createExpiryRanker(node), phaseMs, end: createExpiredDeleter(node) };
  node.leaseExpiry.begin(expiry);
  node.ttlExpiry.begin(index, expiry);
  node.lockMaintenance.begin(node);
}

/** Indexes the users, leases and locks for the next start, and everything with a TTL by its due time. Pure. */
export const storeIndexer: LayerIndexer = {
  selects: (key, isTagged) => isTagged || key.startsWith(timePrefix) || key === accessRegister,
  itemsOf: (key, current) =>
    isTrackedInMemory(key) || key === accessRegister ? [startupEntry] : ttlEntries(countdownOf(key, current)),
  startupQueues: [startupEntry.queue],
};
