import { type Frame, type RequestBody, type ResponseBody, isReserved } from "@quorate/replica";
import { decodeEnvelope, hasTransactionState } from "@quorate/replica/steps";
import { sameBallot } from "@quorate/synod";
import type { ClusterObserver, DurableStep } from "../invariants/cluster-observer.ts";
import type { Situation } from "./situations.ts";

/** Detects the coverage points of transactions in one accept, and of promises in memory (M1 to M14). */
export class TransactionCoverage {
  readonly #observer: ClusterObserver;
  readonly #reach: (situation: Situation) => void;

  constructor(observer: ClusterObserver, reach: (situation: Situation) => void) {
    this.#observer = observer;
    this.#reach = reach;
  }

  onDurable({ store, links, records }: DurableStep): void {
    // The survivor scans only its own store, so no frame shows this.
    const adopted = links.at(-1)?.configuration;
    const isReturn = adopted?.kind === "joint" && adopted.old.some(({ role }) => role === "suspended");
    if (isReturn && [...store.records.keys()].some((id) => !this.#observer.transactions.isFinishedById(id)))
      this.#reach("the return of a voter met a transaction record");
    for (const { id, before, after } of records) {
      const isChosen = this.#observer.transactions.get(id)?.chosen !== undefined;
      if (isChosen) this.#reach("a transaction was chosen in one accept");
      else if (before !== undefined && after === undefined) this.#reach("a transaction was rolled back");
    }
  }

  onRequest(body: RequestBody, { epoch }: Frame): void {
    const { transactions } = this.#observer;
    if (
      body.kind === "accept" &&
      !isReserved(body.key) &&
      hasTransactionState(body.value) &&
      transactions.covers(body.key)
    )
      this.#reach("a key of an earlier proposal was locked");
    if (body.kind !== "acceptAll") return;
    if (body.values.some((value) => hasTransactionState(value) && decodeEnvelope(value).transactionState?.commitRecord))
      this.#reach("a proposal carried a commit record");
    const original = transactions.get(body.id)?.proposals[0]?.ballots[0];
    if (original === undefined || body.ballots.some((ballot) => sameBallot(ballot, original))) return;
    this.#reach(`a recovery proposed ${body.previous === undefined ? "a committed" : "an unmarked"} transaction again`);
    if (original.epoch < epoch) this.#reach("a transaction was recovered in a later epoch");
  }

  onResponse(body: ResponseBody, request: RequestBody, { from, epoch }: Frame): void {
    const { links, stores } = this.#observer;
    if (
      body.kind === "promised" &&
      "key" in request &&
      stores.get(from.store)?.image.registers.has(request.key) === false
    )
      this.#reach("a promise was kept in memory");
    if (body.kind === "promisedAll" && body.reports.length === 0)
      this.#reach("a promise for several keys was too large");
    if (body.kind === "conflict" && request.kind === "commit") this.#reach("a commit met a higher promise");
    if (body.kind === "fetched" && body.recorded !== undefined) this.#reach("a repair met a transaction record");
    if (body.kind === "scanned" && body.page.recorded !== undefined && links.get(epoch)?.configuration.kind === "joint")
      this.#reach("a catch-up met a transaction record");
  }
}
