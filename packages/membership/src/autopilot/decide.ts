import type { ChangeRequest } from "../change.ts";
import type { Configuration, Member } from "../configuration.ts";
import { decidersOf, hasWitness, suspendedIn } from "../roles.ts";
import { clusterBackoffMs } from "./attempts.ts";
import { nodeHealthOf, hasReached } from "./observations.ts";
import { findZoneSpreadSwap, findPromotionObstacle, rankCandidates, rankVoters } from "./placement.ts";
import type { AutopilotAction, AutopilotDecision, AutopilotReason, AutopilotView } from "./types.ts";

/**
 * Decides autopilot's next membership change, or why it makes none (G5 to G7). In order of priority, it replaces a dead
 * voter, replaces a leaving voter, reaches the target number of voters, and improves their spread over zones.
 */
export function decideAutopilot(view: AutopilotView): AutopilotDecision {
  const running = view.attempts.find(({ outcome }) => outcome === "running");
  if (running !== undefined || view.configuration.kind === "joint") {
    return { state: "changing", reason: "change-in-progress", next: running?.action };
  }
  const decision = planNextAction(view, view.configuration.members);
  if (view.settings.isPaused) return { state: "paused", reason: "paused", next: decision.next };
  return postponeFor(clusterBackoffMs(view), "backoff", decision);
}

/**
 * Builds the membership change request for an autopilot action decided in `configuration`. The request is valid only in
 * that epoch, and commits only once the new member has all data (G4).
 */
export function autopilotRequestOf({ add, remove }: AutopilotAction, configuration: Configuration): ChangeRequest {
  const remaining = decidersOf(configuration).filter(({ store }) => store !== remove?.store);
  return {
    target: add === undefined ? remaining : [...remaining, { node: add.node, address: add.address, role: "voter" }],
    // A node that lost its disk may return as a standby under its old name.
    replace: add === undefined ? [] : [add.node],
    expectedEpoch: configuration.epoch,
    allowDegraded: false,
    dryRun: false,
  };
}

/** Returns the number of members that hold data, including a suspended voter. */
export function voterCountOf(configuration: Configuration): number {
  return decidersOf(configuration).filter(({ role }) => role !== "witness").length;
}

function planNextAction(view: AutopilotView, members: readonly Member[]): AutopilotDecision {
  const { configuration, settings } = view;
  const voters = members.filter(({ role }) => role !== "witness");
  // A cluster with a witness always has two voters. Only an operator can change that layout.
  const target = hasWitness(configuration) ? 2 : settings.voters;
  const shrinks = settings.mayShrink && voters.length > target;
  const removals = voters.flatMap((voter) => planRemoval(view, voter, shrinks) ?? []);
  const removal =
    removals.find(({ state, next }) => state === "ready" && next?.cause === "dead") ??
    removals.find(({ state }) => state === "ready") ??
    removals[0];
  if (removal !== undefined) return removal;

  const unhealthy = checkClusterHealth(view, members);
  if (unhealthy !== undefined) return unhealthy;
  const [surplusVoter] = rankVoters(view, members);
  if (shrinks && surplusVoter !== undefined) return { state: "ready", next: { cause: "shrink", remove: surplusVoter } };
  if (voters.length < target) return planGrowth(view, members, voters.length % 2 === 1 && voters.length + 1 < target);

  const swap = findZoneSpreadSwap(view, members);
  if (swap === undefined) return { state: "idle", reason: voters.length > target ? "above-target" : "healthy" };
  // Delay the swap until the standby has been reachable, and the members unchanged, for `replaceAfterMs`, because a
  // zone that has just recovered may fail again.
  const steadyMs = Math.min(view.settledMs, nodeHealthOf(view, swap.add.store).forMs);
  return postponeFor(settings.replaceAfterMs - steadyMs, "rate-limited", {
    state: "ready",
    next: { cause: "spread", ...swap },
  });
}

