import type { Dependencies } from "../dependencies/dependencies.ts";
import type { ForwardPlan, KeyForwarding } from "../forwarding/key-forwarding.ts";
import type { ReceivedBatches } from "../forwarding/received-batches.ts";
import { hasWork } from "../operations/key-queue.ts";
import type { Ticket } from "../operations/ticket.ts";
import { type ActiveKey, isClaimed } from "./active-key.ts";
import { backOff } from "./backoff.ts";
import type { PromiseCache } from "./promise-cache.ts";
import { type RoundEnd, type RoundFailure, isFailure, mayHaveCompetitor } from "./round-end.ts";
import { type RoundOptions, runRound } from "./round.ts";

export interface KeyLoopOptions extends Dependencies, RoundOptions {
  readonly cache: Pick<PromiseCache, "drop">;
  readonly forwarding: KeyForwarding;
  readonly received: Pick<ReceivedBatches, "decline">;
  readonly isStopped: () => boolean;
  /** Called when the loop no longer uses a key. */
  readonly onEnd: (queue: ActiveKey) => void;
  /** Called when another proposer's higher ballot has preempted a round, or its ticket delays one. */
  readonly onLostBallot?: (key: string) => void;
}

/** Decides what a key's queue does next: forward its operations, wait for its turn, run a round, or back off. */
export class KeyLoop {
  readonly #options: KeyLoopOptions;

  constructor(options: KeyLoopOptions) {
    this.#options = options;
  }

  /** Works on a queue until it is empty. If the key is claimed, it takes only one step. */
  async run(queue: ActiveKey): Promise<void> {
    const { forwarding, tickets, isStopped } = this.#options;
    const { contention } = queue;
    for (let isFirst = true; hasWork(queue) && !isStopped() && (isFirst || !isClaimed(queue)); isFirst = false) {
      const plan = this.#planForward(queue);
      if (plan !== undefined) {
        const isChosen = await this.#forward(queue, plan);
        if (isChosen) contention.onForwardChosen();
        if (isChosen || !hasWork(queue) || isStopped() || forwarding.fallBackToOwner(queue, plan)) continue;
      }
      if (tickets.isBlocked(queue.key)) contention.reserve(queue.key, tickets);
      if (contention.ticket?.isBlocked === true) {
        await this.#waitForTurn(queue, contention.ticket);
        continue;
      }
      const [oldest] = queue.operations;
      const end = await this.#runRound(queue);
      if (isFailure(end)) await this.#prepareRetry(queue, end);
      // A round that has waited for a slow change is restarted, and still needs its ticket.
      else if (oldest?.settled !== false || contention.ticket === undefined) this.forgetFailures(queue);
    }
    this.#options.onEnd(queue);
  }

  /** Forgets a queue's failed attempts, and ends its priority. */
  forgetFailures(queue: ActiveKey): void {
    queue.contention.reset();
    this.#options.forwarding.reset(queue);
  }

  #planForward(queue: ActiveKey): ForwardPlan | undefined {
    const { forwarding, isStopped } = this.#options;
    const { mayForward, competingBallot } = queue.contention;
    return mayForward && !isStopped() ? forwarding.plan(queue, competingBallot) : undefined;
  }

  #forward(queue: ActiveKey, plan: ForwardPlan): Promise<boolean> {
    queue.contention.onForwarding();
    // Drop the local promise: any later round that carries the operations needs a ballot above their lower bound (R17).
    this.#options.cache.drop(queue.key);
    return this.#options.forwarding.forward(queue, plan);
  }

  #waitForTurn(queue: ActiveKey, ticket: Ticket): Promise<void> {
    const { received, tickets, onLostBallot } = this.#options;
    onLostBallot?.(queue.key);
    // A sender cannot use its turn on the key until its batch has a response.
    received.decline(queue, ({ origin }) => !tickets.isBlocked(queue.key, origin));
    return ticket.wait();
  }

  #runRound(queue: ActiveKey): Promise<RoundEnd> {
    const { currentConfiguration, received } = this.#options;
    const quorum = currentConfiguration.dataQuorumContext();
    // Batches forwarded in another configuration are declined (R2).
    received.decline(queue, ({ configuration }) => configuration !== quorum.context.configuration);
    return runRound(this.#options, queue, quorum);
  }

  async #prepareRetry(queue: ActiveKey, end: RoundFailure): Promise<void> {
    const { forwarding, received, tickets, onLostBallot } = this.#options;
    const { key, contention } = queue;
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
