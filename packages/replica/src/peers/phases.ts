import { ChurnMap, BoundedMap, MultiMap, Timer } from "@quorate/primitives";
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
import { ConditionalDelivery } from "./conditional-delivery.ts";
import type { OnPageResponse } from "./attempts.ts";
import type { Exchange, OnResponse, RequestPage } from "./exchange.ts";
import { HedgedDelivery, type HedgedPhase } from "./hedged-delivery.ts";
import type { Peers } from "./peers.ts";
import type { Delays, SlowStep } from "../api/delays.ts";
import type { ConditionalAcceptBody, ResponseBody, FencedBody } from "../api/frame.ts";
import { AdaptiveTimeout } from "./adaptive-timeout.ts";
import {
  type QuorumContext,
  type Hedge,
  type HighestBallot,
  type InTime,
  type PhaseRule,
  Phase,
  type PhaseOptions,
  type PhaseRequest,
  type Poll,
  lacksQuorum,
  late,
  respondersOf,
  silentStoresOf,
} from "./phase.ts";
import type { Clock } from "../api/ports.ts";
import type { Tickets } from "./tickets.ts";

export interface PhasesOptions {
  readonly self: StoreId;
  readonly peers: Pick<Peers, "isKnown" | "lastFrameAtMs" | "lastResponseAtMs" | "queueMovedAtMs">;
  readonly exchange: Pick<Exchange, "request" | "openPage" | "lastAttempt">;
  readonly ballots: Ballots;
  readonly clock: Clock;
  readonly roundMs: number;
  readonly delays?: Delays | undefined;
  readonly tickets?: Pick<Tickets, "onPhase" | "onNoQuorum">;
  readonly onFatal?: (error: Error) => void;
  readonly ignoreOperationError?: (error: unknown) => void;
}

/** Whether every store has responded to a request to remove a tombstone. */
export interface CollectVerdict {
  readonly kind: "pending" | "answered";
}

/** The verdict of a quorum read. If a quorum has replied without agreeing, it has their highest ballot. */
export type ReadResult = ReadVerdict | { readonly kind: "unsettled"; readonly highest: HighestBallot };

const refusedKeysMax = 1_024;

/** A request joins the latest phase only for this long, because it shares that phase's start. */
const joinMs = 1;

/** Sends the requests of a phase. `isWon` tells how the last of them has ended. */
interface Delivery extends Omit<RequestPage, "end"> {
  end(isWon: boolean): void;
}

/** A phase that further requests may join. */
interface JoinablePhase {
  readonly rule: unknown;
  readonly hedge: Hedge | undefined;
  readonly phase: Pick<Phase<never, never>, "quorumContext" | "startedAtMs" | "isOver" | "dueMs" | "add">;
  readonly delivery: Delivery;
}

