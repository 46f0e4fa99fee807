import type { Member } from "@quorate/membership";
import { MultiMap } from "@quorate/primitives";
import { type Ballot, type ProposerId, compareBallots } from "@quorate/synod";
import type { Ballots } from "../acceptor/ballots.ts";
import { type TicketTable, hashKeys, ticketMsMax } from "../acceptor/ticket-table.ts";
import { requiredKeysOf } from "../acceptor/vote.ts";
import type { FencedBody } from "../api/frame.ts";
import type { Intent, Intents } from "../api/intents.ts";
import { tuning } from "../api/tuning.ts";
import type { Clock } from "../api/ports.ts";
import type { Ticket } from "../operations/ticket.ts";
import type { Exchange } from "./exchange.ts";
import type { Peers } from "./peers.ts";
import type { QuorumContext } from "./phase.ts";

const { timeoutMsMin, timeoutFactor, slowFactor } = tuning;

/** A ticket that has collected more keys than this starts over with those of its current attempt. */
const keysMax = 4_096;

interface TicketsOptions {
  readonly self: Member["store"];
  readonly clock: Pick<Clock, "now">;
  readonly ballots: Pick<Ballots, "draw" | "proposer">;
  readonly exchange: Pick<Exchange, "notify">;
  readonly peers: Pick<Peers, "isKnown">;
  /** The tickets at the local store. */
  readonly ticketTable: TicketTable;
  /** Returns the members that vote on the keys. */
  readonly quorumContext: () => Pick<QuorumContext, "members" | "context">;
  readonly latencyMs: () => number;
}

/** Issues the tickets of this process, and keeps them alive while its rounds make progress (R39). */
export class Tickets {
  readonly #options: TicketsOptions;
  readonly #byKeyHash = new MultiMap<number, IssuedTicket>();

  constructor(options: TicketsOptions) {
    this.#options = options;
  }

