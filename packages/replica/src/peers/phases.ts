import { BoundedMap, Timer } from "@quorate/primitives";
import {
  type AcceptVerdict,
  type Accepted,
  type Answer,
  type Ballot,
  type Collected,
  type Commit,
  type CommitVerdict,
  type Committed,
  type Conflict,
  type Kept,
  type MultiProposal,
  type Observed,
  type PrepareAllVerdict,
  type PrepareVerdict,
  type Promised,
  type PromisedAll,
  type Quorum,
  type ReadVerdict,
  type Refused,
  type Report,
  type StoreId,
  type Register,
  acceptVerdict,
  commitVerdict,
  formatBallot,
  isQuorum,
  isZeroBallot,
  maxBallot,
  prepareAllVerdict,
  prepareVerdict,
  quorumOf,
  readVerdict,
  sameBallot,
} from "@quorate/synod";
import type { Ballots } from "../acceptor/ballots.ts";
import { ChurnMap } from "../encoding/churn-map.ts";
import { ConditionalDelivery } from "./conditional-delivery.ts";
import type { Exchange, OnResponse } from "./exchange.ts";
import { HedgedDelivery } from "./hedged-delivery.ts";
import type { Peers } from "./peers.ts";
import type { Delays, SlowStep } from "../api/delays.ts";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import { AdaptiveTimeout } from "./adaptive-timeout.ts";
import {
  type QuorumContext,
  type Gate,
  type Hedge,
  type HighestBallot,
  type InTime,
  type PhaseRule,
  Phase,
  type PhaseOptions,
  lacksQuorum,
} from "./phase.ts";
import type { Clock } from "../api/ports.ts";
import type { Tickets } from "./tickets.ts";

export interface PhasesOptions {
  readonly self: StoreId;
  readonly peers: Pick<Peers, "isKnown" | "lastFrameAtMs" | "lastResponseAtMs" | "queueMovedAtMs">;
  readonly exchange: Pick<Exchange, "request" | "lastAttempt">;
  readonly ballots: Ballots;
  readonly clock: Clock;
  readonly roundMs: number;
  readonly delays?: Delays | undefined;
  readonly tickets?: Pick<Tickets, "onPhase" | "onNoQuorum">;
  readonly onFatal?: (error: Error) => void;
}

/** Whether every store has responded to a request to remove a tombstone. */
export interface CollectVerdict {
  readonly kind: "pending" | "answered";
}

/** The verdict of a quorum read. If a quorum has replied without agreeing, it has their highest ballot. */
export type ReadResult = ReadVerdict | { readonly kind: "unsettled"; readonly highest: HighestBallot };

const refusedKeysMax = 1_024;

const late = { kind: "late" } as const;

/**
 * Runs Paxos phases over the network: sends a request to all members, and ends at the first verdict or at the timeout.
 * Nothing is retransmitted, and the ballot of a phase without a verdict is never reused (R15).
 */
export class Phases {
  /** When a phase last timed out after a whole round time without a quorum. */
  timedOutAtMs: number = Number.NEGATIVE_INFINITY;
  /** Since when no phase has reached a quorum, or lost to another proposer. Infinite if the last one has. */
  quorumMissedAtMs: number = Number.POSITIVE_INFINITY;
  /** Keys on which a store has missed a transaction. It refuses every successor until it gets an ordinary accept (M16). */
  readonly refusedKeys: Map<string, true> = new BoundedMap(refusedKeysMax);
  readonly #options: PhasesOptions;
  readonly #timeouts: AdaptiveTimeout;
  /** Takes the samples of local phases, which would distort the latencies of the others. */
  readonly #localTimeouts: AdaptiveTimeout;
  readonly #rules: PhaseRules;
  readonly #open = new ChurnMap<Pick<Phase<never, never>, "dueMs" | "quorumContext" | "timeOut" | "end">, true>();
  /** All phases share one timer, because nearly all end long before their timeout. */
  readonly #timer: Timer;
  #stopped = false;

