import type { BackupEntry } from "@quorate/client";
import type { EffectRun } from "./handlers.ts";
import { type Article, type Numbered, type Order, initialStock } from "./machines.ts";

/** A violated invariant, with its rule in docs/internals/rules.md. */
export interface Finding {
  readonly invariant: string;
  readonly rule: string;
  readonly detail: string;
}

/** What the clients and workers observed. */
export interface Observed {
  /** The orders whose placement was acknowledged before the snapshot was requested. */
  readonly placed: Iterable<string>;
  /** The orders whose placement was reported as `not-applied`. */
  readonly notPlaced?: Iterable<string>;
  /**
   * The orders whose failed review an operator has tried to discard, and whether the discard is known to have
   * succeeded.
   */
  readonly discards?: ReadonlyMap<string, "discarded" | "unknown">;
  /** Every attempt that a worker has started. Omitted if some are not known, as for a restored cluster. */
  readonly runs?: Iterable<EffectRun>;
}

/** A numbered message in an outbox. */
interface InFlight extends Numbered {
  readonly transition: string;
  readonly order?: Order;
}

interface StoredTag {
  readonly alarms?: object;
  readonly effects?: readonly { readonly name: string }[];
  readonly outbox?: readonly { readonly id: string; readonly transition: string; readonly input: string }[];
}

/** Checks one consistent snapshot of the shop. The invariants hold at every moment, also with work in flight. */
export class Audit {
  readonly articles = new Map<string, Article>();
  /** Includes the last state of deleted orders. */
  readonly orders = new Map<string, Order>();
  /** The numbers of pending messages, effects and alarms, listed failures, and deleted orders with messages left. */
  readonly pending = { messages: 0, effects: 0, alarms: 0, failures: 0, stateless: 0 };
  /** Keyed by "SENDER RECEIVER", which is unambiguous because no order id equals a SKU. */
  readonly #inFlight = new Map<string, InFlight[]>();
  /** The number of reviews and reminders that are pending or listed as failures, by order. */
  readonly #rejectable = new Map<string, number>();
  readonly #findings: Finding[] = [];
  #example = "";

  constructor(entries: readonly BackupEntry[]) {
    for (const entry of entries) this.#addEntry(entry);
    const archived = [
      ...[...this.articles.values()].flatMap(({ orders }) =>
        Object.entries(orders).map(([id, customer]) => [id, customer.archived] as const),
      ),
      ...[...this.#inFlight.values()].flat().map(({ from, order }) => [from, order] as const),
    ];
    for (const [id, last] of archived) {
      if (last === undefined) continue;
      if (this.orders.has(id)) this.#report("an order is deleted once and stays deleted", "R33, R34", id);
      this.orders.set(id, last);
    }
  }

  /** Describes the work that is left; undefined if all orders are closed and nothing is pending. */
  describePendingWork(): string | undefined {
    const open = [...this.orders].filter(([, { isClosed }]) => !isClosed);
    if (open.length === 0 && Object.values(this.pending).every((count) => count === 0)) return undefined;
    const example = this.#example === "" ? JSON.stringify(open[0]) : this.#example;
    return `${open.length} orders are open, and ${JSON.stringify(this.pending)} is pending, such as ${example}`;
  }

  /** Checks the snapshot and returns all invariant violations. Call it only once. */
  findings({ placed, notPlaced = [], discards, runs }: Observed): readonly Finding[] {
    for (const id of placed) if (!this.orders.has(id)) this.#report("no acknowledged order is lost", "R33", id);
    for (const id of notPlaced) if (this.orders.has(id)) this.#report("a not-applied order has no effect", "R16", id);
    this.#checkStock();
    for (const [sku, { orders }] of this.articles) {
      for (const id of Object.keys(orders)) {
        if (!this.orders.has(id)) this.#report("every message has a sender", "R33", `${sku} knows the missing ${id}`);
      }
    }
    for (const [id, order] of this.orders) {
      this.#checkMessages(id, order);
      this.#checkFailures(id, order, discards?.get(id));
      this.#checkResults(id, order);
    }
    if (runs !== undefined) this.#checkRuns(runs);
    return this.#findings;
  }

  #addEntry({ key, value, tag }: BackupEntry): void {
    const [space, machine, id = "", failure = ""] = key.split("/");
    const countReviewOrReminder = () => this.#rejectable.set(id, (this.#rejectable.get(id) ?? 0) + 1);
    if (space === "failure" && !failure.startsWith("effect")) countReviewOrReminder();
    if (space === "failure") this.pending.failures++;
    if (space !== "machine" || (machine !== "article" && machine !== "order")) return;
    const text = new TextDecoder().decode(value);
    if (text === "") this.pending.stateless++;
    else if (machine === "order") this.orders.set(id, JSON.parse(text) as Order);
    else this.articles.set(id, JSON.parse(text) as Article);
    if (tag === undefined) return;
    this.#example = `${key} ${tag.slice(0, 1_000)}`;
    const { alarms = {}, effects = [], outbox = [] } = JSON.parse(tag) as StoredTag;
    this.pending.alarms += Object.keys(alarms).length;
    if ("remind" in alarms) countReviewOrReminder();
    this.pending.effects += effects.length;
    this.pending.messages += outbox.length;
    for (const { id: to, transition, input } of outbox) {
      if (transition === "review") countReviewOrReminder();
      if (transition === "review" || transition === "mailed" || transition === "proceed") continue;
      const pair = `${id} ${to}`;
      this.#inFlight.set(pair, [...this.#inFlightMessages(pair), { ...(JSON.parse(input) as Numbered), transition }]);
    }
  }