/**
 * Runs Paxos phases over the network: sends a request to all members, and ends it at the first verdict or at the timeout.
 * Nothing is retransmitted, and the ballot of a request without a verdict is never reused (R15).
 *
 * Successive requests of one kind form a page, which is one {@link Phase} and one run of messages in each frame.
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
  #latest: JoinablePhase | undefined;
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

  /** A time in which even a slow phase ends. */
  get patienceMs(): number {
    return this.#timeouts.patienceMs;
  }

  /** A time in which healthy members reply. */
  get replyMs(): number {
    return this.#timeouts.conflictMs;
  }

  prepare(
    quorumContext: QuorumContext,
    key: string,
    ballot: Ballot,
    options: PrepareOptions = {},
  ): Promise<InTime<PrepareVerdict>> {
    const rule = options.needsAllMembers === true ? this.#rules.thoroughPrepare : this.#rules.prepare;
    return this.#phase(quorumContext, { kind: "prepare", key, ballot }, rule, options);
  }

  accept(
    quorumContext: QuorumContext,
    key: string,
    proposal: { readonly ballot: Ballot; readonly value: Uint8Array; readonly next: Ballot | undefined },
    options: PhaseOptions = {},
  ): Promise<InTime<AcceptVerdict>> {
    const { ballot, value, next } = proposal;
    const body = { kind: "accept", key, ballot, value, next } as const;
    return new Promise((onVerdict) => this.propose(quorumContext, { body, onVerdict }, options));
  }

  /** Like {@link accept}, without a promise. */
  propose(quorumContext: QuorumContext, request: AcceptRequest, options: PhaseOptions = noOptions): void {
    this.#checkBallot(quorumContext, request.body.ballot, request.body.next);
    this.#start(quorumContext, request, this.#rules.accept, options);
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
    const localTimeoutMs = Math.min(this.#timeouts.roundMs, Math.ceil(Math.max(roundTripMs, this.latencyMs)));
    return this.#phase(local, body, this.#rules.prepareAll(keys.length, false), { localTimeoutMs });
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
    return this.#phase(quorumContext, { kind: "commit", id, keys, ballots, next }, this.#rules.commit, noOptions);
  }

  /**
   * Requests that the members remove a tombstone (R14, step b), and waits for all replies. Each store decides
   * independently.
   */
  collect(
    quorumContext: QuorumContext,
    key: string,
    ballot: Ballot,
    onVerdict: PhaseRequest<CollectVerdict>["onVerdict"],
  ): void {
    this.#start(quorumContext, { body: { kind: "collect", key, ballot }, onVerdict }, this.#rules.collect, noOptions);
  }

  /**
   * Runs a quorum read, until `deadline` or the phase timeout. If this process already has a value, the stores only
   * confirm its ballot, because a ballot identifies one value (R15).
   */
  read(quorumContext: QuorumContext, key: string, options: ReadOptions): Promise<InTime<ReadResult>> {
    const { deadline, cached } = options;
    const rule = options.needsAllMembers === true ? this.#rules.thoroughRead : this.#rules.read;
    const confirmed = cached?.value && ({ kind: "observed", accepted: cached.accepted, value: cached.value } as const);
    const body: FencedBody = confirmed ? { kind: "confirm", key, ballot: confirmed.accepted } : { kind: "read", key };
    return new Promise((onVerdict) =>
      this.#start(quorumContext, { body, deadline, confirmed, onVerdict }, rule, options),
    );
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
    return new Promise((onVerdict) => this.#start(quorumContext, { body, onVerdict }, rule, options));
  }

  #start<Reply extends ResponseBody, Verdict extends { readonly kind: string }>(
    quorumContext: QuorumContext,
    request: PhaseRequest<Verdict>,
    rule: PhaseRule<Reply, Verdict>,
    options: PhaseOptions,
  ): void {
    if (this.#stopped) return request.onVerdict(late);
    if (quorumContext.gate?.isOpen === false) return this.#startWhenUnblocked(quorumContext, request, rule, options);
    // A ticket that is renewed takes an attempt number, and so ends the page.
    this.#options.tickets?.onPhase(request.body);
    const { phase, delivery } = this.#join(quorumContext, rule, options) ?? this.#begin(quorumContext, rule, options);
    phase.add(request);
    this.#timer.fireBy(phase.dueMs);
    try {
      delivery.add(request.body);
    } catch (error) {
      // The request may have reached some members, so it ends with its verdict or its timeout, and only then.
      this.#options.ignoreOperationError?.(error);
    }
  }

  /** Waits until all stores in a backup snapshot have adopted its epoch, or times out if that takes too long (R25). */
  #startWhenUnblocked<Reply extends ResponseBody, Verdict extends { readonly kind: string }>(
    quorumContext: QuorumContext,
    request: PhaseRequest<Verdict>,
    rule: PhaseRule<Reply, Verdict>,
    options: PhaseOptions,
  ): void {
    const { tickets, clock } = this.#options;
    tickets?.onNoQuorum(request.body);
    void quorumContext.gate
      ?.waitUntilOpen(Math.min(request.deadline ?? Number.POSITIVE_INFINITY, clock.now() + this.#timeouts.roundMs))
      .then((isOpen) => (isOpen ? this.#start(quorumContext, request, rule, options) : request.onVerdict(late)));
  }

  #join(quorumContext: QuorumContext, rule: unknown, options: PhaseOptions): JoinablePhase | undefined {
    const latest = this.#latest;
    if (latest === undefined || latest.rule !== rule || latest.hedge !== options.hedge || !mayShare(options))
      return undefined;
    const { phase, delivery } = latest;
    const isRecent = this.#options.clock.now() < phase.startedAtMs + joinMs;
    return phase.quorumContext === quorumContext && isRecent && delivery.isExtensible() ? latest : undefined;
  }

  #begin<Reply extends ResponseBody, Verdict extends { readonly kind: string }>(
    quorumContext: QuorumContext,
    rule: PhaseRule<Reply, Verdict>,
    options: PhaseOptions,
  ): JoinablePhase {
    const { clock, exchange, delays } = this.#options;
    const isLocal = options.localTimeoutMs !== undefined;
    const answers = delays?.isDetailed === true ? new MultiMap<number, TimedAnswer>() : undefined;
    const onEnd = (poll: Poll<Reply, Verdict>, verdict: InTime<Verdict>, tookMs: number): void => {
      if (phase.isOver) {
        delivery.end(verdict.kind === "won");
        this.#open.delete(phase);
        if (this.#latest === begun) this.#latest = undefined;
      }
      if (delays !== undefined && tookMs >= delays.stepMs)
        reportSlowRequest(delays, quorumContext, poll, tookMs, answers?.get(poll.at));
      if (!isLocal) this.#recordEnd(poll.request.body, verdict, tookMs, phase.isInterrupted, options);
      poll.request.onVerdict(verdict);
    };
    const [timeouts, firstAttempt] = [isLocal ? this.#localTimeouts : this.#timeouts, exchange.lastAttempt + 1];
    const phase: Phase<Reply, Verdict> = new Phase({
      quorumContext,
      rule,
      options,
      timeouts,
      clock,
      firstAttempt,
      onEnd,
    });
    const delivery = this.#openDelivery(phase, options, (store, reply, at) => {
      answers?.add(at, { store, afterMs: clock.now() - phase.startedAtMs });
      if (phase.recordResponse(store, reply, at)) this.#timer.fireBy(phase.dueMs);
    });
    this.#open.set(phase, true);
    void options.until?.then(() => phase.interrupt());
    const begun = { rule, hedge: options.hedge, phase, delivery };
    this.#latest = mayShare(options) ? begun : undefined;
    return begun;
  }

  #recordEnd(
    body: FencedBody,
    verdict: { readonly kind: string },
    tookMs: number,
    isInterrupted: boolean,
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

  #openDelivery(phase: HedgedPhase, { conditions, hedge }: PhaseOptions, onResponse: OnPageResponse): Delivery {
    const { exchange, clock } = this.#options;
    const { quorumContext } = phase;
    if (conditions !== undefined) return this.#openConditional(quorumContext, conditions, onResponse);
    if (hedge === undefined) return exchange.openPage(quorumContext.members, quorumContext.context, onResponse);
    const onEnd = (): void => void this.#open.delete(hedged);
    const hedged = new HedgedDelivery({ exchange, phase, hedge, onResponse, onEnd }, clock.now() + this.replyMs);
    this.#open.set(hedged, true);
    this.#timer.fireBy(hedged.dueMs);
    return hedged;
  }

  #openConditional(
    quorumContext: QuorumContext,
    conditions: ConditionalAcceptBody["conditions"],
    onPageResponse: OnPageResponse,
  ): Delivery {
    const { self, peers, exchange } = this.#options;
    const onResponse: OnResponse = (store, reply) => onPageResponse(store, reply, 0);
    let [delivery, markedKeys]: [ConditionalDelivery | undefined, readonly string[]] = [undefined, []];
    return {
      isExtensible: () => false,
      add: (body) => {
        const accept = body as ConditionalAcceptBody["accept"];
        if (accept.kind === "acceptAll") markedKeys = accept.keys.filter((_, at) => conditions[at]?.needsMark === true);
        const options = { self, peers, exchange, quorumContext, onResponse };
        delivery = new ConditionalDelivery(options, { kind: "acceptIf", accept, conditions });
      },
      end: (isWon) => {
        if (delivery !== undefined && isWon && markedKeys.length > 0)
          this.#listenForRefusal(quorumContext, delivery, markedKeys);
        else delivery?.cancel();
      },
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

type TimedAnswer = NonNullable<SlowStep["answers"]>[number];

const noOptions: PhaseOptions = {};

function mayShare({ conditions, localTimeoutMs, until, onResponse }: PhaseOptions): boolean {
  return conditions === undefined && localTimeoutMs === undefined && until === undefined && onResponse === undefined;
}

function reportSlowRequest(
  delays: Delays,
  quorumContext: QuorumContext,
  poll: Pick<Poll<unknown, unknown>, "tally"> & { readonly request: { readonly body: FencedBody } },
  tookMs: number,
  answers: Iterable<TimedAnswer> | undefined,
): void {
  const { body } = poll.request;
  const step = stepNameOf(body);
  const key = "key" in body ? body.key : "keys" in body ? body.keys[0] : undefined;
  if (step === undefined || key === undefined) return;
  const slowStep = { key, step, tookMs, last: respondersOf(poll).at(-1), silent: silentStoresOf(quorumContext, poll) };
  delays.onStep(answers === undefined ? slowStep : { ...slowStep, answers: [...answers] });
}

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

/** An accept for one key. */
export interface AcceptRequest extends PhaseRequest<AcceptVerdict> {
  readonly body: Extract<FencedBody, { readonly kind: "accept" }>;
}

export interface PrepareOptions extends PhaseOptions {
  /** Whether to wait for all members before treating the register as absent. */
  readonly needsAllMembers?: boolean;
}

export interface ReadOptions extends Pick<PhaseOptions, "onResponse" | "hedge"> {
  readonly deadline: number;
  readonly cached: Register | undefined;
  /** Whether to wait for all members before treating the read as inconclusive. */
  readonly needsAllMembers?: boolean;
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
    timeoutMs: (timeouts) => timeouts.timeoutMs,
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
      // This timeout does not adapt, and a promise with a large value may take more than one round timeout (R54).
      timeoutMs: (timeouts) => timeouts.longestMs,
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
      ...read,
      verdict: (quorumContext, responses) => {
        const verdict = read.verdict(quorumContext, responses);
        const needsMoreReplies = verdict.kind === "unsettled" && responses.length < quorumContext.members.length;
        return needsMoreReplies ? { kind: "pending" } : verdict;
      },
    },
    collect: {
      counts: (body): body is Collected | Kept => body.kind === "collected" || body.kind === "kept",
      verdict: ({ members }, responses) => ({ kind: responses.length === members.length ? "answered" : "pending" }),
      timeoutMs: (timeouts) => timeouts.roundMs,
    },
  };
}
