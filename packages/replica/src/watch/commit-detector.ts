import { Timer, withTimeout } from "@quorate/primitives";
import { type Ballot, type StoreId, compareBallots, isQuorum, sameBallot, zeroBallot } from "@quorate/synod";
import type { Dependencies } from "../dependencies/dependencies.ts";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Ballots } from "../acceptor/ballots.ts";
import type { Clock } from "../api/ports.ts";
import { type ReadLimits, unsizedReadsMax } from "../api/unsized-reads.ts";
import type { Lock } from "../encoding/transaction-state.ts";
import type { CurrentConfiguration } from "../configuration/current-configuration.ts";
import type { ReadOptions, Phases } from "../peers/phases.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { type Chosen, isLocked, lockOwnerOf, tryDecodeContent, undefinedIfBlank } from "./view.ts";

export interface CommitDetectorOptions extends Pick<Dependencies, "ignoreOperationError"> {
  readonly self: StoreId;
  readonly host: Pick<AcceptorHost, "cachedRegisterOf" | "loadRegister">;
  readonly currentConfiguration: Pick<CurrentConfiguration, "dataQuorumContext">;
  readonly phases: Pick<Phases, "read">;
  readonly ballots: Pick<Ballots, "observeBallot">;
  /** Resolves when a lock may have been released, and resolves its transaction if that takes too long (R23). */
  readonly waitForUnlock: (key: string, lock: Lock, deadline: number) => Promise<void>;
  /** Reads a key with a full Paxos round, after which no lower ballot can be chosen. */
  readonly proposer: { read(key: string, deadline: number): Promise<unknown> } & Pick<Proposer, "runStep">;
  readonly clock: Clock;
  readonly limits: ReadLimits;
  /** Whether any watcher of the key has not seen this ballot yet. */
  readonly isUnseen: (key: string, ballot: Ballot) => boolean;
  /** Returns the position of the last change that watchers may have seen. */
  readonly position: () => number;
  /** Records a chosen value. Returns false if the key must be read again. */
  readonly learn: (key: string, chosen: Chosen, requestedAt: number) => boolean;
}

/** A key with an accepted value that is not yet known to be chosen. */
interface UnresolvedKey {
  /** The highest ballot reported. `stores` are the stores that reported it. */
  ballot: Ballot;
  stores: StoreId[];
  dueMs: number;
  isReading: boolean;
  /** Whether a read did not return the reported ballot, which may still be chosen later. */
  isInDoubt: boolean;
  /** The transaction that had locked the key in the last state learned from reports. */
  lockOwner: string | undefined;
  waiting: Waiter[];
}

/** A caller of {@link CommitDetector.waitUntilLearned}, waiting for one key. */
interface Waiter {
  readonly resolve: (learned?: Chosen) => void;
  /** The first lock seen during the wait. Its transaction may have committed before the wait began. */
  lockOwner: string | undefined;
}

/** A key is read if no quorum has reported its ballot within this time. */
const timeoutMs = 100;
/** If the read does not return the reported ballot, a Paxos round resolves the key after this time. */
const inDoubtMs = 1_000;
const pollMs = 50;
const readMs = 5_000;
/** The pause after a failed read of a key. */
const pauseMs = 250;

/** The maximum number of concurrent reads. */
const readsMax = 64;

/** The maximum number of inconclusive quorum reads of a key that others keep writing. Later reads use a Paxos round. */
const quorumReadsMax = 4;

/** Determines the chosen value of each key that members report, with at most one read per key at a time (R22). */
export class CommitDetector {
  readonly #options: CommitDetectorOptions;
  readonly #unresolved = new Map<string, UnresolvedKey>();
  /** The unresolved keys that wait for a read slot. */
  readonly #due = new Set<string>();
  #reading = 0;
  readonly #pollTimer: Timer;
  #isStopped = false;

  constructor(options: CommitDetectorOptions) {
    this.#options = options;
    this.#pollTimer = new Timer(options.clock, () => this.#pollDueKeys());
  }

  /** The number of unresolved keys. */
  get size(): number {
    return this.#unresolved.size;
  }

