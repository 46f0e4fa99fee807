import { type StoreId, assert } from "@quorate/synod";
import { keepsStores } from "../commit-rule.ts";
import { isValidSuccessor } from "../history.ts";
import type { ChangeStage, ChangeState, InJoint, JointTask } from "./change-state.ts";
import { type Configuration, assertValidConfiguration, findMember } from "../configuration.ts";
import { isAboveBound } from "../keys.ts";
import { assertUpgradeInvariants } from "./upgrading.ts";

/** Throws if a change violates an invariant, or if `after` is not a valid successor of `before`. Runs at every step. */
export function assertInvariants(before: ChangeState, after: ChangeState): void {
  assert(after.nowMs >= before.nowMs, "time must not go backwards");
  assertStageInvariants(after.stage);
  if (before.stage.kind === "joint" && after.stage.kind === "joint") assertCatchUpProgress(before.stage, after.stage);
  if (before.stage.kind === "upgrading" && after.stage.kind === "upgrading")
    assertUpgradeInvariants(before.stage, after.stage);
}

function assertStageInvariants(stage: ChangeStage): void {
  switch (stage.kind) {
    case "probing":
      assertValidConfiguration(stage.current.configuration);
      return assertAllMembers(stage.current.configuration, stage.reached, "a store that answered a probe");
    case "entering":
      return assertSuccessor(stage.current.configuration, stage.joint, "joint", "current");
    case "joint": {
      const { configuration } = stage.link;
      assertValidConfiguration(configuration);
      assertAllMembers(configuration, stage.adopted, "a store that adopted the configuration");
      assertAllMembers(configuration, stage.heardMs.keys(), "a store that responded");
      return assert(stage.keysDone <= stage.keysTotal || stage.keysTotal === 0, "keysDone must not exceed keysTotal");
    }
    case "leaving": {
      assertSuccessor(stage.joint, stage.link.configuration, "final", "joint");
      assertAllMembers(stage.joint, stage.installed, "a store that installed the configuration");
      return assertAllMembers(stage.joint, stage.adopted, "a store that adopted the configuration");
    }
    case "upgrading":
      return assertSuccessor(stage.current.configuration, stage.next, "upgraded", "current");
    case "finished":
      return;
  }
}

function assertCatchUpProgress(before: InJoint, after: InJoint): void {
  assert(before.link === after.link, "a membership change must keep the same joint configuration");
  const commits = after.task.kind === "commit" && before.task.kind !== "commit";
  const needsCatchUp = commits && !keepsStores(before.link.configuration);
  assert(!needsCatchUp || isComplete(before.task), "catch-up must be complete before the commit (rule R9)");
  if (!("cursor" in before.task && "cursor" in after.task)) return;
  const movesBack = before.task.cursor !== undefined && isAboveBound(before.task.cursor, after.task.cursor);
  assert(!movesBack, "the catch-up cursor must not move backwards (rule R5)");
}

function isComplete(task: JointTask): boolean {
  if (task.kind === "bulk-copy") return task.isScanned && task.batches.length === 0 && task.rounds.size === 0;
  return (
    task.kind === "identity-rounds" && task.bound === undefined && task.waiting.length === 0 && task.copying.size === 0
  );
}

function assertSuccessor(parent: Configuration, child: Configuration, childName: string, parentName: string): void {
  const follows = isValidSuccessor(assertValidConfiguration(parent), assertValidConfiguration(child));
  assert(follows, `the ${childName} configuration must follow the ${parentName} one`);
}

function assertAllMembers(configuration: Configuration, stores: Iterable<StoreId>, what: string): void {
  for (const store of stores) assert(findMember(configuration, store) !== undefined, `${what} must be a member`);
}
