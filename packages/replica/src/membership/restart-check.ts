import { type Configuration, type Member, membersOf } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { Context, Exchange } from "../rounds/exchange.ts";
import { configurationKey } from "../content/keys.ts";
import type { Clock } from "../api/ports.ts";

/** How often the members that have not answered are asked again. */
const askEveryMs = 100;

/** Patience in rounds: enough for a connection to be made and one answer. */
const timeoutRounds = 2;

export interface RestartCheckOptions {
  readonly self: StoreId;
  /** Whether this very process formatted the store, so that no other member has seen a batch of it. */
  readonly isNew: boolean;
  /** The configuration in force as stepped, which may be ahead of the one that is durable. */
  readonly inForce: () => Configuration | undefined;
  readonly exchange: Exchange;
  readonly clock: Clock;
  readonly roundMs: number;
  /** Called when all other members were heard, if there are any; not when the wait for some has merely ended. */
  readonly onHeard: () => void;
}

/**
 * Has a store that was just opened hear the other members before it votes (R19): any of them may have seen more of this
 * store than its disk still holds, and says so in its frames. Silent members are waited for, but not for long: a
 * cluster must go on without its dead, and a late witness is heard all the same.
 *
 * The configuration on the disk need not be the last one that the store had adopted. So a member that is ahead counts
 * as heard only after this store has caught up, and until all are heard, every adoption adds its new members to the
 * wait.
 */
export class RestartCheck {
  readonly #options: RestartCheckOptions;
  readonly #heard = new Set<StoreId>();
  /** When the wait for each member ends, heard or not. */
  readonly #waitedUntilMs = new Map<StoreId, number>();
  /** All others were heard, or the store is new: no member can know more of it. */
  #isSettled: boolean;
  /** The last configuration in which the store was found free to vote. */
  #cleared: Configuration | undefined;
  #attempts: (() => void)[] = [];
  #cancel: () => void = () => {};

  constructor(options: RestartCheckOptions) {
    this.#options = options;
    this.#isSettled = options.isNew;
  }

  /** Whether all other members of a configuration were heard, or waited for long enough. */
  mayVoteIn(configuration: Configuration): boolean {
    // Cached, because every question asks for it: a wait that is over stays over.
    if (this.#isSettled || configuration === this.#cleared) return true;
    const now = this.#options.clock.now();
    if (!this.#silentIn(configuration).every(({ store }) => this.#isWaitedOut(store, now))) return false;
    this.#cleared = configuration;
    return true;
  }

  /** Hears the members of a configuration that was adopted durably; nobody is waited for twice. */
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

  /** Asks nobody any more and hears no more answers. */
  stop(): void {
    this.#cancel();
    for (const forget of this.#attempts) forget();
    this.#attempts = [];
  }

  /** Asks the silent members again and again until they are waited out; late answers to each attempt still count. */
  #ask(configuration: Configuration, context: Context): void {
    const { exchange, clock } = this.#options;
    const silent = this.#silentIn(configuration);
    // A fenced question, so that a member that is ahead refuses it, and brings this store forward.
    const question = { kind: "read", key: configurationKey } as const;
    const forget = exchange.ask(silent, context, question, (store, body) => {
      if (body.kind === "refused" && body.why === "stale") return;
      this.#heard.add(store);
      this.#settle();
    });
    this.#attempts.push(forget);
    const now = clock.now();
    if (silent.every(({ store }) => this.#isWaitedOut(store, now))) return;
    this.#cancel = clock.after(askEveryMs, () => this.#ask(configuration, context));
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
