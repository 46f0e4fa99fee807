import { BoundedMap, MultiMap, fnv1a, waitAmong } from "@quorate/primitives";
import { type Ballot, type ProposerId, blockingTicket, formatBallot } from "@quorate/synod";
import type { ControlBody, FencedBody, TicketBody } from "../api/frame.ts";
import type { Clock } from "../api/ports.ts";
import { requiredKeysOf } from "./vote.ts";

/** The longest time for which one notice reserves its keys. */
export const ticketMsMax = 4_000;

/** The limit on the keys of all tickets. Further notices are ignored. */
const keysMax = 65_536;
/** The number of tickets, including released ones, whose overtaken notices can be recognized. */
const sequencesMax = 1_024;

interface Entry extends Pick<TicketBody, "ticket" | "keyHashes"> {
  readonly cancelExpiry: () => void;
  readonly waiters: Set<() => void>;
}

/** Tickets name keys by their hashes, which bounds their size. A collision only causes a needless wait. */
export function hashKeys(keys: readonly string[]): number[] {
  return keys.map(fnv1a);
}

/** The keys that tickets have reserved at this store (R39). Safety does not depend on them, so they stay in memory. */
export class TicketTable {
  readonly #clock: Pick<Clock, "after">;
  readonly #byTicket = new Map<string, Entry>();
  readonly #byKeyHash = new MultiMap<number, Ballot>();
  readonly #lastSequences = new BoundedMap<string, number>(sequencesMax);
  #keys = 0;
  #isStopped = false;

  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#keys === 0;
  }

  get isHalfFull(): boolean {
    return this.#keys >= keysMax / 2;
  }

  /** Replaces the keys of a ticket. `sequence` orders its notices. */
  apply({ ticket, keyHashes, ttlMs }: TicketBody, sequence: number): void {
    const id = formatBallot(ticket);
    if (sequence < (this.#lastSequences.get(id) ?? 0)) return;
    this.#lastSequences.set(id, sequence);
    if (keyHashes.length === 0) return this.#release(id);
    const added = keyHashes.length - (this.#byTicket.get(id)?.keyHashes.length ?? 0);
    if (this.#keys + added > keysMax || this.#isStopped) return;
    const waiters = this.#remove(id)?.waiters ?? new Set();
    const cancelExpiry = this.#clock.after(Math.min(ttlMs, ticketMsMax), () => this.#release(id));
    this.#byTicket.set(id, { ticket, keyHashes, cancelExpiry, waiters });
    for (const hash of keyHashes) this.#byKeyHash.add(hash, ticket);
    this.#keys += keyHashes.length;
  }

  ticketsOn(keyHashes: readonly number[]): readonly Ballot[] {
    return [...new Set(keyHashes.flatMap((hash) => [...this.#byKeyHash.get(hash)]))];
  }

  /** Returns a ticket for which a process must wait before it uses these keys. */
  blockerOf(keyHashes: Iterable<number>, proposer: ProposerId): Ballot | undefined {
    for (const hash of keyHashes) {
      const blocker = blockingTicket(this.#byKeyHash.get(hash), proposer);
      if (blocker !== undefined) return blocker;
    }
    return undefined;
  }

  /** Returns the ticket for which a request must be refused. Only prepares and accepts ever are. */
  check(body: FencedBody | ControlBody): Ballot | undefined {
    if (this.isEmpty) return undefined;
    const { kind } = body;
    if (kind !== "prepare" && kind !== "prepareAll" && kind !== "accept" && kind !== "acceptAll") return undefined;
    return this.blockerOf(hashKeys(requiredKeysOf(body)), (kind === "acceptAll" ? body.next : body.ballot).proposer);
  }

  /** Resolves when a ticket is released or expires, or after the timeout. */
  waitForRelease(ticket: Ballot, timeoutMs: number): Promise<void> {
    const waiters = this.#byTicket.get(formatBallot(ticket))?.waiters;
    if (waiters === undefined) return Promise.resolve();
    return waitAmong<void>(this.#clock, timeoutMs, waiters);
  }

  stop(): void {
    this.#isStopped = true;
    for (const id of this.#byTicket.keys()) this.#release(id);
  }

  #release(id: string): void {
    for (const wake of this.#remove(id)?.waiters ?? []) wake();
  }

  #remove(id: string): Entry | undefined {
    const entry = this.#byTicket.get(id);
    if (entry === undefined) return undefined;
    entry.cancelExpiry();
    this.#byTicket.delete(id);
    for (const hash of entry.keyHashes) this.#byKeyHash.delete(hash, entry.ticket);
    this.#keys -= entry.keyHashes.length;
    return entry;
  }
}
