import { type Change, type Decision, PendingDecision, type Current } from "@quorate/replica";
import type { BaseContext } from "../../base/context.ts";

/**
 * The decision that a change would take now, from a linearizable read. Work that waits is retried in this way, because a
 * round that changes nothing still writes the whole register on every voter.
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
