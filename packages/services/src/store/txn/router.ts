import { unknownOutcomeAdvice } from "@quorate/primitives";
import type { Txn, TxnAnswer, TxnStep, TxnStepAnswer } from "@quorate/protos/codecs";
import { OperationError } from "@quorate/replica";
import { tuning } from "@quorate/replica/internal";
import type { StoreId } from "@quorate/synod";
import { type BaseContext, phaseLatencyMs } from "../base/context.ts";
import { type ErrorReason, ServiceError } from "../base/error.ts";
import { randomId } from "../base/random.ts";
import {
  type ForwardingHeader,
  decodeResult,
  encodeRequest,
  forwardingStatus,
  sharingOf,
} from "./forwarding-messages.ts";
import { type Slot, closeSlot, openSession, sessionPrefix, sessionTtlMs } from "./forwarding-session.ts";
import { RunningTransactions } from "./running-transactions.ts";

type TxnResult = TxnAnswer<TxnStepAnswer>;

/** A transaction that is ready to be sent to the coordinator. */
export interface ForwardedTxn {
  readonly txn: Txn<TxnStep>;
  readonly header: Omit<ForwardingHeader, "slot">;
  readonly registers: readonly string[];
  readonly mayWrite: boolean;
}

/** An operation that either this node or the owner of its registers can run. */
export interface RoutedOperation<Result> extends Pick<ForwardedTxn, "registers" | "mayWrite"> {
  /** Whether to forward it even if no register is contended. */
  readonly followsOwner: boolean;
  /** See `Replica.transact` for `shouldYield`. */
  readonly runHere: (shouldYield?: () => boolean) => Promise<Result>;
  /** Resolves with undefined if the operation had no effect at the coordinator, and never will. */
  readonly forward: (coordinator: StoreId) => Promise<Result | undefined>;
}

interface OpenSession {
  readonly register: string;
  /** Resolves with whether the register was created. */
  readonly opened: Promise<boolean>;
  isOpen: boolean;
  readonly usableUntilMs: number;
  /** The slots whose outcome is not known yet, in ascending order. */
  readonly pending: Set<number>;
  next: number;
}

/**
 * The maximum number of slots (forwarded transactions) in a session, counted from its oldest pending one. This bounds
 * the size of the session's register.
 */
const windowMax = 128;

/** A larger transaction is not forwarded, so that it does not delay other messages. */
const requestBytesMax = 65_536;

const { transactionPhases, waitFraction, windowMsMin, windowPhases } = tuning;

/**
 * Sends transactions to the owner of their registers, the coordinator, where they commit in groups and on cached
 * promises. If the coordinator does not respond, this node finds out whether the transaction was applied, and otherwise
 * runs it itself.
 */
export class Router {
  /** The number of transactions whose result came from a coordinator. */
  forwarded = 0;
  /** The open sessions, one per coordinator, so that coordinators do not compete for a session register. */
  readonly #sessions = new Map<StoreId, OpenSession>();
  readonly #running = new RunningTransactions();
  /** When a coordinator last ran a transaction of this node. */
  #forwardedAtMs = Number.NEGATIVE_INFINITY;
  /** The period in which a coordinator has reported only timeouts. */
  #timeouts: { readonly coordinator: StoreId; readonly sinceMs: number; readonly untilMs: number } | undefined;

  /** Runs an operation on the member that placement chooses, or on this node if that member does not run it. */
  async route<Result>(node: BaseContext, operation: RoutedOperation<Result>, deadline: number): Promise<Result> {
    const { registers, mayWrite, followsOwner, runHere, forward } = operation;
    const runAt = <Output>(
      store: StoreId | undefined,
      run: (hasWaited: boolean) => Promise<Output>,
    ): Promise<Output> => (mayWrite ? this.runAt(node, store, registers, deadline, run) : run(false));
    let coordinator = this.coordinatorFor(node, registers, followsOwner, deadline);
    if (coordinator === undefined) {
      // Yield to the coordinator on contention: it commits in groups, whereas competing nodes take turns.
      const shouldYield = () => (coordinator = this.coordinatorFor(node, registers, false, deadline)) !== undefined;
      try {
        // The registers may become contended while the operation waits for its predecessors.
        const result = await runAt<Result | undefined>(undefined, (hasWaited) =>
          hasWaited && shouldYield() ? Promise.resolve(undefined) : runHere(shouldYield),
        );
        if (coordinator === undefined || result !== undefined) return result as Result;
      } catch (error) {
        const hasYielded = error instanceof OperationError && error.outcome === "not-applied";
        if (coordinator === undefined || !hasYielded) throw error;
      }
    }
    const store = coordinator;
    return (await runAt(store, () => forward(store))) ?? (await runAt(undefined, () => runHere()));
  }

