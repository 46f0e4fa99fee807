import type { ProposerId } from "@quorate/synod";
import { type Ballot, compareBallots } from "@quorate/synod";
import type { AcceptorHost } from "../acceptor/acceptor-host.ts";
import { OperationError } from "../api/error.ts";
import type { KeyRange } from "../api/listing.ts";
import type { Watch, WatchFilter, WatchQuery } from "../api/watching.ts";
import type { ConfigurationInForce } from "../membership/configuration-in-force.ts";
import { hasTransactionState, hasStamp } from "../content/envelope.ts";
import { contentOf } from "./contents.ts";
import { Follower, type FollowerOptions } from "./follower.ts";
import { Gate } from "./gate.ts";
import { Payloads } from "./payloads.ts";
import { Proposals } from "./proposals.ts";
import { RangeIndex, hullOf, isSingle } from "./range-index.ts";
import { Finder, type FinderOptions } from "./finder.ts";
import { Streams, type StreamsOptions } from "./streams.ts";
import { type Chosen, type Known, isSameContent } from "./view.ts";
import { Watcher } from "./watcher.ts";

export interface LearnerOptions
  extends Pick<FinderOptions, "rounds" | "ballots" | "released" | "proposer" | "clock">,
    Pick<StreamsOptions, "exchange" | "peers">,
    Pick<FollowerOptions, "lister"> {
  readonly process: ProposerId;
  readonly host: Pick<AcceptorHost, "cachedRegisterOf" | "registerOf">;
  readonly inForce: ConfigurationInForce;
  /** Throws if this node may not serve clients any more. */
  readonly checkServing: () => void;
}

/** A range that is or was recently watched, with its watchers. */
interface Followed {
  /** Included in every position, so that a position is valid only for this range. */
  readonly id: number;
  readonly follower: Follower;
  readonly watchers: Set<Watcher>;
  cancelEnd: (() => void) | undefined;
}

/** How long a range is followed after its last watcher leaves, in case it reconnects. */
const lingerMs = 30_000;

/** The interval of unsolicited progress events. */
const remindMs = 5_000;

/** The maximum number of ranges scanned at once. A membership change requires rescanning all of them. */
const passesMax = 32;

/** The memory limit for payloads that watchers have not read yet, or may read again. */
const payloadBytesMax = 64 * 1024 * 1024;

/** The memory limit for recently proposed values. */
const proposalBytesMax = 16 * 1024 * 1024;

/**
 * Delivers chosen values to watchers (R22). Each distinct range has one `RangeLearner`, and all share one subscription
 * per member.
 */
export class Learner {
  readonly #options: LearnerOptions;
  readonly #streams: Streams;
  readonly #finder: Finder;
  readonly #payloads = new Payloads(payloadBytesMax);
  readonly #proposals = new Proposals(proposalBytesMax);
  readonly #passes = new Gate(passesMax);
  readonly #followed = new Map<string, Followed>();
  readonly #index = new RangeIndex<Follower>();
  readonly #changed = new Set<Followed>();
  /** A range that covers all watched ranges. */
  #hull: KeyRange | undefined;
  #isHullDue = false;
  #position = 0;
  #lastId = 0;
  #isLookDue = false;
  #isHeard = false;
  #cancelReminder: (() => void) | undefined;
  #isStopped = false;

