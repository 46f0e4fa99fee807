import {
  type AcceptVerdict,
  type Accepted,
  type Ballot,
  type Collected,
  type Conflict,
  type Kept,
  type Observed,
  type PrepareVerdict,
  type Promised,
  type ReadVerdict,
  type StoreId,
  type Register,
  acceptVerdict,
  prepareVerdict,
  readVerdict,
} from "@quorate/synod";
import type { Ballots } from "../acceptor/ballots.ts";
import { ChurnMap } from "../content/churn-map.ts";
import type { Exchange } from "./exchange.ts";
import type { Delays, SlowStep } from "../api/delays.ts";
import type { AnswerBody, FencedBody } from "../api/frame.ts";
import { AdaptiveTimeout } from "./adaptive-timeout.ts";
import { type Electorate, type Gate, type InTime, type Judge, Phase, type PhaseOptions } from "./phase.ts";
import type { Clock } from "../api/ports.ts";

/** Whether every store has responded to a collect request. */
export interface CollectVerdict {
  readonly kind: "pending" | "answered";
}

const late = { kind: "late" } as const;

/**
 * Runs Paxos phases over the network: sends a request to all members, and ends at the first verdict or at the timeout.
 * Nothing is retransmitted, and the ballot of a phase without a verdict is never reused (R15).
 */
export class Rounds {
  readonly #exchange: Pick<Exchange, "ask">;
  readonly #clock: Clock;
  readonly #timeouts: AdaptiveTimeout;
  readonly #judges: Judges;
  readonly #delays: Delays | undefined;
  readonly #open = new ChurnMap<Pick<Phase<never, never>, "dueMs" | "electorate" | "giveUp" | "end">, true>();
  #wakesAtMs: number = Number.POSITIVE_INFINITY;
  #cancelWake: () => void = () => {};
  #stopped = false;

  constructor(options: {
    readonly exchange: Pick<Exchange, "ask">;
    readonly ballots: Ballots;
    readonly clock: Clock;
    readonly roundMs: number;
    readonly delays?: Delays | undefined;
  }) {
    this.#delays = options.delays;
    this.#exchange = options.exchange;
    this.#clock = options.clock;
    this.#timeouts = new AdaptiveTimeout(options.roundMs);
    this.#judges = judgesWith(options.ballots);
  }

  /** The moving average of the phase latency. */
  get phaseMs(): number {
    return this.#timeouts.typicalMs;
  }

  /** The moving average of the latency of the phases that did not time out. */
  get latencyMs(): number {
    return this.#timeouts.latencyMs;
  }

  prepare(
    electorate: Electorate,
    key: string,
    ballot: Ballot,
    { isThorough, ...options }: PrepareOptions = {},
  ): Promise<InTime<PrepareVerdict>> {
    const judge = isThorough === true ? this.#judges.thoroughPrepare : this.#judges.prepare;
    return this.#phase(electorate, { kind: "prepare", key, ballot }, judge, options);
  }

  accept(
    electorate: Electorate,
    key: string,
    proposal: { readonly ballot: Ballot; readonly value: Uint8Array; readonly next: Ballot | undefined },
    options: PhaseOptions = {},
  ): Promise<InTime<AcceptVerdict>> {
    const { ballot, value, next } = proposal;
    return this.#phase(electorate, { kind: "accept", key, ballot, value, next }, this.#judges.accept, options);
  }

