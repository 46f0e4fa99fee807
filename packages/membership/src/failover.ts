import { backoffMs, checkOptions } from "@quorate/primitives";
import { type StoreId, isQuorum } from "@quorate/synod";
import { joiningMembersOf } from "./commit-rule.ts";
import {
  type Configuration,
  type Member,
  dataQuorum,
  membersOf,
  registerQuorum,
  storesIn,
  votersOf,
} from "./configuration.ts";
import { canFailOver, decidersOf, hasWitness, suspendedIn, votersIn } from "./roles.ts";

/**
 * The timing, in milliseconds, of suspending and restoring a voter in a cluster with a witness. Safety does not depend
 * on it.
 */
export interface FailoverLimits {
  /** A member that answers no heartbeat for this long is unreachable (W8). */
  readonly timeoutMs: number;
  /** How long a suspended voter must respond without interruption before the first attempt to restore it (W9). */
  readonly returnAfterMs: number;
  /**
   * The upper bound of the delay before restoring a suspended voter, which doubles with each attempt. The delay is
   * reset once both voters have been healthy for this long.
   */
  readonly returnAfterMaxMs: number;
}

/** Throws a TypeError for an unknown limit. `path` names the object. */
export function checkFailoverLimits(limits: FailoverLimits | undefined, path: string): void {
  checkOptions(limits, { timeoutMs: true, returnAfterMs: true, returnAfterMaxMs: true }, path);
}

/**
 * The number of timeouts after which a voter that is receiving copies counts as unreachable, although its own messages
 * still arrive or the first connection to it is being opened. Heartbeats queue behind the copies and the handshakes on
 * a slow link or disk, so a single timeout would abort every attempt (W9).
 */
const copyTimeouts = 5;

/**
 * The maximum heartbeat interval. A long failover timeout must not delay the failover from a voter that is shutting
 * down, or the durable batch numbers and clock readings that heartbeats carry (R19, R74).
 */
const heartbeatMsMax = 100;

/** Returns the default limits for a failover timeout. */
export function failoverLimits(timeoutMs: number): FailoverLimits {
  return { timeoutMs, returnAfterMs: 2 * timeoutMs, returnAfterMaxMs: 60 * timeoutMs };
}

/** Returns the interval between two heartbeats, and between two calls of {@link stepFailover}. */
export function heartbeatMs({ timeoutMs }: FailoverLimits): number {
  return Math.min(timeoutMs / 10, heartbeatMsMax);
}

/** What a member reports about itself: it can take writes, its disk is full, or it is shutting down. */
export type Condition = "ready" | "full" | "leaving";

/** The reason why a voter cannot take part in writes. */
export type Outage = "unreachable" | "full" | "leaving";

/** The state of the failover policy on one node. It is not stored. */
export interface FailoverState {
  /** The time of the last step. */
  readonly atMs: number;
  /** For each other member, how long it has not answered. */
  readonly silentMs: ReadonlyMap<StoreId, number>;
  /** The voter that was suspended, and not being restored, at the last step. */
  readonly suspended: StoreId | undefined;
  /** The voters that were being added or restored at the last step, to which data was being copied. */
  readonly recipients?: readonly StoreId[];
  /** How long the suspended voter has been healthy while this node was able to start restoring it. */
  readonly contactMs: number;
  /** How long both voters have been healthy. */
  readonly healthyMs: number;
  /**
   * The number of attempts to restore a suspended voter that this node has started since the backoff was last reset.
   */
  readonly returns: number;
}

/** What a node has observed since the last step. */
export interface FailoverInput {
  /** The current time, from a monotonic clock. */
  readonly nowMs: number;
  /** This node's store. */
  readonly self: StoreId;
  /** The configuration that this node has adopted. */
  readonly configuration: Configuration;
  /** The members that answered a heartbeat, as members of the heartbeat's epoch or from a later one. */
  readonly answered: ReadonlySet<StoreId>;
  /** Returns whether any message of a member has arrived within the failover timeout. */
  readonly isSending: (store: StoreId) => boolean;
  /** Returns whether this node, which ran when the change began, has never had a message of a member. Default: false. */
  readonly isConnecting?: (store: StoreId) => boolean;
  /** Returns the last reported condition of a member, including this one. */
  readonly conditionOf: (store: StoreId) => Condition;
  /** Whether this node is coordinating a membership change. */
  readonly isCoordinating: boolean;
}

