import {
  type Configuration,
  type Member,
  dataQuorum,
  hasWitness,
  membersOf,
  registerQuorum,
} from "@quorate/membership";
import { type StoreId, isQuorum } from "@quorate/synod";
import type { Context } from "../peers/exchange.ts";
import { configurationKey } from "../encoding/keys.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";

/** The retry interval for members that have not answered. */
const retryIntervalMs = 100;

/** The number of attempts whose late replies still count. It bounds a wait that never times out. */
const attemptsMax = 64;

/** The wait for a member, in round timeouts: enough to connect and get one reply. */
const timeoutRounds = 2;

export interface RestartCheckOptions extends Pick<Dependencies, "self" | "isNew" | "exchange" | "clock" | "roundMs"> {
  /** Returns the acceptor's current configuration, which may not be durable yet. */
  readonly currentConfiguration: () => Configuration | undefined;
  /** Called once all other members have responded. Not called on a timeout, or if there are no other members. */
  readonly onAllResponded: () => void;
}

/**
 * Keeps a restarted store from voting until the other members have responded (R19). Any of them may have seen write
 * batches that the disk has since lost, and reports that in its frames. The wait is short, so that failed members do
 * not block the cluster; a late report is still acted on.
 *
 * The configuration on disk may be older than the last one that the store adopted. So a member in a later epoch counts
 * only after this store has caught up, and each adoption adds its new members to the wait until all have responded.
 *
 * The sole voter of a cluster with a witness needs no other store for its reads and writes, so an old copy of its disk
 * could serve alone. It waits for a quorum of the configuration register, without a timeout.
 */
export class RestartCheck {
  readonly #options: RestartCheckOptions;
  readonly #responded = new Set<StoreId>();
  /** When the wait for each member times out. */
  readonly #deadlinesMs = new Map<StoreId, number>();
  /** Whether the check is complete: all other members have answered, or the store is new. */
  #isComplete: boolean;
  /** The last configuration in which the store was allowed to vote. */
  #votableConfiguration: Configuration | undefined;
  #cancelRequests: (() => void)[] = [];
  #cancel: () => void = () => {};

  constructor(options: RestartCheckOptions) {
    this.#options = options;
    this.#isComplete = options.isNew;
  }

  /**
   * Whether the store may vote in a configuration: all other members have responded or timed out. A sole voter with a
   * witness also needs responses from a quorum of the configuration register.
   */
  mayVoteIn(configuration: Configuration): boolean {
    // Cached, because every request checks it and a finished wait stays finished.
    if (this.#isComplete || configuration === this.#votableConfiguration) return true;
    const now = this.#options.clock.now();
    if (!this.#pendingMembersOf(configuration).every(({ store }) => this.#hasTimedOut(store, now))) return false;
    if (this.#lacksConfigurationQuorum(configuration)) return false;
    this.#votableConfiguration = configuration;
    return true;
  }

  /** Starts checking the members of a durably adopted configuration. No member is waited for twice. */
  startChecking(configuration: Configuration, context: Context): void {
    if (this.#isComplete) return;
    this.stop();
    this.#forgetNonMembers(membersOf(configuration));
    const { clock, roundMs } = this.#options;
    const endMs = clock.now() + timeoutRounds * roundMs;
    for (const { store } of this.#pendingMembersOf(configuration)) {
      if (!this.#deadlinesMs.has(store)) this.#deadlinesMs.set(store, endMs);
    }
    this.#completeIfAllResponded();
    if (!this.#isComplete) this.#pollMembers(configuration, context);
  }

  /** Stops sending requests, and ignores further replies. */
  stop(): void {
    this.#cancel();
    for (const cancel of this.#cancelRequests) cancel();
    this.#cancelRequests = [];
  }

  /**
   * Repeats the request until the remaining members answer. Late replies to earlier attempts still count. Requests
   * continue after the timeout, less often, because a store with an incomplete check stops voting whenever a member is
   * added.
   */
  #pollMembers(configuration: Configuration, context: Context): void {
    const { exchange, clock, roundMs } = this.#options;
    const pending = this.#pendingMembersOf(configuration);
    // Use an epoch-checked request, so that a member in a later epoch rejects it and sends the newer configuration.
    const request = { kind: "read", key: configurationKey } as const;
    const cancel = exchange.request(pending, context, request, (store, body) => {
      if (body.kind === "refused" && body.why === "stale") return;
      this.#responded.add(store);
      this.#completeIfAllResponded();
    });
    if (this.#cancelRequests.push(cancel) > attemptsMax) this.#cancelRequests.shift()?.();
    const delayMs = this.mayVoteIn(configuration) ? timeoutRounds * roundMs : retryIntervalMs;
    this.#cancel = clock.after(delayMs, () => this.#pollMembers(configuration, context));
  }

  /** Whether this store is the only active voter, and a quorum of the configuration register has not responded yet. */
  #lacksConfigurationQuorum(configuration: Configuration): boolean {
    const { self } = this.#options;
    if (!hasWitness(configuration) || !isQuorum(dataQuorum(configuration), [self])) return false;
    return !isQuorum(registerQuorum(configuration), [self, ...this.#responded]);
  }

  #completeIfAllResponded(): void {
    const configuration = this.#options.currentConfiguration();
    if (configuration === undefined || this.#otherMembersOf(configuration).length === 0) return;
    if (this.#pendingMembersOf(configuration).length > 0) return;
    this.#isComplete = true;
    this.stop();
    this.#options.onAllResponded();
  }

  #otherMembersOf(configuration: Configuration): readonly Member[] {
    return membersOf(configuration).filter(({ store }) => store !== this.#options.self);
  }

  #pendingMembersOf(configuration: Configuration): readonly Member[] {
    return this.#otherMembersOf(configuration).filter(({ store }) => !this.#responded.has(store));
  }

  #hasTimedOut(store: StoreId, now: number): boolean {
    const endMs = this.#deadlinesMs.get(store);
    return endMs !== undefined && endMs <= now;
  }

  #forgetNonMembers(members: readonly Member[]): void {
    const stores = new Set(members.map(({ store }) => store));
    for (const known of [this.#responded, this.#deadlinesMs]) {
      for (const store of known.keys()) if (!stores.has(store)) known.delete(store);
    }
  }
}