  constructor(options: PhasesOptions) {
    this.#options = options;
    this.#timeouts = new AdaptiveTimeout(options.roundMs);
    this.#localTimeouts = new AdaptiveTimeout(options.roundMs);
    this.#rules = createPhaseRules(options.ballots);
    this.#timer = new Timer(options.clock, () => this.#timeOutDuePhases());
  }

  get hadQuorum(): boolean {
    return this.quorumMissedAtMs === Number.POSITIVE_INFINITY;
  }

  /** The moving average of the phase latency. */
  get phaseMs(): number {
    return this.#timeouts.typicalMs;
  }

  /** The moving average of the latency of the phases that did not time out. */
  get latencyMs(): number {
    return this.#timeouts.latencyMs;
  }

  /** A time in which healthy members reply. */
  get replyMs(): number {
    return this.#timeouts.conflictMs;
  }

  prepare(
    quorumContext: QuorumContext,
    key: string,
    ballot: Ballot,
    { needsAllMembers, ...options }: PrepareOptions = {},
  ): Promise<InTime<PrepareVerdict>> {
    const body = { kind: "prepare", key, ballot } as const;
    if (needsAllMembers !== true) return this.#phase(quorumContext, body, this.#rules.prepare, options);
    // This timeout does not adapt, and a promise with a large value may take more than one round timeout (R54).
    const timeoutMs = this.#timeouts.longestMs;
    return this.#phase(quorumContext, body, this.#rules.thoroughPrepare, { timeoutMs, ...options });
  }

  accept(
    quorumContext: QuorumContext,
    key: string,
    proposal: { readonly ballot: Ballot; readonly value: Uint8Array; readonly next: Ballot | undefined },
    options: PhaseOptions = {},
  ): Promise<InTime<AcceptVerdict>> {
    const { ballot, value, next } = proposal;
    this.#checkBallot(quorumContext, ballot, next);
    return this.#phase(quorumContext, { kind: "accept", key, ballot, value, next }, this.#rules.accept, options);
  }

  /** Runs one prepare phase for several keys. A recovery names its `transaction` (M5, M6). */
  prepareAll(
    quorumContext: QuorumContext,
    keys: readonly string[],
    ballot: Ballot,
    transaction?: string,
    options: PhaseOptions = {},
  ): Promise<InTime<PrepareAllVerdict>> {
    const rule = this.#rules.prepareAll(keys.length, transaction !== undefined);
    return this.#phase(quorumContext, { kind: "prepareAll", keys, ballot, transaction }, rule, options);
  }