  constructor(options: LearnerOptions) {
    this.#options = options;
    const position = () => this.#position;
    this.#finder = new Finder({
      ...options,
      position,
      isNews: (key, ballot) => this.#isNews(key, ballot),
      learn: (key, chosen, askedAt) => this.#learn(key, chosen, askedAt),
    });
    this.#streams = new Streams({
      ...options,
      onTold: (store, key, ballot) => this.#finder.told(store, key, ballot),
      onChange: () => this.#lookSoon(true),
    });
    options.inForce.onAdopted(() => this.#adopted());
  }

  /** See `Replica.watch`. */
  watch({ from, end, keysOnly = false, after, filter }: WatchQuery): Watch {
    if (!from.isWellFormed() || end?.isWellFormed() === false) {
      throw new OperationError(
        "INVALID_ARGUMENT",
        "not-applied",
        "the bounds of a key range must be well-formed Unicode",
      );
    }
    const followed = this.#follow({ from, end }, filter);
    followed.cancelEnd?.();
    followed.cancelEnd = undefined;
    const { process } = this.#options;
    const print = (position: number) => `${process}.${followed.id}.${position}`;
    const watcher = new Watcher({
      follower: followed.follower,
      keysOnly,
      after: after === undefined ? 0 : positionIn(after, print, this.#position),
      print,
      payloadOf: (known) => this.#payloadOf(followed.follower, known),
      onClose: (closed) => this.#left(followed, closed),
    });
    followed.watchers.add(watcher);
    this.#cancelReminder ??= this.#options.clock.after(remindMs, () => this.#remind());
    return watcher;
  }

  /** Called for each value that the local store is asked to accept. */
  proposed(key: string, ballot: Ballot, value: Uint8Array): void {
    if (this.#hull === undefined || !(hasStamp(value) || hasTransactionState(value))) return;
    const followers = this.#index.of(key).filter(({ range }) => !isSingle(range));
    const content = followers.length === 0 ? undefined : contentOf(value);
    if (content === undefined) return;
    // A transaction can only replace a content that it has locked.
    if (content.transactionState?.lock !== undefined) this.#proposals.add(key, content);
    for (const { staging } of followers) staging.proposed(key, ballot, content);
  }

  /** Fails all watches, so that their clients resume on another node. */
  stop(reason: OperationError): void {
    this.#isStopped = true;
    this.#end(reason);
    this.#finder.stop();
  }

  #end(reason: OperationError): void {
    for (const followed of this.#followed.values()) {
      for (const watcher of followed.watchers) watcher.fail(reason);
      this.#forget(followed);
    }
  }

  #adopted(): void {
    if (this.#followed.size === 0) return;
    try {
      this.#options.checkServing();
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      return this.#end(error);
    }
    this.#streams.restart();
    this.#lookSoon(true);
  }

  #follow(range: KeyRange, filter: WatchFilter | undefined): Followed {
    const name = nameOf({ range, filter });
    const known = this.#followed.get(name);
    if (known !== undefined) return known;
    this.#hull = this.#hull === undefined ? range : hullOf(this.#hull, range);
    const follower = new Follower({
      ...this.#options,
      range,
      filter,
      number: this.#streams.follow(this.#hull),
      streams: this.#streams,
      finder: this.#finder,
      payloads: this.#payloads,
      proposals: this.#proposals,
      passes: this.#passes,
      position: () => this.#position,
      nextPosition: () => ++this.#position,
      onChange: () => {
        this.#changed.add(followed);
        this.#lookSoon(false);
      },
    });
    const followed: Followed = { id: ++this.#lastId, follower, watchers: new Set(), cancelEnd: undefined };
    this.#followed.set(name, followed);
    this.#index.add(range, follower);
    follower.start();
    return followed;
  }

  #left(followed: Followed, watcher: Watcher): void {
    followed.watchers.delete(watcher);
    if (followed.watchers.size > 0 || this.#isStopped) return;
    followed.cancelEnd?.();
    followed.cancelEnd = this.#options.clock.after(lingerMs, () => this.#forget(followed));
  }

  #forget(followed: Followed): void {
    const { follower, cancelEnd } = followed;
    cancelEnd?.();
    follower.stop();
    this.#changed.delete(followed);
    if (!this.#followed.delete(nameOf(follower))) return;
    this.#index.remove(follower.range, follower);
    this.#narrow();
  }

  /** Narrows the subscription to the remaining ranges, at most once per tick. */
  #narrow(): void {
    if (this.#followed.size === 0) {
      this.#hull = undefined;
      this.#streams.narrow(undefined);
      this.#finder.clear();
      this.#proposals.clear();
      this.#cancelReminder?.();
      this.#cancelReminder = undefined;
    }
    if (this.#isHullDue || this.#followed.size === 0) return;
    this.#isHullDue = true;
    this.#options.clock.defer(() => {
      this.#isHullDue = false;
      const ranges = [...this.#followed.values()].map(({ follower }) => follower.range);
      if (ranges.length === 0) return;
      this.#hull = ranges.reduce(hullOf);
      this.#streams.narrow(this.#hull);
    });
  }

  /**
   * Wakes watchers and range learners once per tick. `hasStreamChanged` is true if members replied or a gap was
   * detected.
   */
  #lookSoon(isHeard: boolean): void {
    this.#isHeard ||= isHeard;
    if (this.#isLookDue) return;
    this.#isLookDue = true;
    this.#options.clock.defer(() => {
      const changed = [...this.#changed];
      const followed = this.#isHeard ? this.#followed.values() : [];
      this.#changed.clear();
      this.#isLookDue = false;
      this.#isHeard = false;
      for (const { watchers } of changed) for (const watcher of watchers) watcher.look();
      for (const { follower } of followed) follower.look();
    });
  }

  #remind(): void {
    for (const { watchers } of this.#followed.values()) for (const watcher of watchers) watcher.remind();
    this.#cancelReminder = this.#options.clock.after(remindMs, () => this.#remind());
  }

  #isNews(key: string, ballot: Ballot): boolean {
    return this.#index.of(key).some(({ staging }) => {
      const known = staging.latest(key);
      return known === undefined || compareBallots(known.accepted, ballot) < 0;
    });
  }

  #learn(key: string, chosen: Chosen, askedAt: number): boolean {
    return this.#index
      .of(key)
      .map((follower) => follower.learn(key, chosen, askedAt))
      .every(Boolean);
  }

  /** Loads a payload from the local store if it has the same revision, and otherwise with a quorum read. */
  async #payloadOf(follower: Follower, known: Known): Promise<Uint8Array | undefined> {
    const { key, at } = known;
    for (let isAsked = false; known.at === at && !follower.isStopped; isAsked = true) {
      if (known.content.payload !== undefined) return known.content.payload;
      if (isAsked) {
        this.#finder.read(key);
        await this.#finder.settled((each) => each === key);
        // The payload has been overwritten by a transaction that is not published yet.
        await follower.staging.published(key);
        continue;
      }
      const register = await this.#options.host.registerOf(key);
      const content = register?.value && contentOf(register.value);
      if (content && known.at === at && isSameContent(content, known.content)) return content.payload;
    }
    return undefined;
  }
}

/**
 * Returns the map key for a range and its filter. An unpaired surrogate is a safe separator, because no key contains
 * one.
 */
function nameOf({ range: { from, end }, filter }: Pick<Follower, "range" | "filter">): string {
  const range = end === undefined ? from : `${from}\ud800${end}`;
  return filter === undefined ? range : `${range}\ud801${filter.name}`;
}

/** Parses a position. Returns undefined unless this process issued it for this range. */
function positionIn(text: string, print: (position: number) => string, last: number): number | undefined {
  const position = Number(text.slice(text.lastIndexOf(".") + 1));
  return position <= last && print(position) === text ? position : undefined;
}
