import { formatBallot } from "@quorate/synod";
import type { Invariant } from "./invariant.ts";

const refusableKinds: ReadonlySet<string> = new Set(["prepare", "prepareAll", "accept", "acceptAll"]);

/** R39: commits and reads are never refused for a ticket, and neither is the process that holds it. */
export function ticketsBlockOnlyCompetitors(): Invariant {
  return {
    name: "a ticket blocks only the prepares and accepts of other processes",
    rule: "R39",
    onSent: ({ from, messages }, observer) => {
      for (const message of messages) {
        if (message.kind !== "answer" || message.body.kind !== "conflict") continue;
        const { highest } = message.body;
        const ticket = formatBallot(highest);
        const kind = observer.questionOf(message.process, message.attempt)?.kind;
        if (kind === undefined || !observer.tickets.has(ticket)) continue;
        if (!refusableKinds.has(kind)) return `${from.node} refused ${kind} for ticket ${ticket}`;
        if (highest.proposer === message.process)
          return `${from.node} refused ${kind} for its sender's ticket ${ticket}`;
      }
      return undefined;
    },
  };
}