  /** Draws a ticket, which is younger than all that this node has seen. */
  take(quorumContext: TicketsOptions["quorumContext"] = this.#options.quorumContext): Ticket {
    return new IssuedTicket({ ...this.#options, quorumContext }, this.#byKeyHash);
  }

  /** Whether the local store shows that a round of a process, by default this one, on the keys would be refused. */
  isBlocked(keys: string | readonly string[], process: ProposerId = this.#options.ballots.proposer): boolean {
    const { ticketTable } = this.#options;
    if (ticketTable.isEmpty) return false;
    return ticketTable.blockerOf(hashKeys(typeof keys === "string" ? [keys] : keys), process) !== undefined;
  }

  /**
   * Adds the keys of a recovery to the oldest ticket of this process that has one of them. Its operation needs the
   * recovery too, which must therefore not wait for a ticket that this one blocks.
   */
  extendOldest(keys: readonly string[]): void {
    const [oldest] = [...this.#ticketsOn(keys)].toSorted((a, b) => compareBallots(a.ballot, b.ballot));
    oldest?.reserve(keys);
  }

  /** Called before a phase is sent. There is no renewal timer, so an operation that is stuck loses its keys. */
  onPhase(body: FencedBody): void {
    if (this.#byKeyHash.size > 0) for (const ticket of this.#ticketsFor(body)) ticket.renew();
  }

  /** Releases the keys of a phase until their next conflict: a node that cannot finish must not delay those that can. */
  onNoQuorum(body: FencedBody): void {
    if (this.#byKeyHash.size > 0) for (const ticket of this.#ticketsFor(body)) ticket.release();
  }

  #ticketsFor(body: FencedBody): ReadonlySet<IssuedTicket> {
    // Reads bypass the queues, so they would go on while the holder is stuck.
    return this.#ticketsOn(body.kind === "read" || body.kind === "confirm" ? [] : requiredKeysOf(body));
  }

  #ticketsOn(keys: readonly string[]): ReadonlySet<IssuedTicket> {
    return new Set(hashKeys(keys).flatMap((hash) => [...this.#byKeyHash.get(hash)]));
  }
}

class IssuedTicket implements Ticket {
  ballot: Ballot;
  readonly #options: TicketsOptions;
  readonly #index: MultiMap<number, IssuedTicket>;
  readonly #keyHashes = new Set<number>();
  /** When the ticket was last announced. Undefined while it has no keys. */
  #sentAtMs: number | undefined;
  /** The longest time between two steps of the operation, for example because its function is slow. */
  #stepMs = 0;
  #isClosed = false;

  constructor(options: TicketsOptions, index: MultiMap<number, IssuedTicket>) {
    this.#options = options;
    this.#index = index;
    this.ballot = drawTicket(this.#options);
  }

  get hasKeys(): boolean {
    return this.#keyHashes.size > 0;
  }

  get isBlocked(): boolean {
    return this.#blocker !== undefined;
  }

  reserve(keys: readonly string[]): void {
    if (this.#isClosed) return;
    if (this.#keyHashes.size > keys.length + keysMax) this.release();
    const { size } = this.#keyHashes;
    for (const hash of hashKeys(keys)) {
      this.#keyHashes.add(hash);
      this.#index.add(hash, this);
    }
    this.renew(this.#keyHashes.size > size);
  }

  /** Extends the ticket, at most about once per phase unless it `hasChanged`. */
  renew(hasChanged = false): void {
    if (!this.hasKeys) return;
    const nowMs = this.#options.clock.now();
    const ageMs = nowMs - (this.#sentAtMs ?? nowMs);
    if (!hasChanged && ageMs < this.#renewalMs) return;
    if (ageMs >= this.#ttlMs) this.#stepMs = ageMs;
    this.#sentAtMs = nowMs;
    this.#announce();
  }

  async wait(): Promise<void> {
    const blocker = this.#blocker;
    this.renew();
    if (blocker !== undefined) await this.#options.ticketTable.waitForRelease(blocker, this.#renewalMs);
  }

  release(): void {
    if (!this.hasKeys) return;
    for (const hash of this.#keyHashes) this.#index.delete(hash, this);
    this.#keyHashes.clear();
    this.#sentAtMs = undefined;
    this.#announce();
  }

  requeue(): void {
    this.release();
    this.ballot = drawTicket(this.#options);
  }

  close(): void {
    this.#isClosed = true;
    this.release();
  }

  get #blocker(): Ballot | undefined {
    return this.#options.ticketTable.blockerOf(this.#keyHashes, this.ballot.proposer);
  }

  /** The others wait this long if this node fails, as they do for a forwarded write. */
  get #ttlMs(): number {
    const ttlMs = Math.max(timeoutMsMin, timeoutFactor * this.#options.latencyMs(), slowFactor * this.#stepMs);
    return Math.min(ticketMsMax, Math.ceil(ttlMs));
  }

  get #renewalMs(): number {
    return Math.floor(this.#ttlMs / timeoutFactor);
  }

  #announce(): void {
    announce(this.#options, this.ballot, [...this.#keyHashes], this.#ttlMs);
  }
}

function drawTicket({ ballots, quorumContext }: TicketsOptions): Ballot {
  return ballots.draw(quorumContext().context.epoch);
}

/** Replaces the keys of a ticket at the local store, and sends it to the others. */
function announce(options: TicketsOptions, ticket: Ballot, keyHashes: readonly number[], ttlMs: number): void {
  const { self, exchange, peers, ticketTable, quorumContext } = options;
  const { members, context } = quorumContext();
  const body = { kind: "ticket", ticket, keyHashes, ttlMs } as const;
  ticketTable.apply(body, 0);
  for (const member of members)
    if (member.store !== self && peers.isKnown(member.store)) exchange.notify(member, context, body);
}

/** Implements intents as tickets that reserve other hashes than rounds check. */
export class TicketIntents implements Intents {
  readonly #options: TicketsOptions;
  readonly #hasConfiguration: () => boolean;

  constructor(options: TicketsOptions, hasConfiguration: () => boolean) {
    this.#options = options;
    this.#hasConfiguration = hasConfiguration;
  }

  get isEmpty(): boolean {
    return this.#options.ticketTable.isEmpty;
  }

  /** Whether the oldest intent on a key is that of another node. */
  isDeclaredElsewhere(key: string): boolean {
    const { ticketTable, ballots } = this.#options;
    return !ticketTable.isEmpty && ticketTable.blockerOf(hashIntents([key]), ballots.proposer) !== undefined;
  }

  create(): Intent {
    let ticket: Ballot | undefined;
    const declare: Intent["declare"] = (keys, ttlMs) => {
      if (!this.#hasConfiguration()) return;
      // The remaining space is for the tickets of rounds.
      if (keys.length > 0 && this.#options.ticketTable.isHalfFull) return;
      ticket ??= drawTicket(this.#options);
      announce(this.#options, ticket, hashIntents(keys), Math.min(ticketMsMax, Math.ceil(ttlMs)));
    };
    return { declare, withdraw: () => declare([], 0) };
  }

  waitFor(keys: readonly string[], timeoutMs: number): Promise<void> | undefined {
    const { ticketTable, clock } = this.#options;
    const tickets = ticketTable.ticketsOn(hashIntents(keys));
    if (tickets.length === 0) return undefined;
    return this.#waitForEach(tickets, clock.now() + timeoutMs);
  }

  async #waitForEach(tickets: readonly Ballot[], untilMs: number): Promise<void> {
    const { ticketTable, clock } = this.#options;
    for (const ticket of tickets) {
      if (clock.now() < untilMs) await ticketTable.waitForRelease(ticket, untilMs - clock.now());
    }
  }
}

function hashIntents(keys: readonly string[]): number[] {
  return hashKeys(keys).map((hash) => ~hash >>> 0);
}
