import { MultiMap } from "@quorate/primitives";
import type { Clock } from "@quorate/replica";
import type { ClaimedEffect } from "./attempts.ts";
import type { ReadyQueue } from "./ready-queues.ts";

/** The lease on which the claims of a worker depend (R34). An idle worker has none. */
export interface WorkerLease {
  /** The key by which claims refer to the lease. */
  readonly key: string;
  readonly ttlMs: number;
}

/** The poll through which a {@link LocalWorker} receives effects. */
export interface Receiver {
  readonly machine: string;
  readonly lease: WorkerLease;
  readonly sequence: number;
  readonly wake: () => void;
  /** Returns a claim to the cluster. */
  readonly release: (register: string, claim: string) => void;
}

/** A worker with a lease that is polling this node, or is about to poll it again. */
export interface LocalWorker {
  /** Its latest poll. */
  receiver: Receiver;
  /** How many more effects it can run, including the unsent ones. */
  capacity: number;
  queues: readonly ReadyQueue[];
  /** The claims for it that are being written, or are in the inbox. The worker does not know them yet. */
  readonly unsent: Set<string>;
  /** The committed claims for its next response. */
  readonly inbox: ClaimedEffect[];
  cancelRemoval: () => void;
}

/** The workers for which this node can claim an effect in the write that creates it (R34). */
export class LocalWorkers {
  readonly #clock: Clock;
  readonly #byKey = new Map<string, LocalWorker>();
  readonly #keysByMachine = new MultiMap<string, string>();
  /** The workers of each queue that may have capacity, least recently used first. */
  readonly #byQueue = new MultiMap<ReadyQueue, LocalWorker>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether a worker for this machine is registered. */
  serves(machine: string): boolean {
    return this.#keysByMachine.get(machine).size > 0;
  }

  /** Whether this node has seen a later poll of the worker. */
  isSuperseded(key: string, sequence: number): boolean {
    return sequence !== 0 && sequence < (this.#byKey.get(key)?.receiver.sequence ?? 0);
  }

  /** Registers a poll, which replaces any earlier one of its worker. */
  attach(receiver: Receiver): LocalWorker {
    const { key } = receiver.lease;
    const worker = this.#byKey.get(key) ?? {
      receiver,
      capacity: 0,
      queues: [],
      unsent: new Set(),
      inbox: [],
      cancelRemoval: () => {},
    };
    worker.cancelRemoval();
    worker.receiver = receiver;
    this.#byKey.set(key, worker);
    this.#keysByMachine.add(receiver.machine, key);
    return worker;
  }

  /** Ends a poll. The claims in the inbox are released unless the worker polls again within `nextPollMs`. */
  detach(worker: LocalWorker, receiver: Receiver, nextPollMs: number): void {
    if (worker.receiver !== receiver) return;
    if (nextPollMs > 0) worker.cancelRemoval = this.#clock.after(nextPollMs, () => this.#remove(worker));
    else this.#remove(worker);
  }

  /** Sets how many effects of which queues the worker can take. */
  setCapacity(worker: LocalWorker, queues: readonly ReadyQueue[], capacity: number): void {
    for (const queue of worker.queues) this.#byQueue.delete(queue, worker);
    worker.queues = queues;
    worker.capacity = capacity;
    for (const queue of queues) this.#byQueue.add(queue, worker);
  }

  /** Selects a worker of one of these queues that has capacity and qualifies. The workers of a queue take turns. */
  select(queues: readonly ReadyQueue[], qualifies: (worker: LocalWorker) => boolean): LocalWorker | undefined {
    for (const queue of queues) {
      for (const worker of this.#byQueue.get(queue)) {
        // A worker that does not qualify is not examined again until its poll next runs.
        this.#byQueue.delete(queue, worker);
        if (worker.unsent.size >= worker.capacity || !qualifies(worker)) continue;
        this.#byQueue.add(queue, worker);
        return worker;
      }
    }
    return undefined;
  }

  /** Passes a committed claim to its worker, or releases it if the worker has left. */
  deliver(worker: LocalWorker, claimed: ClaimedEffect): void {
    worker.inbox.push(claimed);
    // Deferred, so that the claims of one batch of writes share a response.
    if (this.#byKey.get(worker.receiver.lease.key) === worker) this.#clock.defer(() => worker.receiver.wake());
    else this.collect(worker, () => false);
  }

  /** Empties the inbox. Returns the claims that `accepts`, and releases the others. */
  collect(worker: LocalWorker, accepts: (claimed: ClaimedEffect) => boolean): ClaimedEffect[] {
    return worker.inbox.splice(0).filter((claimed) => {
      const { claim = "" } = claimed.effect;
      worker.unsent.delete(claim);
      if (accepts(claimed)) return true;
      worker.receiver.release(claimed.register, claim);
      return false;
    });
  }

  stop(): void {
    for (const worker of this.#byKey.values()) this.#remove(worker);
  }

  #remove(worker: LocalWorker): void {
    worker.cancelRemoval();
    this.#byKey.delete(worker.receiver.lease.key);
    this.#keysByMachine.delete(worker.receiver.machine, worker.receiver.lease.key);
    this.setCapacity(worker, [], 0);
    this.collect(worker, () => false);
  }
}
