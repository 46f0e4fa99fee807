import type { Member } from "@quorate/membership";
import type { Answer, Observed, Quorum, Refused, StoreId } from "@quorate/synod";
import type { Context } from "./exchange.ts";
import type { AnswerBody } from "../api/frame.ts";
import type { AdaptiveTimeout } from "./adaptive-timeout.ts";
import type { Clock } from "../api/ports.ts";

/** Keeps rounds on data back until all are there which the cut of the epoch names (R25). */
export interface Gate {
  readonly isOpen: boolean;
  /** Whether it opened by then. Resolves at once if it never will, because a later configuration is in force. */
  opened(untilMs: number): Promise<boolean>;
}

/** Whom a phase asks, who must agree, and in which configuration (R2). */
export interface Electorate {
  readonly context: Context;
  readonly members: readonly Member[];
  readonly quorum: Quorum;
  /** What was chosen since this epoch counts as chosen in the present one: the members are the same (R8). */
  readonly since: number;
  /** Left out where rounds may begin at once. */
  readonly gate?: Gate;
}

/** A verdict, or `late` if there was none within the phase's patience. */
export type InTime<Verdict> = Exclude<Verdict, { readonly kind: "pending" }> | { readonly kind: "late" };

/** How a phase differs from the phases of client operations. */
export interface PhaseOptions {
  /** The patience of the phase; that of a round unless given, or more while phases take long. */
  readonly timeoutMs?: number;
  /** Ends the phase without a verdict, unless it has one by then. */
  readonly until?: Promise<void>;
  /** Stands in for the answer of a store that confirms the value which the asker holds. */
  readonly confirmed?: Observed;
  /** Told who answered, and whether the answer was more than a refusal. */
  readonly heard?: (store: StoreId, counts: boolean) => void;
}

/** Which answers to a kind of question count, and the verdict that they lead to. */
export interface Judge<Reply extends AnswerBody, Verdict extends { readonly kind: string }> {
  /** Whether a body answers the question, in a way that can be believed. */
  readonly counts: (body: AnswerBody) => body is Reply;
  readonly verdict: (electorate: Electorate, answers: readonly Answer<Reply | Refused>[]) => Verdict;
}

/** Answers after which a phase goes on waiting for the others. */
const assents: ReadonlySet<AnswerBody["kind"]> = new Set(["promised", "accepted", "observed", "collected", "kept"]);

const refusal: Refused = { kind: "refused" };

/** One question to some stores, from its asking to the verdict, or until patience is over. */
export class Phase<Reply extends AnswerBody, Verdict extends { readonly kind: string }> {
  readonly electorate: Electorate;
  /** When patience is over: shortly after the first dissent. */
  dueMs: number;
  /** How long it took to a verdict, or to the end of patience; 0 until then, and where it was ended for another reason. */
  tookMs = 0;
  /** How long after the question each answer came, where somebody wants to know. */
  answeredAfterMs: number[] | undefined;
  readonly #judge: Judge<Reply, Verdict>;
  readonly #timeouts: AdaptiveTimeout;
  readonly #clock: Pick<Clock, "now">;
  readonly #startedAtMs: number;
  readonly #timeoutMs: number;
  /**
   * Whether the phase serves clients. Only such phases are measured for the pace: others may wait for every single
   * member.
   */
  readonly #isMeasured: boolean;
  readonly #confirmed: PhaseOptions["confirmed"];
  readonly #heard: PhaseOptions["heard"];
  readonly #answers: Answer<Reply | Refused>[] = [];
  #dissent: { readonly atMs: number; readonly verdict: Verdict | undefined } | undefined;
  /**
   * Called once, with the verdict, and then cleared by hand: a Set's old tables keep deleted entries alive until a full
   * collection.
   */
  #end: ((phase: Phase<Reply, Verdict>, verdict: InTime<Verdict>) => void) | undefined;

  constructor(
    electorate: Electorate,
    judge: Judge<Reply, Verdict>,
    timeouts: AdaptiveTimeout,
    clock: Pick<Clock, "now">,
    { timeoutMs, until, confirmed, heard }: PhaseOptions,
    end: (phase: Phase<Reply, Verdict>, verdict: InTime<Verdict>) => void,
  ) {
    const isMeasured = timeoutMs === undefined && until === undefined && heard === undefined;
    this.electorate = electorate;
    this.#isMeasured = isMeasured;
    this.#timeoutMs = timeoutMs ?? (isMeasured ? timeouts.timeoutMs : timeouts.roundMs);
    this.#startedAtMs = clock.now();
    this.dueMs = this.#startedAtMs + this.#timeoutMs;
    this.#judge = judge;
    this.#timeouts = timeouts;
    this.#clock = clock;
    this.#confirmed = confirmed;
    this.#heard = heard;
    this.#end = end;
  }

  get isOver(): boolean {
    return this.#end === undefined;
  }

  /** Who answered, in this order. */
  get answered(): readonly StoreId[] {
    return this.#answers.map(({ from }) => from);
  }

  /** Takes a store's answer; true if `dueMs` is earlier now. */
  hear(from: StoreId, said: AnswerBody): boolean {
    const body = said.kind === "confirmed" ? (this.#confirmed ?? said) : said;
    const counts = this.#judge.counts(body);
    this.#answers.push({ from, reply: counts ? body : refusal });
    this.answeredAfterMs?.push(this.#clock.now() - this.#startedAtMs);
    this.#heard?.(from, counts);
    const verdict = this.#judge.verdict(this.electorate, this.#answers);
    if (verdict.kind !== "pending") {
      const now = this.#clock.now();
      this.tookMs = now - this.#startedAtMs;
      this.#timeouts.ended(this.#startedAtMs, this.#dissent?.atMs, now);
      this.#finish(verdict as InTime<Verdict>);
      return false;
    }
    if (assents.has(body.kind) || this.#dissent !== undefined) return false;
    // One store refuses, and the others may be dead: soon trying again is better than waiting for them.
    const atMs = this.#clock.now();
    const isConflict = body.kind === "conflict" && counts;
    // After a conflict the same store will promise a higher ballot, so the phase can end as lost without the others.
    const lost = isConflict ? ({ kind: "lost", highest: body.highest } as unknown as Verdict) : undefined;
    this.#dissent = { atMs, verdict: lost };
    this.dueMs = atMs + Math.min(this.#timeoutMs, isConflict ? this.#timeouts.conflictMs : this.#timeouts.dissentMs);
    return true;
  }

  /** Patience is over. */
  giveUp(): void {
    this.tookMs = this.#clock.now() - this.#startedAtMs;
    if (this.#dissent?.verdict !== undefined) return this.#finish(this.#dissent.verdict as InTime<Verdict>);
    if (this.#dissent !== undefined) this.#timeouts.lengthen();
    else if (this.#isMeasured) this.#timeouts.missed(this.#timeoutMs);
    this.end();
  }

  /** Ends the phase without a verdict, unless it has one. */
  end(): void {
    this.#finish({ kind: "late" });
  }

  #finish(verdict: InTime<Verdict>): void {
    const end = this.#end;
    this.#end = undefined;
    end?.(this, verdict);
  }
}
