import { type Ballot, compareBallots } from "./ballot.ts";
import type { ProposerId } from "./ids.ts";

/**
 * Applies the rule for contention, oldest ticket first (R39). `tickets` are those that have reserved a key. Returns the
 * ticket for which the acceptor must refuse the prepares and accepts of `proposer`, or undefined if they may proceed.
 *
 * A ticket is a ballot that an operation draws at its first conflict and keeps, so only finitely many are older. The
 * key belongs to the oldest ticket's whole process, whose operations wait for each other in its own queues.
 */
export function blockingTicket(tickets: Iterable<Ballot>, proposer: ProposerId): Ballot | undefined {
  let oldest: Ballot | undefined;
  for (const ticket of tickets) if (oldest === undefined || compareBallots(ticket, oldest) < 0) oldest = ticket;
  return oldest?.proposer === proposer ? undefined : oldest;
}
