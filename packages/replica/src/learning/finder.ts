import { type Ballot, type StoreId, compareBallots, isQuorum, sameBallot, zeroBallot } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Ballots } from "../acceptor/ballots.ts";
import type { Clock } from "../api/ports.ts";
import type { Lock } from "../content/marks.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import type { Rounds } from "../rounds/rounds.ts";
import type { Proposer } from "../proposer/proposer.ts";
import { contentOf, holderOf, isHeld, unlessBlank } from "./contents.ts";
import type { Chosen } from "./view.ts";

export interface FinderOptions {
  readonly host: Pick<AcceptorHost, "cachedRegisterOf">;
  readonly inForce: Pick<ConfigurationInForce, "dataElectorate">;
  readonly rounds: Pick<Rounds, "read">;
  readonly ballots: Pick<Ballots, "observeBallot">;
  /** Resolves when a lock may have been released, and resolves its transaction if that takes too long (R23). */
  readonly released: (key: string, hold: Lock, deadline: number) => Promise<void>;
  /** Always runs a round, after which no lower ballot can be chosen. */
  readonly proposer: { read(key: string, deadline: number): Promise<unknown> } & Pick<Proposer, "runStep">;
  readonly clock: Clock;
  /** Whether any watcher of the key has not seen this ballot yet. */
  readonly isNews: (key: string, ballot: Ballot) => boolean;
  /** Returns the position of the last change that watchers may have seen. */
  readonly position: () => number;
  /** Records a chosen value. Returns false if the key must be read again. */
  readonly learn: (key: string, chosen: Chosen, askedAt: number) => boolean;
}

/** A key with an accepted value that is not yet known to be chosen. */
interface Open {
  /** The highest ballot reported. `stores` are the stores that reported it. */
  ballot: Ballot;
  stores: StoreId[];
  dueMs: number;
  isReading: boolean;
  /** Whether a read did not return the reported ballot, which may still be chosen later. */
  isInDoubt: boolean;
  /** The transaction that had locked the key in the last state learned from reports. */
  holder: string | undefined;
  waiting: Waiter[];
}

/** A caller of {@link CommitDetector.waitUntilLearned}, waiting for one key. */
interface Waiter {
  readonly resolve: () => void;
  /** The first lock seen during the wait. Its transaction may have committed before the wait began. */
  holder: string | undefined;
}

/** A key is read if no quorum has reported its ballot within this time. */
const timeoutMs = 100;
/** If the read does not return the reported ballot, a Paxos round resolves the key after this time. */
const doubtMs = 1_000;
const lookMs = 50;
const readMs = 5_000;
/** The pause after a failed read of a key. */
const pauseMs = 250;

/** The maximum number of concurrent reads. */
const readsMax = 64;

/** The maximum number of quorum reads of a key that others keep writing. */
const looksMax = 4;

/** Determines the chosen value of each key that members report, with at most one read per key at a time (R22). */
export class Finder {
  readonly #options: FinderOptions;
  readonly #open = new Map<string, Open>();
  /** The unresolved keys that wait for a read slot. */
  readonly #due = new Set<string>();
  #reading = 0;
  #cancelLook: (() => void) | undefined;
  #isStopped = false;

  constructor(options: FinderOptions) {
    this.#options = options;
  }

  /** The number of unresolved keys. */
  get size(): number {
    return this.#open.size;
  }

  /**
   * Records that a store accepted a ballot. A ballot that a quorum accepted is chosen, if the members have not changed
   * since.
   */
  told(store: StoreId, key: string, ballot: Ballot): void {
    const { inForce, ballots, isNews, clock } = this.#options;
    const { since, context } = inForce.dataElectorate();
    // A store may advance to a new epoch while it reports. Its accepts there are found by that epoch's scan.
    if (ballot.epoch < since || ballot.epoch > context.epoch) return;
    if (!isNews(key, ballot) || !ballots.observeBallot(ballot)) return;
    const open = this.#opened(key, clock.now() + timeoutMs);
    const order = compareBallots(ballot, open.ballot);
    if (order < 0) return;
    if (order > 0) {
      open.ballot = ballot;
      open.stores = [];
      open.isInDoubt = false;
    }
    if (!open.stores.includes(store)) open.stores.push(store);
    this.#conclude(key, open);
  }

