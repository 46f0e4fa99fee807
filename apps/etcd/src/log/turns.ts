import { sleep, withTimeout } from "@quorate/primitives";
import type { Storage, TurnRequest } from "./storage.ts";
import { timers } from "./timing.ts";

/** After losing this many positions in a row, a gateway asks the others for a turn. */
const lossesMax = 2;
const recheckMs = 10;
/** How long a turn can last on a fast network. The shortest lease, renewed after a third of its 2 s, must outlast it. */
const turnMs = 1_000;
/** A gateway that has been losing for this long may replace another's request. A near one gets its turn sooner. */
const seniorityMs = turnMs / 2;

/**
 * A busy writer wins every race, so the gateways pause for one that keeps losing. They cannot know how long its write
 * takes, so its request stands until it withdraws it. Safety does not depend on any of this.
 */
export class Turns {
  readonly #id: string;
  readonly #storage: Storage;
  #losses = 0;
  #firstLossAt = 0;
  /** The revision of this gateway's request. */
  #ownRevision: string | undefined;
  #lastRead: TurnRequest | undefined;
  #grantedRevision: string | undefined;
  #deleting: Promise<void> | undefined;

  constructor(id: string, storage: Storage) {
    this.#id = id;
    this.#storage = storage;
  }

  get #isRequested(): boolean {
    return this.#ownRevision !== undefined;
  }

  /** A busy writer calls this periodically, so that its entries need no further read. */
  async poll(): Promise<void> {
    this.#lastRead = await this.#storage.readTurn();
  }

  /** Resolves with whether it has made a request. */
  async recordLoss(): Promise<boolean> {
    if (this.#losses === 0) this.#firstLossAt = timers.now();
    if (++this.#losses % lossesMax !== 0) return false;
    // A near gateway loses more often than a distant one, and would keep replacing its request.
    const mustYield = this.#isRequested || timers.now() - this.#firstLossAt < seniorityMs;
    const leftover = this.#lastRead?.requester === "" ? this.#lastRead.revision : undefined;
    this.#ownRevision = await (mustYield
      ? this.#storage.tryRequestTurn(this.#id, this.#ownRevision ?? leftover)
      : this.#storage.request("turn", this.#id));
    return this.#isRequested;
  }

  /** Call it when the commands that lost have been written or have failed. */
  reset(): void {
    this.#losses = 0;
    this.withdraw();
  }

  withdraw(): void {
    if (this.#ownRevision !== undefined) this.#delete(this.#ownRevision);
    this.#ownRevision = undefined;
  }

  async close(): Promise<void> {
    this.withdraw();
    await this.#deleting;
  }

  /** Waits while it is another gateway's turn. Releases up to 0.5.0 never withdraw a request, and get `pauseMs`. */
  async giveWay(isWriter: boolean, pauseMs: number): Promise<void> {
    if (this.#isRequested) return;
    const deadline = timers.now() + Math.max(turnMs, pauseMs);
    // The writer may only appear to have failed because it is pausing.
    if (!isWriter) this.#lastRead = await this.#readBefore(deadline);
    const request = this.#lastRead;
    if (request === undefined || request.revision === this.#grantedRevision) return;
    this.#grantedRevision = request.revision;
    if (request.requester === this.#id) this.#delete(request.revision);
    else if (request.requester !== "") await this.#awaitWithdrawal(request, deadline);
    else if (isWriter) await sleep(timers, pauseMs);
  }

  async #awaitWithdrawal(request: TurnRequest, deadline: number): Promise<void> {
    let { revision } = request;
    for (; ; await sleep(timers, recheckMs)) {
      const current = await this.#readBefore(deadline);
      if (current?.requester !== request.requester) break;
      this.#lastRead = current;
      this.#grantedRevision = revision = current.revision;
    }
    // The requester has probably died.
    if (timers.now() >= deadline - recheckMs) this.#delete(revision);
  }

  /** A failed or late read counts as no request, because the write can still succeed. */
  async #readBefore(deadline: number): Promise<TurnRequest | undefined> {
    const remainingMs = deadline - timers.now();
    if (remainingMs <= 0) return undefined;
    return await withTimeout(timers, remainingMs, this.#storage.readTurn()).catch(() => undefined);
  }

  #delete(revision: string): void {
    // A request that remains delays each gateway at most once.
    this.#deleting = this.#storage.deleteTurn(revision, turnMs).catch(() => undefined);
  }
}
