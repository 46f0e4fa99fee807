import { type CongestionLimits, CongestionWindow, type Wait } from "@quorate/primitives";
import type { BaseContext } from "../base/context.ts";
import { ServiceError } from "../base/error.ts";
import { type Cost, leastCost, requestBytes, smallBytes } from "./cost.ts";

/** A lane stops shedding, and an idle window starts over, after this time. */
const quietMs = 1_000;
/** The rounds of a request that has timed out stay in memory for about this long. */
const lingerMs = 1_000;
/** The time after which a client should repeat a refused request. A shedding lane's queue turns over sooner. */
export const retryAfterMs = 250;

/** How work that has run has ended. */
export type Ending = "finished" | "timed-out";

/** The claim of some requests, or of one background task, on the memory of a lane. */
export class Permit {
  /** The end of its wait. A request that starts later would add load, and then time out with an unknown outcome. */
  readonly startBy: number;
  readonly cost: Cost;
  /** Called once, possibly synchronously, unless the permit is released first. Without an error, the work may start. */
  readonly decide: (refusal?: ServiceError) => void;
  /** Called if it waits in a long queue, so that a sender that can wait elsewhere does so. */
  onLongQueue: (() => void) | undefined;
  lane: Lane | undefined;
  /** Memory in another lane that is released with this permit. */
  extra: Permit | undefined;
  bytes = 0;
  /** The number of requests that `bytes` covers. */
  requests = 1;
  /** Its memory while it waits. */
  waitingBytes: number = requestBytes;
  /** The register that it writes, and the memory that the concurrent writes of that register share, as they share rounds. */
  shared: { readonly register: string; readonly bytes: number } | undefined;
  /** When it began to wait or to run. */
  sinceMs = 0;
  /** The load of its lane when it began to run. */
  load = 0;
  wait: Wait | undefined;
  isReleased = false;

  constructor(startBy: number, decide: Permit["decide"], cost: Cost = leastCost) {
    this.startBy = startBy;
    this.decide = decide;
    this.cost = cost;
  }

  /** Ends the wait, or returns the memory. Work that has run says how it ended. Further calls do nothing. */
  release(ending?: Ending): void {
    this.isReleased = true;
    this.lane?.leave(this, ending);
    this.extra?.release();
  }

  /** Like {@link release}, for some of the requests that share a running permit. */
  releasePart(requests: number, bytes: number, ending: Ending | undefined): void {
    const { lane, sinceMs, load } = this;
    this.requests -= requests;
    this.bytes -= bytes;
    lane?.leave(Object.assign(new Permit(this.startBy, this.decide), { requests, bytes, sinceMs, load }), ending);
  }
}

/** Measures the turns of the event loop in which it is asked. */
class TurnTimer {
  /** The requests that were announced in this turn, and have not entered. */
  announced = 0;
  readonly #clock: BaseContext["clock"];
  #beganAtMs: number | undefined;
  #previousMs = 0;

  constructor(clock: BaseContext["clock"]) {
    this.#clock = clock;
  }

  announce(): void {
    this.durationMs();
    this.announced++;
  }

  /** The duration of the current turn so far, or of the previous one if that is longer. */
  durationMs(): number {
    const now = this.#clock.now();
    if (this.#beganAtMs === undefined) {
      this.#beganAtMs = now;
      this.#clock.defer(() => {
        this.#previousMs = this.#clock.now() - now;
        this.#beganAtMs = undefined;
        this.announced = 0;
      });
    }
    return Math.max(this.#previousMs, now - this.#beganAtMs);
  }
}

/** The state of a lane, for the metrics and `doctor`. */
export interface LaneUsage {
  readonly name: string;
  /** The memory of the running and waiting requests. */
  readonly bytes: number;
  readonly bytesMax: number;
  readonly waiting: number;
  /** The total time that requests have waited, and the number of refused ones, since the node started. */
  readonly waitedMs: number;
  readonly refused: number;
  readonly isShedding: boolean;
}

export interface LaneOptions {
  readonly name: string;
  readonly bytesMax: number;
  /** Without a congestion window, only memory limits the lane. */
  readonly window?: Required<Pick<CongestionLimits, "sizeMin" | "sizeFirst" | "delayMsMax">>;
  /** Whether no request may start at present. The owner calls {@link Lane.wake} when that changes. */
  readonly isBlocked?: () => boolean;
  /** Returns the error for a refusal whose cause is not the load. */
  readonly explain?: () => ServiceError | undefined;
  /** Receives a permit that the lane has admitted. Default: lets its work start. */
  readonly onAdmitted?: (permit: Permit) => void;
}

