import {
  type Configuration,
  type Member,
  dataQuorum,
  hasWitness,
  membersOf,
  registerQuorum,
} from "@quorate/membership";
import { type StoreId, isQuorum } from "@quorate/synod";
import type { Context, Exchange } from "../rounds/exchange.ts";
import { configurationKey } from "../content/keys.ts";
import type { Clock } from "../api/ports.ts";

/** The retry interval for members that have not answered. */
const askEveryMs = 100;

/** The number of attempts whose late replies still count. It bounds a wait that never times out. */
const attemptsMax = 64;

/** The wait for a member, in round timeouts: enough to connect and get one reply. */
const timeoutRounds = 2;

export interface RestartCheckOptions {
  readonly self: StoreId;
  /** Whether this process formatted the store, so that no peer can have seen an earlier batch. */
  readonly isNew: boolean;
  /** Returns the acceptor's current configuration, which may not be durable yet. */
  readonly inForce: () => Configuration | undefined;
  readonly exchange: Exchange;
  readonly clock: Clock;
  readonly roundMs: number;
  /** Called once all other members, if there are any, have answered. Not called on a timeout. */
  readonly onHeard: () => void;
}

/**
 * Keeps a restarted store from voting until the other members have answered (R19). Any of them may have seen batches
 * that the disk has since lost, and reports that in its frames. The wait is short, so that failed members do not block
 * the cluster; a late report is still acted on.
 *
 * The configuration on disk may be older than the last one that the store adopted. So a member in a later epoch counts
 * only after this store has caught up, and each adoption adds its new members to the wait until all have answered.
 *
 * The sole voter of a cluster with a witness needs no other store for its reads and writes, so an old copy of its disk
 * could serve alone. It waits for a majority of the deciders, without a timeout.
 */
export class RestartCheck {
  readonly #options: RestartCheckOptions;
  readonly #heard = new Set<StoreId>();
  /** When the wait for each member times out. */
  readonly #waitedUntilMs = new Map<StoreId, number>();
  /** Whether the check is complete: all other members have answered, or the store is new. */
  #isSettled: boolean;
  /** The last configuration in which the store was allowed to vote. */
  #cleared: Configuration | undefined;
  #attempts: (() => void)[] = [];
  #cancel: () => void = () => {};

  constructor(options: RestartCheckOptions) {
    this.#options = options;
    this.#isSettled = options.isNew;
  }

  /** Whether all other members of a configuration have answered or timed out. */
  mayVoteIn(configuration: Configuration): boolean {
    // Cached, because every request checks it and a finished wait stays finished.
    if (this.#isSettled || configuration === this.#cleared) return true;
    const now = this.#options.clock.now();
    if (!this.#silentIn(configuration).every(({ store }) => this.#isWaitedOut(store, now))) return false;
    if (this.#lacksDeciders(configuration)) return false;
    this.#cleared = configuration;
    return true;
  }

  /** Starts checking the members of a durably adopted configuration. No member is waited for twice. */
  hear(configuration: Configuration, context: Context): void {
    if (this.#isSettled) return;
    this.stop();
    this.#forgetOthersThan(membersOf(configuration));
    const { clock, roundMs } = this.#options;
    const endMs = clock.now() + timeoutRounds * roundMs;
    for (const { store } of this.#silentIn(configuration)) {
      if (!this.#waitedUntilMs.has(store)) this.#waitedUntilMs.set(store, endMs);
    }
    this.#settle();
    if (!this.#isSettled) this.#ask(configuration, context);
  }

  /** Stops sending requests, and ignores further replies. */
  stop(): void {
    this.#cancel();
    for (const forget of this.#attempts) forget();
    this.#attempts = [];
  }

  /**
   * Repeats the request until the remaining members answer or time out. Late replies to earlier attempts still count.
   */
  #ask(configuration: Configuration, context: Context): void {
    const { exchange, clock } = this.#options;
    const silent = this.#silentIn(configuration);
    // Use an epoch-checked request, so that a member in a later epoch rejects it and sends the newer configuration.
    const question = { kind: "read", key: configurationKey } as const;
    const forget = exchange.request(silent, context, question, (store, body) => {
      if (body.kind === "refused" && body.why === "stale") return;
      this.#heard.add(store);
      this.#settle();
    });
    if (this.#attempts.push(forget) > attemptsMax) this.#attempts.shift()?.();
    const now = clock.now();
    if (silent.every(({ store }) => this.#isWaitedOut(store, now)) && !this.#lacksDeciders(configuration)) return;
    this.#cancel = clock.after(askEveryMs, () => this.#ask(configuration, context));
  }

  /** Whether this store is a sole voter that a majority of the deciders has not answered yet. */
  #lacksDeciders(configuration: Configuration): boolean {
    const { self } = this.#options;
    if (!hasWitness(configuration) || !isQuorum(dataQuorum(configuration), [self])) return false;
    return !isQuorum(registerQuorum(configuration), [self, ...this.#heard]);
  }

  #settle(): void {
    const configuration = this.#options.inForce();
    if (configuration === undefined || this.#othersIn(configuration).length === 0) return;
    if (this.#silentIn(configuration).length > 0) return;
    this.#isSettled = true;
    this.stop();
    this.#options.onHeard();
  }

  #othersIn(configuration: Configuration): readonly Member[] {
    return membersOf(configuration).filter(({ store }) => store !== this.#options.self);
  }

  #silentIn(configuration: Configuration): readonly Member[] {
    return this.#othersIn(configuration).filter(({ store }) => !this.#heard.has(store));
  }

  #isWaitedOut(store: StoreId, now: number): boolean {
    const endMs = this.#waitedUntilMs.get(store);
    return endMs !== undefined && endMs <= now;
  }

  #forgetOthersThan(members: readonly Member[]): void {
    const stores = new Set(members.map(({ store }) => store));
    for (const known of [this.#heard, this.#waitedUntilMs]) {
      for (const store of known.keys()) if (!stores.has(store)) known.delete(store);
    }
  }
}