  /** Whether a store has reported a value of this key that is not learned yet. */
  isReported(key: string): boolean {
    return (this.#unresolved.get(key)?.stores.length ?? 0) > 0;
  }

  /**
   * Records that a store accepted a ballot. A ballot that a quorum accepted is chosen, if the members have not changed
   * since. An older ballot, which repair can copy at any time (R29), causes a read.
   */
  onAcceptReported(store: StoreId, key: string, ballot: Ballot): void {
    const { currentConfiguration, ballots, isUnseen, clock } = this.#options;
    // A store may advance to a new epoch while it reports. Its accepts there are found by that epoch's scan.
    if (ballot.epoch > currentConfiguration.dataQuorumContext().context.epoch) return;
    if (!isUnseen(key, ballot) || !ballots.observeBallot(ballot)) return;
    const unresolved = this.#trackKey(key, clock.now() + timeoutMs);
    if (compareBallots(ballot, unresolved.ballot) < 0) return;
    if (raiseBallot(unresolved, ballot)) unresolved.isInDoubt = false;
    if (!unresolved.stores.includes(store)) unresolved.stores.push(store);
    this.#learnIfChosen(key, unresolved);
  }

  /** Schedules a read of a key regardless of reports. `ballot` is the highest one seen on any store. */
  read(key: string, ballot: Ballot = zeroBallot): void {
    const unresolved = this.#trackKey(key, 0);
    raiseBallot(unresolved, ballot);
    unresolved.dueMs = 0;
    this.#due.add(key);
    this.#startDueReads();
  }

  /**
   * Resolves when all chosen values reported so far for the selected keys have been learned: each key has been
   * resolved, or read after this call. For a locked key, it waits for that lock to be released, but not for later ones.
   * If reports may have been lost, it reads the keys immediately instead of waiting for a quorum of reports.
   */
  async waitUntilLearned(isSelected: (key: string) => boolean, mayLackReports = false): Promise<void> {
    const awaited: Promise<void>[] = [];
    for (const [key, unresolved] of this.#unresolved) {
      if (!isSelected(key)) continue;
      // The values are not kept, because together they can be large.
      awaited.push(
        new Promise((resolve) => unresolved.waiting.push({ resolve: () => resolve(), lockOwner: undefined })),
      );
      if (unresolved.isInDoubt) this.#due.add(key);
      else if (unresolved.lockOwner !== undefined) this.#learnIfChosen(key, unresolved);
      if (mayLackReports && unresolved.waiting.length > 0 && this.#unresolved.has(key)) this.#due.add(key);
    }
    this.#startDueReads();
    await Promise.all(awaited);
  }

  /** Reads a key in its turn, and resolves with the value learned, which the caches may have evicted already. */
  readValue(key: string): Promise<Chosen | undefined> {
    return new Promise((resolve) => {
      this.#trackKey(key, 0).waiting.push({ resolve, lockOwner: undefined });
      this.read(key);
    });
  }

  /** Stops tracking all keys. Called when no watchers remain. */
  clear(): void {
    for (const { waiting } of this.#unresolved.values()) for (const { resolve } of waiting) resolve();
    this.#unresolved.clear();
    this.#due.clear();
    this.#pollTimer.cancel();
  }

  stop(): void {
    this.#isStopped = true;
    this.clear();
  }

  #trackKey(key: string, dueMs: number): UnresolvedKey {
    const known = this.#unresolved.get(key);
    if (known !== undefined) return known;
    const unresolved: UnresolvedKey = {
      ballot: zeroBallot,
      stores: [],
      dueMs,
      isReading: false,
      isInDoubt: false,
      lockOwner: undefined,
      waiting: [],
    };
    this.#unresolved.set(key, unresolved);
    this.#pollTimer.start(pollMs);
    return unresolved;
  }

  #pollDueKeys(): void {
    if (this.#unresolved.size === 0) return;
    const now = this.#options.clock.now();
    for (const [key, { dueMs, isReading }] of this.#unresolved) if (dueMs <= now && !isReading) this.#due.add(key);
    this.#pollTimer.start(pollMs);
    this.#startDueReads();
  }

  /** Resolves a key if a quorum has reported its ballot and the local store has the value. */
  #learnIfChosen(key: string, unresolved: UnresolvedKey): void {
    const { host, currentConfiguration, learn, position } = this.#options;
    const { since, quorum } = currentConfiguration.dataQuorumContext();
    // Reports from before a membership change prove nothing about a quorum of the current members.
    if (unresolved.ballot.epoch < since || !isQuorum(quorum, unresolved.stores)) return;
    const cached = host.cachedRegisterOf(key);
    // The local store may be about to accept the reported value. If it does not, the key is read later.
    if (cached?.value === undefined || !sameBallot(cached.accepted, unresolved.ballot)) return;
    const content = tryDecodeContent(cached.value);
    const chosen = { accepted: cached.accepted, content };
    if (!learn(key, chosen, position())) return;
    const lockOwner = lockOwnerOf(content);
    if (lockOwner === undefined) this.#resolveKey(key, unresolved, chosen);
    else this.#keepWhileLocked(unresolved, lockOwner);
  }

  /** Keeps a locked key unresolved. Its transaction usually ends soon, and the members report that write too. */
  #keepWhileLocked(unresolved: UnresolvedKey, lockOwner: string): void {
    if (lockOwner !== unresolved.lockOwner) unresolved.dueMs = this.#options.clock.now() + timeoutMs;
    unresolved.lockOwner = lockOwner;
    unresolved.waiting = unresolved.waiting.filter((waiter) => {
      waiter.lockOwner ??= lockOwner;
      if (waiter.lockOwner !== lockOwner) waiter.resolve();
      return waiter.lockOwner === lockOwner;
    });
  }

  #resolveKey(key: string, unresolved: UnresolvedKey, chosen: Chosen): void {
    this.#unresolved.delete(key);
    this.#due.delete(key);
    for (const { resolve } of unresolved.waiting) resolve(chosen);
  }

