import type { Member } from "@quorate/membership";
import { storesIn } from "@quorate/membership/internal";
import { Timer } from "@quorate/primitives";
import { type Ballot, type StoreId, isQuorum } from "@quorate/synod";
import type { ResponseBody } from "../api/frame.ts";
import type { KeyRange } from "../api/listing.ts";
import type { Clock } from "../api/ports.ts";
import type { CurrentConfiguration } from "../configuration/current-configuration.ts";
import type { Exchange, OpenAttempt } from "../peers/exchange.ts";
import type { Peers } from "../peers/peers.ts";
import { GapDetector } from "./gap-detector.ts";

export interface StreamsOptions {
  readonly exchange: Pick<Exchange, "openAttempt">;
  readonly currentConfiguration: Pick<CurrentConfiguration, "dataQuorumContext">;
  readonly peers: Pick<Peers, "isKnown">;
  readonly clock: Clock;
  /** A store accepted this ballot for a key. */
  readonly onAcceptReported: (store: StoreId, key: string, ballot: Ballot) => void;
  /** A store has reported all its accepts in the current run up to this batch, and none after it. */
  readonly onReportedUpTo?: (store: StoreId, batch: number) => void;
  /** Called when an awaited response may have arrived, or a notification was missed (`hasGap`). */
  readonly onChange: (hasGap: boolean) => void;
}

/** The notification stream from one member. */
interface Stream {
  readonly attempt: OpenAttempt;
  readonly gaps: GapDetector;
  requestedAtMs: number;
  receivedAtMs: number;
}

/** How often members are checked, and how often a subscription is renewed unless a response is outstanding. */
const pollMs = 250;
const renewMs = 1_000;

/** After this long without a message, a member's notifications are assumed to have been lost. */
const streamTimeoutMs = 3_000;

/**
 * Subscribes to the values that each member accepts in this node's watched range (R22), and tracks since when each
 * stream has had no gap.
 */
export class Streams {
  readonly #options: StreamsOptions;
  readonly #streams = new Map<StoreId, Stream>();
  #range: KeyRange | undefined;
  /** The number of the last subscription request. Each new range and each acknowledgement request gets its own. */
  #number = 0;
  #lastRunId = 0;
  #isScheduled = false;
  readonly #pollTimer: Timer;

  constructor(options: StreamsOptions) {
    this.#options = options;
    this.#pollTimer = new Timer(options.clock, () => this.#pollMembers(false));
  }

  /** Subscribes to a range, and returns the request's number. Notifications start with each member's response to it. */
  subscribe(range: KeyRange): number {
    this.#range = range;
    return this.requestAcknowledgement();
  }

  /** Narrows the subscription to a part of its range, or ends it if `range` is undefined. */
  narrow(range: KeyRange | undefined): void {
    this.#range = range;
    if (range === undefined) this.restart();
  }

  /**
   * Requests a response from all members. A response proves that the member has reported everything it accepted before.
   * Pass the result to {@link hasAcknowledged}.
   */
  requestAcknowledgement(): number {
    if (this.#isScheduled) return this.#number;
    this.#number++;
    this.#isScheduled = true;
    // Callers in the same tick share one request.
    this.#options.clock.defer(() => {
      this.#isScheduled = false;
      this.#pollMembers(true);
    });
    return this.#number;
  }

  /**
   * Returns the id of the current gap-free run of notifications of each member that has acknowledged request `number`.
   */
  runs(number: number): ReadonlyMap<StoreId, number> {
    const lastRunId = new Map<StoreId, number>();
    for (const [store, { gaps }] of this.#streams) if (gaps.number >= number) lastRunId.set(store, gaps.run);
    return lastRunId;
  }

  /**
   * Returns whether a member has acknowledged request `number` in the given run. While that run lasts, none of its
   * accepts is missed.
   */
  hasAcknowledged(store: StoreId, run: number, number: number): boolean {
    const gaps = this.#streams.get(store)?.gaps;
    return gaps !== undefined && gaps.run === run && gaps.number >= number;
  }

  /** Returns whether a quorum has acknowledged request `number`. */
  hasQuorum(number: number): boolean {
    const { quorum } = this.#options.currentConfiguration.dataQuorumContext();
    return this.#range !== undefined && isQuorum(quorum, [...this.runs(number).keys()]);
  }

  /** Whether a quorum has sent a frame to this process. Only such members are subscribed to. */
  get isQuorumKnown(): boolean {
    const { currentConfiguration, peers } = this.#options;
    const { members, quorum } = currentConfiguration.dataQuorumContext();
    return isQuorum(
      quorum,
      storesIn(members).filter((store) => peers.isKnown(store)),
    );
  }

  /** Resubscribes after a configuration change, which ends the previous subscriptions. */
  restart(): void {
    for (const { attempt } of this.#streams.values()) attempt.cancel();
    this.#streams.clear();
    this.#pollTimer.cancel();
    if (this.#range !== undefined) this.requestAcknowledgement();
  }

  /** Sends the requests that are due, and times out unresponsive members. */
  #pollMembers(requestsAll: boolean): void {
    const { clock, currentConfiguration, peers, onChange } = this.#options;
    // Skip this poll if a request to all members is already scheduled, because its range may still grow.
    if (this.#range === undefined || (!requestsAll && this.#isScheduled)) return;
    const now = clock.now();
    const request = { kind: "follow", ...this.#range, number: this.#number } as const;
    let hasGap = false;
    for (const member of currentConfiguration.dataQuorumContext().members) {
      if (!peers.isKnown(member.store)) continue;
      const stream = this.#streams.get(member.store) ?? this.#openStream(member);
      if (now - stream.receivedAtMs > streamTimeoutMs) hasGap = stream.gaps.restart() || hasGap;
      hasGap = stream.gaps.expireGap(now) || hasGap;
      if (!requestsAll && stream.gaps.number === this.#number && now - stream.requestedAtMs < renewMs) continue;
      stream.requestedAtMs = now;
      stream.attempt.send(request);
    }
    this.#pollTimer.cancel();
    this.#pollTimer.start(pollMs);
    if (hasGap) onChange(true);
  }

  #openStream(member: Member): Stream {
    const { exchange, currentConfiguration, clock } = this.#options;
    const { context } = currentConfiguration.dataQuorumContext();
    const attempt = exchange.openAttempt(member, context, (store, body) => this.#onNotification(store, body));
    const stream = {
      attempt,
      gaps: new GapDetector(() => ++this.#lastRunId),
      requestedAtMs: 0,
      receivedAtMs: clock.now(),
    };
    this.#streams.set(member.store, stream);
    return stream;
  }

  #onNotification(store: StoreId, body: ResponseBody): void {
    const stream = this.#streams.get(store);
    if (stream === undefined || body.kind !== "told") return;
    const { clock, onAcceptReported, onReportedUpTo, onChange } = this.#options;
    stream.receivedAtMs = clock.now();
    // Report the accepts before recording the response, because callers that wait for it rely on all earlier
    // notifications.
    for (const [index, key] of body.keys.entries()) onAcceptReported(store, key, body.ballots[index] as Ballot);
    const { run } = stream.gaps;
    if (stream.gaps.receive(body, stream.receivedAtMs)) onChange(stream.gaps.run !== run);
    const { completeUpTo } = stream.gaps;
    if (completeUpTo !== undefined) onReportedUpTo?.(store, completeUpTo);
  }
}