  /** Schedules a read of a key regardless of reports. `ballot` is the highest one seen on any store. */
  read(key: string, ballot: Ballot = zeroBallot): void {
    const open = this.#opened(key, 0);
    if (compareBallots(ballot, open.ballot) > 0) {
      open.ballot = ballot;
      open.stores = [];
    }
    open.dueMs = 0;
    this.#due.add(key);
    this.#readDue();
  }

  /**
   * Resolves when all chosen values reported so far for the selected keys have been learned: each key has been
   * resolved, or read after this call. For a locked key, it waits for that lock to be released, but not for later ones.
   * If reports may have been lost, it reads the keys immediately instead of waiting for a quorum of reports.
   */
  async settled(isAskedFor: (key: string) => boolean, mayLackReports = false): Promise<void> {
    const awaited: Promise<void>[] = [];
    for (const [key, open] of this.#open) {
      if (!isAskedFor(key)) continue;
      awaited.push(new Promise((resolve) => open.waiting.push({ resolve, holder: undefined })));
      if (open.isInDoubt) this.#due.add(key);
      else if (open.holder !== undefined) this.#conclude(key, open);
      if (mayLackReports && open.waiting.length > 0 && this.#open.has(key)) this.#due.add(key);
    }
    this.#readDue();
    await Promise.all(awaited);
  }

  /** Drops all keys, once no watchers remain. */
  clear(): void {
    for (const { waiting } of this.#open.values()) for (const { resolve } of waiting) resolve();
    this.#open.clear();
    this.#due.clear();
    this.#cancelLook?.();
    this.#cancelLook = undefined;
  }

  stop(): void {
    this.#isStopped = true;
    this.clear();
  }

  #opened(key: string, dueMs: number): Open {
    const known = this.#open.get(key);
    if (known !== undefined) return known;
    const open: Open = {
      ballot: zeroBallot,
      stores: [],
      dueMs,
      isReading: false,
      isInDoubt: false,
      holder: undefined,
      waiting: [],
    };
    this.#open.set(key, open);
    this.#cancelLook ??= this.#options.clock.after(lookMs, () => this.#look());
    return open;
  }

  #look(): void {
    this.#cancelLook = undefined;
    if (this.#open.size === 0) return;
    const now = this.#options.clock.now();
    for (const [key, { dueMs, isReading }] of this.#open) if (dueMs <= now && !isReading) this.#due.add(key);
    this.#cancelLook = this.#options.clock.after(lookMs, () => this.#look());
    this.#readDue();
  }

  /** Resolves a key if a quorum has reported its ballot and the local store has the value. */
  #conclude(key: string, open: Open): void {
    const { host, inForce, learn, position } = this.#options;
    const { since, quorum } = inForce.dataElectorate();
    // Reports from before a membership change prove nothing about a quorum of the current members.
    if (open.ballot.epoch < since || !isQuorum(quorum, open.stores)) return;
    const held = host.cachedRegisterOf(key);
    // The value may be about to arrive. Otherwise the key is read later.
    if (held?.value === undefined || !sameBallot(held.accepted, open.ballot)) return;
    const content = contentOf(held.value);
    if (!learn(key, { accepted: held.accepted, content }, position())) return;
    const holder = holderOf(content);
    if (holder === undefined) this.#close(key, open);
    else this.#stayLocked(open, holder);
  }

  /** Keeps a locked key unresolved. Its transaction usually ends soon, and the members report that write too. */
  #stayLocked(open: Open, holder: string): void {
    if (holder !== open.holder) open.dueMs = this.#options.clock.now() + timeoutMs;
    open.holder = holder;
    open.waiting = open.waiting.filter((waiter) => {
      waiter.holder ??= holder;
      if (waiter.holder !== holder) waiter.resolve();
      return waiter.holder === holder;
    });
  }

