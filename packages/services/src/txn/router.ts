import type { Txn, TxnAnswer, TxnStep, TxnStepAnswer } from "@quorate/protos/codecs";
import type { PeerChannel } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import { contentionWindowMs } from "../base/contention-window.ts";
import type { BaseContext } from "../base/context.ts";
import { phaseLatencyMs } from "../base/deadline.ts";
import { type ErrorReason, ServiceError } from "../base/error.ts";
import { randomId } from "../base/random.ts";
import { HotRegisters, RegisterUsers } from "./contention.ts";
import { ForwardingLatency } from "./latency.ts";
import { BusyNodes, OwnLoad } from "./load.ts";
import {
  type ForwardingHeader,
  decodeResult,
  encodeRequest,
  hasResult,
  forwardingStatus,
} from "./forwarding-messages.ts";
import { type Slot, closeSlot, openSession, sessionPrefix, sessionTtlMs } from "./forwarding-session.ts";

type TxnResult = TxnAnswer<TxnStepAnswer>;

/** A transaction that is ready to be sent to the coordinator. */
export interface ForwardedTxn {
  readonly txn: Txn<TxnStep>;
  readonly header: Omit<ForwardingHeader, "slot">;
  readonly registers: readonly string[];
  readonly mayWrite: boolean;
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

/** A larger transaction runs locally, so that it does not delay the other messages to the coordinator. */
const requestBytesMax = 64 * 1024;

/**
 * An uncontended transaction with less time than this runs locally, because it could not recover from a failure of the
 * coordinator in time.
 */
const takeoverMs = 500;

/** A network with a higher phase latency counts as slow. */
const slowPhaseMs = 20;

/** The number of Paxos phases that a transaction takes if it waits for one other to finish. */
const transactionPhases = 8;

/**
 * Sends transactions to one coordinator, where they commit in groups, if their registers are contended or several nodes
 * are busy. If the coordinator does not respond, this node finds out whether the transaction was applied, and otherwise
 * runs it itself.
 */
export class Router {
  /** Which nodes have recently used each register. Used while this node is the coordinator. */
  readonly users: RegisterUsers = new RegisterUsers();
  /** Which nodes are running many transactions. Used while this node is the coordinator. */
  readonly busyNodes: BusyNodes = new BusyNodes();
  readonly latency: ForwardingLatency = new ForwardingLatency();
  /** The number of transactions whose result came from a coordinator. */
  forwarded = 0;
  readonly #hot = new HotRegisters();
  readonly #load = new OwnLoad();
  /** The open sessions, one per coordinator, so that coordinators do not compete for a session register. */
  readonly #sessions = new Map<StoreId, OpenSession>();

