import { type Ballot, type StoreId, compareBallots, isQuorum, sameBallot, zeroBallot } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import type { Ballots } from "../acceptor/ballots.ts";
import type { Current } from "../api/change.ts";
import type { Clock } from "../api/ports.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import type { Rounds } from "../rounds/rounds.ts";
import { contentOf, contentShownBy, isHeld } from "./contents.ts";
import type { Chosen } from "./view.ts";

export interface FinderOptions {
  readonly host: Pick<AcceptorHost, "heldOf">;
  readonly inForce: Pick<ConfigurationInForce, "dataElectorate">;
  readonly rounds: Pick<Rounds, "read">;
  readonly ballots: Pick<Ballots, "meet">;
  /** Reads that settle a key where a look does not: by a round, if need be. */
  readonly reader: { read(key: string, deadline: number): Promise<Current | undefined> };
  /** Always makes a round: no ballot below its own can be chosen later. */
  readonly proposer: { read(key: string, deadline: number): Promise<unknown> };
  readonly clock: Clock;
  /** Whether somebody who watches the key does not know this ballot yet. */
  readonly isNews: (key: string, ballot: Ballot) => boolean;
  /** The position of the last change that watchers may have heard of. */
  readonly position: () => number;
  /** Takes what is chosen; false if it has to be found out again. */
  readonly learn: (key: string, chosen: Chosen, askedAt: number) => boolean;
}

/** A key of which something was accepted that may be chosen, or not. */
interface Open {
  /** The highest that was told, and who told it. */
  ballot: Ballot;
  stores: StoreId[];
  dueMs: number;
  isReading: boolean;
  /** Whether a read did not show what was told: it may still come to be chosen. */
  isInDoubt: boolean;
  waiting: (() => void)[];
}

/** A ballot that no quorum has told within this time is read. */
const timeoutMs = 100;
/** One that a read did not show is settled by a round after this time. */
const doubtMs = 1_000;
const lookMs = 50;
const readMs = 5_000;
/** How long nothing is read of a key that could not be. */
const pauseMs = 250;

/** Keys that are read at a time. */
const readsMax = 64;

/** How often others may write a key between a round that reads it and a look at what that round wrote. */
const looksMax = 4;

/** Finds out of each key that members tell of what was chosen, once at a time (R22). */
export class Finder {
  readonly #options: FinderOptions;
  readonly #open = new Map<string, Open>();
  /** Of these the ones to be read as soon as there is room. */
  readonly #due = new Set<string>();
  #reading = 0;
  #cancelLook: (() => void) | undefined;
  #isStopped = false;

  constructor(options: FinderOptions) {
    this.#options = options;
  }

  /** How many keys are open. */
  get size(): number {
    return this.#open.size;
  }

  /** A store accepted a ballot for a key. What a quorum accepted at one ballot is chosen, if the members are the same since. */
  told(store: StoreId, key: string, ballot: Ballot): void {
    const { inForce, ballots, isNews, clock } = this.#options;
    const { since, context } = inForce.dataElectorate();
    // A store may go on to other members while it tells: what it accepts then is looked through in that epoch.
    if (ballot.epoch < since || ballot.epoch > context.epoch) return;
    if (!isNews(key, ballot) || !ballots.meet(ballot)) return;
    const open = this.#opened(key, clock.now() + timeoutMs);
    const order = compareBallots(ballot, open.ballot);
    if (order < 0) return;
    if (order > 0) {
      open.ballot = ballot;
      open.stores = [];
      open.isInDoubt = false;
    }
    if (!open.stores.includes(store)) open.stores.push(store);
    if (!open.isReading) this.#conclude(key, open);
  }

  /** Has a key read whatever was told of it; `ballot` is the highest that a store was seen to hold. */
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
   * Resolves when whatever was told until now of some keys is learned, if it was chosen: each of them was settled, or read
   * after this was called.
   */
  async settled(isAskedFor: (key: string) => boolean): Promise<void> {
    const awaited: Promise<void>[] = [];
    for (const [key, open] of this.#open) {
      if (!isAskedFor(key)) continue;
      awaited.push(new Promise((resolve) => open.waiting.push(resolve)));
      if (open.isInDoubt) this.#due.add(key);
    }
    this.#readDue();
    await Promise.all(awaited);
  }

