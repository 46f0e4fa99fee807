import type { AcceptVerdict } from "@quorate/synod";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { encodeEnvelope } from "../encoding/envelope.ts";
import type { Batch } from "../operations/round-batch.ts";
import type { InTime, QuorumContext } from "../peers/phase.ts";
import type { AcceptRequest } from "../peers/phases.ts";
import type { ActiveKey } from "./active-key.ts";
import type { KeyPromises, Promised } from "./key-promises.ts";
import type { RoundEnd } from "./round-end.ts";
import type { Plan, RoundWork } from "./round-work.ts";

export interface RoundOptions extends Pick<Dependencies, "ballots" | "phases"> {
  readonly promises: KeyPromises;
  readonly work: RoundWork;
  /** One of these two is called once for each key. */
  readonly onEnd: (queue: ActiveKey, end: RoundEnd) => void;
  readonly onError: (queue: ActiveKey, error: unknown) => void;
}

/** Both phases use the same `quorum`: a majority of the members, or during a change, of the old and of the new ones. */
interface Round extends RoundOptions {
  readonly quorum: QuorumContext;
}

/**
 * Runs one CASPaxos round on each key of a page, for the operations that are queued on it. The keys share their phases,
 * but each has its own ballot and outcome, and one that has to wait holds up no other.
 */
export function runRound(options: RoundOptions, page: readonly ActiveKey[], quorum: QuorumContext): void {
  const { ballots, phases, promises, work, onEnd, onError } = options;
  const round = { ballots, phases, promises, work, onEnd, onError, quorum };
  for (const queue of page) {
    try {
      obtainPromise(round, queue, false);
    } catch (error) {
      onError(queue, error);
    }
  }
}

/**
 * 1. Obtain a promise, or fail with a reason. It comes with the value that has the highest accepted ballot in a quorum,
 * which includes every chosen write (`selectReport` in the package synod). A conditional promise is the exception: it
 * comes with the local value, and the other acceptors check in step 3 that they have no newer one (R50).
 */
function obtainPromise(round: Round, queue: ActiveKey, needsPrepare: boolean): void {
  const { promises, work, quorum } = round;
  const cached = promises.take(queue.key, quorum);
  if (cached !== undefined) return apply(round, queue, cached, work.apply(queue, cached));
  after(round, queue, promises.obtain(queue, quorum, needsPrepare), (base) =>
    typeof base === "string" ? round.onEnd(queue, base) : apply(round, queue, base, work.apply(queue, base)),
  );
}

/**
 * 2. Apply the operations to that value. Nothing may be awaited between the final plan and `markInDoubt`, or an
 * operation could be reported as not applied, and then be proposed (R16).
 */
function apply(round: Round, queue: ActiveKey, base: Promised, plan: Plan): void {
  if (plan.kind === "propose") return propose(round, queue, base, plan.batch);
  if (plan.kind === "ended") return round.onEnd(queue, plan.end);
  // Only a quorum can prove that a key is absent.
  if (plan.kind === "needs-prepare") return obtainPromise(round, queue, true);
  after(round, queue, plan.isReadyInTime, (isReady) =>
    apply(round, queue, base, round.work.resume(queue, base, plan, isReady)),
  );
}

/**
 * 3. Ask the acceptors to accept the result, and to promise the next ballot, so that the next round skips step 1. Even
 * if no quorum confirms it, a later round may adopt this proposal (R16, R17).
 */
function propose(round: Round, queue: ActiveKey, base: Promised, batch: Batch): void {
  const { work, ballots, phases, quorum } = round;
  work.markInDoubt(base, batch);
  const next = ballots.draw(quorum.context.epoch);
  const value = encodeEnvelope(batch.envelope);
  const body = { kind: "accept", key: queue.key, ballot: base.ballot, value, next } as const;
  work.startNextChanges(queue, batch);
  const onVerdict = (verdict: InTime<AcceptVerdict>): void => settle(round, queue, base, batch, body, verdict);
  phases.propose(quorum, { body, onVerdict }, base.condition && { conditions: [base.condition] });
}

/** 4. Settle. The value is chosen if a quorum has it on disk (R18). Otherwise the local operations are retried. */
function settle(
  round: Round,
  queue: ActiveKey,
  base: Promised,
  batch: Batch,
  proposal: AcceptRequest["body"],
  verdict: InTime<AcceptVerdict>,
): void {
  try {
    round.promises.record(queue.key, round.quorum, proposal, verdict);
    round.onEnd(queue, round.work.settle(queue, base, batch, verdict));
  } catch (error) {
    round.onError(queue, error);
  }
}

/** Takes a key out of its page until a result is available. */
function after<Result>(round: Round, queue: ActiveKey, result: Promise<Result>, step: (result: Result) => void): void {
  result.then(step).catch((error: unknown) => round.onError(queue, error));
}