  /**
   * Returns the member that should run a transaction on these registers; undefined for this node. Unless `followsOwner`
   * is true, the transaction is forwarded only if a register is contended.
   */
  coordinatorFor(
    node: BaseContext,
    registers: readonly string[],
    followsOwner: boolean,
    deadline: number,
  ): StoreId | undefined {
    const { relay } = node.replica();
    const { placement } = relay;
    if (registers.some((register) => placement.isContended(register))) return placement.ownerOf(registers);
    const nowMs = node.clock.now();
    // With less time, the transaction could not recover from a failure of the coordinator.
    if (!followsOwner || deadline - nowMs < Math.max(waitFraction * windowMsMin, placement.transactionMs))
      return undefined;
    const owner = placement.ownerOf(registers);
    // The first forwarded transaction must create a result register. With a distant owner, running it here is faster.
    const isForwarding = nowMs - this.#forwardedAtMs < placement.windowMs;
    return owner !== undefined && (isForwarding || relay.isNear(owner)) ? owner : undefined;
  }

  /** Runs a transaction that may write, after this node's transactions on its registers at other members have ended. */
  runAt<Result>(
    node: BaseContext,
    coordinator: StoreId | undefined,
    registers: readonly string[],
    deadline: number,
    transaction: (hasWaited: boolean) => Promise<Result>,
  ): Promise<Result> {
    const { placement } = node.replica().relay;
    const nowMs = node.clock.now();
    // A transaction that has expired fails at once, and must not make later ones wait for a change of owner.
    if (nowMs >= deadline) return transaction(false);
    if (coordinator === undefined) placement.recordUse(registers);
    const untilMs = nowMs + Math.min(placement.transactionMs, waitFraction * (deadline - nowMs));
    return this.#running.run(node.clock, coordinator, registers, untilMs, transaction);
  }

  /** Runs a transaction on the coordinator. Resolves with undefined if it was not applied there, and never will be. */
  async send(
    node: BaseContext,
    coordinator: StoreId,
    forwardedTxn: ForwardedTxn,
    deadline: number,
  ): Promise<TxnResult | undefined> {
    if (!forwardedTxn.mayWrite) return await this.#sendRequest(node, coordinator, forwardedTxn, undefined, deadline);
    const session = this.#sessionFor(node, coordinator);
    const { register, pending, opened } = session;
    const number = session.next++;
    pending.add(number);
    try {
      if (!session.isOpen && !(await node.deadlines.within(deadline, opened, noQuorumError))) return undefined;
      const slot = { register, number, floor: lowestPendingSlot(session) };
      return await this.#sendRequest(node, coordinator, forwardedTxn, slot, deadline);
    } finally {
      pending.delete(number);
    }
  }

