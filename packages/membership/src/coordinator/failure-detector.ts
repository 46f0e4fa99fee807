import { type StoreId, majority } from "@quorate/synod";
import { isApproval } from "../assessment.ts";
import { type ChangeStage, type ChangeState, type InJoint, requiredCopyTargets } from "./change-state.ts";
import { membersBlockingCommit, joiningMembersOf } from "../commit-rule.ts";
import { type AbortReason, type Member, findMember, storesIn } from "../configuration.ts";
import { votersIn } from "../roles.ts";
import { formatNodes } from "./outcome.ts";

/** A new member that responds but stores no copies for this many times `reachMs` is considered stuck. */
const stalledPeriods = 6;

/** Records that a member responded. */
export function recordResponse({ nowMs }: ChangeState, stage: InJoint, store: StoreId): InJoint {
  if (findMember(stage.link.configuration, store) === undefined) return stage;
  return { ...stage, heardMs: new Map(stage.heardMs).set(store, nowMs) };
}

/**
 * Excludes a pause of the coordinator itself from the members' response timeouts, because it sent no requests
 * meanwhile.
 */
export function discountCoordinatorPause(
  stage: ChangeStage,
  pausedMs: number,
  { reachMs, probeMs, retryMs }: ChangeState["limits"],
): ChangeStage {
  const isProbing = stage.kind === "probing" || (stage.kind === "upgrading" && stage.task.kind === "ask");
  if (isProbing && pausedMs > Math.max(2 * retryMs, probeMs / 4))
    return { ...stage, sinceMs: stage.sinceMs + pausedMs };
  if (stage.kind !== "joint" || pausedMs < reachMs / 2) return stage;
  const heardMs = new Map([...stage.heardMs].map(([store, atMs]) => [store, atMs + pausedMs]));
  return { ...stage, sinceMs: stage.sinceMs + pausedMs, heardMs };
}

/**
 * Returns the members that must still respond before the commit is proposed (R31). Empty during other tasks, and if
 * `allowDegraded` is set.
 */
export function awaitedMembers(state: ChangeState, { link, task }: InJoint): readonly Member[] {
  if (task.kind !== "commit" || state.allowDegraded) return [];
  if (state.isAssessed === true) {
    // Whether a leaving member is healthy is for the assessment to say: one with a full disk answers heartbeats too.
    const responded = new Set(storesIn(link.configuration.new).filter((store) => task.answered.has(store)));
    return membersBlockingCommit(link.configuration, { responded, hasTimedOut: true });
  }
  const hasTimedOut = state.nowMs - task.sinceMs >= state.limits.graceMs;
  return membersBlockingCommit(link.configuration, { responded: task.answered, hasTimedOut });
}

/** Whether the commit must wait for the host to approve the new members (R31). */
export function awaitsApproval({ isAssessed, allowDegraded }: ChangeState, { task }: InJoint): boolean {
  return isAssessed === true && !allowDegraded && task.kind === "commit" && !isApproval(task.assessment);
}

/** Returns the reason to abort the change (R10, R31), or undefined if it can continue. */
export function findAbortReason(state: ChangeState, stage: InJoint): AbortReason | undefined {
  const as = (cause: AbortReason["cause"], detail: string | undefined) =>
    detail === undefined ? undefined : { cause, detail };
  return (
    as("UNREACHABLE", detectSilence(state, stage)) ??
    as("COPY_FAILED", detectStalledCopy(state, stage, requiredCopyTargets(state, stage))) ??
    as("UNSAFE", detectLostFaultTolerance(state, stage))
  );
}

