import { type StoreId, majority } from "@quorate/synod";
import { type ChangeStage, type ChangeState, type InJoint, owedIn } from "./change-state.ts";
import { awaitedForCommit, newcomersIn } from "../commit-rule.ts";
import { type Member, memberWith, storesIn } from "../configuration.ts";
import { votersIn } from "../roles.ts";

/** A new member that responds but stores no copies for this many times `reachMs` is considered stuck. */
const stalledPeriods = 6;

/** Records that a member responded. */
export function heard({ nowMs }: ChangeState, stage: InJoint, store: StoreId): InJoint {
  if (memberWith(stage.link.configuration, store) === undefined) return stage;
  return { ...stage, heardMs: new Map(stage.heardMs).set(store, nowMs) };
}

/**
 * Excludes a pause of the coordinator itself from the members' response timeouts, because it sent no requests
 * meanwhile.
 */
export function excused(stage: ChangeStage, awayMs: number, { reachMs }: ChangeState["limits"]): ChangeStage {
  if (stage.kind !== "joint" || awayMs < reachMs / 2) return stage;
  const heardMs = new Map([...stage.heardMs].map(([store, atMs]) => [store, atMs + awayMs]));
  return { ...stage, sinceMs: stage.sinceMs + awayMs, heardMs };
}

/** Returns the members that the commit still waits for. None if a majority is sufficient (R31). */
export function awaited(state: ChangeState, { link, task }: InJoint): readonly Member[] {
  if (task.kind !== "commit" || state.allowDegraded) return [];
  const isOver = state.nowMs - task.sinceMs >= state.limits.graceMs;
  return awaitedForCommit(link.configuration, { answered: task.answered, isOver });
}

/** Returns the reason to abort the change (R10, R31), or undefined if it can continue. */
export function reasonToAbandon(state: ChangeState, stage: InJoint): string | undefined {
  const { reachMs } = state.limits;
  const members = stage.link.configuration.new;
  const silentMs = state.nowMs - Math.min(majorityHeardMs(stage, members), majorityHeardMs(stage, votersIn(members)));
  const silent = members.filter(({ store }) => state.nowMs - heardAtMs(stage, store) >= reachMs);
  if (silentMs >= reachMs) {
    return `because no majority of the new members answered for ${silentMs} ms; unreachable: ${named(silent)}`;
  }
  const required = state.allowDegraded ? [] : newcomersIn(stage.link.configuration);
  const lost = required.filter((member) => silent.includes(member));
  if (lost.length > 0) return `because ${named(lost)} did not answer for ${reachMs} ms`;
  return stalled(state, stage, owedIn(state, stage)) ?? thinned(state, stage);
}

/** Returns the reason to abort if a new member responds but stores no copies, for example because its disk is full. */
function stalled({ nowMs, limits }: ChangeState, { task }: InJoint, owed: readonly Member[]): string | undefined {
  if (task.kind !== "fill") return undefined;
  const waitMs = stalledPeriods * limits.reachMs;
  const late = task.batches.find(({ sinceMs }) => nowMs - sinceMs >= waitMs);
  const without = owed.filter(({ store }) => late?.holders.has(store) === false);
  return without.length === 0
    ? undefined
    : `because ${named(without)} answered but stored no copied keys for ${waitMs} ms (check the log there)`;
}

/** The reason to abort if members that the commit needs have not answered for `reachMs`. */
function thinned(state: ChangeState, stage: InJoint): string | undefined {
  const { task } = stage;
  if (task.kind !== "commit" || state.nowMs - task.sinceMs < state.limits.reachMs) return undefined;
  const missing = awaited(state, stage);
  return missing.length === 0 ? undefined : `because ${named(missing)} did not answer, and ${lastSpare}`;
}

/** Describes the condition that requires `allowDegraded` (R31). */
export const lastSpare = "after the change, one more failure would cost the cluster its quorum";

function named(members: readonly Member[]): string {
  return members.map(({ node, address }) => `${node} at ${address}`).join(", ");
}

/** Returns the latest time since which a majority of `members` has responded. */
function majorityHeardMs(stage: InJoint, members: readonly Member[]): number {
  const stores = storesIn(members);
  const times = stores.map((store) => heardAtMs(stage, store)).toSorted((a, b) => b - a);
  return times[majority(stores.length) - 1] ?? stage.sinceMs;
}

function heardAtMs({ heardMs, sinceMs }: InJoint, store: StoreId): number {
  return heardMs.get(store) ?? sinceMs;
}
