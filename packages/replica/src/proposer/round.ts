import type { Dependencies } from "../dependencies/dependencies.ts";
import { encodeEnvelope } from "../encoding/envelope.ts";
import type { QuorumContext } from "../peers/phase.ts";
import type { ActiveKey } from "./active-key.ts";
import type { KeyPromises } from "./promises.ts";
import type { RoundEnd } from "./round-end.ts";
import type { RoundWork } from "./round-work.ts";

export interface RoundOptions extends Pick<Dependencies, "ballots" | "phases"> {
  readonly promises: KeyPromises;
  readonly work: RoundWork;
}

/**
 * Runs one CASPaxos round for the operations that are queued on a key. Both phases use the same `quorum`: a majority of
 * the members, or during a membership change, a majority of the old members and a majority of the new ones.
 */
export async function runRound(
  options: RoundOptions,
  queue: ActiveKey,
  quorum: QuorumContext,
  needsPrepare = false,
): Promise<RoundEnd> {
  const { promises, work, ballots, phases } = options;

  // 1. Obtain a promise, or fail with a reason. It comes with the value that has the highest accepted ballot in a quorum,
  // which includes every chosen write (`selectReport` in the package synod). A conditional promise is the exception: it
  // comes with the local value, and the other acceptors check in step 3 that they have no newer one (R50).
  const base = promises.take(queue.key, quorum) ?? (await promises.obtain(queue, quorum, needsPrepare));
  if (typeof base === "string") return base;

  // 2. Apply the operations to that value. Nothing may be awaited between the final plan and `markInDoubt`, or an
  // operation could be reported as not applied, and then be proposed (R16).
  let plan = work.apply(queue, base);
  while (plan.kind === "waiting") plan = work.resume(queue, base, plan, await plan.isReadyInTime);
  // Only a quorum can prove that a key is absent.
  if (plan.kind === "needs-prepare") return await runRound(options, queue, quorum, true);
  if (plan.kind === "ended") return plan.end;
  const { batch } = plan;

  // 3. Ask the acceptors to accept the result, and to promise the next ballot, so that the next round skips step 1.
  // Even if no quorum confirms it, a later round may adopt this proposal (R16, R17).
  work.markInDoubt(base, batch);
  const next = ballots.draw(quorum.context.epoch);
  const proposal = { ballot: base.ballot, value: encodeEnvelope(batch.envelope), next };
  const accepting = phases.accept(quorum, queue.key, proposal, base.condition && { conditions: [base.condition] });
  work.startNextChanges(queue, batch);
  const verdict = await accepting;

  // 4. Settle. The value is chosen if a quorum has it on disk (R18). Otherwise the caller retries the local operations.
  promises.record(queue.key, quorum, proposal, verdict);
  return work.settle(queue, base, batch, verdict);
}
