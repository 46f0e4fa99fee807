import type { Member } from "@quorate/membership";
import { type Ballot, sameBallot } from "@quorate/synod";
import { reportSlowStep } from "../api/delays.ts";
import type { Dependencies } from "../dependencies/dependencies.ts";
import {
  type KeyQueue,
  type OperationCounter,
  type Settlement,
  removeRoundOperations,
} from "../operations/key-queue.ts";
import type { Batch } from "../operations/round-batch.ts";
import { DominantOwner, type NodePlacement } from "../placement/placement.ts";
import type { ForwardResult, ForwardedBatch, Forwarder, Owner } from "./forwarder.ts";

export interface KeyForwardingOptions extends Pick<Dependencies, "clock" | "observe" | "delays" | "process"> {
  readonly forwarder: Forwarder;
  readonly placement: Pick<NodePlacement, "recordWrite">;
  readonly settlement: Settlement;
  readonly numbers: OperationCounter;
  /** Called if completing forwarded operations throws, in the middle of a frame or a timer. */
  readonly onError: (queue: ForwardingQueue, error: unknown) => void;
}

/** What this process knows about the forwarded operations of one key. Only {@link KeyForwarding} changes it. */
export interface ForwardingState {
  /** Whether forwarded operations are outstanding. Newer operations must wait for them (R17). */
  isForwarding: boolean;
  /**
   * Whether the preferred proposer declined to take over this key, so that it stays with the node that holds its
   * promise.
   */
  staysWithOwner: boolean;
  /** The functions that stop listening for replies to earlier forwarded requests, oldest first. */
  openForwards: (() => void)[];
  /**
   * The ballot of another node's round whose results this queue waits for, or has waited for. It waits only once,
   * because that node may never have sent them.
   */
  awaitedBallot: Ballot | undefined;
}

/** A queue whose operations may be forwarded. */
export interface ForwardingQueue extends KeyQueue {
  /** Undefined until the key forwards an operation. */
  forwarding: ForwardingState | undefined;
}

/** Operations to forward, and the node to forward them to. */
export interface ForwardPlan {
  readonly owner: Owner;
  readonly forwardedBatch: ForwardedBatch;
}

/** The maximum number of earlier forwarded requests per key whose late replies are still accepted. */
const openForwardsMax = 4;

function stateOf(queue: ForwardingQueue): ForwardingState {
  return (queue.forwarding ??= {
    isForwarding: false,
    staysWithOwner: false,
    openForwards: [],
    awaitedBallot: undefined,
  });
}

/** Decides whether a key's queued operations go to another node, and completes those that it applies. */
export class KeyForwarding {
  readonly #options: KeyForwardingOptions;
  readonly #dominantOwner: DominantOwner;

  constructor(options: KeyForwardingOptions) {
    this.#options = options;
    this.#dominantOwner = new DominantOwner(options.clock);
  }

  /** The member to which this node forwards most of its writes, if any. */
  get dominantOwner(): Member | undefined {
    return this.#dominantOwner.member;
  }

  /**
   * Selects the operations to forward and their destination. Undefined if there are none, or if other nodes have
   * forwarded batches to this one. `competingBallot` is the one that preempted this node's last round.
   */
  plan(queue: ForwardingQueue, competingBallot: Ballot | undefined): ForwardPlan | undefined {
    if (queue.operations.length === 0 || queue.batches.length > 0) return undefined;
    const { forwarder } = this.#options;
    const owner = forwarder.selectOwner(queue.key, competingBallot, queue.forwarding?.staysWithOwner === true);
    if (owner === undefined) return undefined;
    const forwardedBatch = forwarder.selectBatch(queue, owner);
    return forwardedBatch.operations.length === 0 ? undefined : { owner, forwardedBatch };
  }