/**
 * A FIFO queue in front of limited memory (R89). Peer streams, the acceptor and the event loop serve work in order of
 * arrival, so a congestion window keeps the excess here, where it can still be refused as not applied.
 *
 * The queue absorbs a burst. Once it is full or slow, the lane sheds load: as in CoDel, a standing queue would only add
 * delay, so it is kept as short as the window until no request has been refused for a while. Meanwhile it refuses every
 * request if the event loop is behind, because those have already waited in their sockets.
 */
export class Lane {
  readonly #node: Pick<BaseContext, "clock" | "deadlines" | "requestTimeoutMs">;
  readonly #options: LaneOptions;
  readonly #window: CongestionWindow | undefined;
  readonly #refusal: ServiceError;
  readonly #turns: TurnTimer;
  /** It includes permits that have left, until they reach the front. */
  readonly #queue: Permit[] = [];
  readonly #registers = new Map<string, { waiting: number; running: number; bytes: number }>();
  /** The memory of the running work, and the part of it that counts against the window. */
  #bytes = 0;
  #load = 0;
  readonly #waiting = { count: 0, bytes: 0, load: 0 };
  #waitedMs = 0;
  #refused = 0;
  #finishedAtMs = 0;
  /** The latest request that was slower than the window allows. */
  readonly #congestion = { atMs: Number.NEGATIVE_INFINITY, tookMs: 0 };
  #shedsUntilMs: number = Number.NEGATIVE_INFINITY;
  #isWaking = false;

  constructor(node: Pick<BaseContext, "name" | "clock" | "deadlines" | "requestTimeoutMs">, options: LaneOptions) {
    const { name, bytesMax, window } = options;
    this.#node = node;
    this.#options = options;
    this.#turns = new TurnTimer(node.clock);
    this.#window = window && new CongestionWindow({ ...window, sizeMax: Math.max(window.sizeFirst, bytesMax) });
    // One error serves all refusals, which must cost far less than the requests.
    const message = `${node.name} is overloaded (lane ${name}); retry after ${retryAfterMs}ms, or send fewer requests at a time`;
    this.#refusal = new ServiceError("OVERLOADED", message, { lane: name, retryAfterMs: String(retryAfterMs) });
  }