  #inFlightMessages(pair: string): readonly InFlight[] {
    return this.#inFlight.get(pair) ?? [];
  }

  #checkStock(): void {
    const totals = new Map([...this.articles].map(([sku, { stock, sold }]) => [sku, stock + sold]));
    for (const [id, { placement, held }] of this.orders) {
      const sku = placement?.sku ?? "none";
      const messages = [...this.#inFlightMessages(`${id} ${sku}`), ...this.#inFlightMessages(`${sku} ${id}`)];
      const moving = messages.reduce((sum, { transition, count }) => sum + (transition === "reserve" ? 0 : count), 0);
      totals.set(sku, (totals.get(sku) ?? initialStock) + held + moving);
    }
    for (const [sku, total] of totals) {
      if (total !== initialStock) this.#report("stock is conserved", "R33", `${sku} has ${total} of ${initialStock}`);
    }
  }

  #checkMessages(id: string, order: Order): void {
    const sku = order.placement?.sku ?? "none";
    const customer = this.articles.get(sku)?.orders[id] ?? { sent: 0, received: [], reviews: 0 };
    for (const [from, to, sent, received] of [
      [id, sku, order.sent, customer.received],
      [sku, id, customer.sent, order.received],
    ] as const) {
      const pending = this.#inFlightMessages(`${from} ${to}`).map(({ number }) => number);
      const numbers = [...received, ...pending];
      if (numbers.length === sent && numbers.every((number, index) => number === index + 1)) continue;
      const detail = `${from} sent ${sent} to ${to}; applied [${received.join()}], pending [${pending.join()}]`;
      this.#report("each message is applied once, in order", "R33", detail);
    }
    // Placing an order sends two messages and receives two, and settling it sends a third.
    if (order.sent > (order.placement?.isDeleted === true ? 4 : 3) || customer.sent > 2) {
      this.#report("each order is placed and settled once", "R33, R34", `${id}: ${JSON.stringify(order)}`);
    }
  }

  /** A review or reminder is applied, pending, listed as a failure or discarded: exactly one of these. */
  #checkFailures(id: string, { placement, reminders }: Order, discard: "discarded" | "unknown" | undefined): void {
    const { reviews = 0 } = this.articles.get(placement?.sku ?? "none")?.orders[id] ?? {};
    const waiting = this.#rejectable.get(id) ?? 0;
    const total = reviews + reminders + waiting + (discard === "discarded" ? 1 : 0);
    const expected = placement?.fate === "reviewed" || placement?.fate === "reminded" ? 1 : 0;
    if (total === expected || (discard === "unknown" && total === 0)) return;
    const detail = `${id}: ${reviews + reminders} applied, ${waiting} pending or listed, discard ${discard}`;
    this.#report("rejected work is applied, listed or discarded once", "R35", detail);
  }

  #checkResults(id: string, { status, isClosed, results }: Order): void {
    const expected = [...(status === "paid" || status === "declined" ? ["charge"] : []), ...(isClosed ? ["mail"] : [])];
    const isOwn = results.every((result) => result.returned === null || result.returned === result.id);
    if (isOwn && results.map(({ name }) => name).join() === expected.join()) return;
    this.#report("each effect's result is applied once", "R34", `${id} is ${status} with ${JSON.stringify(results)}`);
  }

  #checkRuns(runs: Iterable<EffectRun>): void {
    const [ids, owners] = [new Map<string, string>(), new Map<string, string>()];
    for (const { order, name, effectId } of runs) {
      const effect = `${order} ${name}`;
      if ((ids.get(effect) ?? effectId) !== effectId || (owners.get(effectId) ?? effect) !== effect) {
        this.#report("an effect has one id of its own", "R34", `${effect} ran as ${effectId} and ${ids.get(effect)}`);
      }
      ids.set(effect, effectId);
      owners.set(effectId, effect);
    }
    for (const [id, { results }] of this.orders) {
      for (const { name, id: effectId, returned } of results) {
        if (returned === null || ids.get(`${id} ${name}`) === effectId) continue;
        this.#report("a result comes from a run of its effect", "R34", `${id} ${name} ${effectId}`);
      }
    }
  }

  #report(invariant: string, rule: string, detail: string): void {
    this.#findings.push({ invariant, rule, detail });
  }
}