  /**
   * Requests that the members remove a tombstone (R14, step b), and waits for all replies. Each store decides
   * independently.
   */
  collect(electorate: Electorate, key: string, ballot: Ballot): Promise<InTime<CollectVerdict>> {
    const options = { timeoutMs: this.#timeouts.roundMs };
    return this.#phase(electorate, { kind: "collect", key, ballot }, this.#judges.collect, options);
  }

  /**
   * Runs a quorum read, until `deadline` or the phase timeout. If this process already has a value, the stores only
   * confirm its ballot, because a ballot identifies one value (R15).
   */
  read(electorate: Electorate, key: string, asked: ReadOptions): Promise<InTime<ReadVerdict>> {
    const { deadline, held, isThorough, heard } = asked;
    const { gate } = electorate;
    if (gate?.isOpen === false) return this.#behind(gate, deadline, () => this.read(electorate, key, asked));
    const timeoutMs = Math.min(this.#timeouts.timeoutMs, Math.max(0, deadline - this.#clock.now()));
    const judge = isThorough === true ? this.#judges.thoroughRead : this.#judges.read;
    const options: { -readonly [Name in keyof PhaseOptions]: PhaseOptions[Name] } = { timeoutMs };
    if (heard !== undefined) options.heard = heard;
    if (held?.value === undefined) return this.#phase(electorate, { kind: "read", key }, judge, options);
    const { accepted, value } = held;
    options.confirmed = { kind: "observed", accepted, value };
    return this.#phase(electorate, { kind: "confirm", key, ballot: accepted }, judge, options);
  }

  /** Ends all running phases without a verdict. Later phases end immediately. */
  stop(): void {
    this.#stopped = true;
    this.#cancelWake();
    for (const phase of this.#open.keys()) phase.end();
  }

  /**
   * Ends the phases of all other configurations without a verdict. Members that have advanced reject them, and waiting
   * for removed members would take until the timeout.
   */
  supersede(configuration: string): void {
    for (const phase of this.#open.keys()) if (phase.electorate.context.configuration !== configuration) phase.end();
  }

  #phase<Reply extends AnswerBody, Verdict extends { readonly kind: string }>(
    electorate: Electorate,
    body: FencedBody,
    judge: Judge<Reply, Verdict>,
    options: PhaseOptions,
  ): Promise<InTime<Verdict>> {
    if (this.#stopped) return Promise.resolve<InTime<Verdict>>(late);
    const { gate } = electorate;
    if (gate?.isOpen === false) {
      return this.#behind(gate, Number.POSITIVE_INFINITY, () => this.#phase(electorate, body, judge, options));
    }
    return new Promise((resolve) => {
      let forget = nothingAsked;
      const phase = new Phase(electorate, judge, this.#timeouts, this.#clock, options, (ended, verdict) => {
        forget();
        this.#open.delete(ended);
        if (this.#delays !== undefined && ended.tookMs >= this.#delays.stepMs) this.#tellSlow(ended, body);
        resolve(verdict);
      });
      if (this.#delays?.isDetailed === true) phase.answeredAfterMs = [];
      this.#open.set(phase, true);
      this.#wakeAt(phase.dueMs);
      void options.until?.then(() => phase.end());
      forget = this.#exchange.ask(electorate.members, electorate.context, body, (from, reply) => {
        if (phase.hear(from, reply)) this.#wakeAt(phase.dueMs);
      });
      // The local store may have replied synchronously and ended the phase.
      if (phase.isOver) forget();
    });
  }

  /** Starts a phase once the backup snapshot's gate is open, or times out if that takes too long (R25). */
  async #behind<Verdict extends { readonly kind: string }>(
    gate: Gate,
    deadline: number,
    begin: () => Promise<InTime<Verdict>>,
  ): Promise<InTime<Verdict>> {
    const isOpen = await gate.opened(Math.min(deadline, this.#clock.now() + this.#timeouts.roundMs));
    return isOpen ? begin() : late;
  }

  #tellSlow({ electorate, answered, answeredAfterMs, tookMs }: Slow, body: FencedBody): void {
    const step = stepOf(body);
    if (step === undefined || !("key" in body)) return;
    const silent = electorate.members.map(({ store }) => store).filter((store) => !answered.includes(store));
    const answers = answeredAfterMs?.map((afterMs, at) => ({ store: answered[at] as StoreId, afterMs }));
    const told = { key: body.key, step, tookMs, last: answered.at(-1), silent };
    this.#delays?.onStep(answers === undefined ? told : { ...told, answers });
  }

  /**
   * Schedules the shared timer. One timer serves all phases, because nearly all of them end long before their timeout.
   */
  #wakeAt(dueMs: number): void {
    if (this.#wakesAtMs <= dueMs) return;
    this.#cancelWake();
    this.#wakesAtMs = dueMs;
    this.#cancelWake = this.#clock.after(Math.max(0, dueMs - this.#clock.now()), () => this.#endDue());
  }

  #endDue(): void {
    this.#wakesAtMs = Number.POSITIVE_INFINITY;
    const now = this.#clock.now();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const phase of this.#open.keys()) {
      if (phase.dueMs > now) nextMs = Math.min(nextMs, phase.dueMs);
      else phase.giveUp();
    }
    if (nextMs < Number.POSITIVE_INFINITY) this.#wakeAt(nextMs);
  }
}

type Slow = Pick<Phase<never, never>, "electorate" | "answered" | "answeredAfterMs" | "tookMs">;

/** Returns a request's step name in slow-operation reports, or undefined if no client waits for it. */
function stepOf({ kind }: FencedBody): SlowStep["step"] | undefined {
  if (kind === "prepare" || kind === "accept" || kind === "read") return kind;
  return kind === "confirm" ? "read" : undefined;
}

/** The placeholder for `cancel` until the request is sent. */
function nothingAsked(): void {}

export interface PrepareOptions extends PhaseOptions {
  /** Whether to wait for all members before treating the register as absent. */
  readonly isThorough?: boolean;
}

export interface ReadOptions {
  readonly deadline: number;
  readonly held: Register | undefined;
  /** Whether to wait for all members before treating the read as inconclusive. */
  readonly isThorough?: boolean;
  readonly heard?: PhaseOptions["heard"];
}

interface Judges {
  readonly prepare: Judge<Promised | Conflict, PrepareVerdict>;
  readonly thoroughPrepare: Judge<Promised | Conflict, PrepareVerdict>;
  readonly accept: Judge<Accepted | Conflict, AcceptVerdict>;
  readonly read: Judge<Observed, ReadVerdict>;
  readonly thoroughRead: Judge<Observed, ReadVerdict>;
  readonly collect: Judge<Collected | Kept, CollectVerdict>;
}

/**
 * Builds the reply evaluators. They track the ballots in replies, and ignore a reply with an implausible counter (R20).
 */
function judgesWith(ballots: Ballots): Judges {
  const isConflict = (body: AnswerBody): body is Conflict => body.kind === "conflict" && ballots.meet(body.highest);
  const read: Judges["read"] = {
    counts: (body): body is Observed => body.kind === "observed" && ballots.meet(body.accepted),
    verdict: ({ quorum, since, context }, answers) => readVerdict(quorum, context.epoch, answers, since),
  };
  const prepare: Judges["prepare"] = {
    counts: (body): body is Promised | Conflict =>
      body.kind === "promised" ? ballots.meet(body.accepted) && ballots.meet(body.floor) : isConflict(body),
    verdict: ({ quorum }, answers) => prepareVerdict(quorum, answers),
  };
  return {
    prepare,
    thoroughPrepare: {
      counts: prepare.counts,
      verdict: (electorate, answers) => {
        const verdict = prepare.verdict(electorate, answers);
        const isOpen = verdict.kind === "won" && verdict.found.value === undefined;
        return isOpen && answers.length < electorate.members.length ? { kind: "pending" } : verdict;
      },
    },
    accept: {
      counts: (body): body is Accepted | Conflict => body.kind === "accepted" || isConflict(body),
      verdict: ({ quorum }, answers) => acceptVerdict(quorum, answers),
    },
    read,
    thoroughRead: {
      counts: read.counts,
      verdict: (electorate, answers) => {
        const verdict = read.verdict(electorate, answers);
        const isOpen = verdict.kind === "unsettled" && answers.length < electorate.members.length;
        return isOpen ? { kind: "pending" } : verdict;
      },
    },
    collect: {
      counts: (body): body is Collected | Kept => body.kind === "collected" || body.kind === "kept",
      verdict: ({ members }, answers) => ({ kind: answers.length === members.length ? "answered" : "pending" }),
    },
  };
}
