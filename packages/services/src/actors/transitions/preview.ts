import { type Change, type Decision, PendingDecision, type Current } from "@quorate/replica";
import type { BaseContext } from "../../store/base/context.ts";

/**
 * Returns the decision that a change would make now, using a linearizable read. Blocked work is retried this way,
 * because a Paxos round that changes nothing still writes the whole register on every voter.
 */
export async function preview<Output>(
  { replica }: BaseContext,
  register: string,
  change: Change<Output>,
  deadline: number,
): Promise<Decision<Output>> {
  return await awaitDecision(change, await replica().read(register, deadline));
}

/** Waits until the change has a decision for this content. */
export async function awaitDecision<T>(change: Change<T>, current: Current | undefined): Promise<Decision<T>> {
  for (;;) {
    const decision = change(current);
    if (!(decision instanceof PendingDecision)) return decision;
    await decision.ready;
  }
}
