import type { Frame } from "@quorate/replica";
import { type Witness, names } from "./witness.ts";
import type { Invariant } from "./invariant.ts";
import { isOfRegisters } from "./of-registers.ts";

/** R12, R19: a store votes only in a configuration that names it, and never when it is behind what a peer saw of it. */
export function onlyMembersVote(): Invariant {
  return {
    name: "only members vote",
    rule: "R12, R19",
    onSent: (frame: Frame, witness: Witness, isOlder: boolean) => {
      const { from, epoch, messages } = frame;
      for (const message of messages) {
        if (!isOfRegisters(message)) continue;
        // What was kept for a cut is no vote, and a member that was removed meanwhile shows it still (R25).
        if (witness.questionOf(message.process, message.attempt)?.kind === "cut") continue;
        const { body } = message;
        if (isOlder) return `${from.node} answers ${body.kind} from a disk that was put back in time`;
        const configuration = witness.links.get(epoch)?.configuration;
        if (configuration === undefined)
          return `${from.node} answers ${body.kind} at epoch ${epoch}, which nobody adopted`;
        if (configuration.id !== frame.configuration) return `${from.node} votes in another configuration of ${epoch}`;
        if (!names(configuration, from.store)) {
          return `${from.node} answers ${body.kind} at epoch ${epoch}, which does not name its store`;
        }
      }
      return undefined;
    },
  };
}