  #startDueReads(): void {
    const readingMax = unsizedReadsMax(this.#options.limits, readsMax);
    for (const key of this.#due) {
      if (this.#reading >= readingMax || this.#isStopped) return;
      const unresolved = this.#unresolved.get(key);
      // A key that is being read is queued again if that read does not resolve it.
      if (unresolved?.isReading === true) continue;
      this.#due.delete(key);
      if (unresolved !== undefined) void this.#read(key, unresolved);
    }
  }

  async #read(key: string, unresolved: UnresolvedKey): Promise<void> {
    const { clock, learn, position } = this.#options;
    const [{ ballot, isInDoubt }, requestedAt] = [unresolved, position()];
    const earlier = new Set(unresolved.waiting);
    unresolved.isReading = true;
    this.#reading++;
    const chosen = await this.#readChosen(key, isInDoubt).catch(this.#options.ignoreOperationError);
    this.#reading--;
    unresolved.isReading = false;
    const isLearned = chosen !== undefined && learn(key, chosen, requestedAt);
    // Reports of an earlier ballot must not resolve a key that is locked at this one.
    if (isLearned && isLocked(chosen.content)) raiseBallot(unresolved, chosen.accepted);
    if (isLearned) {
      for (const { resolve } of earlier) resolve(chosen);
      unresolved.waiting = unresolved.waiting.filter((waiter) => !earlier.has(waiter));
    }
    if (this.#unresolved.get(key) === unresolved && !this.#due.has(key)) {
      const isSame = sameBallot(ballot, unresolved.ballot);
      const isConfirmed =
        isLearned && (compareBallots(chosen.accepted, unresolved.ballot) >= 0 || (isInDoubt && isSame));
      if (isConfirmed && !isLocked(chosen.content)) this.#resolveKey(key, unresolved, chosen);
      else {
        unresolved.isInDoubt = isLearned && isSame && !isLocked(chosen.content);
        unresolved.dueMs = clock.now() + (isLearned ? (unresolved.isInDoubt ? inDoubtMs : timeoutMs) : pauseMs);
        this.#learnIfChosen(key, unresolved);
      }
    }
    this.#startDueReads();
  }

  /**
   * Reads a chosen state of a key that includes every transaction committed before the call. The state may be locked by
   * a later transaction, because a busy key may never be unlocked. Resolves with undefined on a timeout.
   */
  async #readChosen(key: string, isInDoubt: boolean): Promise<Chosen | undefined> {
    const { proposer, waitForUnlock, clock } = this.#options;
    const deadline = clock.now() + readMs;
    if (isInDoubt) await proposer.read(key, deadline);
    let firstLockOwner: string | undefined;
    for (let misses = 0; ;) {
      const chosen = await (misses < quorumReadsMax
        ? this.readFromQuorum(key, deadline)
        : this.readInRound(key, deadline));
      const lock = chosen?.content?.transactionState?.lock;
      firstLockOwner ??= lock?.transaction;
      if (chosen !== undefined && (lock === undefined || lock.transaction !== firstLockOwner)) return chosen;
      if (clock.now() >= deadline || this.#isStopped) return undefined;
      if (lock !== undefined) await waitForUnlock(key, lock, deadline);
      // A single disagreement usually means that a write is in progress.
      else if (++misses > 1) await proposer.read(key, deadline);
    }
  }

  /** Reads a key in one round trip. Resolves with undefined if the members disagree or do not respond. */
  async readFromQuorum(
    key: string,
    deadline: number,
    options: Partial<Omit<ReadOptions, "deadline">> = {},
  ): Promise<Chosen | undefined> {
    const { self, host, clock, currentConfiguration, phases } = this.#options;
    let cached = options.cached ?? host.cachedRegisterOf(key);
    // Copies bypass the cache. Without the local value, every store would send its own (R54).
    if (cached === undefined && this.#unresolved.get(key)?.stores.includes(self) === true)
      cached = await withTimeout(clock, timeoutMs, host.loadRegister(key));
    const verdict = await phases.read(currentConfiguration.dataQuorumContext(), key, { ...options, deadline, cached });
    if (verdict.kind === "value") return { accepted: verdict.accepted, content: tryDecodeContent(verdict.value) };
    return verdict.kind === "absent" ? { accepted: zeroBallot, content: undefined } : undefined;
  }

  /**
   * Reads the key with a Paxos round on this node, because a forwarded read does not report which transaction wrote the
   * value.
   */
  async readInRound(key: string, deadline: number): Promise<Chosen> {
    const { proposer } = this.#options;
    const { output } = await proposer.runStep(key, (found) => ({ kind: "keep", output: found }), deadline);
    // The value was chosen at the ballot of its revision, or at a later one.
    return { accepted: output.ballot, content: undefinedIfBlank(output) };
  }
}

/** Replaces a key's ballot and drops its reports, if `ballot` is higher. Returns whether it is. */
function raiseBallot(unresolved: UnresolvedKey, ballot: Ballot): boolean {
  if (compareBallots(ballot, unresolved.ballot) <= 0) return false;
  unresolved.ballot = ballot;
  unresolved.stores = [];
  return true;
}
