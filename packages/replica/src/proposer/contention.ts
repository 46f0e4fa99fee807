import type { Ballot } from "@quorate/synod";
import type { Ticket } from "../operations/ticket.ts";
import { type FailedVerdict, competitorOf } from "../peers/phase.ts";
import type { Tickets } from "../peers/tickets.ts";

/** The failed rounds of one key since its last successful one, and the priority that they have earned it (R39). */
export class Contention {
  #failures = 0;
  #losses = 0;
  #competingBallot: Ballot | undefined;
  #ticket: Ticket | undefined;
  /** Whether forwarding has been attempted since the ticket was taken. */
  #hasTriedForwarding = false;

  /** The number of consecutive failed rounds. */
  get failures(): number {
    return this.#failures;
  }

  /** The number of those rounds that failed because of another proposer. */
  get losses(): number {
    return this.#losses;
  }

  /** The ballot that most recently preempted a round. */
  get competingBallot(): Ballot | undefined {
    return this.#competingBallot;
  }

  get ticket(): Ticket | undefined {
    return this.#ticket;
  }

  get hasTriedForwarding(): boolean {
    return this.#hasTriedForwarding;
  }

  /** Sharing the competitor's rounds is faster than taking turns with it, but only a turn is certain to come. */
  get mayForward(): boolean {
    return !this.#hasTriedForwarding || this.#ticket?.hasKeys !== true;
  }

  /** Remembers the ballot to which a phase lost, if any. */
  recordCompetitor(verdict: FailedVerdict): void {
    this.#competingBallot = competitorOf(verdict) ?? this.#competingBallot;
  }

  recordFailure(): void {
    this.#failures++;
  }

  /** Counts a failure as lost to another proposer. The key has priority from its first loss. */
  recordLoss(tickets: Pick<Tickets, "take">): void {
    this.#losses++;
    this.#ticket ??= tickets.take();
  }

  /** Asks the other proposers for a turn on the key. */
  reserve(key: string, tickets: Pick<Tickets, "take">): Ticket {
    this.#ticket ??= tickets.take();
    this.#ticket.reserve([key]);
    return this.#ticket;
  }

  /** Releases the ticket, which would hold back the node that is to apply the forwarded operations. */
  onForwarding(): void {
    this.#ticket?.release();
    this.#hasTriedForwarding = this.#ticket !== undefined;
  }

  /** Ends the priority, because the operations that earned it are complete. */
  onForwardChosen(): void {
    this.#ticket = undefined;
    this.#hasTriedForwarding = false;
  }
}