  /** Asks only the local store for a promise (R50). It gets as long as a prepare phase with a quorum would take. */
  prepareLocally(
    quorumContext: QuorumContext,
    keys: readonly string[],
    ballot: Ballot,
    roundTripMs: number,
  ): Promise<InTime<PrepareAllVerdict>> {
    const members = quorumContext.members.filter(({ store }) => store === this.#options.self);
    const local = { ...quorumContext, members, quorum: quorumOf([this.#options.self]) };
    const body = { kind: "prepareAll", keys, ballot, transaction: undefined } as const;
    const timeoutMs = Math.min(this.#timeouts.roundMs, Math.ceil(Math.max(roundTripMs, this.latencyMs)));
    return this.#phase(local, body, this.#rules.prepareAll(keys.length, false), { isLocal: true, timeoutMs });
  }

  acceptAll(
    quorumContext: QuorumContext,
    proposal: MultiProposal,
    options: PhaseOptions = {},
  ): Promise<InTime<AcceptVerdict>> {
    for (const ballot of proposal.ballots) this.#checkBallot(quorumContext, ballot, proposal.next);
    return this.#phase(quorumContext, { kind: "acceptAll", ...proposal }, this.#rules.accept, options);
  }

  commit(quorumContext: QuorumContext, { id, keys, ballots, next }: Commit): Promise<InTime<CommitVerdict>> {
    return this.#phase(quorumContext, { kind: "commit", id, keys, ballots, next }, this.#rules.commit, {});
  }

  /**
   * Requests that the members remove a tombstone (R14, step b), and waits for all replies. Each store decides
   * independently.
   */
  collect(quorumContext: QuorumContext, key: string, ballot: Ballot): Promise<InTime<CollectVerdict>> {
    const options = { timeoutMs: this.#timeouts.roundMs };
    return this.#phase(quorumContext, { kind: "collect", key, ballot }, this.#rules.collect, options);
  }

  /**
   * Runs a quorum read, until `deadline` or the phase timeout. If this process already has a value, the stores only
   * confirm its ballot, because a ballot identifies one value (R15).
   */
  read(quorumContext: QuorumContext, key: string, readOptions: ReadOptions): Promise<InTime<ReadResult>> {
    const { deadline, cached, needsAllMembers, onResponse, hedge } = readOptions;
    const { gate } = quorumContext;
    if (gate?.isOpen === false)
      return this.#runWhenUnblocked(gate, deadline, () => this.read(quorumContext, key, readOptions));
    const timeoutMs = Math.min(this.#timeouts.timeoutMs, Math.max(0, deadline - this.#options.clock.now()));
    const rule = needsAllMembers === true ? this.#rules.thoroughRead : this.#rules.read;
    const options: { -readonly [Name in keyof PhaseOptions]: PhaseOptions[Name] } = { timeoutMs, deadline, hedge };
    if (onResponse !== undefined) options.onResponse = onResponse;
    if (cached?.value === undefined) return this.#phase(quorumContext, { kind: "read", key }, rule, options);
    const { accepted, value } = cached;
    options.confirmed = { kind: "observed", accepted, value };
    return this.#phase(quorumContext, { kind: "confirm", key, ballot: accepted }, rule, options);
  }

  /** Ends all running phases without a verdict. Later phases end immediately. */
  stop(): void {
    this.#stopped = true;
    this.#timer.stop();
    for (const phase of this.#open.keys()) phase.end();
  }

  /**
   * Ends the phases of all other configurations without a verdict. Members that have advanced reject them, and waiting
   * for removed members would take until the timeout.
   */
  endStalePhases(configuration: string): void {
    for (const phase of this.#open.keys()) if (phase.quorumContext.context.configuration !== configuration) phase.end();
  }

  /** Stops the node before it proposes a value under a ballot that may belong to another value (R1, R15). */
  #checkBallot({ context }: QuorumContext, ballot: Ballot, next: Ballot | undefined): void {
    const isOwn = ballot.proposer === this.#options.ballots.proposer && ballot.epoch === context.epoch;
    if (isOwn && (next === undefined || next.counter > ballot.counter)) return;
    this.stop();
    this.#options.onFatal?.(
      new Error(
        `assertion failed: cannot propose under ballot ${formatBallot(ballot)} in epoch ${context.epoch} (rule R15)`,
      ),
    );
  }

  #phase<Reply extends ResponseBody, Verdict extends { readonly kind: string }>(
    quorumContext: QuorumContext,
    body: FencedBody,
    rule: PhaseRule<Reply, Verdict>,
    options: PhaseOptions,
  ): Promise<InTime<Verdict>> {
    if (this.#stopped) return Promise.resolve<InTime<Verdict>>(late);
    const { gate } = quorumContext;
    if (gate?.isOpen === false) {
      this.#options.tickets?.onNoQuorum(body);
      return this.#runWhenUnblocked(gate, Number.POSITIVE_INFINITY, () =>
        this.#phase(quorumContext, body, rule, options),
      );
    }
    return new Promise((resolve) => {
      let cancel: (isWon?: boolean) => void = noop;
      const timeouts = options.isLocal === true ? this.#localTimeouts : this.#timeouts;
      const phase = new Phase(quorumContext, rule, timeouts, this.#options.clock, options, (ended, verdict) => {
        cancel(verdict.kind === "won");
        this.#open.delete(ended);
        if (this.#options.delays !== undefined && ended.tookMs >= this.#options.delays.stepMs)
          this.#reportSlowPhase(ended, body);
        if (options.isLocal !== true) this.#recordEnd(ended, body, verdict, options);
        resolve(verdict);
      });
      if (this.#options.delays?.isDetailed === true) phase.responseTimesMs = [];
      this.#open.set(phase, true);
      this.#timer.fireBy(phase.dueMs);
      void options.until?.then(() => phase.interrupt());
      this.#options.tickets?.onPhase(body);
      cancel = this.#send(quorumContext, body, options, (from, reply) => {
        if (phase.recordResponse(from, reply)) this.#timer.fireBy(phase.dueMs);
      });
      phase.body = body;
      phase.attempt = this.#options.exchange.lastAttempt;
      // The local store may have replied synchronously and ended the phase.
      if (phase.isOver) cancel();
    });
  }

  #recordEnd(
    { isInterrupted, tookMs }: Pick<Phase<never, never>, "isInterrupted" | "tookMs">,
    body: FencedBody,
    verdict: { readonly kind: string },
    { until }: PhaseOptions,
  ): void {
    // Background work that makes way for an operation must not release that operation's keys.
    if (lacksQuorum(verdict) && !isInterrupted) this.#options.tickets?.onNoQuorum(body);
    if (body.kind === "collect") return;
    if (verdict.kind === "late" && tookMs >= this.#timeouts.roundMs) this.timedOutAtMs = this.#options.clock.now();
    // Background work may wait for all members.
    if (until !== undefined) return;
    if (!lacksQuorum(verdict)) this.quorumMissedAtMs = Number.POSITIVE_INFINITY;
    else if (this.hadQuorum) this.quorumMissedAtMs = this.#options.clock.now();
  }

  /** Sends the request of a phase, and returns the function to call at its end. */
  #send(
    quorumContext: QuorumContext,
    body: FencedBody,
    { conditions, hedge }: PhaseOptions,
    onResponse: OnResponse,
  ): (isWon?: boolean) => void {
    if (hedge !== undefined) return this.#sendHedged(quorumContext, body, hedge, onResponse);
    if (conditions === undefined || (body.kind !== "accept" && body.kind !== "acceptAll"))
      return this.#options.exchange.request(quorumContext.members, quorumContext.context, body, onResponse);
    const { self, peers, exchange } = this.#options;
    const options = { self, peers, exchange, quorumContext, onResponse };
    const delivery = new ConditionalDelivery(options, { kind: "acceptIf", accept: body, conditions });
    return (isWon) => {
      const keys = body.kind === "acceptAll" ? body.keys.filter((_, at) => conditions[at]?.needsMark === true) : [];
      if (isWon === true && keys.length > 0) this.#listenForRefusal(quorumContext, delivery, keys);
      else delivery.cancel();
    };
  }

  #sendHedged(quorumContext: QuorumContext, body: FencedBody, hedge: Hedge, onResponse: OnResponse): () => void {
    const { exchange, clock } = this.#options;
    const delivery = new HedgedDelivery(
      { exchange, quorumContext, body, onResponse },
      hedge,
      clock.now() + this.replyMs,
    );
    this.#open.set(delivery, true);
    this.#timer.fireBy(delivery.dueMs);
    return () => {
      delivery.end();
      this.#open.delete(delivery);
    };
  }

  /** Waits for the farther store's reply to a chosen transaction, unless that store is silent. */
  #listenForRefusal(quorumContext: QuorumContext, delivery: ConditionalDelivery, keys: readonly string[]): void {
    const [now, { roundMs }] = [this.#options.clock.now(), this.#timeouts];
    if (!delivery.awaited.some((store) => now - (this.#options.peers.lastFrameAtMs(store) ?? 0) < roundMs))
      return delivery.cancel();
    const end = (): void => {
      delivery.cancel();
      this.#open.delete(waiting);
    };
    const waiting = { quorumContext, dueMs: now + roundMs, timeOut: end, end };
    delivery.listen((_, reply) => {
      if (reply.kind === "conflict") for (const key of keys) this.refusedKeys.set(key, true);
      end();
    });
    this.#open.set(waiting, true);
    this.#timer.fireBy(waiting.dueMs);
  }

  /**
   * Starts a phase once all stores in a backup snapshot have adopted its epoch, or times out if that takes too long
   * (R25).
   */
  async #runWhenUnblocked<Verdict extends { readonly kind: string }>(
    gate: Gate,
    deadline: number,
    begin: () => Promise<InTime<Verdict>>,
  ): Promise<InTime<Verdict>> {
    const isOpen = await gate.waitUntilOpen(Math.min(deadline, this.#options.clock.now() + this.#timeouts.roundMs));
    return isOpen ? begin() : late;
  }

  #reportSlowPhase({ quorumContext, responders, responseTimesMs, tookMs }: SlowPhase, body: FencedBody): void {
    const step = stepNameOf(body);
    const key = "key" in body ? body.key : "keys" in body ? body.keys[0] : undefined;
    if (step === undefined || key === undefined) return;
    const silent = quorumContext.members.map(({ store }) => store).filter((store) => !responders.includes(store));
    const responses = responseTimesMs?.map((afterMs, at) => ({ store: responders[at] as StoreId, afterMs }));
    const slowStep = { key, step, tookMs, last: responders.at(-1), silent };
    this.#options.delays?.onStep(responses === undefined ? slowStep : { ...slowStep, answers: responses });
  }

  #timeOutDuePhases(): void {
    const now = this.#options.clock.now();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const phase of this.#open.keys()) {
      if (phase.dueMs <= now) phase.timeOut(this.#options.peers);
      if (phase.dueMs > now) nextMs = Math.min(nextMs, phase.dueMs);
    }
    this.#timer.fireBy(nextMs);
  }
}

type SlowPhase = Pick<Phase<never, never>, "quorumContext" | "responders" | "responseTimesMs" | "tookMs">;

/** Returns a request's step name in slow-operation reports, or undefined if no client waits for it. */
function stepNameOf({ kind }: FencedBody): SlowStep["step"] | undefined {
  if (kind === "prepare" || kind === "accept" || kind === "read") return kind;
  if (kind === "prepareAll") return "prepare";
  if (kind === "acceptAll") return "accept";
  return kind === "confirm" ? "read" : undefined;
}

/** Whether a report has the values that its request asked for. A transport cannot check this without the request. */
function isComplete({ accepted, value, record, previous }: Report, isRecovery: boolean): boolean {
  if (!isRecovery) return value !== undefined || isZeroBallot(accepted);
  return record === undefined || (value !== undefined && (record.isCommitted || previous !== undefined));
}

/** Undefined unless a quorum has reported its ballots, because a higher one might already be chosen. */
function findHighestBallot(
  quorum: Quorum,
  responses: readonly Answer<Observed | Refused>[],
): HighestBallot | undefined {
  const reports = responses.filter((response): response is Answer<Observed> => response.reply.kind === "observed");
  const reporters = reports.map(({ from }) => from);
  if (!isQuorum(quorum, reporters)) return undefined;
  const ballot = reports.map(({ reply }) => reply.accepted).reduce(maxBallot);
  return { ballot, holders: reports.filter(({ reply }) => sameBallot(reply.accepted, ballot)).map(({ from }) => from) };
}

/** The placeholder for `cancel` until the request is sent. */
function noop(): void {}

export interface PrepareOptions extends PhaseOptions {
  /** Whether to wait for all members before treating the register as absent. */
  readonly needsAllMembers?: boolean;
}

export interface ReadOptions {
  readonly deadline: number;
  readonly cached: Register | undefined;
  /** Whether to wait for all members before treating the read as inconclusive. */
  readonly needsAllMembers?: boolean;
  readonly onResponse?: PhaseOptions["onResponse"];
  readonly hedge?: Hedge | undefined;
}

interface PhaseRules {
  readonly prepare: PhaseRule<Promised | Conflict, PrepareVerdict>;
  readonly thoroughPrepare: PhaseRule<Promised | Conflict, PrepareVerdict>;
  readonly accept: PhaseRule<Accepted | Conflict, AcceptVerdict>;
  readonly prepareAll: (keyCount: number, isRecovery: boolean) => PhaseRule<PromisedAll | Conflict, PrepareAllVerdict>;
  readonly commit: PhaseRule<Committed | Conflict, CommitVerdict>;
  readonly read: PhaseRule<Observed, ReadResult>;
  readonly thoroughRead: PhaseRule<Observed, ReadResult>;
  readonly collect: PhaseRule<Collected | Kept, CollectVerdict>;
}

/**
 * Builds the reply evaluators. They track the ballots in replies, and ignore a reply with an implausible counter (R20).
 */
function createPhaseRules(ballots: Ballots): PhaseRules {
  const isConflict = (body: ResponseBody): body is Conflict =>
    body.kind === "conflict" && ballots.observeBallot(body.highest);
  const read: PhaseRules["read"] = {
    counts: (body): body is Observed => body.kind === "observed" && ballots.observeBallot(body.accepted),
    verdict: ({ quorum, since, trustedSince = since, context }, responses) => {
      const verdict = readVerdict(quorum, context.epoch, responses, trustedSince);
      const highest = verdict.kind === "unsettled" ? findHighestBallot(quorum, responses) : undefined;
      return highest === undefined ? verdict : { kind: "unsettled", highest };
    },
  };
  const prepare: PhaseRules["prepare"] = {
    counts: (body): body is Promised | Conflict =>
      body.kind === "promised"
        ? ballots.observeBallot(body.accepted) && ballots.observeBallot(body.floor)
        : isConflict(body),
    verdict: ({ quorum }, responses) => prepareVerdict(quorum, responses),
  };
  return {
    prepare,
    thoroughPrepare: {
      counts: prepare.counts,
      verdict: (quorumContext, responses) => {
        const verdict = prepare.verdict(quorumContext, responses);
        const needsMoreReplies = verdict.kind === "won" && verdict.found.value === undefined;
        return needsMoreReplies && responses.length < quorumContext.members.length ? { kind: "pending" } : verdict;
      },
    },
    accept: {
      counts: (body): body is Accepted | Conflict => body.kind === "accepted" || isConflict(body),
      verdict: ({ quorum }, responses) => acceptVerdict(quorum, responses),
    },
    prepareAll: (keyCount, isRecovery) => ({
      counts: (body): body is PromisedAll | Conflict =>
        body.kind === "promisedAll"
          ? body.reports.every((report) => isComplete(report, isRecovery) && ballots.observeBallot(report.accepted)) &&
            ballots.observeBallot(body.floor)
          : isConflict(body),
      verdict: ({ quorum }, responses) => prepareAllVerdict(quorum, responses, keyCount),
      // If the quorum misses the one store that has the record, nothing is rolled back, and the next prepare meets it again.
      prefersMore: (verdict) =>
        isRecovery && verdict.kind === "won" && verdict.selected.every(({ record }) => record === undefined),
    }),
    commit: {
      counts: (body): body is Committed | Conflict => body.kind === "committed" || isConflict(body),
      verdict: ({ quorum }, responses) => commitVerdict(quorum, responses),
    },
    read,
    thoroughRead: {
      counts: read.counts,
      verdict: (quorumContext, responses) => {
        const verdict = read.verdict(quorumContext, responses);
        const needsMoreReplies = verdict.kind === "unsettled" && responses.length < quorumContext.members.length;
        return needsMoreReplies ? { kind: "pending" } : verdict;
      },
    },
    collect: {
      counts: (body): body is Collected | Kept => body.kind === "collected" || body.kind === "kept",
      verdict: ({ members }, responses) => ({ kind: responses.length === members.length ? "answered" : "pending" }),
    },
  };
}