/** Plans the removal of a voter that is unreachable or leaving. Returns undefined for any other voter. */
function planRemoval(view: AutopilotView, remove: Member, shrinks: boolean): AutopilotDecision | undefined {
  const { configuration, settings } = view;
  const health = nodeHealthOf(view, remove.store);
  const isLeaving = view.leaving.includes(remove.store);
  if (health.state !== "unreachable" && !isLeaving) return undefined;
  // While a voter is suspended, only that voter may be removed. The active voter has the only current copy, and any
  // change that keeps the suspended voter must restore it first.
  if (suspendedIn(configuration) !== undefined && remove.role !== "suspended") return undefined;

  const cause = isLeaving ? "leaving" : "dead";
  const remaining = decidersOf(configuration).filter((member) => member !== remove);
  const decision: AutopilotDecision = shrinks
    ? { state: "ready", next: { cause: "shrink", remove } }
    : planPromotion(view, remaining, { cause, remove });
  // Replace a suspended voter without delay if the active voter is leaving, because the active voter has the only
  // current copy and cannot leave until then.
  const blocksHandover = remove.role === "suspended" && remaining.some(({ store }) => view.leaving.includes(store));
  if (isLeaving || blocksHandover) return decision;
  const waitMs = settings.replaceAfterMs - health.forMs;
  if (waitMs > 0) return { state: "waiting", reason: "voter-unreachable", next: decision.next, waitMs };
  return postponeFor(settings.replaceAfterMs - view.settledMs, "rate-limited", decision);
}

/**
 * Returns the reason to postpone an optional change, if any. While a member is unreachable, suspended or out of disk
 * space, only the replacement of a dead or leaving voter justifies a change.
 */
function checkClusterHealth(view: AutopilotView, members: readonly Member[]): AutopilotDecision | undefined {
  const states = members.map(({ store }) => nodeHealthOf(view, store).state);
  if (members.some(({ role }, index) => role === "witness" && states[index] === "unreachable")) {
    return { state: "blocked", reason: "witness-unreachable" };
  }
  // Do not replace a member whose disk is full: that would copy the same data to a disk that may be no larger. An
  // operator must decide.
  if (members.some(({ store }) => view.full?.includes(store))) return { state: "blocked", reason: "disk-full" };
  if (states.every((state) => state === "unknown")) return { state: "waiting", reason: "observing" };
  const isConnected = members.every((from) =>
    members.every((to) => hasReached(view.observations, from.store, to.store)),
  );
  if (isConnected && suspendedIn(view.configuration) === undefined) return undefined;
  return { state: "waiting", reason: "degraded" };
}

/**
 * Plans the addition of a voter. An even number of voters tolerates no more failures than one voter fewer, so growing
 * to an even number requires a second standby for the following step.
 */
function planGrowth(view: AutopilotView, members: readonly Member[], needsTwo: boolean): AutopilotDecision {
  const decision = planPromotion(view, members, { cause: "grow" });
  if (decision.state !== "ready" || !needsTwo || rankCandidates(view, members).length > 1) return decision;
  return { state: "blocked", reason: "too-few-standbys", next: decision.next };
}

/**
 * Selects the best standby to promote for an action. If there is none, the action waits: a voter is never removed
 * without a replacement (G5).
 */
function planPromotion(view: AutopilotView, remaining: readonly Member[], next: AutopilotAction): AutopilotDecision {
  const [add] = rankCandidates(view, remaining);
  if (add !== undefined) return { state: "ready", next: { ...next, add } };
  const obstacles = view.candidates.map((candidate) => findPromotionObstacle(view, candidate, remaining));
  const waitMs = Math.min(...obstacles.map((each) => (each?.kind === "backoff" ? each.waitMs : Infinity)));
  if (waitMs < Infinity) return { state: "waiting", reason: "backoff", next, waitMs };
  if (obstacles.some((each) => each?.kind === "unobserved")) return { state: "waiting", reason: "observing", next };
  return { state: "blocked", reason: "no-standby", next };
}

/** Postpones a decision to act while `waitMs` is positive. */
function postponeFor(waitMs: number, reason: AutopilotReason, decision: AutopilotDecision): AutopilotDecision {
  return decision.state === "ready" && waitMs > 0
    ? { state: "waiting", reason, next: decision.next, waitMs }
    : decision;
}
