import { type Member, membersOf } from "../configuration.ts";
import { compareByCodePoint } from "../keys.ts";
import { breaksEncryption } from "../transport-checks.ts";
import { candidateBackoffMs } from "./attempts.ts";
import { hasReached, nodeHealthOf } from "./observations.ts";
import type { AutopilotView, Candidate } from "./types.ts";

/** Why a standby cannot be promoted now. */
export type Obstacle =
  | { readonly kind: "missing-machines"; readonly machines: readonly string[] }
  /** A member has the standby's name or address. The standby can only replace that member. */
  | { readonly kind: "conflict"; readonly member: Member }
  | {
      readonly kind: "unreachable" | "unobserved" | "never-promote" | "disk-full";
      /** Set if the standby counts as unreachable because it cannot complete a write in time. */
      readonly isDiskSlow?: true;
      /** Set if the standby must not be promoted because it lacks the TLS that all members use. */
      readonly isUnencrypted?: true;
    }
  | { readonly kind: "backoff"; readonly waitMs: number };

/** Returns why a standby cannot join the members that remain; undefined if it can. */
export function findPromotionObstacle(
  view: AutopilotView,
  candidate: Candidate,
  remaining: readonly Member[],
): Obstacle | undefined {
  if (candidate.neverPromote === true) return { kind: "never-promote" };
  if (breaksEncryption(membersOf(view.configuration), candidate.address))
    return { kind: "never-promote", isUnencrypted: true };
  const machines = view.machines.filter((name) => !candidate.machines.includes(name));
  if (machines.length > 0) return { kind: "missing-machines", machines };
  const member =
    membersOf(view.configuration).find(({ store }) => store === candidate.store) ??
    remaining.find(({ node, address }) => node === candidate.node || address === candidate.address);
  if (member !== undefined) return { kind: "conflict", member };
  if (view.slow?.includes(candidate.store)) return { kind: "unreachable", isDiskSlow: true };
  const { state } = nodeHealthOf(view, candidate.store);
  if (state !== "reachable") return { kind: state === "unknown" ? "unobserved" : state };
  if (view.full?.includes(candidate.store)) return { kind: "disk-full" };
  // One of the remaining voters coordinates the change, so it must reach the standby. With a witness, the majority that
  // reaches the standby need not include such a voter.
  const coordinators = remaining.filter(({ role }) => role === undefined);
  const cannotReachCandidate = ({ store }: Member): boolean => !hasReached(view.observations, store, candidate.store);
  if (coordinators.length > 0 && coordinators.every(cannotReachCandidate)) return { kind: "unreachable" };
  const waitMs = candidateBackoffMs(view, candidate.node);
  return waitMs > 0 ? { kind: "backoff", waitMs } : undefined;
}

/**
 * Returns the standbys that can join the remaining members, sorted so that those in the zone with the fewest members
 * come first (G7). A witness counts as a member of its zone, because the cluster must not lose it together with a
 * voter. Standbys with a broken link to a member come last, because they would add no fault tolerance (R31).
 */
export function rankCandidates(view: AutopilotView, remaining: readonly Member[]): readonly Candidate[] {
  // A standby without a zone could be in any zone, so it ranks behind a standby in a zone that has no members.
  const zoneSizeOf = ({ zone }: Candidate): number =>
    countMembersInZone(view, remaining, zone) + (zone === undefined ? 0.5 : 0);
  const linksOf = ({ store }: Candidate): number =>
    remaining.filter((member) => hasReached(view.observations, member.store, store)).length;
  return view.candidates
    .filter((candidate) => findPromotionObstacle(view, candidate, remaining) === undefined)
    .toSorted((a, b) => linksOf(b) - linksOf(a) || zoneSizeOf(a) - zoneSizeOf(b) || compareByCodePoint(a.node, b.node));
}

/** Returns the voters, sorted so that those in the zone with the most members come first. */
export function rankVoters(view: AutopilotView, members: readonly Member[]): readonly Member[] {
  const zoneSizeOf = ({ node }: Member): number => countMembersInZone(view, members, view.zones.get(node));
  return members
    .filter(({ role }) => role === undefined)
    .toSorted((a, b) => zoneSizeOf(b) - zoneSizeOf(a) || compareByCodePoint(b.node, a.node));
}

/**
 * Returns a swap that strictly improves the spread over zones, if there is one (G7). Each such swap lowers the sum of the
 * squared zone sizes, so voters cannot oscillate. Nodes without a zone are never moved for this reason.
 */
export function findZoneSpreadSwap(
  view: AutopilotView,
  members: readonly Member[],
): { readonly add: Candidate; readonly remove: Member } | undefined {
  for (const remove of rankVoters(view, members)) {
    const fromZone = view.zones.get(remove.node);
    const remaining = members.filter((member) => member !== remove);
    const add = rankCandidates(view, remaining).find(({ zone }) => zone !== undefined);
    if (fromZone === undefined || add === undefined) continue;
    if (countMembersInZone(view, remaining, add.zone) < countMembersInZone(view, remaining, fromZone))
      return { add, remove };
  }
  return undefined;
}

function countMembersInZone({ zones }: AutopilotView, members: readonly Member[], zone: string | undefined): number {
  return members.filter(({ node }) => zones.get(node) === zone).length;
}
