import { WeightedMap, waitForCallback } from "@quorate/primitives";
import type { Register } from "@quorate/synod";
import type { Current } from "../api/change.ts";
import type { Clock } from "../api/ports.ts";
import type { Contents } from "../api/transaction.ts";
import { copyCurrent, currentIgnoringLock } from "../encoding/envelope.ts";
import type { Lock } from "../encoding/transaction-state.ts";
import type { ReadShortcuts } from "../proposer/reader.ts";
import type { Draft } from "./draft.ts";
import { evaluationMs } from "./evaluation.ts";

/** The content of a key. The wrapper distinguishes an absent key from an unknown one. */
export interface KeyContent {
  readonly current: Current | undefined;
}

/** What a reader may learn from a group commit that is running on this node. */
export interface ReadableGroup {
  /** Whether the group still admits transactions that bring new keys. */
  readonly isOpen: boolean;
  /** Whether the commit may have been sent. */
  readonly isCommitSent: boolean;
  /** The contents that the group committed. Undefined until then, and if they are not known exactly. */
  readonly committed: Draft | undefined;
  /** Resolves when the group has committed or failed. */
  readonly decided: Promise<void>;
  /** Returns the content that a key had when the group locked it, if the lock is confirmed. */
  contentWhenLocked(key: string): KeyContent | undefined;
}

export interface LockFreeReaderOptions {
  /** A linearizable read. */
  readonly read: (key: string, deadline: number, shortcuts: ReadShortcuts) => Promise<Current | undefined>;
  readonly registerOf: (key: string) => Promise<Register | undefined>;
  /** Returns the value that the last round of this node chose for a key, if it is cached. */
  readonly chosenValueOf: (key: string) => Uint8Array | undefined;
  /** Returns the group of this node that is using a key. */
  readonly groupOf: (key: string) => ReadableGroup | undefined;
  /** Returns the running group of this node with the given transaction id. */
  readonly groupById: (transaction: string) => ReadableGroup | undefined;
  /** Whether another node has reserved one of the keys (R39). */
  readonly isContended: (keys: readonly string[]) => boolean;
  readonly phaseMs: () => number;
  readonly clock: Clock;
}

/** A healthy group commit succeeds or fails within this many Paxos phase latencies. */
const decisionPhases = 6;

/** The maximum number of keys whose last revision is cached. */
const revisionsMax = 4_096;

/** Reads several keys atomically without locking them (R23). */
export class LockFreeReader {
  readonly #options: LockFreeReaderOptions;
  /** Revisions that are known to have been committed. They may be outdated. */
  readonly #revisions = new WeightedMap<string, string>();

  constructor(options: LockFreeReaderOptions) {
    this.#options = options;
  }

