import type { Dependencies } from "../dependencies/dependencies.ts";
import type { ForwardPlan, KeyForwarding } from "../forwarding/key-forwarding.ts";
import type { ReceivedBatches } from "../forwarding/received-batches.ts";
import { hasWork } from "../operations/key-queue.ts";
import type { Ticket } from "../operations/ticket.ts";
import { type ActiveKey, contentionOf, isClaimed } from "./active-key.ts";
import { backOff } from "./backoff.ts";
import type { PromiseCache } from "./promise-cache.ts";
import { type RoundEnd, type RoundFailure, isFailure, mayHaveCompetitor } from "./round-end.ts";
import { type RoundOptions, runRound } from "./round.ts";

export interface KeyLoopOptions extends Dependencies, Omit<RoundOptions, "onEnd"> {
  readonly cache: Pick<PromiseCache, "drop">;
  readonly forwarding: KeyForwarding;
  readonly received: Pick<ReceivedBatches, "decline" | "declineOutdated">;
  readonly isStopped: () => boolean;
  /** Called when the loop no longer uses a key, unless `onError` is. */
  readonly onIdle: (queue: ActiveKey) => void;
  /** Called when another proposer's higher ballot has preempted a round, or its ticket delays one. */
  readonly onLostBallot?: (key: string) => void;
}

/**
 * Decides what a key's queue does next: forward its operations, wait for its turn, run a round, or back off. The keys
 * that become ready in one tick take their next step together, and their rounds form a page.
 */
export class KeyLoop {
  readonly #options: KeyLoopOptions;
  readonly #roundOptions: RoundOptions;
  readonly #ready: ActiveKey[] = [];
  /** The keys that need a local round because forwarding failed. */
  readonly #returned: ActiveKey[] = [];

  constructor(options: KeyLoopOptions) {
    this.#options = options;
    this.#roundOptions = { ...options, onEnd: (queue, end) => this.#endRound(queue, end) };
  }

  /** Works on a queue until it is empty. If the key is claimed, it takes only one step. */
  start(queue: ActiveKey): void {
    this.#schedule(this.#ready, queue);
  }

  /** Forgets a queue's failed attempts, and ends its priority. */
  forgetFailures(queue: ActiveKey): void {
    queue.contention?.ticket?.close();
    queue.contention = undefined;
    this.#options.forwarding.reset(queue);
  }

  /** The step is deferred, so that all operations from this tick share it. */
  #schedule(list: ActiveKey[], queue: ActiveKey): void {
    list.push(queue);
    if (this.#ready.length + this.#returned.length === 1) this.#options.clock.defer(this.#step);
  }

  readonly #step = (): void => {
    const ready = this.#ready.splice(0);
    const returned = this.#returned.splice(0);
    const page: ActiveKey[] = [];
    for (const queue of returned) if (this.#needsRound(queue, false)) page.push(queue);
    for (const queue of ready) if (this.#needsRound(queue, true)) page.push(queue);
    if (page.length > 0) runRound(this.#roundOptions, page, this.#options.currentConfiguration.dataQuorumContext());
  };

  /** Returns true if the key is to join the page. Otherwise it starts whatever the key needs instead. */
  #needsRound(queue: ActiveKey, mayForward: boolean): boolean {
    const { isStopped, onIdle, onError } = this.#options;
    try {
      const plan = mayForward ? this.#planForward(queue) : undefined;
      if (plan !== undefined) this.#forward(queue, plan);
      else if (!hasWork(queue) || isStopped()) onIdle(queue);
      else return this.#takeTurn(queue);
    } catch (error) {
      onError(queue, error);
    }
    return false;
  }

  /** Returns true if no older ticket reserves the key. Otherwise the key waits for its turn (R39). */
  #takeTurn(queue: ActiveKey): boolean {
    const { currentConfiguration, received, tickets } = this.#options;
    if (tickets.isBlocked(queue.key)) contentionOf(queue).reserve(queue.key, tickets);
    const ticket = queue.contention?.ticket;
    if (ticket?.isBlocked === true) {
      this.#continueAfter(queue, this.#waitForTurn(queue, ticket));
      return false;
    }
    // Batches forwarded in another configuration are declined (R2).
    received.declineOutdated(queue, currentConfiguration.dataQuorumContext().context.configuration);
    queue.oldest = queue.operations[0];
    return true;
  }

  #continue(queue: ActiveKey): void {
    if (hasWork(queue) && !isClaimed(queue)) this.start(queue);
    else this.#options.onIdle(queue);
  }

  #continueAfter(queue: ActiveKey, wait: Promise<void>): void {
    wait.then(
      () => this.#continue(queue),
      (error: unknown) => this.#options.onError(queue, error),
    );
  }

  #planForward(queue: ActiveKey): ForwardPlan | undefined {
    const { forwarding, isStopped } = this.#options;
    const { contention } = queue;
    if (contention?.mayForward === false || isStopped()) return undefined;
    return forwarding.plan(queue, contention?.competingBallot);
  }

  #forward(queue: ActiveKey, plan: ForwardPlan): void {
    const { cache, forwarding } = this.#options;
    queue.contention?.onForwarding();
    // Drop the local promise: any later round that carries the operations needs a ballot above their lower bound (R17).
    cache.drop(queue.key);
    forwarding.forward(queue, plan, (isChosen) => {
      if (isChosen) queue.contention?.onForwardChosen();
      if (isChosen || !hasWork(queue) || forwarding.fallBackToOwner(queue, plan)) this.#continue(queue);
      else this.#schedule(this.#returned, queue);
    });
  }

  #waitForTurn(queue: ActiveKey, ticket: Ticket): Promise<void> {
    const { received, tickets, onLostBallot } = this.#options;
    onLostBallot?.(queue.key);
    // A sender cannot use its turn on the key until its batch has a response.
    received.decline(queue, ({ origin }) => !tickets.isBlocked(queue.key, origin));
    return ticket.wait();
  }

  #endRound(queue: ActiveKey, end: RoundEnd): void {
    const { oldest } = queue;
    queue.oldest = undefined;
    if (isFailure(end)) return this.#continueAfter(queue, this.#prepareRetry(queue, end));
    // A round that has waited for a slow change is restarted, and still needs its ticket.
    if (oldest?.settled !== false || queue.contention?.ticket === undefined) this.forgetFailures(queue);
    this.#continue(queue);
  }

  async #prepareRetry(queue: ActiveKey, end: RoundFailure): Promise<void> {
    const { forwarding, received, tickets, onLostBallot } = this.#options;
    // A round can fail in the middle of the adoption of a configuration, which must be complete before the retry.
    await Promise.resolve();
    const [{ key }, contention] = [queue, contentionOf(queue)];
    contention.recordFailure();
    // The first recovery starts immediately. If another is needed, it probably competes with another node's.
    if (end === "unfinished" && contention.failures === 1) return;
    // Forwarded batches are not retried here. Their senders determine the outcome.
    received.decline(queue);
    if (end === "result-missing") await forwarding.awaitResult(queue);
    if (mayHaveCompetitor(end)) {
      onLostBallot?.(key);
      contention.recordLoss(tickets);
      if (!contention.hasTriedForwarding && this.#planForward(queue) !== undefined) return;
      contention.reserve(key, tickets);
    }
    await backOff(this.#options, end);
  }
}
