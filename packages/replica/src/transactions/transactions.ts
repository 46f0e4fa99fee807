import { levelOf, transactionsLevel } from "@quorate/membership";
import type { Register } from "@quorate/synod";
import { type Delays, tellStep } from "../api/delays.ts";
import { OperationError } from "../api/error.ts";
import type { Contents, Transform } from "../api/transaction.ts";
import { type Hold, assignedLevel } from "../content/marks.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import { outdatedDetail } from "../operations/bounded-change.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { type AttemptOptions, doubtMsOf, noQuorum } from "./attempt.ts";
import { ContentionTable } from "./contention.ts";
import { Group, type GroupOptions } from "./group.ts";
import { LockFreeReader, type LockFreeReaderOptions } from "./lock-free-reader.ts";
import { Member } from "./member.ts";
import { TransactionQueue } from "./queue.ts";
import { TransactionRecovery, type TransactionRecoveryOptions } from "./recovery.ts";
import { type ResolutionBounds, checked } from "./resolution.ts";
import { type OnKey, Settler, type SettlerOptions } from "./settler.ts";
import { Turns, type TurnsOptions } from "./turns.ts";

export interface TransactionsOptions
  extends SettlerOptions,
    Omit<TurnsOptions, "settler" | "onRival" | "isRouted">,
    Pick<AttemptOptions, "latencyMs">,
    Omit<TransactionRecoveryOptions, "settler">,
    Pick<LockFreeReaderOptions, "read">,
    ResolutionBounds {
  readonly proposer: Pick<Proposer, "intervene" | "cancel" | "overload">;
  readonly inForce: Pick<ConfigurationInForce, "configuration">;
  readonly delays?: Delays | undefined;
}

/** Runs atomic multi-key transactions, and commits those that conflict in groups (R23). */
export class Transactions {
  readonly #options: TransactionsOptions;
  readonly #settler: Settler;
  readonly #recovery: TransactionRecovery;
  readonly #turns: Turns;
  readonly #contention = new ContentionTable();
  readonly #queue = new TransactionQueue<Member, Group>();
  readonly #lockFree: LockFreeReader;
  /** The running groups, by transaction id. */
  readonly #groupsById = new Map<string, Group>();
  readonly #groupOptions: GroupOptions;
  /** The running transactions, each with the function that cancels its timer. */
  readonly #running = new Map<Member, (() => void) | undefined>();
  #arrivals = 0;
  #groups = 0;
  #blockedChanges = 0;
  #isStopped = false;

