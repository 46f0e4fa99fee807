import { type Applied, type Change, type Command, PendingDecision } from "./api/change.ts";
import { reportSlowOperation } from "./api/delays.ts";
import type { Core } from "./core.ts";
import { type Bounded, enforceLimits, unwrapResult, valueLimitOf } from "./operations/bounded-change.ts";
import { createForwardingCodec } from "./operations/key-queue.ts";
import { LockedBy } from "./operations/operation.ts";

/** Applies a client's change within the limits, and again after each lock that it meets. It needs only one promise. */
export function runChange<Output>(
  core: Core,
  key: string,
  change: Change<Output>,
  deadline: number,
  command: Command<Output> | undefined,
): Promise<Applied<Output>> {
  const { bounds, proposer, transactions, clock } = core;
  const payloadBytesMax = valueLimitOf(bounds, key);
  const bounded = enforceLimits(change, bounds, payloadBytesMax);
  if (change.confirm !== undefined) bounded.confirm = change.confirm;
  const submission = { deadline, codec: command && createForwardingCodec(command) };
  const startedAt = clock.now();
  return new Promise((resolve, reject) => {
    const settle = (result: Applied<unknown> | Error): void => {
      if (!(result instanceof Error) && result.output instanceof LockedBy)
        return void transactions.waitForUnlockAsChange(key, result.output.lock, deadline).then(submit).catch(settle);
      const end = result instanceof Error ? result : unwrapResult(result as Applied<Bounded<Output>>, payloadBytesMax);
      if (end instanceof Error) reject(end);
      else resolve(end);
      try {
        reportSlowOperation(core, "change", key, startedAt);
      } catch (error) {
        // The other operations of the round have left their queue, and are still to be settled.
        core.ignoreOperationError(error);
      }
    };
    const submit = (): void => proposer.change(key, bounded, submission, settle);
    if (bounds.hasSpace()) return submit();
    tryAsRead(core, key, bounded, deadline)
      .then((noOp) => (noOp === undefined ? submit() : settle(noOp)))
      .catch(settle);
  });
}

/**
 * Evaluates a change on the result of a read. Returns its output if it leaves the value unchanged, and otherwise
 * undefined. While the disk is full nearly every change is a no-op, and a round for each would rewrite the value.
 */
async function tryAsRead<Output>(
  { reader }: Core,
  key: string,
  change: Change<Output>,
  deadline: number,
): Promise<Applied<Output> | undefined> {
  const current = await reader.read(key, deadline);
  const decision = change(current);
  if (decision instanceof PendingDecision || decision.kind !== "keep") return undefined;
  return { output: decision.output, revision: current?.revision, version: current?.version ?? 0 };
}
