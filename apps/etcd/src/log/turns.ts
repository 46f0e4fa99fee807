import { sleep, withTimeout } from "@quorate/primitives";
import type { Storage, TurnRequest } from "./storage.ts";
import { timers } from "./timing.ts";

/** After losing this many positions in a row, a gateway asks the others for a turn. */
const lossesMax = 2;
const recheckMs = 10;
/** A gateway whose reads take this long is distant. */
export const distantReadMs = 100;
/** How long a turn can last on a fast network. The shortest lease, renewed after a third of its 2 s, must outlast it. */
const turnMs = 1_000;
/**
 * A gateway that has been trying for this long, is senior: it asks after each loss, and may replace another's
 * request. A near one gets its turn sooner, and its pauses do not count.
 */
const seniorityMs = turnMs / 2;

/**
 * A busy writer wins every race, so the gateways pause for one that keeps losing. They cannot know how long its write
 * takes, so its request stands until it withdraws it. Safety does not depend on any of this.
 */
export class Turns {
  readonly #id: string;
  readonly #storage: Storage;
  #losses = 0;
  /** When the attempts began, moved forward by the pauses since then. */
  #triedSince: number | undefined;
  /** Set from the loss of a request until this gateway has given way to the one that replaced it. */
  #wasReplaced = false;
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

  get #isSenior(): boolean {
    return timers.now() - (this.#triedSince ??= timers.now()) >= seniorityMs;
  }

  /** Whether this gateway has become senior since its last loss, and should not wait for another to ask. */
  get isRequestDue(): boolean {
    return this.#isSenior && !this.#isRequested && !this.#wasReplaced;
  }

  /** A busy writer calls this periodically, so that its entries need no further read. */
  async poll(): Promise<void> {
    this.#lastRead = await this.#storage.readTurn();
  }

  /** Resolves with whether it has made a request, for which the others have yet to pause. */
  async recordLoss(): Promise<boolean> {
    const [isSenior, wasRequested] = [this.#isSenior, this.#isRequested];
    if (++this.#losses % lossesMax !== 0 && !isSenior) return false;
    // A near gateway loses more often than a distant one, and would keep replacing its request.
    const mustYield = wasRequested || this.#wasReplaced || !isSenior;
    this.#ownRevision = await (mustYield
      ? this.#storage.tryRequestTurn(this.#id, this.#ownRevision)
      : this.#storage.request("turn", this.#id));
    this.#wasReplaced ||= wasRequested && !this.#isRequested;
    return this.#isRequested && !(isSenior && wasRequested);
  }

  /** Call it when the commands that lost have been written or have failed. */
  reset(): void {
    this.#losses = 0;
    this.#triedSince = undefined;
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

  /** Waits while it is another gateway's turn. */
  async giveWay(isWriter: boolean, pauseMs: number): Promise<void> {
    // A senior gateway has no time for another read.
    if (this.#isSenior && this.#isRequested) return;
    this.#wasReplaced = false;
    const deadline = timers.now() + Math.max(turnMs, pauseMs);
    // The writer may only appear to have failed because it is pausing.
    if (!isWriter) this.#lastRead = await this.#readBefore(deadline);
    const request = this.#lastRead;
    if (request === undefined || request.revision === this.#grantedRevision) return;
    if (this.#isRequested && request.requester === this.#id) return;
    this.#grantedRevision = request.revision;
    if (request.requester === this.#id) this.#delete(request.revision);
    else {
      const next = await this.#awaitWithdrawal(request, deadline);
      // An entry at this point could cost a senior gateway its turn.
      if (next !== undefined) await this.#awaitWithdrawal(next, timers.now() + Math.max(turnMs, pauseMs));
    }
  }

  /** Resolves with the request of another gateway, if it has replaced this one. */
  async #awaitWithdrawal(request: TurnRequest, deadline: number): Promise<TurnRequest | undefined> {
    let revision = (this.#grantedRevision = request.revision);
    for (; ; await sleep(timers, recheckMs)) {
      const readAt = timers.now();
      const current = await this.#readBefore(deadline);
      const isDistant = timers.now() - readAt >= distantReadMs;
      if (!isDistant && this.#triedSince !== undefined) this.#triedSince += timers.now() - readAt + recheckMs;
      // Between two reads of a distant gateway, near ones can have several turns, so it might never find none.
      if (current === undefined || (isDistant && current.revision !== revision)) break;
      this.#lastRead = current;
      if (current.requester !== request.requester) return current.requester === this.#id ? undefined : current;
      this.#grantedRevision = revision = current.revision;
    }
    // The requester has probably died.
    if (timers.now() >= deadline - recheckMs) this.#delete(revision);
    return undefined;
  }

  /** A failed or late read counts as no request, because the write can still succeed. */
  async #readBefore(deadline: number): Promise<TurnRequest | undefined> {
    const remainingMs = deadline - timers.now();
    if (remainingMs <= 0) return undefined;
    return await withTimeout(timers, remainingMs, this.#storage.readTurn()).catch(() => undefined);
  }

  #delete(revision: string): void {
    // A request that remains delays each gateway at most once.
    this.#deleting = this.#storage.deleteTurn(revision, turnMs).catch(() => {
      // Another gateway may have replaced it, and be about to write.
      this.poll().catch(() => undefined);
    });
  }
}