  /** Forgets all keys: nobody watches any more. */
  clear(): void {
    for (const { waiting } of this.#open.values()) for (const resolve of waiting) resolve();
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
    const open: Open = { ballot: zeroBallot, stores: [], dueMs, isReading: false, isInDoubt: false, waiting: [] };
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

  /** Closes a key if a quorum has told its ballot and the own store has the value. */
  #conclude(key: string, open: Open): void {
    const { host, inForce, learn, position } = this.#options;
    const { since, quorum } = inForce.dataElectorate();
    // What was told before the members changed says nothing of a quorum of the present ones.
    if (open.ballot.epoch < since || !isQuorum(quorum, open.stores)) return;
    const held = host.heldOf(key);
    // It may be about to come; if not, the key is read.
    if (held?.value === undefined || !sameBallot(held.accepted, open.ballot)) return;
    const content = contentOf(held.value);
    // A transaction that holds it is most often about to end: then that is told, too.
    if (isHeld(content)) return;
    if (learn(key, { accepted: held.accepted, content }, position())) this.#close(key, open);
  }

  #close(key: string, open: Open): void {
    this.#open.delete(key);
    this.#due.delete(key);
    for (const resolve of open.waiting) resolve();
  }

  #readDue(): void {
    for (const key of this.#due) {
      if (this.#reading >= readsMax || this.#isStopped) return;
      const open = this.#open.get(key);
      // One that is being read comes back if that does not settle it.
      if (open?.isReading === true) continue;
      this.#due.delete(key);
      if (open !== undefined) void this.#read(key, open);
    }
  }

  async #read(key: string, open: Open): Promise<void> {
    const { clock, learn, position } = this.#options;
    const [{ ballot, isInDoubt, waiting }, askedAt] = [{ ...open }, position()];
    open.waiting = [];
    open.isReading = true;
    this.#reading++;
    const chosen = await this.#find(key, isInDoubt).catch(() => undefined);
    this.#reading--;
    open.isReading = false;
    const isLearned = chosen !== undefined && learn(key, chosen, askedAt);
    if (isLearned || this.#open.get(key) !== open) for (const resolve of waiting) resolve();
    else open.waiting.push(...waiting);
    if (this.#open.get(key) === open && !this.#due.has(key)) {
      const isSame = sameBallot(ballot, open.ballot);
      const isShown = isLearned && (compareBallots(chosen.accepted, open.ballot) >= 0 || (isInDoubt && isSame));
      if (isShown) this.#close(key, open);
      else {
        open.isInDoubt = isLearned && isSame;
        open.dueMs = clock.now() + (isLearned ? (isSame ? doubtMs : timeoutMs) : pauseMs);
        this.#conclude(key, open);
      }
    }
    this.#readDue();
  }

  /** What is chosen for a key now. */
  async #find(key: string, isInDoubt: boolean): Promise<Chosen> {
    const { host, inForce, rounds, reader, proposer, clock } = this.#options;
    const deadline = clock.now() + readMs;
    if (isInDoubt) await proposer.read(key, deadline);
    for (let looks = 1; ; looks++) {
      const verdict = await rounds.read(inForce.dataElectorate(), key, { deadline, held: host.heldOf(key) });
      const content = verdict.kind === "value" ? contentOf(verdict.value) : undefined;
      if (verdict.kind === "value" && !isHeld(content)) return { accepted: verdict.accepted, content };
      if (verdict.kind === "absent") return { accepted: zeroBallot, content: undefined };
      const current = await reader.read(key, deadline);
      if (looks < looksMax) continue;
      const shown = current && contentShownBy(current);
      // Chosen at the ballot of the revision, or at a later one.
      return { accepted: shown?.ballot ?? zeroBallot, content: shown };
    }
  }
}
