import { type Change, type Decision, PendingDecision } from "@quorate/replica";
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
  const current = await replica().read(register, deadline);
  for (;;) {
    const decision = change(current);
    if (!(decision instanceof PendingDecision)) return decision;
    await decision.ready;
  }
}
