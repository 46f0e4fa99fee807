import type { Ballot } from "@quorate/synod";
import { hashKeys, ticketMsMax } from "../acceptor/ticket-table.ts";
import type { Intent, Intents } from "../api/intents.ts";
import { type TicketsOptions, announce, drawTicket } from "./tickets.ts";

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
