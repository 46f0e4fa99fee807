import { backoffMs, checkOptions } from "@quorate/primitives";
import { type StoreId, assert } from "@quorate/synod";
import type { AssessedEvent } from "../assessment.ts";
import { recordAssessment } from "./assessing.ts";
import { copyKeysMax } from "./catch-up.ts";
import type { ChangeEvent, ChangeLimits, ChangeRequest, ConfigurationIds, Effect, Progress } from "../change.ts";
import { onRequest } from "../change-record.ts";
import { assertInvariants } from "./change-check.ts";
import {
  type RetryState,
  type ChangeStage,
  type ChangeState,
  type JointEntry,
  type StableEntry,
  inFlightBatchNumbers,
  zeroCounters,
  progressOf,
  bulkCopyOf,
} from "./change-state.ts";
import { checkChangeLimits, checkChangeRequest } from "./option-names.ts";
import { type ConfigurationEntry, assertValidConfiguration, levelOf } from "../configuration.ts";
import { advanceEntering, enteringEffects, handleEnteringEvent } from "./enter-joint.ts";
import { advanceJoint, beginJoint, jointEffects, handleJointEvent } from "./in-joint.ts";
import { advanceLeaving, leavingEffects, handleLeavingEvent } from "./leave-joint.ts";
import { newestLevel } from "../level.ts";
import { discountCoordinatorPause } from "./failure-detector.ts";
import { planChange, listsSameMembers } from "../plan.ts";
import { advanceProbing, probingEffects, handleProbingEvent } from "./probing.ts";
import { advanceUpgrading, beginUpgrade, handleUpgradeEvent, upgradingEffects } from "./upgrading.ts";
import { createFinalStage } from "./outcome.ts";

/** The result of one step of the coordinator. */
export interface ChangeStep {
  /** The new state, to be passed to the next {@link stepChange} call. */
  readonly state: ChangeState;
  /** The actions that the host must perform, in order. */
  readonly effects: readonly Effect[];
}

/** What a stage does with an event, how it advances without one, and which of its effects are outstanding. */
interface StageRules<Stage extends ChangeStage> {
  handle(state: ChangeState, stage: Stage, event: ChangeEvent): ChangeStage;
  advance(state: ChangeState, stage: Stage): ChangeStage;
  effects(state: ChangeState, stage: Stage): readonly Effect[];
}

const stageRules: { readonly [Stage in ChangeStage as Stage["kind"]]: StageRules<Stage> } = {
  probing: { handle: handleProbingEvent, advance: advanceProbing, effects: probingEffects },
  entering: { handle: handleEnteringEvent, advance: advanceEntering, effects: (_, stage) => enteringEffects(stage) },
  joint: { handle: handleJointEvent, advance: advanceJoint, effects: jointEffects },
  leaving: { handle: handleLeavingEvent, advance: advanceLeaving, effects: leavingEffects },
  upgrading: { handle: handleUpgradeEvent, advance: advanceUpgrading, effects: (_, stage) => upgradingEffects(stage) },
  finished: { handle: (_, stage) => stage, advance: (_, stage) => stage, effects: () => [] },
};

function rulesOf({ stage }: ChangeState): StageRules<ChangeStage> {
  return stageRules[stage.kind];
}

/** A bulk copy requests more Paxos rounds, for keys that it cannot copy, each time this many have finished. */
const roundsPerRefill = copyKeysMax / 4;

/** A new batch's first retry interval, as a fraction of the longest one among the batches in flight. */
const nextRetryIntervalRatio = 0.75;

/** The options shared by {@link beginChange} and {@link resumeChange}. */
interface CoordinatorOptions {
  /** The coordinator's own store. */
  readonly self: StoreId;
  /** Unused random ids for the configurations that this coordinator may propose. */
  readonly ids: ConfigurationIds;
  /** The timeouts and rate limits. */
  readonly limits: ChangeLimits;
  /** The current time in milliseconds, from the same clock as in all later steps. */
  readonly now: number;
  /**
   * Whether the host serves `pendingAssessment` after each step. Otherwise the coordinator judges fault tolerance by the
   * responses that it receives itself (R31).
   */
  readonly isAssessed?: boolean | undefined;
}

const coordinatorOptionNames = { self: true, ids: true, limits: true, now: true, isAssessed: true };
const beginOptionNames = { current: true, since: true, request: true, cluster: true, version: true };

/** Options for {@link beginChange}. */
export interface BeginChange extends CoordinatorOptions {
  /** The latest configuration that the host has adopted. */
  readonly current: ConfigurationEntry;
  /** The first epoch with the members of `current`, which an upgrade records (T1). Default: the epoch of `current`. */
  readonly since?: number;
  /** The requested change. */
  readonly request: ChangeRequest;
  /** The cluster's id. */
  readonly cluster: string;
  /** The base version of the wire and storage formats that new members must use. */
  readonly version: number;
}

