import { type Ballot, type Register, sameBallot } from "@quorate/synod";
import type { AnswerBody, FencedBody } from "../api/frame.ts";
import type { KeyRange } from "../api/listing.ts";
import type { Clock } from "../api/ports.ts";
import { isInRange } from "../content/ranges.ts";
import { hullOf } from "./range-index.ts";

type FollowBody = Extract<FencedBody, { readonly kind: "follow" }>;

/** A node that is told what this store accepts. */
interface Follower {
  readonly answer: (body: AnswerBody) => void;
  readonly range: KeyRange;
  readonly number: number;
  readonly heardAtMs: number;
  /** What was written since it was told the last time: of each key the last ballot. */
  written: Map<string, Ballot>;
  /** It was told of everything up to this batch. */
  after: number;
  /** Whether there was more than `written` takes. */
  isOverfull: boolean;
}

/** Whoever does not ask again within this time has no watchers any more, or is gone. */
const timeoutMs = 5_000;

/** Keys that wait for the end of a tick; beyond them a follower looks through the range by itself. */
const writtenMax = 10_000;

/** Keys of which it is remembered what was written last. */
const toldMax = 10_000;

/** Nodes that may follow; a cluster has far fewer. */
const followersMax = 64;

/** Tells the nodes that serve watchers what this store accepted, after the sync (R18, R22). */
export class AcceptPublisher {
  readonly #clock: Clock;
  /** The store's last durable batch. */
  readonly #durable: () => number;
  readonly #followers = new Map<string, Follower>();
  /** What was written last of some keys. */
  readonly #told = new Map<string, Ballot>();
  #isDue = false;

  constructor(options: { readonly clock: Clock; readonly durable: () => number }) {
    this.#clock = options.clock;
    this.#durable = options.durable;
  }

  /** A node asks to be told, or asks again. It hears at once that it will be, so that it may begin to look around. */
  follow({ from, end, number }: FollowBody, node: string, answer: (body: AnswerBody) => void): void {
    const known = this.#followers.get(node);
    if (known === undefined && this.#followers.size >= followersMax) return;
    const { written, after, isOverfull } = known ?? { written: new Map(), after: this.#durable(), isOverfull: false };
    const heardAtMs = this.#clock.now();
    // A question that was overtaken by a later one asks for less, perhaps, than its node has relied on since.
    const range = known !== undefined && number < known.number ? hullOf(known.range, { from, end }) : { from, end };
    const follower = { answer, range, number, heardAtMs, written, after, isOverfull };
    this.#followers.set(node, follower);
    this.#tell(follower);
  }

  /** Another configuration is in force: whoever still wants to be told asks in that one (R2). */
  forget(): void {
    this.#followers.clear();
    this.#told.clear();
  }

  /** The store wrote a register, durably, or removed it. */
  written(key: string, register: Register | undefined): void {
    // All that it costs where nobody watches.
    if (this.#followers.size === 0 || register?.value === undefined) return;
    // A promise is no news.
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
    // The hole in the row of batches says that something is missing.
    const after = isOverfull ? upTo : follower.after;
    follower.after = upTo;
    follower.written = new Map();
    follower.isOverfull = false;
    answer({ kind: "told", number, after, upTo, keys: [...written.keys()], ballots: [...written.values()] });
  }
}