/** Returns the reason to abort if an added node, or a majority of the new members, does not respond. */
function detectSilence(state: ChangeState, stage: InJoint): string | undefined {
  const { reachMs } = state.limits;
  const members = stage.link.configuration.new;
  const unresponsiveMs =
    state.nowMs - Math.min(majorityResponseTimeMs(stage, members), majorityResponseTimeMs(stage, votersIn(members)));
  const unresponsive = members.filter(({ store }) => state.nowMs - lastResponseTimeMs(stage, store) >= reachMs);
  if (unresponsiveMs >= reachMs) {
    return `because no majority of the new members answered for ${unresponsiveMs} ms; unreachable: ${formatNodes(unresponsive)}`;
  }
  const required = state.allowDegraded ? [] : joiningMembersOf(stage.link.configuration);
  const lost = required.filter((member) => unresponsive.includes(member));
  if (lost.length > 0) return `because ${formatNodes(lost)} did not answer for ${reachMs} ms`;
  return undefined;
}

/** Returns the reason to abort if a new member responds but stores no copies, for example because its disk is full. */
function detectStalledCopy(
  { nowMs, limits }: ChangeState,
  { task, link, full }: InJoint,
  required: readonly Member[],
): string | undefined {
  if (task.kind !== "bulk-copy") return undefined;
  const waitMs = stalledPeriods * limits.reachMs;
  const adviceFor = (members: readonly Member[]): string =>
    members.some(({ store }) => full?.has(store) === true)
      ? "(the disk is full; free space there)"
      : "(check the log there)";
  if (required.length > 0 && task.rounds.size > 0 && nowMs - (task.roundsSinceMs ?? nowMs) >= waitMs) {
    return `because no key on which the voters disagree could be written to ${formatNodes(required)} for ${waitMs} ms ${adviceFor(required)}`;
  }
  const overdueBatch = task.batches.find(({ sinceMs }) => nowMs - sinceMs >= waitMs);
  const stalled = required.filter(({ store }) => overdueBatch?.holders.has(store) === false);
  if (stalled.length > 0)
    return `because ${formatNodes(stalled)} answered but stored no copied keys for ${waitMs} ms ${adviceFor(stalled)}`;
  const lackingSpace = link.configuration.new.filter(
    ({ store }) => full?.has(store) === true && overdueBatch?.holders.has(store) === false,
  );
  return lackingSpace.length === 0
    ? undefined
    : `because ${formatNodes(lackingSpace)} must store the writes that it missed, but its disk is full; free space there`;
}

/** Returns the reason to abort if an objection or unresponsive members have blocked the commit for `reachMs`. */
function detectLostFaultTolerance(state: ChangeState, stage: InJoint): string | undefined {
  const { task } = stage;
  if (task.kind !== "commit" || state.nowMs - task.sinceMs < state.limits.reachMs) return undefined;
  if (task.assessment?.objection !== undefined) return `because ${task.assessment.objection}`;
  const missing = awaitedMembers(state, stage);
  return missing.length === 0
    ? undefined
    : `because ${formatNodes(missing)} did not answer, and ${noFaultToleranceMessage}`;
}

/** The error text for a change that would leave no fault tolerance, and therefore requires `allowDegraded` (R31). */
export const noFaultToleranceMessage = "after the change, one more failure would cost the cluster its quorum";

/** Returns the latest time since which a majority of `members` has responded. */
function majorityResponseTimeMs(stage: InJoint, members: readonly Member[]): number {
  const stores = storesIn(members);
  const times = stores.map((store) => lastResponseTimeMs(stage, store)).toSorted((a, b) => b - a);
  return times[majority(stores.length) - 1] ?? stage.sinceMs;
}

/** Returns the old members that have not responded for `graceMs`. */
export function silentStores({ nowMs, limits }: ChangeState, stage: InJoint): ReadonlySet<StoreId> {
  const stores = storesIn(stage.link.configuration.old);
  return new Set(stores.filter((store) => nowMs - lastResponseTimeMs(stage, store) >= limits.graceMs));
}

/** Returns when a store last responded or, if it has not, when the stage began. */
export function lastResponseTimeMs({ heardMs, sinceMs }: InJoint, store: StoreId): number {
  return heardMs.get(store) ?? sinceMs;
}
