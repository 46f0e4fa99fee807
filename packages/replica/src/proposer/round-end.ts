import type { Observer } from "../api/ports.ts";
import { type FailedVerdict, competitorOf } from "../peers/phase.ts";

/** How a round ended. */
export type RoundEnd =
  /** A quorum accepted its proposal. */
  | "chosen"
  /** It had nothing to propose. Its operations are complete, or were declined. */
  | "answered"
  /** It waited so long for a slow change that its promise may be stale. */
  | "restart"
  | RoundFailure;

/** An end after which the proposer backs off. */
export type RoundFailure =
  /** A higher ballot, or an older ticket, preempted it. */
  | "conflict"
  /** It did not get enough valid replies in time. */
  | "no-quorum"
  /** It found an unfinished transaction, which must be recovered first (M5). */
  | "unfinished"
  /** It found that another node has applied a forwarded operation, whose result has not arrived. */
  | "result-missing";

/** Whether the proposer must back off before the next round. */
export function isFailure(end: RoundEnd): end is RoundFailure {
  return end !== "chosen" && end !== "answered" && end !== "restart";
}

/** Whether the next round may have to make way for another proposer. */
export function mayHaveCompetitor(end: RoundEnd): boolean {
  return end !== "no-quorum" && end !== "result-missing";
}

/** Returns the end of a round whose phase failed, and reports a conflict to the observer. */
export function reportFailure(
  observe: Observer,
  phase: "prepare" | "accept",
  verdict: FailedVerdict,
): "conflict" | "no-quorum" {
  const highest = competitorOf(verdict);
  if (highest === undefined) return "no-quorum";
  observe({ kind: "conflict", phase, highest });
  return "conflict";
}
