import { compareKeys } from "../content/keys.ts";
import type { Write } from "../content/marks.ts";
import { Attempt, type AttemptOptions, isUnknown, unchanged } from "./attempt.ts";
import type { Draft } from "./draft.ts";
import { type Evaluated, Evaluation, type EvaluationOptions } from "./evaluation.ts";
import type { Found, ReadableGroup } from "./lock-free-reader.ts";
import type { Locked } from "./interventions.ts";
import type { Member } from "./member.ts";
import type { TransactionQueue } from "./queue.ts";
import { entryBytes } from "./resolution.ts";
import type { OnKey, TransactionFailpoint } from "./settler.ts";

export interface GroupOptions extends AttemptOptions, EvaluationOptions {
  readonly queue: TransactionQueue<Member, Group>;
  /** Fails a transaction whose deadline has passed. */
  readonly expire: (member: Member) => void;
  /** Receives the contents of a group's locked keys when it has committed them. */
  readonly onCommitted: (draft: Draft, keys: Iterable<string>) => void;
  /** Hands a group's keys to the transactions that wait for them. */
  readonly release: (keys: ReadonlySet<string>) => void;
}

/** The maximum number of transactions in a group. */
export const membersMax = 256;

/** A group admits no further keys once its keys take this much of a commit record. */
const keysBytesMax = 64 * 1024;

/** The number of keys, and the size of their values, that a group can lock and commit within the shortest lock timeout. */
const promptKeys = 32;
const promptBytes = 512 * 1024;

/**
 * After this many failed lock attempts, a transaction locks its keys one at a time and waits for each, which ensures
 * progress.
 */
const refusalsMax = 2;

/**
 * Commits conflicting transactions of this node together (R23): locks the union of their keys, evaluates them in memory,
 * and decides all of them with one write. A transaction that the group cannot commit returns to the queue.
 */
export class Group implements ReadableGroup {
  isOpen = true;
  isCommitSent = false;
  committed: Draft | undefined;
  readonly #decision = Promise.withResolvers<void>();
  readonly #options: GroupOptions;
  readonly #keys = new Set<string>();
  /**
   * Whether the commit record stores revisions and versions, which lets transactions build on each other's writes, and
   * watches deliver them together (R32). Otherwise the group ends with its first writer.
   */
  readonly #isChaining: boolean;
  readonly #transaction: string;
  /** The lowest key. The commit record must be on it, because a backup reads the keys in order (R25). */
  #home: string;
  /** Undefined until the group requests its first lock. From then on, its primary key is fixed. */
  #attempt: Attempt | undefined;
  #members: Member[] = [];
  #sizeMax = membersMax;
  #keysBytes = 0;
  #isReleased = false;

  /** Forms a group from a ready transaction and those that conflict with it. */
  constructor(options: GroupOptions, first: Member, transaction: string, isChaining: boolean) {
    this.#options = options;
    this.#transaction = transaction;
    this.#isChaining = isChaining;
    this.#home = first.keys[0];
    options.queue.assign(first, this);
    this.#add(first);
    this.#gather();
  }

  get decided(): Promise<void> {
    return this.#decision.promise;
  }

  get members(): readonly Member[] {
    return this.#members;
  }

  /**
   * Whether the callers of all its transactions forward contended transactions, which needs the same format level as
   * chaining.
   */
  get isRouted(): boolean {
    return this.#isChaining && this.#members.every(({ shouldYield }) => shouldYield !== undefined);
  }

  lockedAs(key: string): Found | undefined {
    return this.#attempt?.locked.get(key);
  }