  get usage(): LaneUsage {
    const { name, bytesMax } = this.#options;
    const { count: waiting, bytes } = this.#waiting;
    const counts = { waiting, waitedMs: this.#waitedMs, refused: this.#refused };
    return { name, bytes: this.#bytes + bytes, bytesMax, ...counts, isShedding: this.#isShedding };
  }

  /** Whether this many more bytes are within a fraction of the lane's memory. */
  hasRoom(bytes: number, share = 1): boolean {
    return this.#bytes + bytes <= share * this.#options.bytesMax;
  }

  hasWaiterOn(register: string): boolean {
    return (this.#registers.get(register)?.waiting ?? 0) > 0;
  }

  /** Admits the permit now or later, or refuses it. A permit without a finite `startBy` is never refused. */
  enter(permit: Permit, bytes: number): void {
    permit.bytes = bytes;
    const { clock, deadlines } = this.#node;
    const now = clock.now();
    if (this.#turns.announced > 0) this.#turns.announced--;
    if (permit.startBy !== Number.POSITIVE_INFINITY) {
      const refusal = this.refuseIfFull() ?? this.#refuseIfLate(permit.startBy - now);
      if (refusal !== undefined) return permit.decide(refusal);
    }
    if (this.#waiting.count === 0 && this.#fits(permit)) return this.#admit(permit);
    permit.lane = this;
    permit.sinceMs = now;
    permit.wait = deadlines.add(permit.startBy, this.#expire, permit);
    this.#queue.push(permit);
    this.#countWaiting(permit, 1);
    // A shedding lane refuses instead, because it cannot see how long requests wait elsewhere.
    if (2 * this.#waiting.bytes >= this.#waitingBytesMax && !this.#isShedding) permit.onLongQueue?.();
  }

  /** Adds a request to a running permit, and returns true, if the lane would admit it at once and sheds no load. */
  extend(permit: Permit, bytes: number): boolean {
    const isIdle = this.#waiting.count === 0 && permit.sinceMs >= this.#shedsUntilMs;
    if (permit.lane !== this || !isIdle || !this.#fits({ bytes, shared: undefined })) return false;
    permit.requests++;
    permit.bytes += bytes;
    this.#bytes += bytes;
    permit.load = this.#load += bytes;
    return true;
  }

  /** Takes memory without waiting, for bytes that have priority or are in memory already. */
  take(permit: Permit, bytes: number): void {
    permit.lane = this;
    permit.bytes = bytes;
    permit.sinceMs = this.#node.clock.now();
    if (this.#load === 0 && permit.sinceMs - Math.max(this.#finishedAtMs, this.#shedsUntilMs) > quietMs)
      this.#window?.restart();
    const takenBytes = bytes + (permit.shared ? this.#countRunning(permit.shared, 1) : 0);
    this.#bytes += takenBytes;
    this.#load += takenBytes;
    permit.load = this.#load;
  }

  /** Returns the error for a new request if the queue cannot take it. A transport may ask before it reads the request. */
  refuseIfFull(): ServiceError | undefined {
    const { count, bytes, load } = this.#waiting;
    const isShedding = this.#isShedding;
    const isBehind = isShedding && this.#turns.durationMs() > retryAfterMs;
    if (count === 0 && !isBehind) return undefined;
    const isFull =
      isBehind ||
      bytes >= this.#waitingBytesMax ||
      this.#expectedWaitMs > this.#node.requestTimeoutMs / 4 ||
      (isShedding && load >= this.#windowSize);
    if (!isFull) return undefined;
    this.#shed();
    return this.refuse();
  }

  /**
   * Like {@link refuseIfFull}, for a request whose message is still to come. A client may send the headers of hundreds
   * before the first message. Each takes memory, and a refusal after the message costs twice as much.
   */
  announce(): ServiceError | undefined {
    const refusal = this.refuseIfFull();
    if (refusal !== undefined) return refusal;
    const comingBytes = this.#turns.announced * requestBytes;
    const hasRoom = this.#isShedding
      ? this.#load + this.#waiting.load + comingBytes < 2 * this.#windowSize
      : this.#waiting.bytes + comingBytes < this.#waitingBytesMax;
    if (hasRoom) return void this.#turns.announce();
    this.#shed();
    return this.refuse();
  }

  /** Returns the error of a refusal, and counts it if the load is its cause. */
  refuse(): ServiceError {
    const other = this.#options.explain?.();
    if (other !== undefined) return other;
    this.#refused++;
    return this.#refusal;
  }

  leave(permit: Permit, ending?: Ending): void {
    permit.lane = undefined;
    this.wake();
    if (permit.wait !== undefined) return this.#endWait(permit);
    this.#finishedAtMs = this.#node.clock.now();
    const [size, load] = [permit.bytes + (permit.shared?.bytes ?? 0), Math.max(permit.load, this.#load)];
    const tookMs = this.#finishedAtMs - permit.sinceMs;
    if (ending === "finished" && this.#window?.record(size, load, tookMs, permit.requests))
      Object.assign(this.#congestion, { atMs: this.#finishedAtMs, tookMs });
    const freedBytes = permit.bytes + (permit.shared ? this.#countRunning(permit.shared, -1) : 0);
    this.#load -= freedBytes;
    if (ending !== "timed-out") return void (this.#bytes -= freedBytes);
    // Without a quorum everything times out, and callers should learn that, rather than be refused.
    if (this.#window !== undefined && this.#window.size > (this.#options.window?.sizeFirst ?? 0))
      this.#window.recordTimeout(size, load);
    this.#node.deadlines.add(this.#finishedAtMs + lingerMs, this.#free, freedBytes);
  }

  /** Admits waiting permits on the next tick, because what one stage of a request releases is often taken by the next. */
  wake(): void {
    if (this.#isWaking || this.#queue.length === 0) return;
    this.#isWaking = true;
    this.#node.clock.defer(() => {
      this.#isWaking = false;
      for (let oldest = this.#oldest; oldest !== undefined && this.#fits(oldest); oldest = this.#oldest) {
        this.#queue.shift();
        this.#endWait(oldest);
        this.#admit(oldest);
      }
    });
  }

  get #isShedding(): boolean {
    // Every request asks, and the first comparison nearly always saves reading the clock.
    return this.#finishedAtMs < this.#shedsUntilMs && this.#node.clock.now() < this.#shedsUntilMs;
  }

  get #windowSize(): number {
    return this.#window?.size ?? this.#options.bytesMax;
  }

  /** Waiting requests may use the memory that the running ones leave. */
  get #waitingBytesMax(): number {
    return Math.max(this.#options.bytesMax / 4, this.#options.bytesMax - this.#bytes);
  }

  get #oldest(): Permit | undefined {
    while (this.#queue[0] !== undefined && this.#queue[0].wait === undefined) this.#queue.shift();
    return this.#queue[0];
  }

  /** A window that still grows serves its queue faster than its present rate suggests. */
  get #expectedWaitMs(): number {
    const now = this.#node.clock.now();
    const { atMs, tookMs } = this.#congestion;
    const windows = now - atMs < quietMs ? this.#waiting.load / (this.#window?.size ?? Infinity) : 0;
    return Math.max(now - (this.#oldest?.sinceMs ?? now), windows * tookMs);
  }

  /** A request may wait for `availableMs`, and has as long again to run. A shedding lane has enough with time to spare. */
  #refuseIfLate(availableMs: number): ServiceError | undefined {
    // An idle lane refuses nothing, or it would never learn that the work has become faster.
    const runMs = this.#isShedding && this.#load > 0 ? (this.#window?.expectedMs(this.#load) ?? 0) : -Infinity;
    if (availableMs < runMs) return this.#refuseAfter(availableMs);
    return this.#waiting.count === 0 || this.#expectedWaitMs < availableMs ? undefined : this.#refuseAfter(availableMs);
  }

  /** Refuses a request that can wait only this long. A very short timeout says nothing about the load. */
  #refuseAfter(waitMs: number): ServiceError {
    if (waitMs > retryAfterMs) this.#shed();
    return this.refuse();
  }

  #shed(): void {
    this.#shedsUntilMs = this.#node.clock.now() + quietMs;
  }

  /** Work that is larger than the memory runs alone. */
  #fits({ bytes, shared }: Pick<Permit, "bytes" | "shared">): boolean {
    const { bytesMax, isBlocked } = this.#options;
    if (isBlocked?.() === true) return false;
    const use = shared && this.#registers.get(shared.register);
    // A small write may join others on its register, even if they run alone.
    if (use?.running && bytes <= smallBytes && this.#bytes - use.bytes < bytesMax / 2) return true;
    const needed = bytes + (use?.running ? 0 : (shared?.bytes ?? 0));
    // The last request may overshoot, or a wide one would stop the lane until it is empty.
    const isInWindow = this.#load < (this.#window?.size ?? Number.POSITIVE_INFINITY);
    const freeBytes = bytesMax - this.#bytes - Math.min(this.#waiting.bytes, bytesMax / 2);
    return isInWindow && (this.#bytes === 0 || needed <= freeBytes);
  }

  #admit(permit: Permit): void {
    this.take(permit, permit.bytes);
    if (this.#options.onAdmitted === undefined) permit.decide();
    else this.#options.onAdmitted(permit);
  }

  #endWait(permit: Permit): void {
    permit.wait?.cancel();
    permit.wait = undefined;
    this.#waitedMs += this.#node.clock.now() - permit.sinceMs;
    this.#countWaiting(permit, -1);
  }

  readonly #expire = (permit: Permit): void => {
    this.leave(permit);
    permit.decide(this.#refuseAfter(this.#node.clock.now() - permit.sinceMs));
  };

  readonly #free = (bytes: number): void => {
    this.#bytes -= bytes;
    this.wake();
  };

  #countWaiting({ bytes, waitingBytes, shared }: Permit, sign: 1 | -1): void {
    this.#waiting.count += sign;
    this.#waiting.bytes += sign * waitingBytes;
    this.#waiting.load += sign * (bytes + (shared?.bytes ?? 0));
    if (shared !== undefined) this.#countOn(shared.register, "waiting", sign);
  }

  /** Returns the shared memory that the first write of a register takes, or that its last one frees. */
  #countRunning(shared: NonNullable<Permit["shared"]>, sign: 1 | -1): number {
    const use = this.#countOn(shared.register, "running", sign);
    if (sign === 1 && use.running === 1) return (use.bytes = shared.bytes);
    return use.running === 0 ? use.bytes : 0;
  }

  #countOn(register: string, state: "waiting" | "running", sign: 1 | -1): { running: number; bytes: number } {
    const use = this.#registers.getOrInsertComputed(register, () => ({ waiting: 0, running: 0, bytes: 0 }));
    use[state] += sign;
    if (use.waiting + use.running === 0) this.#registers.delete(register);
    return use;
  }
}
