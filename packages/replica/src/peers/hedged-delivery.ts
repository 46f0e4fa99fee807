import type { FencedBody } from "../api/frame.ts";
import type { OnPageResponse } from "./attempts.ts";
import type { Exchange, RequestPage } from "./exchange.ts";
import type { Hedge, QuorumContext } from "./phase.ts";

/** What a delivery needs of its phase. */
export interface HedgedPhase {
  readonly quorumContext: QuorumContext;
  readonly openPolls: readonly { readonly at: number; readonly request: { readonly body: FencedBody } }[];
}

export interface HedgedDeliveryOptions {
  readonly exchange: Pick<Exchange, "openPage">;
  readonly phase: HedgedPhase;
  readonly hedge: Hedge;
  readonly onResponse: OnPageResponse;
  readonly onEnd: () => void;
}

/**
 * Sends requests to one quorum, and those without a verdict to the other members after a rejection or at `dueMs`. No
 * member is asked twice, because a reply that is only late would queue its value again (R54).
 */
export class HedgedDelivery implements RequestPage {
  readonly quorumContext: QuorumContext;
  dueMs: number;
  readonly #options: HedgedDeliveryOptions;
  readonly #first: RequestPage;
  readonly #others: RequestPage[] = [];
  #state: "first" | "all" | "ended" = "first";

  constructor(options: HedgedDeliveryOptions, dueMs: number) {
    const { exchange, phase, hedge, onResponse } = options;
    this.quorumContext = phase.quorumContext;
    this.dueMs = dueMs;
    this.#options = options;
    this.#first = exchange.openPage(hedge.first, this.quorumContext.context, (from, reply, at) => {
      onResponse(from, reply, at);
      if (reply.kind === "refused") this.timeOut();
    });
  }

  isExtensible(): boolean {
    return this.#state === "first" && this.#first.isExtensible();
  }

  add(body: FencedBody): void {
    this.#first.add(body);
  }

  /** Asks the other members. */
  timeOut(): void {
    const { exchange, phase, hedge, onResponse } = this.#options;
    this.dueMs = Number.POSITIVE_INFINITY;
    if (this.#state !== "first") return;
    this.#state = "all";
    hedge.onUsed();
    for (const { at, request } of phase.openPolls) {
      const page = exchange.openPage(hedge.others, this.quorumContext.context, (from, reply) =>
        onResponse(from, reply, at),
      );
      this.#others.push(page);
      page.add(request.body);
    }
  }

  /** Ignores all further replies. */
  end(): void {
    this.#state = "ended";
    this.#first.end();
    for (const page of this.#others) page.end();
    this.#options.onEnd();
  }
}
