import { assert, isQuorum, quorumOf } from "@quorate/synod";
import type { ChangeEvent, EventOf, Effect, ChangeRejection } from "../change.ts";
import {
  type ChangeStage,
  type ChangeState,
  type StableEntry,
  type UpgradeTask,
  type Upgrading,
  progressOf,
} from "./change-state.ts";
import { isValidSuccessor } from "../history.ts";
import { type ConfigurationEntry, type Member, levelOf, storesIn, withLevel, membersNotIn } from "../configuration.ts";
import { newestLevel } from "../level.ts";
import { outdatedReleaseMessage } from "../plan.ts";
import {
  concurrentChangeRejection,
  finishSuccessfully,
  finishChange,
  finishAsUnknown,
  createFinalStage,
  formatNodes,
  rejectChange,
} from "./outcome.ts";

type Task<Kind extends UpgradeTask["kind"]> = Extract<UpgradeTask, { readonly kind: Kind }>;

/** Starts an upgrade to the newest format level (R26). The local node supports it, so it is not queried. */
export function beginUpgrade(
  { self, ids, now, since }: Pick<ChangeState, "self" | "ids"> & { readonly now: number; readonly since?: number },
  current: StableEntry,
  asksOnly: boolean,
): Upgrading {
  const next = withLevel(current.configuration, newestLevel, ids.stable, since);
  const task: UpgradeTask = { kind: "ask", known: new Map([[self, newestLevel]]), silences: new Map() };
  return { kind: "upgrading", current, next, asksOnly, task, sinceMs: now };
}

/** Handles one event during an upgrade. */
export function handleUpgradeEvent(state: ChangeState, stage: Upgrading, event: ChangeEvent): ChangeStage {
  const { task, current } = stage;
  switch (event.kind) {
    case "abort": {
      // Ignore an abort request once the new configuration may have been proposed. The upgrade is harmless, so it
      // continues.
      if (task.kind === "decide" || task.kind === "adopt") return stage;
      const detail = `aborted on request; the format level stays ${levelOf(current.configuration)}`;
      return createFinalStage({ kind: "aborted", link: current, detail }, { ...progressOf(state), phase: "ABORTED" });
    }
    case "probed":
      return task.kind === "ask" ? { ...stage, task: handleProbeResponse(stage, task, event) } : stage;
    case "unreachable": {
      if (task.kind !== "ask") return stage;
      return { ...stage, task: { ...task, silences: new Map(task.silences).set(event.address, event.detail) } };
    }
    case "noted":
      if (task.kind !== "note" || event.level < levelOf(stage.next)) return stage;
      return { ...stage, task: { ...task, noted: new Set(task.noted).add(event.store) } };
    case "decided":
      return handleChosenValue(state, stage, event.link);
    case "adopted":
      if (task.kind !== "adopt" || event.epoch < stage.next.epoch) return stage;
      return { ...stage, task: { ...task, adopted: new Set(task.adopted).add(event.store) } };
    default:
      return stage;
  }
}

/**
 * Advances through the steps: all members support the level, all record it, a majority chooses it, and the members
 * adopt it.
 */
export function advanceUpgrading(state: ChangeState, stage: Upgrading): ChangeStage {
  const { task, current } = stage;
  const { members } = current.configuration;
  const { probeMs, reachMs } = state.limits;
  const waitedMs = state.nowMs - stage.sinceMs;
  switch (task.kind) {
    case "ask": {
      const isAnswered = members.every(({ store }) => task.known.has(store));
      if (!isAnswered && waitedMs < probeMs) return stage;
      const refusal = checkLevelSupport(stage, task);
      if (refusal !== undefined) return rejectChange(state, refusal);
      if (stage.asksOnly) return finishChange(state, { kind: "done", link: current });
      return { ...stage, task: { kind: "note", noted: new Set() }, sinceMs: state.nowMs };
    }
    case "note": {
      const missing = membersNotIn(members, task.noted);
      if (missing.length === 0) return { ...stage, task: { kind: "decide" }, sinceMs: state.nowMs };
      return waitedMs < reachMs ? stage : rejectChange(state, levelNotRecordedRejection(stage, missing));
    }
    case "decide": {
      if (waitedMs < reachMs) return stage;
      const detail = `no majority of the members accepted the new format level within ${reachMs} ms; retry the upgrade`;
      return finishChange(state, { kind: "unknown", detail });
    }
    case "adopt":
      return advanceAdoption(state, stage, task);
  }
}

