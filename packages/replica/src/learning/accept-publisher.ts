import { type Ballot, type Register, sameBallot } from "@quorate/synod";
import type { ResponseBody, FencedBody } from "../api/frame.ts";
import type { KeyRange } from "../api/listing.ts";
import type { Clock } from "../api/ports.ts";
import { isInRange } from "../content/ranges.ts";
import { hullOf } from "./range-index.ts";

type FollowBody = Extract<FencedBody, { readonly kind: "follow" }>;

/** A node that has subscribed to this store's accepts. */
interface Follower {
  readonly answer: (body: ResponseBody) => void;
  readonly range: KeyRange;
  readonly number: number;
  readonly heardAtMs: number;
  /** The last ballot of each key written since the previous notification. */
  written: Map<string, Ballot>;
  /** The last batch that a notification covered. */
  after: number;
  /** Whether `written` overflowed. */
  isOverfull: boolean;
}

/** A subscription that is not renewed within this time expires. */
const timeoutMs = 5_000;

/** The maximum number of keys buffered per tick. After an overflow, the subscriber rescans its range. */
const writtenMax = 10_000;

/** The maximum number of keys whose last published ballot is remembered. */
const toldMax = 10_000;

/** The maximum number of subscribers. A cluster has far fewer nodes. */
const followersMax = 64;

/** Publishes this store's accepts, once they are durable, to the nodes that serve watches (R18, R22). */
export class AcceptPublisher {
  readonly #clock: Clock;
  /** The store's last durable batch. */
  readonly #durable: () => number;
  readonly #followers = new Map<string, Follower>();
  /** The last published ballot of recently written keys. */
  readonly #told = new Map<string, Ballot>();
  #isDue = false;

  constructor(options: { readonly clock: Clock; readonly durable: () => number }) {
    this.#clock = options.clock;
    this.#durable = options.durable;
  }

  /** Starts or renews a subscription. It is acknowledged immediately, so that the subscriber can start its scan. */
  follow({ from, end, number }: FollowBody, node: string, answer: (body: ResponseBody) => void): void {
    const known = this.#followers.get(node);
    if (known === undefined && this.#followers.size >= followersMax) return;
    const { written, after, isOverfull } = known ?? { written: new Map(), after: this.#durable(), isOverfull: false };
    const heardAtMs = this.#clock.now();
    // A reordered, older request may have a narrower range than the subscriber now relies on.
    const range = known !== undefined && number < known.number ? hullOf(known.range, { from, end }) : { from, end };
    const follower = { answer, range, number, heardAtMs, written, after, isOverfull };
    this.#followers.set(node, follower);
    this.#tell(follower);
  }

  /** Drops all subscriptions after a configuration change. Subscribers renew them in the new epoch (R2). */
  forget(): void {
    this.#followers.clear();
    this.#told.clear();
  }

  /** Called when the store has durably written or removed a register. */
  written(key: string, register: Register | undefined): void {
    // Without watches, this check is the only cost.
    if (this.#followers.size === 0 || register?.value === undefined) return;
    // Skip writes that changed only the promise.
    const last = this.#told.get(key);
    if (last !== undefined && sameBallot(last, register.accepted)) return;
    if (this.#told.size >= toldMax) this.#told.clear();
    this.#told.set(key, register.accepted);
    for (const follower of this.#followers.values()) {
      if (!isInRange(key, follower.range)) continue;
      if (follower.written.size < writtenMax) follower.written.set(key, register.accepted);
      else follower.isOverfull = true;
      this.#tellLater();
    }
  }

  #tellLater(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#clock.defer(() => {
      this.#isDue = false;
      const sinceMs = this.#clock.now() - timeoutMs;
      for (const [node, follower] of this.#followers) {
        if (follower.heardAtMs < sinceMs) this.#followers.delete(node);
        else if (follower.written.size > 0) this.#tell(follower);
      }
    });
  }

  #tell(follower: Follower): void {
    const { answer, number, written, isOverfull } = follower;
    const upTo = this.#durable();
    // After an overflow, leave a gap in the batch sequence, so that the subscriber knows it missed updates.
    const after = isOverfull ? upTo : follower.after;
    follower.after = upTo;
    follower.written = new Map();
    follower.isOverfull = false;
    answer({ kind: "told", number, after, upTo, keys: [...written.keys()], ballots: [...written.values()] });
  }
}
