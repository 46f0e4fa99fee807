import type { Ballot, Register } from "@quorate/synod";
import { isAccept } from "../acceptor/pending-batch.ts";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import type { KeyRange } from "../api/listing.ts";
import type { Clock } from "../api/ports.ts";
import { isInRange } from "../encoding/keys.ts";
import { coveringRangeOf } from "./range-index.ts";

type FollowBody = Extract<FencedBody, { readonly kind: "follow" }>;

/** A node that has subscribed to this store's accepts. */
interface Subscriber {
  readonly respond: (body: ResponseBody) => void;
  readonly range: KeyRange;
  readonly number: number;
  readonly renewedAtMs: number;
  /** The last ballot of each key written since the previous notification. */
  written: Map<string, Ballot>;
  /** The number of the last store write batch that a notification covered. */
  after: number;
  /** Whether more keys were written since the previous notification than `written` may hold. */
  hasOverflowed: boolean;
}

/** A subscription that is not renewed within this time expires. */
const timeoutMs = 5_000;

/** The maximum number of keys buffered per tick. After an overflow, the subscriber rescans its range. */
const writtenMax = 10_000;

/** The maximum number of subscribers. A cluster has far fewer nodes. */
const subscribersMax = 64;

/** Publishes this store's accepts, once they are durable, to the nodes that serve watches and lists (R18, R22, L1). */
export class AcceptPublisher {
  readonly #clock: Clock;
  /** Returns the sequence number of the store's last durable write batch. */
  readonly #durable: () => number;
  readonly #subscribers = new Map<string, Subscriber>();
  #isScheduled = false;

  constructor(options: { readonly clock: Clock; readonly durable: () => number }) {
    this.#clock = options.clock;
    this.#durable = options.durable;
  }

  /**
   * Starts or renews a subscription. It is acknowledged immediately, so that the subscriber can start its scan. Each
   * process has its own, because a delayed request of its predecessor could otherwise narrow it unnoticed.
   */
  subscribe({ from, end, number }: FollowBody, process: string, respond: (body: ResponseBody) => void): void {
    const known = this.#subscribers.get(process);
    if (known === undefined) this.#dropExpired();
    if (known === undefined && this.#subscribers.size >= subscribersMax) return;
    const { written, after, hasOverflowed } = known ?? {
      written: new Map(),
      after: this.#durable(),
      hasOverflowed: false,
    };
    const renewedAtMs = this.#clock.now();
    // A reordered, older request may have a narrower range than the subscriber now relies on.
    const range =
      known !== undefined && number < known.number ? coveringRangeOf(known.range, { from, end }) : { from, end };
    const subscriber = { respond, range, number, renewedAtMs, written, after, hasOverflowed };
    this.#subscribers.set(process, subscriber);
    this.#notify(subscriber);
  }

  /** Drops all subscriptions after a configuration change. Subscribers renew them in the new epoch (R2). */
  dropSubscriptions(): void {
    this.#subscribers.clear();
  }

  /** Called when the store has durably written or removed a register. */
  onWritten(key: string, register: Register | undefined, previous: Register | undefined): void {
    // Without watches, this check is the only cost.
    if (this.#subscribers.size === 0 || !isAccept(register, previous)) return;
    for (const subscriber of this.#subscribers.values()) {
      if (!isInRange(key, subscriber.range)) continue;
      if (subscriber.written.size < writtenMax) subscriber.written.set(key, register.accepted);
      else subscriber.hasOverflowed = true;
      this.#scheduleNotifications();
    }
  }

  #scheduleNotifications(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.defer(() => {
      this.#isScheduled = false;
      this.#dropExpired();
      for (const subscriber of this.#subscribers.values()) if (subscriber.written.size > 0) this.#notify(subscriber);
    });
  }

  #dropExpired(): void {
    const sinceMs = this.#clock.now() - timeoutMs;
    for (const [process, { renewedAtMs }] of this.#subscribers)
      if (renewedAtMs < sinceMs) this.#subscribers.delete(process);
  }

  #notify(subscriber: Subscriber): void {
    const { respond, number, written, hasOverflowed } = subscriber;
    const upTo = this.#durable();
    // After an overflow, leave a gap in the batch sequence, so that the subscriber knows it missed updates.
    const after = hasOverflowed ? upTo : subscriber.after;
    subscriber.after = upTo;
    subscriber.written = new Map();
    subscriber.hasOverflowed = false;
    respond({ kind: "told", number, after, upTo, keys: [...written.keys()], ballots: [...written.values()] });
  }
}