/** The action that a node must take. It is returned again at each step for as long as it is needed. */
export type FailoverAction =
  /** Propose this node as the only voter (W8). */
  | { readonly kind: "fail-over"; readonly peer: Member; readonly outage: Outage }
  /** Abort the membership change, because writes cannot continue in its joint configuration (W3, W9). */
  | { readonly kind: "abort"; readonly peer: Member; readonly outage: Outage }
  /** Start the membership change that restores the suspended voter (W7, W9). Returned once per attempt. */
  | { readonly kind: "return"; readonly peer: Member };

/** The result of {@link stepFailover}. */
export interface FailoverStep {
  /** The state for the next step. */
  readonly state: FailoverState;
  /** Undefined if there is nothing to do. */
  readonly action: FailoverAction | undefined;
}

/** Returns the state of a node that has not missed any heartbeat. */
export function initialFailoverState(nowMs: number): FailoverState {
  return { atMs: nowMs, silentMs: new Map(), suspended: undefined, contactMs: 0, healthyMs: 0, returns: 0 };
}

/** Returns the members that have not answered for the failover timeout. */
export function unreachableMembersOf({ silentMs }: FailoverState, limits: FailoverLimits): readonly StoreId[] {
  checkFailoverLimits(limits, "limits");
  const { timeoutMs } = limits;
  return [...silentMs].flatMap(([store, ms]) => (ms >= timeoutMs ? [store] : []));
}

/** Advances the failover policy by one heartbeat interval, and decides whether this node must act (W8, W9). */
export function stepFailover(before: FailoverState, input: FailoverInput, limits: FailoverLimits): FailoverStep {
  checkFailoverLimits(limits, "limits");
  const { nowMs, self, configuration, answered } = input;
  // A node that was paused sent no heartbeats, so its pause must not count against its peers.
  const elapsedMs = Math.min(Math.max(0, nowMs - before.atMs), 2 * heartbeatMs(limits));
  const others = storesIn(membersOf(configuration)).filter((store) => store !== self);
  const suspended = membersOf(configuration).find(({ role }) => role === "suspended")?.store;
  // A suspended voter whose restoration has just started counts as responsive: it answered the coordinator, even if it
  // has answered no heartbeat since its outage.
  const hasAnswered = (store: StoreId): boolean =>
    answered.has(store) || (store === before.suspended && store !== suspended);
  const recipients = copyRecipientsOf(configuration);
  // Heartbeats in both directions were queued behind the copies. Once the change commits, that delay does not count as
  // an outage (W9).
  const isCaughtUp = (store: StoreId): boolean =>
    before.recipients?.includes(store) === true &&
    !recipients.includes(store) &&
    storesIn(votersOf(configuration)).includes(store);
  const unresponsiveMsOf = (store: StoreId): number =>
    hasAnswered(store) || isCaughtUp(store) || isCaughtUp(self) ? 0 : (before.silentMs.get(store) ?? 0) + elapsedMs;
  const silentMs = new Map(others.map((store) => [store, unresponsiveMsOf(store)]));
  // Use a stricter bound than the failover timeout, so that a voter on a barely working link is not restored.
  const isHealthy = ({ store }: Member): boolean =>
    store === self || ((silentMs.get(store) ?? 0) < limits.timeoutMs / 2 && input.conditionOf(store) === "ready");
  const returning = mayStartFailback(input) ? suspendedIn(configuration) : undefined;
  const contactMs = returning !== undefined && isHealthy(returning) ? before.contactMs + elapsedMs : 0;
  const isPaired = configuration.kind === "stable" && canFailOver(configuration.members);
  const healthyMs = isPaired && votersOf(configuration).every(isHealthy) ? before.healthyMs + elapsedMs : 0;
  const returns = healthyMs >= limits.returnAfterMaxMs ? 0 : before.returns;
  const state = { atMs: nowMs, silentMs, suspended, recipients, contactMs, healthyMs, returns };
  const delayMs = backoffMs(limits.returnAfterMs, returns, limits.returnAfterMaxMs);
  if (returning !== undefined && contactMs > 0 && contactMs >= delayMs) {
    return { state: { ...state, contactMs: 0, returns: returns + 1 }, action: { kind: "return", peer: returning } };
  }
  const unreachable = unreachableMembersOf(state, limits).filter(
    (store) => !mayBeDelayedByJoining(store, state, input, limits),
  );
  return { state, action: chooseRecoveryAction(input, unreachable) };
}