  async #sendRequest(
    node: BaseContext,
    coordinator: StoreId,
    { txn, header, registers }: ForwardedTxn,
    slot: Slot | undefined,
    deadline: number,
  ): Promise<TxnResult | undefined> {
    const replica = node.replica();
    // A removed node may stop or erase its store before the response arrives. The local run rejects the transaction.
    if (replica.role() !== "voter") return undefined;
    const { relay } = replica;
    const request = encodeRequest({ ...header, slot }, txn);
    if (request.length > requestBytesMax) return undefined;
    const sentAtMs = node.clock.now();
    const response = await relay.send(coordinator, request, deadline);
    const status = response?.[0];
    const hasExpired = node.clock.now() >= deadline;
    if (status === forwardingStatus.unavailable && (!hasExpired || this.#recordTimeout(node, coordinator, sentAtMs)))
      relay.avoid(coordinator);
    if (status === forwardingStatus.unavailable || status === forwardingStatus.declined) return undefined;
    const sharing = sharingOf(status);
    if (response === undefined || sharing === undefined) return slot && (await this.#takeOver(node, slot, deadline));
    relay.placement.recordReport(registers, sharing);
    this.#forwardedAtMs = node.clock.now();
    if (this.#timeouts?.coordinator === coordinator) this.#timeouts = undefined;
    this.forwarded++;
    return parseResult(response.subarray(1));
  }

  /** Returns whether a timeout shows a fault: no request has completed for longer than contention can explain. */
  #recordTimeout(node: BaseContext, coordinator: StoreId, sentAtMs: number): boolean {
    const [nowMs, phaseMs] = [node.clock.now(), phaseLatencyMs(node)];
    if (this.#forwardedAtMs > sentAtMs || nowMs - sentAtMs < transactionPhases * phaseMs) return false;
    const last = this.#timeouts;
    const continues = last?.coordinator === coordinator && sentAtMs - last.untilMs < windowPhases * phaseMs;
    this.#timeouts = { coordinator, sinceMs: continues ? last.sinceMs : sentAtMs, untilMs: nowMs };
    return nowMs - this.#timeouts.sinceMs >= windowPhases * phaseMs;
  }

  /** Resolves with the result if the coordinator applied the transaction. Otherwise ensures that it never will. */
  async #takeOver(node: BaseContext, slot: Slot, deadline: number): Promise<TxnResult | undefined> {
    // The deadline is extended if necessary, because a late but definite outcome is better than an unknown one.
    const closeByMs = Math.max(deadline, node.clock.now() + transactionPhases * phaseLatencyMs(node));
    const closing = node.replica().internal.changeInProgress(slot.register, closeSlot(slot), closeByMs);
    // If the slot cannot be closed, the coordinator may have applied the transaction, or may still do so.
    const status = (await closing.catch(node.ignoreOperationError))?.output ?? "unknown";
    if (status === "unknown") throw outcomeUnknownError();
    return status === "not-applied" ? undefined : parseResult(status);
  }

  #sessionFor(node: BaseContext, coordinator: StoreId): OpenSession {
    const { clock, random, replica, requestTimeoutMs } = node;
    const nowMs = clock.now();
    const known = this.#sessions.get(coordinator);
    if (known !== undefined && nowMs < known.usableUntilMs && known.next - lowestPendingSlot(known) < windowMax)
      return known;
    for (const [store, { usableUntilMs }] of this.#sessions) if (usableUntilMs <= nowMs) this.#sessions.delete(store);
    const register = sessionPrefix + randomId(random, 12);
    const opened = replica()
      .change(register, openSession, nowMs + requestTimeoutMs)
      .then(
        () => (session.isOpen = true),
        () => {
          if (this.#sessions.get(coordinator) === session) this.#sessions.delete(coordinator);
          return false;
        },
      );
    const usableUntilMs = nowMs + sessionTtlMs / 4;
    const session: OpenSession = { register, opened, isOpen: false, usableUntilMs, pending: new Set(), next: 0 };
    this.#sessions.set(coordinator, session);
    return session;
  }
}

function lowestPendingSlot({ pending, next }: OpenSession): number {
  return pending.values().next().value ?? next;
}

/** Decodes the result of a forwarded transaction. Throws its error if it was rejected. */
function parseResult(bytes: Uint8Array): TxnResult {
  const result = decodeResult(bytes);
  if (result?.kind === "txn") return result;
  if (result?.kind !== "error") throw outcomeUnknownError();
  throw new ServiceError(result.reason as ErrorReason, result.message, result.metadata);
}

function noQuorumError(): ServiceError {
  return new ServiceError("NO_QUORUM", "no quorum answered in time; it is safe to try again");
}

function outcomeUnknownError(): ServiceError {
  const detail = `the node that coordinates this transaction did not respond; ${unknownOutcomeAdvice}`;
  return new ServiceError("OUTCOME_UNKNOWN", detail, {}, "unknown");
}