  #close(key: string, open: Open): void {
    this.#open.delete(key);
    this.#due.delete(key);
    for (const { resolve } of open.waiting) resolve();
  }

  #readDue(): void {
    for (const key of this.#due) {
      if (this.#reading >= readsMax || this.#isStopped) return;
      const open = this.#open.get(key);
      // A key that is being read is queued again if that read does not resolve it.
      if (open?.isReading === true) continue;
      this.#due.delete(key);
      if (open !== undefined) void this.#read(key, open);
    }
  }

  async #read(key: string, open: Open): Promise<void> {
    const { clock, learn, position } = this.#options;
    const [{ ballot, isInDoubt }, askedAt] = [open, position()];
    const earlier = new Set(open.waiting);
    open.isReading = true;
    this.#reading++;
    const chosen = await this.#find(key, isInDoubt).catch(() => undefined);
    this.#reading--;
    open.isReading = false;
    const isLearned = chosen !== undefined && learn(key, chosen, askedAt);
    // Reports of an earlier ballot must not resolve a key that is locked at this one.
    if (isLearned && isHeld(chosen.content) && compareBallots(chosen.accepted, open.ballot) > 0) {
      open.ballot = chosen.accepted;
      open.stores = [];
    }
    if (isLearned) {
      for (const { resolve } of earlier) resolve();
      open.waiting = open.waiting.filter((waiter) => !earlier.has(waiter));
    }
    if (this.#open.get(key) === open && !this.#due.has(key)) {
      const isSame = sameBallot(ballot, open.ballot);
      const isShown = isLearned && (compareBallots(chosen.accepted, open.ballot) >= 0 || (isInDoubt && isSame));
      if (isShown && !isHeld(chosen.content)) this.#close(key, open);
      else {
        open.isInDoubt = isLearned && isSame && !isHeld(chosen.content);
        open.dueMs = clock.now() + (isLearned ? (open.isInDoubt ? doubtMs : timeoutMs) : pauseMs);
        this.#conclude(key, open);
      }
    }
    this.#readDue();
  }

  /**
   * Reads a chosen state of a key that includes every transaction committed before the call. The state may be locked by
   * a later transaction, because a busy key may never be unlocked. Resolves with undefined on a timeout.
   */
  async #find(key: string, isInDoubt: boolean): Promise<Chosen | undefined> {
    const { proposer, released, clock } = this.#options;
    const deadline = clock.now() + readMs;
    if (isInDoubt) await proposer.read(key, deadline);
    let first: string | undefined;
    for (let misses = 0; ; ) {
      const chosen = await (misses < looksMax ? this.#readFromQuorum(key, deadline) : this.#readInRound(key, deadline));
      const hold = chosen?.content?.transactionState?.lock;
      first ??= hold?.transaction;
      if (chosen !== undefined && (hold === undefined || hold.transaction !== first)) return chosen;
      if (clock.now() >= deadline || this.#isStopped) return undefined;
      if (hold !== undefined) await released(key, hold, deadline);
      // A single disagreement usually means that a write is in progress.
      else if (++misses > 1) await proposer.read(key, deadline);
    }
  }

  /** Resolves with undefined if the members disagree. */
  async #readFromQuorum(key: string, deadline: number): Promise<Chosen | undefined> {
    const { host, inForce, rounds } = this.#options;
    const verdict = await rounds.read(inForce.dataElectorate(), key, { deadline, cached: host.cachedRegisterOf(key) });
    if (verdict.kind === "value") return { accepted: verdict.accepted, content: contentOf(verdict.value) };
    return verdict.kind === "absent" ? { accepted: zeroBallot, content: undefined } : undefined;
  }

  /** Reads the key with a round on this node, because the result of a forwarded read has no transaction stamp. */
  async #readInRound(key: string, deadline: number): Promise<Chosen> {
    const { proposer } = this.#options;
    const { output } = await proposer.runStep(key, (found) => ({ kind: "keep", output: found }), deadline);
    // The value was chosen at the ballot of its revision, or at a later one.
    return { accepted: output.ballot, content: unlessBlank(output) };
  }
}