function copyRecipientsOf(configuration: Configuration): readonly StoreId[] {
  return configuration.kind === "joint" ? storesIn(votersIn(joiningMembersOf(configuration))) : [];
}

/**
 * Returns whether queued copies or a first connection can explain the missing heartbeat responses of an added or
 * returning voter. The coordinator has probed that voter, so it still detects a failure within one timeout.
 */
function mayBeDelayedByJoining(
  store: StoreId,
  { silentMs }: FailoverState,
  { configuration, isSending, isConnecting }: FailoverInput,
  { timeoutMs }: FailoverLimits,
): boolean {
  if (!copyRecipientsOf(configuration).includes(store)) return false;
  return (isSending(store) || isConnecting?.(store) === true) && (silentMs.get(store) ?? 0) < copyTimeouts * timeoutMs;
}

/**
 * Returns whether writes would stop when this node shuts down, and another voter can prevent that by a failover or an
 * abort. A node that is shutting down waits while this is true (W8).
 */
export function awaitsHandover(
  { self, configuration, conditionOf }: Pick<FailoverInput, "self" | "configuration" | "conditionOf">,
  unreachable: readonly StoreId[],
): boolean {
  const isAvailable = (store: StoreId): boolean =>
    store !== self && !unreachable.includes(store) && conditionOf(store) !== "leaving";
  const voters = storesIn(votersOf(configuration));
  if (!voters.includes(self) || isQuorum(dataQuorum(configuration), voters.filter(isAvailable))) return false;
  return hasWitness(configuration) && storesIn(votersIn(decidersOf(configuration))).some(isAvailable);
}

/** Whether this node is the sole voter of a stable configuration, and is free to coordinate a change. */
function mayStartFailback({ self, configuration, conditionOf, isCoordinating }: FailoverInput): boolean {
  if (configuration.kind !== "stable" || isCoordinating || conditionOf(self) === "leaving") return false;
  return storesIn(votersOf(configuration)).includes(self);
}

/** Returns the action that lets writes resume, if they are blocked and this node can take it. */
function chooseRecoveryAction(input: FailoverInput, unreachable: readonly StoreId[]): FailoverAction | undefined {
  const { self, configuration, conditionOf } = input;
  const deciders = decidersOf(configuration);
  const own = conditionOf(self);
  // Only a voter that has all data and is not leaving may take over. Otherwise the one remaining voter could be dead or
  // stale (W8).
  if (!hasWitness(configuration) || own === "leaving" || !storesIn(votersIn(deciders)).includes(self)) return undefined;
  const outageOf = ({ store }: Member): Outage | undefined => {
    if (store === self) return undefined;
    const condition = conditionOf(store);
    if (condition === "leaving") return condition;
    if (unreachable.includes(store)) return "unreachable";
    // A failover gains nothing if both disks are full.
    return condition === "full" && own === "ready" ? condition : undefined;
  };
  const voters = votersOf(configuration);
  const peer = voters.find((voter) => outageOf(voter) !== undefined);
  const outage = peer && outageOf(peer);
  if (peer === undefined || outage === undefined) return undefined;
  const available = voters.filter((voter) => outageOf(voter) === undefined);
  if (isQuorum(dataQuorum(configuration), storesIn(available))) return undefined;
  // An isolated node proposes nothing: its round could only fail.
  const reachable = storesIn(deciders).filter((store) => !unreachable.includes(store));
  if (!isQuorum(registerQuorum(configuration), reachable)) return undefined;
  return { kind: configuration.kind === "joint" ? "abort" : "fail-over", peer, outage };
}