/** Options for {@link resumeChange}. */
export interface ResumeChange extends CoordinatorOptions {
  /** The joint configuration that the host has adopted. */
  readonly joint: ConfigurationEntry;
  /** Whether to abort the change instead of finishing it. */
  readonly abort: boolean;
  /**
   * The `allowDegraded` option of the original request. Omit it if unknown; every new member must then have all data.
   */
  readonly allowDegraded?: boolean | undefined;
}

/**
 * Starts a membership change: validates the request, then probes the nodes (R10). If the members are already as
 * requested, success is still reported only after a majority confirms that it has adopted the configuration (R11).
 */
export function beginChange(options: BeginChange): ChangeStep {
  checkOptions(options, { ...coordinatorOptionNames, ...beginOptionNames });
  checkChangeLimits(options.limits, "limits");
  checkChangeRequest(options.request);
  return startCoordinator(options, planFirstStage(options));
}

function planFirstStage(options: BeginChange): ChangeStage {
  const { current: link, request, cluster, version, now } = options;
  const configuration = assertValidConfiguration(link.configuration);
  const plan = planChange(configuration, request);
  const target = request.target.map(({ node }) => node);
  const progress: Progress = { phase: "PROBING", epoch: configuration.epoch, ...zeroCounters, target };
  if (plan.kind === "refused") return createFinalStage(plan, progress);
  assert(configuration.kind === "stable", "a change is planned only in a stable configuration");
  const current: StableEntry = { configuration, ballot: link.ballot };
  // An upgrade keeps every role. Any other request for the same members restores a suspended voter (R12).
  const onlyUpgrades = request.upgrade === true && listsSameMembers(configuration.members, plan.entries);
  const isUnchanged = plan.kind === "unchanged" || onlyUpgrades;
  if (request.upgrade === true && levelOf(configuration) < newestLevel) {
    if (onlyUpgrades) return beginUpgrade(options, current, request.dryRun);
    const detail = "the format level and the members cannot change in the same request; change one, then the other";
    return createFinalStage({ kind: "refused", refusal: { reason: "INVALID_ARGUMENT", detail } }, progress);
  }
  const wiped = request.replaceWiped === true && !onlyUpgrades ? { isOpen: true, isDryRun: request.dryRun } : undefined;
  if (isUnchanged && request.dryRun && wiped === undefined) return createFinalStage({ kind: "done", link }, progress);
  return {
    kind: "probing",
    current,
    entries: onlyUpgrades ? configuration.members.map((member) => ({ kind: "keep", member })) : plan.entries,
    cluster,
    version,
    probesOnly: isUnchanged || request.dryRun,
    identity: request.identity,
    wiped,
    sinceMs: now,
    joining: new Map(),
    reached: new Set(),
    full: new Set(),
    silences: new Map(),
  };
}

/** Takes over a change that another coordinator left in a joint configuration, to finish or abort it (R9). */
export function resumeChange(options: ResumeChange): ChangeStep {
  checkOptions(options, { ...coordinatorOptionNames, joint: true, abort: true, allowDegraded: true });
  checkChangeLimits(options.limits, "limits");
  const configuration = assertValidConfiguration(options.joint.configuration);
  assert(configuration.kind === "joint", "only a change in a joint configuration can be resumed");
  const link: JointEntry = { configuration, ballot: options.joint.ballot };
  const abort = options.abort ? onRequest : undefined;
  return startCoordinator(options, beginJoint(options.now, link, { kind: "consult", abort }));
}

/**
 * Advances a change by one event. Events that do not apply to the current step are ignored, as are all events after
 * `finish`.
 */
export function stepChange(state: ChangeState, event: ChangeEvent | AssessedEvent, now: number): ChangeStep {
  if (state.stage.kind === "finished") return { state, effects: [] };
  assertInvariants(state, state);
  const nowMs = Math.max(state.nowMs, now);
  const current: ChangeState = {
    ...state,
    nowMs,
    stage: discountCoordinatorPause(state.stage, nowMs - state.nowMs, state.limits),
  };
  const stage =
    event.kind === "assessed"
      ? recordAssessment(current, event)
      : rulesOf(current).handle(current, current.stage, event);
  const after = { ...current, stage };
  assertInvariants(state, after);
  return emitEffects(advance(after));
}

function startCoordinator(options: BeginChange | ResumeChange, stage: ChangeStage): ChangeStep {
  const { self, ids, limits, now, isAssessed } = options;
  const { allowDegraded = false } = "request" in options ? options.request : options;
  const asked = new Map<string, RetryState>();
  const state: ChangeState = {
    stage,
    self,
    ids,
    limits,
    allowDegraded,
    isAssessed,
    nowMs: now,
    asked,
    reported: undefined,
  };
  assertInvariants(state, state);
  return emitEffects(advance(state));
}

