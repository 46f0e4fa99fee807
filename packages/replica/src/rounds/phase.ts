import type { Member } from "@quorate/membership";
import type { Answer, Observed, Quorum, Refused, StoreId } from "@quorate/synod";
import type { Context } from "./exchange.ts";
import type { AnswerBody } from "../api/frame.ts";
import type { AdaptiveTimeout } from "./adaptive-timeout.ts";
import type { Clock } from "../api/ports.ts";

/** Delays data rounds until every store in the epoch's backup snapshot has adopted the epoch (R25). */
export interface Gate {
  readonly isOpen: boolean;
  /** Resolves with whether the gate opened by `untilMs`. Resolves early if a later configuration supersedes it. */
  opened(untilMs: number): Promise<boolean>;
}

/** The members that a phase addresses, the quorum that it needs, and its configuration (R2). */
export interface Electorate {
  readonly context: Context;
  readonly members: readonly Member[];
  readonly quorum: Quorum;
  /** The first epoch with these members. A value chosen since then counts as chosen in the current epoch (R8). */
  readonly since: number;
  /** Absent if rounds may start immediately. */
  readonly gate?: Gate;
}

/** A verdict, or `late` if the phase timed out. */
export type InTime<Verdict> = Exclude<Verdict, { readonly kind: "pending" }> | { readonly kind: "late" };

/** Overrides of the defaults that client operations use. */
export interface PhaseOptions {
  /** The phase's timeout. Default: the round timeout, extended while phases are slow. */
  readonly timeoutMs?: number;
  /** Ends the phase without a verdict when it resolves. */
  readonly until?: Promise<void>;
  /** The reply to substitute when a store confirms the value that this node already has. */
  readonly confirmed?: Observed;
  /** Called for each reply, with whether it counts as a vote. */
  readonly heard?: (store: StoreId, counts: boolean) => void;
}

/** Evaluates the replies to one kind of request. */
export interface Judge<Reply extends AnswerBody, Verdict extends { readonly kind: string }> {
  /** Whether a body is a valid reply to the request. */
  readonly counts: (body: AnswerBody) => body is Reply;
  readonly verdict: (electorate: Electorate, answers: readonly Answer<Reply | Refused>[]) => Verdict;
}

/** The positive replies, which do not shorten the phase's timeout. */
const assents: ReadonlySet<AnswerBody["kind"]> = new Set(["promised", "accepted", "observed", "collected", "kept"]);

const refusal: Refused = { kind: "refused" };

/** One request to a set of stores, from sending until a verdict or the timeout. */
export class Phase<Reply extends AnswerBody, Verdict extends { readonly kind: string }> {
  readonly electorate: Electorate;
  /** When the phase times out. The first negative reply brings this forward. */
  dueMs: number;
  /** The time to the verdict or the timeout. It stays 0 if the phase is ended for another reason. */
  tookMs = 0;
  /** The latency of each reply, if detailed reporting is enabled. */
  answeredAfterMs: number[] | undefined;
  readonly #judge: Judge<Reply, Verdict>;
  readonly #timeouts: AdaptiveTimeout;
  readonly #clock: Pick<Clock, "now">;
  readonly #startedAtMs: number;
  readonly #timeoutMs: number;
  /**
   * Whether the phase serves clients. Only such phases lengthen the adaptive timeout when they time out, because other
   * phases may wait for all members.
   */
  readonly #isMeasured: boolean;
  readonly #confirmed: PhaseOptions["confirmed"];
  readonly #heard: PhaseOptions["heard"];
  readonly #answers: Answer<Reply | Refused>[] = [];
  #dissent: { readonly atMs: number; readonly verdict: Verdict | undefined } | undefined;
  /** Called once with the verdict. Undefined afterwards. */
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

  /** The stores that replied, in order. */
  get answered(): readonly StoreId[] {
    return this.#answers.map(({ from }) => from);
  }

  /** Records a store's reply. Returns true if `dueMs` moved earlier. */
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
    // One store rejected the request and the others may be down, so retrying soon is better than waiting for them.
    const atMs = this.#clock.now();
    const isConflict = body.kind === "conflict" && counts;
    // After a conflict the same store will promise a higher ballot, so the phase can end as lost without the others.
    const lost = isConflict ? ({ kind: "lost", highest: body.highest } as unknown as Verdict) : undefined;
    this.#dissent = { atMs, verdict: lost };
    this.dueMs = atMs + Math.min(this.#timeoutMs, isConflict ? this.#timeouts.conflictMs : this.#timeouts.dissentMs);
    return true;
  }

  /** Handles the timeout. */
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
