import type { Member, ScanPage } from "@quorate/membership";
import { type Ballot, type Observed, type StoreId, sameBallot } from "@quorate/synod";
import type { ControlBody, FencedBody, ResponseBody } from "../api/frame.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import { keyAfter } from "../encoding/keys.ts";
import type { Context, OnResponse } from "../peers/exchange.ts";

export interface FetchOptions extends Pick<Dependencies, "clock"> {
  readonly exchange: Pick<Dependencies["exchange"], "request" | "notify" | "lastAttempt" | "waits">;
  readonly peers: Pick<Dependencies["peers"], "queueMovedAtMs">;
}

/** A store that has not answered in time. */
export interface Silence {
  readonly store: StoreId;
  /** How many waits have ended, including this one. */
  readonly waits: number;
  /** When it last answered an earlier request, behind which this one may be queued. Otherwise -Infinity. */
  readonly queueMovedAtMs: number;
}

export interface Patience {
  readonly waitMs: number;
  /** Returns how much longer to wait for a store, or undefined to give it up. */
  readonly extend: (silence: Silence) => number | undefined;
}

/**
 * Requests pages or values from stores. A repeated response would queue behind the first, so a request is sent again
 * only after its store has answered a later one: a link delivers in order, so the first was lost (R54).
 */
export class Fetch {
  readonly #responses = new Map<StoreId, ResponseBody>();
  readonly #ended = Promise.withResolvers<ReadonlyMap<StoreId, ResponseBody>>();
  /** Resolves with each store's first response, when none is awaited any more. */
  readonly ended: Promise<ReadonlyMap<StoreId, ResponseBody>> = this.#ended.promise;
  readonly #awaited = new Map<StoreId, { member: Member; body: FencedBody | ControlBody; attempt: number }>();
  readonly #cancels: (() => void)[] = [];
  readonly #options: FetchOptions &
    Patience & { readonly context: Context; readonly onResponse: OnResponse | undefined };
  #cancelWait = (): void => {};
  #waits = 0;
  #isEnded = false;

  constructor({ clock, exchange, peers }: FetchOptions, context: Context, patience: Patience, onResponse?: OnResponse) {
    this.#options = { clock, exchange, peers, context, ...patience, onResponse };
    exchange.waits.add(this);
    this.waitFor(patience.waitMs);
  }

  ask(members: readonly Member[], body: FencedBody | ControlBody): this {
    const { exchange, context } = this.#options;
    for (const member of members) this.#awaited.set(member.store, { member, body, attempt: exchange.lastAttempt + 1 });
    if (!this.#isEnded) this.#cancels.push(exchange.request(members, context, body, this.#onResponse));
    if (this.#isEnded || this.#awaited.size === 0) this.end();
    return this;
  }

  /** Replaces the current wait. */
  waitFor(waitMs: number): void {
    this.#cancelWait();
    this.#cancelWait = this.#options.clock.after(waitMs, () => this.#onTimeout());
  }

  end(): void {
    this.#isEnded = true;
    this.#options.exchange.waits.delete(this);
    this.#cancelWait();
    for (const cancel of this.#cancels.splice(0)) cancel();
    this.#ended.resolve(this.#responses);
  }

  readonly #onResponse: OnResponse = (store, body) => {
    if (this.#isEnded || this.#responses.has(store)) return;
    this.#awaited.delete(store);
    this.#responses.set(store, body);
    this.#options.onResponse?.(store, body);
    if (this.#awaited.size === 0) this.end();
  };

  #onTimeout(): void {
    const { exchange, peers, context, extend } = this.#options;
    const waits = ++this.#waits;
    for (const [store, { member, body, attempt }] of this.#awaited) {
      const queueMovedAtMs = peers.queueMovedAtMs(store, attempt);
      const waitMs = extend({ store, waits, queueMovedAtMs });
      if (waitMs === undefined) {
        this.#awaited.delete(store);
        continue;
      }
      this.waitFor(waitMs);
      if (queueMovedAtMs === Number.NEGATIVE_INFINITY) this.ask([member], body);
      else exchange.notify(member, context, { kind: "probe" });
    }
    if (this.#awaited.size === 0) this.end();
  }
}

/** What each store that has answered holds for a key. Only the local store's answer has the value. */
export type Held = ReadonlyMap<StoreId, Observed>;

/** Asks stores for their ballot of a key, until all have answered or been given up, or their answers are enough. */
export async function askForBallot(
  options: FetchOptions & Pick<Dependencies, "self">,
  context: Context,
  members: readonly Member[],
  { key, ballot }: { readonly key: string; readonly ballot: Ballot },
  patience: Patience,
  isEnough?: (held: Held) => boolean,
): Promise<Held> {
  const held = new Map<StoreId, Observed>();
  const fetch: Fetch = new Fetch(options, context, patience, (store, body) => {
    if (body.kind === "observed") held.set(store, body);
    if (body.kind === "confirmed") held.set(store, { kind: "observed", accepted: ballot, value: undefined });
    if (isEnough?.(held) === true) fetch.end();
  });
  const others = members.filter(({ store }) => store !== options.self);
  if (others.length > 0) fetch.ask(others, { kind: "confirm", key, ballot, omitsValue: true });
  // The local store comes last, because it may answer at once, which would end the fetch.
  fetch.ask(
    members.filter(({ store }) => store === options.self),
    { kind: "read", key },
  );
  await fetch.ended;
  return held;
}

export function holdersOf(held: Held, ballot: Ballot): StoreId[] {
  return [...held].flatMap(([store, { accepted }]) => (sameBallot(accepted, ballot) ? [store] : []));
}

type LocalPage = Pick<ScanPage, "keys" | "ballots" | "end" | "sum">;

/** Returns the limits of a request that asks whether a store has the same keys and ballots as a local page. */
export function limitsOf({ keys, end }: LocalPage): { readonly end: string | undefined; readonly entriesMax: number } {
  return { end: end === undefined ? undefined : keyAfter(end), entriesMax: Math.max(1, keys.length) };
}

/** Completes the response to a local page's checksum. If they match, it shares that page's keys and ballots. */
export function expandChecksumResponse(page: ScanPage, { keys, ballots, end, sum }: LocalPage): ScanPage {
  const isSame = sum !== undefined && page.sum === sum && page.end === undefined;
  // Keys beyond the end of the local page were not compared.
  return isSame ? { ...page, keys, ballots, end } : { ...page, end: page.end ?? end };
}
