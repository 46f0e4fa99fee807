import { includesStore } from "./cluster-observer.ts";
import type { Invariant } from "./invariant.ts";
import { isRegisterResponse } from "./register-response.ts";

/** R12, R19: a store votes only in a configuration that includes it, and never after losing a batch that a peer saw. */
export function onlyMembersVote(): Invariant {
  return {
    name: "only members vote",
    rule: "R12, R19",
    onSent: (frame, observer, isOlder) => {
      const { from, epoch, messages } = frame;
      for (const message of messages) {
        if (!isRegisterResponse(message)) continue;
        // Data saved for a backup snapshot is not a vote, and a member that has since been removed still serves it
        // (R25).
        if (observer.questionOf(message.process, message.attempt)?.kind === "cut") continue;
        const { body } = message;
        if (isOlder) return `${from.node} responded ${body.kind} from a disk that was rolled back`;
        const configuration = observer.links.get(epoch)?.configuration;
        if (configuration === undefined)
          return `${from.node} responded ${body.kind} at epoch ${epoch}, which no store has adopted`;
        if (configuration.id !== frame.configuration)
          return `${from.node} voted in a configuration other than the one chosen for epoch ${epoch}`;
        if (!includesStore(configuration, from.store)) {
          return `${from.node} responded ${body.kind} at epoch ${epoch}, in which its store is not a member`;
        }
      }
      return undefined;
    },
  };
}
