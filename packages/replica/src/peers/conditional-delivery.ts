import type { Member } from "@quorate/membership";
import type { StoreId } from "@quorate/synod";
import type { ConditionalAcceptBody, ResponseBody } from "../api/frame.ts";
import type { Exchange, OnResponse } from "./exchange.ts";
import type { Peers } from "./peers.ts";
import type { QuorumContext } from "./phase.ts";

export interface DeliveryOptions {
  readonly self: StoreId;
  readonly peers: Pick<Peers, "isKnown">;
  readonly exchange: Pick<Exchange, "request">;
  readonly quorumContext: Pick<QuorumContext, "members" | "context">;
  readonly onResponse: OnResponse;
}

/**
 * Sends a conditional accept to the other voters (R50). The first acceptance completes its prepare phase, and makes it
 * an ordinary proposal. Only then does it go to the local store, and to a store that has refused it.
 */
export class ConditionalDelivery {
  readonly #options: DeliveryOptions;
  readonly #accept: ConditionalAcceptBody["accept"];
  readonly #cancels: (() => void)[] = [];
  readonly #responders = new Set<StoreId>();
  /** The members that were sent the conditional accept. */
  readonly #asked: readonly Member[];
  /** The members that wait for the ordinary accept. */
  readonly #waiting: Member[];
  #isOrdinary = false;
  #onLateResponse: OnResponse | undefined;

  constructor(options: DeliveryOptions, body: ConditionalAcceptBody) {
    const { self, peers, exchange, quorumContext } = options;
    const { members, context } = quorumContext;
    this.#options = options;
    this.#accept = body.accept;
    this.#asked = members.filter(({ store }) => store !== self && peers.isKnown(store));
    this.#waiting = members.filter((member) => !this.#asked.includes(member));
    if (this.#asked.length > 0)
      this.#cancels.push(exchange.request(this.#asked, context, body, (from, reply) => this.#receive(from, reply)));
  }

  /** The stores that were sent the conditional accept, and have not replied. */
  get awaited(): readonly StoreId[] {
    return this.#asked.flatMap(({ store }) => (this.#responders.has(store) ? [] : [store]));
  }

  /** Sends nothing more, because an accept that followed its commit would leave an unmarked record. */
  listen(onLateResponse: OnResponse): void {
    this.#onLateResponse = onLateResponse;
  }

  /** Ignores all further replies. */
  cancel(): void {
    for (const cancel of this.#cancels.splice(0)) cancel();
  }

  #receive(from: StoreId, reply: ResponseBody): void {
    const { exchange, quorumContext } = this.#options;
    if (reply.kind === "accepted") this.#isOrdinary = true;
    if (reply.kind === "conflict") this.#waiting.push(...this.#asked.filter(({ store }) => store === from));
    if (this.#isOrdinary && this.#waiting.length > 0 && this.#onLateResponse === undefined) {
      const report: OnResponse = (store, response) => this.#report(store, response);
      this.#cancels.push(exchange.request(this.#waiting.splice(0), quorumContext.context, this.#accept, report));
    }
    this.#report(from, reply);
  }

  #report(from: StoreId, reply: ResponseBody): void {
    if (this.#responders.has(from)) return;
    this.#responders.add(from);
    (this.#onLateResponse ?? this.#options.onResponse)(from, reply);
  }
}
