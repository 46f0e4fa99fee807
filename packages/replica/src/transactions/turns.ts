import { BoundedMap, sleep } from "@quorate/primitives";
import type { Register } from "@quorate/synod";
import type { LockResult } from "./steps.ts";
import { type LockResolver, type LockResolverOptions, storedTransactionState } from "./lock-resolver.ts";

export interface TurnsOptions extends Pick<LockResolverOptions, "cachedRegisterOf" | "phaseMs" | "clock"> {
  readonly lockResolver: Pick<LockResolver, "waitForUnlock" | "waitForCommitRecordRemoval">;
  /** Called for each transaction of another node that this node encounters on a key. */
  readonly onForeignTransaction: (key: string) => void;
  /** Whether the transactions that use a key are of a kind that other nodes forward when they conflict. */
  readonly isRouted: (key: string) => boolean;
  /** This process's proposer id, which is also the prefix of its transaction ids. */
  readonly process: string;
}

/** The lock or commit record that prevents locking a key. */
export type Blocker = Exclude<LockResult, { readonly kind: "held" }>;

/** What other nodes have recently done to a key that this node locks. */
interface Contention {
  /** The other nodes' latest transaction on the key, and when this node first saw it. */
  rival: { readonly transaction: string; readonly seenAtMs: number } | undefined;
  /** The number of transactions by other nodes since this node last locked the key. */
  passes: number;
  /** When another node first ran a round on the key since this node last let the others lock it first. */
  wantedAtMs: number;
  /** When another node last ran a round on the key. */
  lastWantedAtMs: number;
}

/**
 * The length of a time slot, in Paxos phase latencies. In one slot, a node takes a free lock and the others observe it:
 * a prepare, an accept and a margin.
 */
const slotPhases = 3;

/** A node requests a free lock without delay once this many transactions of other nodes have had their turn. */
const passesMax = 2;

/**
 * For this many slots, a node keeps taking turns after it has seen a competing transaction. It is also the longest time
 * for which a node locks a key without a gap while other nodes run rounds on it.
 */
const tenureSlots = 12;

/** A node that has run a round on a key within this many slots is assumed to be still waiting for it. */
const waitingSlots = 4;

/** The maximum number of keys whose contention is tracked. */
const trackedMax = 4_096;

/**
 * Lets the transaction coordinators of different nodes take turns locking a key. Without it, the node that holds the
 * Paxos promise would lock the key again before any other could, and the waiting nodes would preempt each other's
 * ballots. It affects only timing, never safety.
 *
 * A waiting node watches its local store instead of running rounds. When the lock is released, the node that has waited
 * longest requests it first, and the node that released it requests it last.
 */
export class Turns {
  readonly #options: TurnsOptions;
  readonly #contended = new BoundedMap<string, Contention>(trackedMax);

  constructor(options: TurnsOptions) {
    this.#options = options;
  }