/** Returns the current task's effects for the members that have not responded. */
export function upgradingEffects({ current, next, task }: Upgrading): readonly Effect[] {
  const { members, id } = current.configuration;
  switch (task.kind) {
    case "ask":
      return membersNotIn(members, task.known).map((target): Effect => ({ kind: "probe", target }));
    case "note":
      return membersNotIn(members, task.noted).map(
        (member): Effect => ({ kind: "note", member, level: levelOf(next) }),
      );
    case "decide":
      return [{ kind: "decide", from: id, to: next }];
    case "adopt":
      return membersNotIn(members, task.adopted).map((member): Effect => ({ kind: "adopt", link: task.link, member }));
  }
}

/** Throws if the new epoch is proposed before every member has recorded its level (R26). */
export function assertUpgradeInvariants(before: Upgrading, after: Upgrading): void {
  if (after.task.kind !== "decide" || before.task.kind === "decide") return;
  const { members } = before.current.configuration;
  const isRecorded = before.task.kind === "note" && membersNotIn(members, before.task.noted).length === 0;
  assert(isRecorded, "every member must record the new format level before it is proposed (rule R26)");
}

function handleProbeResponse(
  { current }: Upgrading,
  task: Task<"ask">,
  { address, answer }: EventOf<"probed">,
): Task<"ask"> {
  const member = current.configuration.members.find((each) => each.address === address);
  if (member === undefined) return task;
  if (answer.store === member.store)
    return { ...task, known: new Map(task.known).set(answer.store, answer.level ?? 1) };
  const detail = `expected store ${member.store} at this address, found ${answer.store}`;
  return { ...task, silences: new Map(task.silences).set(address, detail) };
}

/** Returns a rejection that names the members that cannot use the new level, or undefined if all can. */
function checkLevelSupport(
  { current, next }: Upgrading,
  { known, silences }: Task<"ask">,
): ChangeRejection | undefined {
  const { members } = current.configuration;
  const level = levelOf(next);
  const missing = membersNotIn(members, known).map(({ node, address, role }) => {
    const lastError = silences.get(address);
    const advice = role === "suspended" ? "; start this suspended voter, or remove or replace it first" : "";
    return `${node} at ${address} does not answer${lastError === undefined ? "" : ` (${lastError})`}${advice}`;
  });
  const outdated = members.flatMap(({ node, store, address }) => {
    const supported = known.get(store) ?? level;
    return supported < level ? [`${node} at ${address} ${outdatedReleaseMessage(supported, level)}`] : [];
  });
  if (missing.length + outdated.length === 0) return undefined;
  const reason = outdated.length > 0 ? "MEMBER_OUTDATED" : "MEMBER_UNREACHABLE";
  return { reason, detail: `nothing was changed: ${[...outdated, ...missing].join("; ")}` };
}

function levelNotRecordedRejection({ current, next }: Upgrading, missing: readonly Member[]): ChangeRejection {
  const detail =
    `${formatNodes(missing)} did not record format level ${levelOf(next)} in time, so the cluster stays at level ` +
    `${levelOf(current.configuration)}; retry when all members are reachable. Members that recorded the new level can no ` +
    "longer start with an older release";
  return { reason: "MEMBER_UNREACHABLE", detail };
}

function handleChosenValue(
  state: ChangeState,
  stage: Upgrading,
  { configuration, ballot }: ConfigurationEntry,
): ChangeStage {
  const { current, next, task } = stage;
  if (task.kind === "adopt" || configuration.epoch <= current.configuration.epoch) return stage;
  // The upgrade succeeded if this coordinator's configuration was chosen, or the same upgrade by another coordinator.
  const hasTargetLevel = levelOf(configuration) >= levelOf(next);
  if (configuration.kind === "stable" && isValidSuccessor(current.configuration, configuration) && hasTargetLevel) {
    const link = { configuration, ballot };
    return { ...stage, task: { kind: "adopt", link, adopted: new Set(), majorityAtMs: undefined } };
  }
  if (task.kind === "decide" && configuration.epoch > next.epoch) return finishAsUnknown(state, configuration);
  return rejectChange(state, concurrentChangeRejection(configuration));
}

/** Waits for a majority to adopt the new epoch, then briefly for the remaining members (R11). */
function advanceAdoption(state: ChangeState, stage: Upgrading, task: Task<"adopt">): ChangeStage {
  const { members } = stage.next;
  const late = membersNotIn(members, task.adopted);
  if (!isQuorum(quorumOf(storesIn(members)), [...task.adopted])) return stage;
  if (task.majorityAtMs === undefined) return { ...stage, task: { ...task, majorityAtMs: state.nowMs } };
  if (late.length > 0 && state.nowMs - task.majorityAtMs < state.limits.graceMs) return stage;
  return finishSuccessfully(state, task.link, late);
}