  /** Stops competing for the keys that only transactions which have ended needed. */
  dropUnusedKeys(): void {
    const used = new Set(this.#members.flatMap((member) => (member.isDone() ? [] : member.keys)));
    if (used.size > 0) used.add(this.#home);
    for (const key of this.#keys) if (!used.has(key)) this.#attempt?.drop(key);
  }

  /**
   * Runs the group to completion, and never rejects. `isArrival` is true if its first transaction has just arrived, so
   * that others may follow in the same tick.
   */
  async run(isArrival: boolean): Promise<void> {
    const cleanUp = await this.#commit(isArrival).catch((error: unknown) => {
      // A transaction that wrote nothing has no effect even if the group has committed.
      for (const member of this.#members) member.reject(member.stage === "committing" ? error : unchanged(error));
      // If the commit's outcome is unknown, keep the locks. Other operations resolve them from the primary key.
      return isUnknown(error) ? undefined : async () => await this.#attempt?.abandon();
    });
    this.#decision.resolve();
    // Locks that cannot be released now are removed by the next operation that encounters them.
    await cleanUp?.().catch(() => undefined);
    this.#release();
  }

  /** Completes or requeues every transaction, and returns the remaining cleanup. */
  async #commit(isArrival: boolean): Promise<() => Promise<void>> {
    const { turns, clock } = this.#options;
    if (isArrival) {
      await new Promise<void>((resolve) => clock.defer(resolve));
      this.#gather();
    }
    // Transactions that arrive during the wait may bring a lower key, which needs its own turn.
    for (let awaited: string | undefined; awaited !== this.#home; this.#gather()) {
      awaited = this.#home;
      const turn = turns.wait(awaited, true, this.#keys, this.#deadline());
      if (turn === undefined) break;
      await turn;
    }
    // Locks for transactions that have yielded would only obstruct the node that now runs them.
    if (this.#members.every((member) => member.isDone())) return async () => {};
    const aborts = Math.max(...this.#members.map((each) => Math.max(each.aborts, doublingsFor(each.keys))));
    const attempt = new Attempt(this.#options, { transaction: this.#transaction, home: this.#home, attempt: aborts });
    this.#attempt = attempt;
    const abandon = () => attempt.abandon();
    await this.#lock(attempt);
    const evaluation = await this.#evaluate(attempt);
    if (evaluation === undefined) return abandon;
    const { draft, results } = evaluation;
    const writer = this.#isChaining ? undefined : results.find(({ isWriting }) => isWriting)?.member;
    const onKey: OnKey = (key, became) => {
      if (writer?.keys.includes(key) === true) tell(writer, key, became);
    };
    const writeOf = (key: string) => (this.#isChaining ? draft.writeOf(key) : unassigned(draft.writeOf(key)));
    this.isCommitSent = true;
    if (!(await attempt.decide(writeOf, this.#deadline(), onKey))) {
      for (const member of this.#members) {
        member.aborts = Math.max(member.aborts + 1, doublingsFor(member.keys, attempt.locked));
      }
      this.#keep(() => false);
      return abandon;
    }
    await this.#reach("txn-decided");
    // Without chaining, the stored revisions differ from those in the draft.
    if (this.#isChaining) {
      this.committed = draft;
      this.#options.onCommitted(draft, attempt.locked.keys());
    }
    for (const result of results) answer(result, result.member !== writer);
    return () => attempt.finish(onKey, () => this.#release());
  }

  /** Locks the keys, and keeps only the transactions whose keys are all locked. */
  async #lock(attempt: Attempt): Promise<void> {
    const isValid = await (this.#expectsConflict() ? this.#lockInOrder(attempt) : this.#lockTogether(attempt));
    const isLocked = ({ keys }: Member) => isValid && keys.every((key) => attempt.locked.has(key));
    for (const member of this.#members) {
      const failed = member.keys.find((key) => attempt.failed.has(key));
      if (failed !== undefined) member.reject(attempt.failed.get(failed));
      else if (!isLocked(member)) member.refusals++;
    }
    this.#keep(isLocked);
    if (this.#members.length === 0) return;
    await this.#reach("txn-held");
    this.#gather(isLocked);
  }

  /** Whether the group will probably have to wait for a lock, which it may do only in key order. */
  #expectsConflict(): boolean {
    if (this.#members.some(({ refusals, aborts }) => refusals > 0 || aborts > 0)) return true;
    return [...this.#keys].some((key) => this.#options.turns.blockerOf(key, key === this.#home) !== undefined);
  }

  /** Locks all keys in one round trip. Resolves with whether the locks can be used. */
  async #lockTogether(attempt: Attempt): Promise<boolean> {
    this.isOpen = false;
    const others = [...this.#keys].filter((key) => key !== this.#home);
    if (!(await attempt.lockTogether(others, this.#deadline()))) return false;
    await this.#reach("txn-home-held");
    return true;
  }

  /** Waits for the lock of the primary key, and then locks the others. Resolves with whether the locks can be used. */
  async #lockInOrder(attempt: Attempt): Promise<boolean> {
    const home = this.#home;
    await attempt.lock(home, true, this.#deadline());
    if (!attempt.locked.has(home)) return false;
    await this.#reach("txn-home-held");
    this.#gather(({ keys }) => compareKeys(keys[0], home) >= 0);
    this.isOpen = false;
    if (this.#members.some((member) => !member.isDone())) await this.#lockOthers(attempt);
    return true;
  }

  /** Locks the secondary keys in parallel, except that it waits for a contended key before it locks any higher one. */
  async #lockOthers(attempt: Attempt): Promise<void> {
    const { turns } = this.#options;
    const deadline = this.#deadline();
    const refused = new Set(this.#members.flatMap(({ keys, refusals }) => (refusals >= refusalsMax ? keys : [])));
    let asked: Promise<void>[] = [];
    for (const key of [...this.#keys].toSorted(compareKeys).slice(1)) {
      if (!refused.has(key) && turns.blockerOf(key, false) === undefined) {
        asked.push(attempt.lock(key, false, deadline));
        continue;
      }
      await Promise.all(asked);
      asked = [];
      await attempt.lock(key, true, deadline);
    }
    await Promise.all(asked);
  }

  /**
   * Evaluates the transactions, and keeps those that the group will commit. Resolves with undefined if there are none.
   */
  async #evaluate({ locked }: Attempt): Promise<Evaluation | undefined> {
    const { queue, clock, expire } = this.#options;
    const isAwaited = () => queue.isAwaited(this.#keys);
    while (this.#members.length > 0) {
      const group = {
        members: this.#members,
        locked,
        keysBytes: this.#keysBytes,
        isChaining: this.#isChaining,
        isAwaited,
      };
      const evaluation = new Evaluation(this.#options, group);
      await evaluation.run();
      const { results } = evaluation;
      const nowMs = clock.now();
      for (const { member } of results) if (member.deadline <= nowMs) expire(member);
      this.#members = results.map(({ member }) => member).filter((member) => !member.isDone());
      // A transaction that has timed out was reported as not applied, so evaluate the others again without its writes.
      if (this.#members.length === 0 || results.some(({ member, isWriting }) => isWriting && member.isDone())) continue;
      // From here on a writer cannot be withdrawn.
      for (const { member, isWriting } of results) {
        if (!member.isDone()) member.stage = isWriting ? "committing" : "locking";
      }
      return evaluation;
    }
    return undefined;
  }

  /** Admits the waiting transactions that are `suitable` and fit into the group. */
  #gather(suitable: (member: Member) => boolean = () => true): void {
    if (this.#members.length >= this.#sizeMax) return;
    this.#options.queue.gather(this, this.#keys, (member) => {
      if (this.#members.length >= Math.min(this.#sizeMax, member.groupSizeMax) || !suitable(member)) return false;
      const bytes = this.#bytesOf(member);
      if (bytes > 0 && this.#keysBytes + bytes > keysBytesMax) return false;
      // Without chaining, few transactions get to run, so further keys would be locked needlessly. Also, a writer
      // learns the revision of its lowest key in time only if that is the group's primary key.
      if (!this.#isChaining && (bytes > 0 || member.keys[0] !== this.#home)) return false;
      this.#add(member);
      return true;
    });
  }

  #add(member: Member): void {
    member.stage = "locking";
    this.#members.push(member);
    this.#sizeMax = Math.min(this.#sizeMax, member.groupSizeMax);
    this.#keysBytes += this.#bytesOf(member);
    for (const key of member.keys) this.#keys.add(key);
    if (compareKeys(member.keys[0], this.#home) < 0) this.#home = member.keys[0];
  }

  /** The size of the keys that a transaction would add to the group. */
  #bytesOf({ keys }: Member): number {
    return keys.reduce((sum, key) => sum + (this.#keys.has(key) ? 0 : entryBytes + 3 * key.length), 0);
  }

  /** Requeues the transactions that do not satisfy `stays`. */
  #keep(stays: (member: Member) => boolean): void {
    const members = this.#members.filter((member) => !member.isDone());
    this.#members = members.filter(stays);
    for (const member of members) if (!stays(member)) this.#options.requeue(member);
  }

  /** Each transaction times out on its own, so the group's rounds continue for as long as any of them waits. */
  #deadline(): number {
    return Math.max(...this.#members.map(({ deadline }) => deadline));
  }

  #release(): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.#options.release(this.#keys);
  }

  #reach(name: TransactionFailpoint): Promise<void> {
    return this.#options.failpoint(name);
  }
}

/**
 * How often a transaction's lock timeout must double to suit its size. Reaching that through aborts alone could take
 * longer than its deadline, so that one reader of its keys would prevent it from ever committing.
 */
function doublingsFor(keys: readonly string[], locked?: ReadonlyMap<string, Locked>): number {
  const bytes = locked && keys.reduce((sum, key) => sum + (locked.get(key)?.current?.payload.length ?? 0), 0);
  return Math.ceil(Math.log2(Math.max(1, keys.length / promptKeys, (bytes ?? 0) / promptBytes)));
}

/** Returns a result to its caller. `isKnown` is true if the evaluation's revisions are the stored ones. */
function answer({ member, verdict, after }: Evaluated, isKnown: boolean): void {
  if (member.isDone()) return;
  if (verdict.kind === "threw") return member.reject(verdict.error);
  if (isKnown) member.keys.forEach((key, index) => tell(member, key, after[index]));
  member.resolve(verdict.resolution.output);
}

/** Calls a transaction's `onKey`. An error in one caller's callback must not affect the other transactions. */
function tell(member: Member, ...told: Parameters<OnKey>): void {
  try {
    member.onKey(...told);
  } catch (error) {
    member.reject(error);
  }
}

/**
 * Strips the revision and version from a write, which gives the form that every release can read. The round that
 * applies the write assigns them.
 */
function unassigned(write: Write | undefined): Write | undefined {
  return write && { payload: write.payload, tag: write.tag };
}