  /** Reads several keys atomically without locking them. Implements `ReplicaInternals.readWithoutLocks`. */
  async read(
    keys: readonly string[],
    deadline: number,
    isWanted?: (contents: Contents) => boolean,
  ): Promise<Contents | undefined> {
    const groups = new Set(keys.flatMap((key) => this.#options.groupOf(key) ?? []));
    // A group's commit proves that it still held its locks, but only to a reader that arrived before it was sent.
    const uncommitted = [...groups].filter((group) => !group.isCommitSent);
    // Check `isWanted` before waiting, so that a caller that will probably write can still join the running group
    // commits.
    const mayJoin = isWanted !== undefined && [...groups].every((group) => group.isOpen);
    if (mayJoin && !isWanted(await this.#estimateContents(keys))) return undefined;
    // The groups are about to overwrite the keys, so earlier values would be of little use.
    if (groups.size > 0) await this.#waitForDecisions([...groups], deadline);
    const draft = uncommitted.find(({ committed }) => keys.every((key) => committed?.has(key) === true))?.committed;
    if (draft === undefined && isWanted !== undefined && !isWanted(await this.#estimateContents(keys)))
      return undefined;
    const contents = draft ? copyContents(draft, keys) : await this.#readTwice(keys, deadline, isWanted === undefined);
    return contents !== undefined && isWanted?.(contents) !== false ? contents : undefined;
  }

  /** Called when a group of this node has committed these contents. */
  onCommitted(draft: Draft, keys: Iterable<string>): void {
    for (const key of keys) this.#cacheRevision(key, draft.currentOf(key));
  }

  /**
   * A key on which the stores differ is being written. Its round would wait for a turn (R39), and the second read would
   * find a later write, so that the transaction of a caller that needs the contents would wait for another.
   */
  async #readUnlessBusy(keys: readonly string[], deadline: number, maySkip: boolean): Promise<Contents | undefined> {
    let isBusy = false;
    const read = (key: string) =>
      this.#options.read(key, deadline, {
        readBehindLock: (lock) => this.#readBehindLock(key, lock, deadline),
        skipRound: () => (isBusy = maySkip),
      });
    const found = await Promise.all(keys.map(read));
    return isBusy ? undefined : new Map(keys.map((key, index) => [key, found[index]]));
  }

  /**
   * Returns the contents if two consecutive reads agree: a key that has the same revision at two times also has it in
   * between. Cached revisions serve as the first result. An absent key may have existed in between, so only one can be
   * checked, by reading it between two reads of the others. Reads of busy keys would each wait for a turn (R39),
   * whereas a transaction needs only one.
   */
  async #readTwice(keys: readonly string[], deadline: number, isNeeded: boolean): Promise<Contents | undefined> {
    const readEach = (some: readonly string[]) => this.#readUnlessBusy(some, deadline, isNeeded && keys.length > 1);
    if (keys.length > 1 && this.#options.isContended(keys)) return undefined;
    const cachedRevisions = keys.map((key) => this.#committedRevisionOf(key));
    const before = await readEach(keys);
    if (before === undefined) return undefined;
    const isConfirmed = (key: string, index: number) => before.get(key)?.revision === (cachedRevisions[index] ?? "");
    if (keys.length === 1 || keys.every(isConfirmed)) return before;
    if (this.#options.isContended(keys)) return undefined;
    const absent = keys.filter((key) => before.get(key) === undefined);
    if (absent.length > 1) return undefined;
    const between = await readEach(absent);
    const present = keys.filter((key) => !absent.includes(key));
    const again = between && (await readEach(present));
    if (between === undefined || again === undefined) return undefined;
    const after = new Map([...again, ...between]);
    return keys.every((key) => before.get(key)?.revision === after.get(key)?.revision) ? before : undefined;
  }

  /**
   * Returns the content of a key on which a read has just encountered a lock, if that lock belongs to a group of this
   * node.
   */
  async #readBehindLock(key: string, { transaction }: Lock, deadline: number): Promise<KeyContent | undefined> {
    const group = this.#options.groupById(transaction);
    if (group === undefined) return undefined;
    if (!group.isCommitSent) return group.contentWhenLocked(key);
    await this.#waitForDecisions([group], deadline);
    return group.committed?.has(key) === true ? { current: group.committed.currentOf(key) } : undefined;
  }

  /** Waits for the groups to commit or fail, but not for one that is blocked or slow. */
  async #waitForDecisions(groups: readonly ReadableGroup[], deadline: number): Promise<void> {
    const { clock, phaseMs } = this.#options;
    const waitMs = Math.min(Math.max(evaluationMs, decisionPhases * phaseMs()), (deadline - clock.now()) / 2);
    await waitForCallback(clock, waitMs, (end) => void Promise.all(groups.map(({ decided }) => decided)).then(end));
  }

  /** Returns the probable contents of the keys without sending a message. They may be outdated or uncommitted. */
  async #estimateContents(keys: readonly string[]): Promise<Contents> {
    const { groupOf, registerOf } = this.#options;
    const estimateContents = async (key: string): Promise<readonly [string, Current | undefined]> => {
      const draft = groupOf(key)?.committed;
      if (draft?.has(key) === true) return [key, draft.currentOf(key)];
      return [key, currentIgnoringLock((await registerOf(key))?.value)];
    };
    return new Map(await Promise.all(keys.map(estimateContents)));
  }

  /** Single-key writes count too: a retry that needs two reads to learn of one is likely to lose to the next. */
  #committedRevisionOf(key: string): string | undefined {
    return currentIgnoringLock(this.#options.chosenValueOf(key))?.revision ?? this.#revisions.get(key);
  }

  #cacheRevision(key: string, current: Current | undefined): void {
    if (this.#revisions.weight >= revisionsMax) this.#revisions.clear();
    if (current !== undefined) this.#revisions.set(key, current.revision);
  }
}

function copyContents(draft: Draft, keys: readonly string[]): Contents {
  return new Map([...draft.contentsOf(keys)].map(([key, current]) => [key, current && copyCurrent(current)]));
}