  /** Called when the local store has written a key that one of this node's groups uses. */
  onWritten(key: string, register: Register): void {
    if (register.promised.proposer === this.#options.process) return;
    this.#recordForeignRound(key, storedTransactionState(register)?.lock?.transaction);
  }

  /** Called when a change of this node has to wait for a lock. */
  onBlocked(key: string, transaction: string): void {
    if (this.#isOtherProcess(transaction)) this.#recordForeignRound(key, transaction);
  }

  /** Called when this node has locked a key. */
  onLocked(key: string): void {
    const contention = this.#contended.get(key);
    if (contention !== undefined) contention.passes = 0;
  }

  /** Returns the transaction of another process that blocks a key, according to the local store. */
  blockerOf(key: string, isPrimary: boolean): Blocker | undefined {
    const { lock, commitRecord } = storedTransactionState(this.#options.cachedRegisterOf(key)) ?? {};
    if (lock !== undefined) return this.#isOtherProcess(lock.transaction) ? { kind: "refused", lock } : undefined;
    return isPrimary && commitRecord !== undefined && this.#isOtherProcess(commitRecord.transaction)
      ? { kind: "noted", commitRecord }
      : undefined;
  }

  /**
   * Returns a promise that resolves when this node should request the lock on `key`, or undefined if it should request
   * it now. `keys` are all the keys that it is about to lock. The promise rejects if the key is still locked at the
   * deadline.
   */
  waitForTurn(key: string, isPrimary: boolean, keys: Iterable<string>, deadline: number): Promise<void> | undefined {
    const delayMs = this.#delayMs(keys);
    const isFree = delayMs === 0 && this.blockerOf(key, isPrimary) === undefined && !this.#hasForeignPrepare(key);
    return isFree ? undefined : this.#waitForTurn(key, isPrimary, delayMs, deadline);
  }

  /** Resolves when a blocking transaction may have ended, and aborts it if it takes too long. */
  waitForBlocker(key: string, blocker: Blocker, deadline: number): Promise<void> {
    const { lockResolver } = this.#options;
    this.#recordForeignRound(key, transactionOf(blocker));
    if (blocker.kind === "refused") return lockResolver.waitForUnlock(key, blocker.lock, deadline);
    return lockResolver.waitForCommitRecordRemoval(key, blocker.commitRecord, deadline);
  }

  async #waitForTurn(key: string, isPrimary: boolean, firstDelayMs: number, deadline: number): Promise<void> {
    const { clock } = this.#options;
    const seen = new Set<string>();
    for (let delayMs = firstDelayMs; ; delayMs = this.#delayMs([key])) {
      if (delayMs > 0 && this.blockerOf(key, isPrimary) === undefined) await sleep(clock, delayMs);
      if (this.#hasForeignPrepare(key) && this.blockerOf(key, isPrimary) === undefined)
        await sleep(clock, this.#slotMs());
      const blocker = this.blockerOf(key, isPrimary);
      if (blocker === undefined) return;
      // If a process blocks the key twice, either it does not know that this node waits, or the local store is stale. A
      // round on the key fixes both.
      const blockerId = `${blocker.kind} ${processOf(transactionOf(blocker))}`;
      if (seen.has(blockerId)) return;
      seen.add(blockerId);
      await this.waitForBlocker(key, blocker, deadline);
    }
  }

  /** Returns how long to wait before locking these free keys, so that other nodes can lock them first. */
  #delayMs(keys: Iterable<string>): number {
    if (this.#contended.size === 0) return 0;
    const nowMs = this.#options.clock.now();
    const longAgoMs = nowMs - tenureSlots * this.#slotMs();
    let slots = 0;
    for (const key of keys) {
      const contention = this.#contended.get(key);
      if (contention === undefined) continue;
      // A competing node that forwards its next transaction would leave its turn unused.
      if (contention.rival !== undefined && contention.rival.seenAtMs > longAgoMs && !this.#options.isRouted(key)) {
        slots = Math.max(slots, passesMax - contention.passes);
      } else if (contention.wantedAtMs <= longAgoMs) {
        this.#contended.delete(key);
        if (contention.lastWantedAtMs > nowMs - waitingSlots * this.#slotMs()) slots = passesMax;
      }
    }
    return slots * this.#slotMs();
  }

  /** Whether the local store shows another node between the prepare and the accept of a round. */
  #hasForeignPrepare(key: string): boolean {
    const register = this.#options.cachedRegisterOf(key);
    const proposer = register?.promised.proposer;
    return (
      register?.value !== undefined && proposer !== this.#options.process && proposer !== register.accepted.proposer
    );
  }

  /** Records that another node has run a round on a key. `transaction` holds the key's lock, if there is one. */
  #recordForeignRound(key: string, transaction: string | undefined): void {
    const nowMs = this.#options.clock.now();
    let contention = this.#contended.get(key);
    if (contention === undefined) {
      contention = { rival: undefined, passes: 0, wantedAtMs: nowMs, lastWantedAtMs: nowMs };
      this.#contended.set(key, contention);
    }
    contention.lastWantedAtMs = nowMs;
    if (transaction === undefined || transaction === contention.rival?.transaction) return;
    if (!this.#isOtherProcess(transaction)) return;
    contention.rival = { transaction, seenAtMs: nowMs };
    contention.passes++;
    this.#options.onForeignTransaction(key);
  }

  #isOtherProcess(transaction: string): boolean {
    return processOf(transaction) !== this.#options.process;
  }

  #slotMs(): number {
    return Math.max(1, slotPhases * this.#options.phaseMs());
  }
}

function transactionOf(blocker: Blocker): string {
  return (blocker.kind === "refused" ? blocker.lock : blocker.commitRecord).transaction;
}

/** Returns the process that coordinates a transaction. */
function processOf(transaction: string): string {
  return transaction.slice(0, transaction.lastIndexOf("."));
}