  /**
   * Returns the member that should run a transaction on these registers; undefined for this node. `gainsFromGroup` is
   * true if the transaction benefits from group commit, so that it is worth forwarding even without a conflict.
   */
  coordinatorFor(
    node: BaseContext,
    registers: readonly string[],
    gainsFromGroup: boolean,
    deadline: number,
  ): StoreId | undefined {
    const { relay } = node.replica();
    const nowMs = node.clock.now();
    this.users.local(registers, nowMs);
    if (relay === undefined) return undefined;
    const isBusy = gainsFromGroup && this.#load.recordStart(nowMs);
    const isHot = this.#hot.hasAny(registers, relay, nowMs);
    // On a slow network, conflicts cost too much to discover the contended registers one by one.
    const expectsConflict = gainsFromGroup && phaseLatencyMs(node) > slowPhaseMs && this.#hot.wasAnyHot(relay, nowMs);
    if (!isBusy && !isHot && !expectsConflict) return undefined;
    const coordinator = relay.coordinator();
    if (coordinator === undefined && isBusy) this.busyNodes.ran("", nowMs);
    if (coordinator === undefined || isHot) return coordinator;
    if (deadline - nowMs < takeoverMs) return undefined;
    if (!expectsConflict && (this.#load.isPaused(nowMs) || this.latency.isSlow(nowMs) || !relay.isNear(coordinator)))
      return undefined;
    // Registers that only this node writes stay here, so that partitioned workloads use the CPUs of all nodes.
    return registers.some((register) => relay.isOwnedElsewhere(register)) ? coordinator : undefined;
  }

  /** The member that should take over a local transaction because its registers have become contended. */
  coordinatorIfContended(node: BaseContext, registers: readonly string[]): StoreId | undefined {
    const { relay } = node.replica();
    return relay && this.#hot.hasAny(registers, relay, node.clock.now()) ? relay.coordinator() : undefined;
  }

  /** Whether this node has recently conflicted with transactions of other nodes on any of the registers. */
  meetsLocks(node: BaseContext, registers: readonly string[]): boolean {
    const { relay } = node.replica();
    const sinceMs = node.clock.now() - contentionWindowMs(relay);
    return relay !== undefined && registers.some((register) => relay.isContended(register, sinceMs));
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
    const startedAtMs = node.clock.now();
    try {
      if (!session.isOpen && !(await node.deadlines.within(deadline, opened, noQuorumError))) return undefined;
      const slot = { register, number, floor: lowestPendingSlot(session) };
      return await this.#sendRequest(node, coordinator, forwardedTxn, slot, deadline);
    } finally {
      pending.delete(number);
      this.latency.relayed(startedAtMs, node.clock.now());
    }
  }

  async #sendRequest(
    node: BaseContext,
    coordinator: StoreId,
    { txn, header, registers }: ForwardedTxn,
    slot: Slot | undefined,
    deadline: number,
  ): Promise<TxnResult | undefined> {
    const relay = node.replica().relay as PeerChannel;
    const request = encodeRequest({ ...header, slot }, txn);
    if (request.length > requestBytesMax) return undefined;
    // Shared registers must not be marked as contended (hot) without a conflict, or they would be forwarded even to a
    // slow coordinator.
    const isHot = this.#hot.hasAny(registers, relay, node.clock.now());
    const forwardedBefore = this.forwarded;
    const timeoutMs = deadline - node.clock.now();
    const response = await relay.send(coordinator, request, deadline);
    const status = response?.[0];
    // A timeout at the coordinator shows a fault only if it had enough time, and completed no other request either.
    const isStalled = this.forwarded === forwardedBefore && timeoutMs >= transactionPhases * phaseLatencyMs(node);
    if (status === forwardingStatus.unavailable && (node.clock.now() < deadline || isStalled)) relay.avoid(coordinator);
    // The coordinator would probably decline the next transactions too, for example because their results are large.
    if (status === forwardingStatus.declined) this.#load.pause(node.clock.now());
    if (status === forwardingStatus.unavailable || status === forwardingStatus.declined) return undefined;
    if (response === undefined || !hasResult(status)) {
      return slot && (await this.#takeOver(node, slot, deadline));
    }
    if (isHot && status === forwardingStatus.doneShared) this.#hot.recordShared(registers, relay, node.clock.now());
    this.#load.recordForwarded(status === forwardingStatus.doneAlone, node.clock.now());
    this.forwarded++;
    return parseResult(response.subarray(1));
  }

  /** Resolves with the result if the coordinator applied the transaction. Otherwise ensures that it never will. */
  async #takeOver(node: BaseContext, slot: Slot, deadline: number): Promise<TxnResult | undefined> {
    // The deadline is extended if necessary, because a late but definite outcome is better than an unknown one.
    const closeByMs = Math.max(deadline, node.clock.now() + transactionPhases * phaseLatencyMs(node));
    const closing = node.replica().change(slot.register, closeSlot(slot), closeByMs);
    // If the slot cannot be closed, the coordinator may have applied the transaction, or may still do so.
    const status = await closing.then(({ output }) => output).catch(() => "unknown" as const);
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
  const detail =
    "the node that coordinates this transaction did not respond; read its keys to learn whether it committed";
  return new ServiceError("OUTCOME_UNKNOWN", detail, {}, "unknown");
}