/** Advances through all steps that need no further event. */
function advance(initial: ChangeState): ChangeState {
  for (let before = initial; ;) {
    const stage = rulesOf(before).advance(before, before.stage);
    if (stage === before.stage) return before;
    const after = { ...before, stage };
    assertInvariants(before, after);
    before = after;
  }
}

/** Emits a progress report if it changed, then the effects that are due, then the result if the change has finished. */
function emitEffects(state: ChangeState): ChangeStep {
  const { stage, nowMs } = state;
  const effects: Effect[] = [];
  const progress = progressOf(state);
  const isRejection = stage.kind === "finished" && stage.result.kind !== "done" && progress.phase !== "ABORTED";
  const reported = isRejection || sameProgress(state.reported, progress) ? state.reported : progress;
  if (reported !== state.reported) effects.push({ kind: "progress", progress });
  const asked = new Map<string, RetryState>();
  for (const effect of rulesOf(state).effects(state, stage)) {
    const effectKey = effectKeyOf(state, effect);
    const last = state.asked.get(effectKey);
    const isDue = last === undefined || nowMs - last.atMs >= last.pauseMs;
    if (isDue) effects.push(effect);
    asked.set(effectKey, isDue ? { atMs: nowMs, pauseMs: retryIntervalMs(state, effect, last) } : last);
  }
  if (stage.kind === "finished") effects.push(...stage.lastEffects, { kind: "finish", result: stage.result });
  return { state: { ...state, asked, reported }, effects };
}

/**
 * Returns an effect's retry interval. Resending copies on a slow link would delay everything behind them, so their
 * interval doubles on each retry, and the next batch starts with a slightly shorter one. Most batches are then sent
 * once, and the interval recovers when the link does.
 */
function retryIntervalMs(state: ChangeState, effect: Effect, last: RetryState | undefined): number {
  const { retryMs, reachMs } = state.limits;
  if (effect.kind !== "fill") return retryMs;
  if (last !== undefined) return backoffMs(last.pauseMs, 1, Math.max(retryMs, reachMs));
  const pausesMs = inFlightBatchNumbers(state).map(
    (batch) => state.asked.get(copyBatchEffectKey(effect.member.store, batch))?.pauseMs,
  );
  return Math.max(retryMs, ...pausesMs.map((ms = 0) => nextRetryIntervalRatio * ms));
}

function copyBatchEffectKey(store: StoreId, batch: number): string {
  return `fill ${store} ${batch}`;
}

/** Returns the key that identifies repeats of an effect. A repeat is emitted only after the retry interval. */
function effectKeyOf(state: ChangeState, effect: Effect): string {
  switch (effect.kind) {
    case "probe":
      return `probe ${effect.target.address}`;
    case "announce":
      // New progress is announced immediately, and a plain heartbeat only when it is due. Copying advances many times
      // per second, so its progress waits for the heartbeat.
      return `announce ${effect.member.store} ${effect.member.address} ${effect.progress.phase} ${bulkCopyOf(state) ? "" : effect.progress.keysDone}`;
    case "consult":
      return `consult ${effect.epoch}`;
    case "decide":
      return `decide ${effect.to.id}`;
    case "install":
      return `install ${effect.member.store}`;
    case "adopt":
      return `adopt ${effect.link.configuration.epoch} ${effect.member.store}`;
    case "list":
      return `list ${effect.member.store} ${effect.after ?? ""}`;
    case "copy":
      return `copy ${copyEffectKey(state)}`;
    case "scan":
      return `scan ${effect.member.store} ${effect.values} ${effect.after ?? ""}`;
    case "fill":
      return copyBatchEffectKey(effect.member.store, effect.batch);
    case "note":
      return `note ${effect.member.store}`;
    case "wake":
      return `wake ${effect.atMs}`;
    case "progress":
    case "finish":
      return effect.kind;
  }
}

/**
 * Returns the key of a `copy` effect, which stays the same as a batch's keys complete. During a catch-up by copying, it
 * changes when rounds are added and after every `roundsPerRefill` completions, so that new keys need not wait for
 * stragglers.
 */
function copyEffectKey(state: ChangeState): string {
  const task = bulkCopyOf(state);
  if (task === undefined) return `after ${progressOf(state).keysDone}`;
  const { rounds, roundsTotal } = task;
  return `of ${roundsTotal} after ${Math.floor((roundsTotal - rounds.size) / roundsPerRefill)}`;
}

function sameProgress(a: Progress | undefined, b: Progress): boolean {
  return (["phase", "epoch", "keysDone", "bytesDone", "keysTotal"] as const).every((field) => a?.[field] === b[field]);
}
