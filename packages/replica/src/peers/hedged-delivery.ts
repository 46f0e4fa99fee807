import type { Member } from "@quorate/membership";
import type { FencedBody } from "../api/frame.ts";
import type { Exchange, OnResponse } from "./exchange.ts";
import type { Hedge, QuorumContext } from "./phase.ts";

export interface HedgedDeliveryOptions {
  readonly exchange: Pick<Exchange, "request">;
  readonly quorumContext: QuorumContext;
  readonly body: FencedBody;
  readonly onResponse: OnResponse;
}

/**
 * Sends a request to one quorum, and to the other members after a rejection or at `dueMs`. No member is asked twice,
 * because a reply that is only late would queue its value again (R54).
 */
export class HedgedDelivery {
  readonly quorumContext: QuorumContext;
  dueMs: number;
  readonly #options: HedgedDeliveryOptions;
  readonly #hedge: Hedge;
  readonly #cancels: (() => void)[] = [];
  #state: "first" | "all" | "ended" = "first";

  constructor(options: HedgedDeliveryOptions, hedge: Hedge, dueMs: number) {
    this.quorumContext = options.quorumContext;
    this.dueMs = dueMs;
    this.#options = options;
    this.#hedge = hedge;
    this.#ask(hedge.first, (from, reply) => {
      options.onResponse(from, reply);
      if (reply.kind === "refused") this.timeOut();
    });
  }

  /** Asks the other members. */
  timeOut(): void {
    this.dueMs = Number.POSITIVE_INFINITY;
    if (this.#state !== "first") return;
    this.#state = "all";
    this.#hedge.onUsed();
    this.#ask(this.#hedge.others, this.#options.onResponse);
  }

  /** Ignores all further replies. */
  end(): void {
    this.#state = "ended";
    for (const cancel of this.#cancels) cancel();
  }

  #ask(members: readonly Member[], onResponse: OnResponse): void {
    const { exchange, quorumContext, body } = this.#options;
    const cancel = exchange.request(members, quorumContext.context, body, onResponse);
    // The local store may have replied synchronously, and ended the phase.
    if (this.#state === "ended") cancel();
    else this.#cancels.push(cancel);
  }
}