  constructor(options: TransactionsOptions) {
    this.#options = options;
    this.#settler = new Settler(options);
    this.#recovery = new TransactionRecovery({ ...options, settler: this.#settler });
    this.#turns = new Turns({
      ...options,
      settler: this.#settler,
      onRival: (key) => this.#conflicted(key),
      isRouted: (key) => this.#queue.groupOf(key)?.isRouted === true,
    });
    this.#lockFree = new LockFreeReader({
      ...options,
      groupOf: (key) => this.#queue.groupOf(key),
      groupNamed: (transaction) => this.#groupsById.get(transaction),
    });
    this.#groupOptions = {
      ...options,
      settler: this.#settler,
      turns: this.#turns,
      queue: this.#queue,
      requeue: (member) => this.#enqueue(member),
      expire: (member) => member.reject(this.#lateness(member)),
      onCommitted: (draft, keys) => this.#lockFree.committed(draft, keys),
      release: (keys) => {
        this.#queue.release(keys);
        this.#start(keys);
      },
    };
  }

  /** The number of running transactions, plus the changes that wait for one. */
  get pending(): number {
    return this.#running.size + this.#blockedChanges;
  }

  /** See `PeerChannel.isContended`. */
  isContended(key: string, sinceMs: number): boolean {
    // A transaction that started here now would encounter this lock.
    if (this.#turns.blockerOf(key, true) !== undefined) this.#contention.record(key, this.#options.clock.now());
    return this.#contention.isContended(key, sinceMs);
  }

  /** Called when a round of this node has lost its ballot to another proposer. */
  lostBallot(key: string): void {
    if (this.isInUse(key)) this.#conflicted(key);
  }

  /** Whether a transaction of this node has locked a key or waits for it. */
  isInUse(key: string): boolean {
    return this.#queue.isInUse(key);
  }

  /** Resolves when the group that is using a key has committed or failed. Undefined if there is no such group. */
  decisionOn(key: string): Promise<void> | undefined {
    return this.isInUse(key) ? this.#queue.groupOf(key)?.decided : undefined;
  }

  /** Runs a transaction on keys that are given in sorted order. See `Replica.transact`. */
  async run<Output>(
    keys: readonly string[],
    transform: Transform<Output>,
    deadline: number,
    onKey: OnKey = () => {},
    shouldYield?: () => boolean,
  ): Promise<Output> {
    const [home, ...others] = keys;
    if (home === undefined) return checked(await transform(new Map()), keys, this.#options).output;
    this.#checkFit();
    const output = new Promise((resolve, reject) => {
      const request = { keys: [home, ...others] as const, transform, deadline, onKey, shouldYield, resolve, reject };
      const member = new Member(request, ++this.#arrivals, this.#forget);
      this.#setTimer(member, deadline);
      this.#enqueue(member);
    });
    return (await output) as Output;
  }

  /** See `Replica.readWithoutLocks`. */
  readWithoutLocks(
    keys: readonly string[],
    deadline: number,
    isWanted?: (contents: Contents) => boolean,
  ): Promise<Contents | undefined> {
    return this.#lockFree.read(keys, deadline, isWanted);
  }

  /** Resolves when the lock on a key may have been released; the caller must check again. Rejects at the deadline. */
  async released(key: string, hold: Hold, deadline: number): Promise<void> {
    const { clock, delays } = this.#options;
    const startedAt = clock.now();
    try {
      await this.#settler.released(key, hold, deadline);
    } finally {
      tellStep(delays, { key, step: "transaction", tookMs: clock.now() - startedAt });
    }
  }

  /** Like `waitForUnlock`, for a change, which counts as pending while it waits. */
  async freed(key: string, hold: Hold, deadline: number): Promise<void> {
    this.#checkLoad();
    this.#turns.blocked(key, hold.transaction);
    this.#blockedChanges++;
    try {
      await this.released(key, hold, deadline);
    } finally {
      this.#blockedChanges--;
    }
  }

  /** Called when the local store has durably written a register. */
  written(key: string, register: Register | undefined): void {
    this.#settler.written(key, register);
    this.#recovery.has(key, register);
    if (register !== undefined && this.#queue.isInUse(key)) this.#turns.written(key, register);
  }

  /** Called for each register that a scan of the local store finds. */
  found(key: string, register: Register): void {
    this.#recovery.has(key, register);
  }

  /** The number of registers in the local store that belong to an unfinished transaction. */
  get held(): number {
    return this.#recovery.size;
  }

  stop(): void {
    this.#recovery.stop();
    this.#settler.stop();
    this.#isStopped = true;
    // The proposer reports the outcome of a commit that has been sent.
    for (const member of this.#running.keys()) if (member.stage !== "committing") member.reject(stopped());
  }

  /** Records a conflict with another node, and withdraws the transactions whose callers prefer to forward them. */
  #conflicted(key: string): void {
    this.#contention.record(key, this.#options.clock.now());
    for (const member of [...this.#queue.waitingFor(key), ...(this.#queue.groupOf(key)?.members ?? [])]) {
      const isWaiting = member.stage === "queued" || member.stage === "locking";
      if (isWaiting && member.shouldYield?.() === true) member.reject(contended(member.keys));
    }
    this.#queue.groupOf(key)?.dropUnusedKeys();
  }

  #checkFit(): void {
    const { configuration } = this.#options.inForce;
    if (configuration !== undefined && levelOf(configuration) < transactionsLevel) {
      throw new OperationError("MEMBER_OUTDATED", "not-applied", outdatedDetail);
    }
    this.#checkLoad();
  }

  #checkLoad(): void {
    const overload = this.#options.proposer.overload(this.pending);
    if (overload !== undefined) throw overload;
  }

  /** Queues a new transaction, or one that its group did not commit. Either keeps its position in arrival order. */
  #enqueue(member: Member): void {
    if (member.isDone()) return;
    if (this.#isStopped) return member.reject(stopped());
    // Its group was aborted, so its outcome is no longer in doubt.
    if (member.stage === "committing") member.stage = "queued";
    if (member.deadline <= this.#options.clock.now()) return member.reject(this.#lateness(member));
    member.stage = "queued";
    this.#queue.add(member);
    this.#start([member.keys[0]], true);
  }

  /** Starts a group for each transaction that is first in line for one of these keys and can run. */
  #start(keys: Iterable<string>, isArrival = false): void {
    if (this.#isStopped) return;
    const { inForce, process } = this.#options;
    for (const key of keys) {
      const first = this.#queue.ready(key);
      if (first === undefined) continue;
      const mayChain = inForce.configuration !== undefined && levelOf(inForce.configuration) >= assignedLevel;
      const id = `${process}.${++this.#groups}`;
      const group = new Group(this.#groupOptions, first, id, mayChain);
      this.#groupsById.set(id, group);
      void group.run(isArrival).then(() => this.#groupsById.delete(id));
    }
  }

  readonly #forget = (member: Member, stage: Member["stage"]): void => {
    this.#running.get(member)?.();
    this.#running.delete(member);
    if (stage !== "queued") return;
    this.#queue.remove(member);
    // It may have been the only transaction that blocked those behind it.
    this.#start(member.keys);
  };

  #setTimer(member: Member, atMs: number): void {
    const { clock } = this.#options;
    const expire = (): void => {
      // A commit that has been sent gets extra time, because a definite outcome is worth more than a punctual one.
      const isInDoubt = member.stage === "committing" && atMs === member.deadline;
      if (isInDoubt) this.#setTimer(member, atMs + doubtMsOf(this.#options));
      else member.reject(this.#lateness(member));
    };
    const hasDeadline = atMs !== Number.POSITIVE_INFINITY;
    this.#running.set(member, hasDeadline ? clock.after(Math.max(0, atMs - clock.now()), expire) : undefined);
  }

  /** Returns the error for a transaction that has timed out. */
  #lateness({ stage, keys }: Member): OperationError {
    if (stage === "queued") return contended(keys);
    if (stage === "evaluating") return tooLate();
    if (stage === "committing") {
      const detail = "no quorum answered in time; read the keys to see whether the transaction was applied";
      return new OperationError("OUTCOME_UNKNOWN", "unknown", detail);
    }
    if (this.#options.bounds.hasRoom()) return noQuorum();
    return new OperationError("NOSPACE", "not-applied", `the members' disks are full: ${noQuorum().message}`);
  }
}

function contended(keys: readonly string[]): OperationError {
  const shown = keys.slice(0, 3).map((key) => JSON.stringify(key));
  const names = keys.length > shown.length ? [...shown, "…"] : shown;
  const detail = `the transaction kept conflicting with other transactions on ${names.join(", ")}; it is safe to try again`;
  return new OperationError("OVERLOADED", "not-applied", detail);
}

function tooLate(): OperationError {
  const detail = "the transaction function did not finish before the deadline; nothing was changed";
  return new OperationError("NO_QUORUM", "not-applied", detail);
}

function stopped(): OperationError {
  return new OperationError("NOT_READY", "not-applied", "this node has stopped");
}