  /** `onEnd` is told whether the operations are chosen. Otherwise the caller must retry them (R17). */
  forward(queue: ForwardingQueue, plan: ForwardPlan, onEnd: (isChosen: boolean) => void): void {
    const forwarding = stateOf(queue);
    this.#markInDoubt(plan.forwardedBatch);
    const forget = this.#options.forwarder.forward(plan.owner, queue.key, plan.forwardedBatch, (end, durationMs) => {
      forwarding.isForwarding = false;
      try {
        onEnd(this.#complete(queue, plan, end, durationMs));
      } catch (error) {
        this.#options.onError(queue, error);
      }
    });
    if (forwarding.openForwards.push(forget) > openForwardsMax) forwarding.openForwards.shift()?.();
    forwarding.isForwarding = true;
  }

  #complete(
    queue: ForwardingQueue,
    { owner, forwardedBatch }: ForwardPlan,
    end: ForwardResult,
    durationMs: number,
  ): boolean {
    const { settlement, observe, delays } = this.#options;
    const [{ key }, { operations }] = [queue, forwardedBatch];
    observe({ kind: "forwarded", end: end.kind, operations: operations.length, durationMs });
    reportSlowStep(delays, { key, step: "forward", tookMs: durationMs, last: owner.member.store });
    if (end.kind !== "chosen") return false;
    if (operations.some(({ kind }) => kind === "change")) this.#dominantOwner.recordForwardedRound(owner.member);
    const { results } = end;
    const answered = results.includes(undefined) ? operations.filter((_, at) => results[at] !== undefined) : operations;
    removeRoundOperations(queue, answered);
    operations.forEach((operation, index) => {
      const result = results[index];
      if (result !== undefined) settlement.settle(operation, result);
    });
    return true;
  }

  /**
   * Returns whether a plan that has failed should be followed by another. If the preferred proposer did not apply the
   * operations, the node that holds the promise still may. A local round would only invalidate that promise.
   */
  fallBackToOwner(queue: ForwardingQueue, { owner }: ForwardPlan): boolean {
    const forwarding = stateOf(queue);
    if (!owner.isNew || forwarding.staysWithOwner) return false;
    forwarding.staysWithOwner = true;
    return true;
  }

  /**
   * Returns true if a local round has found that another node applied a forwarded operation, and the result may still
   * arrive. The caller must then end the round, and call {@link awaitResult}.
   */
  expectResult(queue: ForwardingQueue, batch: Batch): boolean {
    const ballot = ballotOfMissingResult(batch);
    if (ballot === undefined) return false;
    const forwarding = stateOf(queue);
    if (forwarding.awaitedBallot && sameBallot(forwarding.awaitedBallot, ballot)) return false;
    forwarding.awaitedBallot = ballot;
    return true;
  }

  /** Waits for the expected result. Its node sent it before its accepts, but it may be read after the stores' replies. */
  async awaitResult(queue: ForwardingQueue): Promise<void> {
    const forwarding = stateOf(queue);
    forwarding.isForwarding = true;
    await this.#options.forwarder.awaitReplies(queue.key, forwarding.awaitedBallot as Ballot);
    forwarding.isForwarding = false;
  }

  /** Records that this node has applied its own writes, which counts towards its owning the key. */
  recordLocalWrite(key: string): void {
    this.#dominantOwner.recordLocalRound();
    this.#options.placement.recordWrite(key, this.#options.process);
  }

  /** Forgets the failed attempts, once the operations that made them are complete. */
  reset({ forwarding }: ForwardingQueue): void {
    if (forwarding === undefined) return;
    forwarding.staysWithOwner = false;
    forwarding.awaitedBallot = undefined;
  }

  /** Stops listening for replies to all earlier forwarded requests. */
  close({ forwarding }: ForwardingQueue): void {
    if (forwarding !== undefined) for (const stopListening of forwarding.openForwards.splice(0)) stopListening();
  }

  /** From here on, another node may apply the operations at any time (R16). */
  #markInDoubt({ operations, lowerBound }: ForwardedBatch): void {
    for (const operation of operations) {
      operation.rounds++;
      if (operation.kind === "read") continue;
      const { number = ++this.#options.numbers.last, attempts = [] } = operation.doubt ?? {};
      operation.doubt = { number, lowerBound, attempts, wasForwarded: true };
    }
  }
}

/** Returns the ballot at which another node applied a forwarded operation whose result has not arrived yet. */
function ballotOfMissingResult({ operations, own }: Batch): Ballot | undefined {
  for (let index = 0; index < own.steps.length; index++) {
    const step = own.steps[index];
    if (step?.kind === "unknown" && operations[index]?.doubt?.wasForwarded === true) return step.appliedAt;
  }
  return undefined;
}
