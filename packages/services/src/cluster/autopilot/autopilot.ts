import { type Configuration, type NodeId, decidersOf, membersOf, roleIn, votersOf } from "@quorate/membership";
import {
  type AutopilotAction,
  type AutopilotDecision,
  type AutopilotView,
  type Candidate,
  type Observation,
  autopilotRequestOf,
  decideAutopilot,
  hasReached,
  findMember,
  nodeHealthOf,
  findPromotionObstacle,
  recordSurvey,
  surveyIntervalMs,
} from "@quorate/membership/internal";
import { BoundedMap, sleep } from "@quorate/primitives";
import { type Current, OperationError } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import { ServiceError } from "../../store/base/error.ts";
import { randomUuid } from "../../store/base/random.ts";
import type { Directory } from "../directory/directory.ts";
import type { LocalRole } from "../directory/local-role.ts";
import type { ConditionContext } from "../health/condition.ts";
import { findSlowStandbys, runSurvey } from "../health/survey.ts";
import {
  type AutopilotState,
  type StoredAttempt,
  autopilotRegister,
  confirmedLeavingStores,
  decodeState,
  reconcileState,
  withAttempt,
  withLeavingFlag,
  withOutcome,
  clearStaleLeavingFlags,
} from "./content.ts";
import { type SettingsChange, changeSettings, isSameState, updateState } from "./settings.ts";
import { type AutopilotStatus, describeAction, offStatus, buildAutopilotStatus } from "./status.ts";
import { selectStandbysToProbe } from "./probed-standbys.ts";

/** The dependencies of autopilot. */
export interface AutopilotContext extends ConditionContext {
  readonly role: Pick<LocalRole, "refresh">;
  readonly directory: Pick<Directory, "refresh" | "standbys" | "zoneOf" | "invite">;
}

/**
 * The interval between health probes of the cluster while a member waits to leave. That member checks its progress four
 * times as often.
 */
const leavingIntervalMs = 100;
/** A leaving voter gives up after this long without a usable standby. */
const giveUpMs = 10_000;
/** These errors come from races and do not mean that the action is bad, so they cause no backoff. */
const raceReasons: ReadonlySet<string> = new Set(["EPOCH_MISMATCH", "RECONFIG_IN_PROGRESS", "NOT_READY", "DRAINING"]);

/**
 * Runs autopilot on one node: probes the cluster's health, decides on a membership change, and starts it. Every voter
 * does so, and one wins the compare-and-set that records the attempt. While autopilot is off, there is no timer and no
 * I/O.
 */
export class Autopilot {
  readonly #node: AutopilotContext;
  /** The number of changes that this process has coordinated, by cause and outcome. */
  readonly changes: Map<`${AutopilotAction["cause"]} ${"done" | "failed"}`, number> = new Map();
  /** The status as of the latest decision, without I/O. Undefined unless autopilot is on and this node is a voter. */
  latest: AutopilotStatus | undefined;
  /** The local store's copy of the register. Its presence makes this node start to read the register from a quorum. */
  #stored: Uint8Array | undefined;
  #loggedReason: string | undefined;
  #state: AutopilotState | undefined;
  #observations: readonly Observation[] = [];
  /** When the latest round of health probes ended. Observations from earlier rounds are ignored. */
  #surveyedAtMs = Number.NaN;
  /** The stores whose disks were full in the latest round of health probes. */
  #fullDiskStores: readonly StoreId[] = [];
  #slowStandbys: readonly StoreId[] = [];
  #rejectedAtMs = new Map<StoreId, number>();
  /** When this process first saw each attempt with its current outcome. The register holds far fewer than the limit. */
  readonly #seenAtMs = new BoundedMap<string, number>(64);
  #stableMembership = { stores: "", sinceMs: 0 };
  #phase: "new" | "sleeping" | "running" | "woken" | "stopped" = "new";
  #cancel: (() => void) | undefined;
  #isChanging = false;
  /** Set while this node is leaving: the time at which it gives up. Progress of autopilot extends that time. */
  #leaving: { giveUpAtMs: number } | undefined;

  constructor(node: AutopilotContext) {
    this.#node = node;
  }

  start(): void {
    this.#phase = "sleeping";
    if (this.#stored !== undefined) this.#wake();
  }

  stop(): void {
    this.#phase = "stopped";
    this.#cancel?.();
  }

  /** Records a write of the register to the local store. The value is not necessarily chosen. */
  stored(current: Current | undefined): void {
    // The payload may be a view of a buffer that is reused.
    const payload = current && Buffer.from(current.payload);
    const isNew = payload !== undefined && !(this.#stored && payload.equals(this.#stored));
    this.#stored = payload;
    if (isNew) this.#wake();
  }

  /**
   * Reads the settings from a quorum, and explains the decision that follows from the latest round of health probes.
   */
  async status(deadline: number): Promise<AutopilotStatus> {
    return await this.#computeStatus(await this.#readState(deadline));
  }

  /** Changes the settings, and resolves with the resulting status. */
  async configure(change: SettingsChange, deadline: number): Promise<AutopilotStatus> {
    return await this.#computeStatus(await changeSettings(this.#node, change, deadline));
  }

  /**
   * Hands this node's vote to a standby, because the node is leaving permanently (G7). Resolves with true once its
   * store is not a member. Resolves with false if autopilot is off or paused, if no standby can take over, or at the
   * deadline.
   */
  async leave(deadline: number): Promise<boolean> {
    const { clock, replica } = this.#node;
    const leaving = (this.#leaving ??= { giveUpAtMs: clock.now() + giveUpMs });
    this.#wake();
    for (;;) {
      const { stage, store, configuration } = replica().status();
      if (stage.kind === "blank" || stage.kind === "retired") return true;
      if (configuration === undefined || roleIn(configuration, store) !== "voter") return false;
      // Reads can time out while a change copies data. Stopping then could cost the cluster its quorum.
      const isChanging = configuration.kind === "joint" || this.#isChanging;
      const canProgress = this.latest !== undefined && !["blocked", "paused"].includes(this.latest.state);
      if (isChanging || (canProgress && this.#hasPromotableStandby())) leaving.giveUpAtMs = clock.now() + giveUpMs;
      if (this.#phase === "stopped" || clock.now() >= Math.min(deadline, leaving.giveUpAtMs)) return false;
      await sleep(clock, leavingIntervalMs / 4);
    }
  }

  #wake(): void {
    if (this.#phase === "running") this.#phase = "woken";
    if (this.#phase === "sleeping") this.#sleep(0);
  }

  #sleep(delayMs: number): void {
    this.#cancel?.();
    this.#cancel = this.#node.clock.after(delayMs, () => void this.#run());
  }

  async #run(): Promise<void> {
    const { clock, log, replica } = this.#node;
    const startedAtMs = clock.now();
    this.#phase = "running";
    await this.#runIteration().catch((error: unknown) => {
      const isExpected = error instanceof OperationError || error instanceof ServiceError;
      log[isExpected ? "debug" : "warn"]({ err: error }, "autopilot could not reach a decision");
    });
    const phase = this.#phase as string;
    if (phase === "stopped") return;
    this.#phase = "sleeping";
    if (phase === "woken") return this.#sleep(0);
    const isOn = this.#state !== undefined || decodeState(this.#stored, replica().status().cluster) !== undefined;
    const isUrgent = this.#leaving !== undefined || (this.#state?.leaving.length ?? 0) > 0;
    const probesFaster = isUrgent && this.latest?.state !== "blocked" && this.latest?.state !== "paused";
    const intervalMs = probesFaster
      ? leavingIntervalMs
      : surveyIntervalMs(this.#state?.settings.replaceAfterMs ?? Infinity);
    if (isOn || this.#leaving) this.#sleep(Math.max(0, startedAtMs + intervalMs - clock.now()));
  }

  async #runIteration(): Promise<void> {
    const { clock, replica, directory, requestTimeoutMs } = this.#node;
    const { stage, store, process = "", configuration: known } = replica().status();
    if (stage.kind !== "member" || known === undefined || roleIn(known, store) !== "voter") return this.#reset();
    // The directory is read only on a node that knows it is a voter.
    this.#node.role.refresh();
    if (this.#state !== undefined) await this.#probeCluster(this.#state);
    const deadline = clock.now() + requestTimeoutMs;
    const [before] = await Promise.all([this.#readState(deadline), directory.refresh()]);
    const isFirst = this.#state === undefined;
    this.#state = before;
    if (before === undefined) {
      if (this.#leaving) this.#leaving.giveUpAtMs = 0;
      return this.#reset();
    }
    // The configuration is taken after the read, so that it is at least as recent as the autopilot state.
    const { configuration = known } = replica().status();
    const current = reconcileState(before, configuration, (attempt) => this.#attemptAgeMs(attempt));
    const withoutRestarted = clearStaleLeavingFlags(current, { observations: this.#latestObservations() });
    const state = withLeavingFlag(withoutRestarted, store, this.#leaving && process);
    const view = this.#buildView(state, configuration);
    const decision = decideAutopilot(view);
    this.#publishStatus(buildAutopilotStatus(state, view, decision), view);
    if (isFirst) this.#wake();

    const attempt = this.#planAttempt(decision, view, store);
    const after = attempt === undefined ? state : withAttempt(state, attempt);
    if (isSameState(before, after)) return;
    const result = await updateState(this.#node, deadline, (latest) => (isSameState(latest, before) ? after : latest));
    if (attempt !== undefined && isSameState(result, after)) void this.#runChange(attempt, view);
  }

  #reset(): void {
    this.#state = undefined;
    this.latest = undefined;
    this.#observations = [];
    this.#fullDiskStores = [];
    this.#stableMembership = { stores: "", sinceMs: 0 };
  }

  async #readState(deadline: number): Promise<AutopilotState | undefined> {
    const replica = this.#node.replica();
    return decodeState((await replica.read(autopilotRegister, deadline))?.payload, replica.status().cluster);
  }

  async #probeCluster({ settings, leaving }: AutopilotState): Promise<void> {
    const timeoutMs = surveyIntervalMs(settings.replaceAfterMs);
    const standbys = selectStandbysToProbe(this.#listCandidates(), this.#rejectedAtMs);
    const intervalMs = this.#leaving !== undefined || leaving.length > 0 ? leavingIntervalMs : timeoutMs;
    const options = { timeoutMs, standbys, ageMsMax: intervalMs / 2 };
    const [reports, slow] = await Promise.all([runSurvey(this.#node, options), findSlowStandbys(this.#node, options)]);
    this.#slowStandbys = slow;
    this.#surveyedAtMs = this.#node.clock.now();
    this.#fullDiskStores = reports.flatMap(({ full: fullDiskStores = [] }) => fullDiskStores);
    this.#observations = recordSurvey(this.#observations, reports, { nowMs: this.#surveyedAtMs, timeoutMs });
  }

  #listCandidates(): readonly Candidate[] {
    return this.#node.directory.standbys().map(({ name, url, store, zone, machines = [], neverPromote }) => {
      return { node: name as NodeId, address: url, store: store as StoreId, zone, machines, neverPromote };
    });
  }

  #hasPromotableStandby(): boolean {
    return this.#node.directory.standbys().some(({ neverPromote }) => neverPromote !== true);
  }

  #latestObservations(): readonly Observation[] {
    return this.#observations.filter(({ atMs }) => atMs === this.#surveyedAtMs);
  }

  #buildView(state: AutopilotState, configuration: Configuration): AutopilotView {
    const { settings, attempts } = state;
    const observations = this.#latestObservations();
    const { clock, directory, code } = this.#node;
    const stores = decidersOf(configuration)
      .map(({ store }) => store)
      .toSorted()
      .join();
    if (stores !== this.#stableMembership.stores) this.#stableMembership = { stores, sinceMs: clock.now() };
    const zones = membersOf(configuration).flatMap(({ node, store }) => {
      const zone = directory.zoneOf(store);
      return zone === undefined ? [] : [[node, zone] as const];
    });
    return {
      settings,
      configuration,
      leaving: confirmedLeavingStores(state, { configuration, observations }),
      full: this.#fullDiskStores,
      slow: this.#slowStandbys,
      zones: new Map(zones),
      candidates: this.#listCandidates(),
      machines: [...code.machines.keys()],
      observations,
      attempts: attempts.map((attempt) => ({ ...attempt, ageMs: this.#attemptAgeMs(attempt) })),
      settledMs: clock.now() - this.#stableMembership.sinceMs,
    };
  }

  #attemptAgeMs({ id, outcome }: StoredAttempt): number {
    const nowMs = this.#node.clock.now();
    const key = `${id} ${outcome}`;
    if (!this.#seenAtMs.has(key)) this.#seenAtMs.set(key, nowMs);
    return nowMs - (this.#seenAtMs.get(key) ?? nowMs);
  }

  async #computeStatus(stored: AutopilotState | undefined): Promise<AutopilotStatus> {
    if (stored === undefined) return offStatus;
    // This store may have missed the write that turned autopilot on.
    if (this.#state === undefined) this.#wake();
    // A requested change of the settings is already applied at this point, so a failed refresh must not fail the
    // request.
    await this.#node.directory.refresh().catch(this.#node.ignoreOperationError);
    const { configuration } = this.#node.replica().status();
    if (configuration === undefined) return offStatus;
    const state = reconcileState(stored, configuration, (attempt) => this.#attemptAgeMs(attempt));
    const view = this.#buildView(state, configuration);
    return buildAutopilotStatus(state, view, decideAutopilot(view));
  }

  #publishStatus(status: AutopilotStatus, view: AutopilotView): void {
    const { clock, log } = this.#node;
    const { state, reason, explanation } = status;
    const isTransient = reason === "observing" || reason === "degraded" || state === "changing";
    if (reason !== this.#loggedReason && !isTransient) {
      this.#loggedReason = reason;
      log[state === "blocked" ? "warn" : "info"]({ state, reason }, `autopilot: ${explanation}`);
    }
    this.latest = status;
    const rejected = view.candidates.flatMap((candidate): [StoreId, number][] => {
      const kind = findPromotionObstacle(view, candidate, [])?.kind;
      const atMs = kind === undefined || kind === "unobserved" ? this.#rejectedAtMs.get(candidate.store) : clock.now();
      return atMs === undefined ? [] : [[candidate.store, atMs]];
    });
    this.#rejectedAtMs = new Map(rejected);
    if (this.#leaving === undefined) return;
    if (state === "paused" || (state === "blocked" && !this.#hasPromotableStandby())) this.#leaving.giveUpAtMs = 0;
    else if (state !== "blocked") this.#leaving.giveUpAtMs = clock.now() + giveUpMs;
  }

  /** Returns the attempt that this voter should record, unless another voter is better placed to coordinate it. */
  #planAttempt(decision: AutopilotDecision, view: AutopilotView, self: StoreId): StoredAttempt | undefined {
    if (decision.state !== "ready" || this.#isChanging) return undefined;
    const { next: action } = decision;
    if (action.add !== undefined && !hasReached(view.observations, self, action.add.store)) return undefined;
    // A removed node stops or erases its store, which would interrupt the last steps of the change.
    if (action.remove?.store === self && votersOf(view.configuration).length > 1) return undefined;
    const { name: coordinator, clock, random } = this.#node;
    const [id, startedMs] = [randomUuid(random), Math.floor(clock.wall?.() ?? 0)];
    return { id, action, epoch: view.configuration.epoch, outcome: "running", coordinator, startedMs };
  }

  /** Coordinates the change of an attempt, and records its outcome. Never rejects. */
  async #runChange({ id, action }: StoredAttempt, view: AutopilotView): Promise<void> {
    const { clock, log, replica, directory, requestTimeoutMs } = this.#node;
    const { configuration } = view;
    const fields = { cause: action.cause, add: action.add?.node, remove: action.remove?.node };
    const description = describeAction(action);
    let result: Parameters<typeof withOutcome>[2];
    this.#isChanging = true;
    log.info(fields, `autopilot: starting to ${description}`);
    try {
      const removed = action.remove && findMember(configuration, action.remove.store);
      if (removed !== undefined) {
        // A voter that is gone or leaving loses its access. One that keeps running only changes its role.
        const stays =
          nodeHealthOf(view, removed.store).state !== "unreachable" && !view.leaving.includes(removed.store);
        await directory.invite(removed, clock.now() + requestTimeoutMs, stays);
      }
      await replica().reconfigure(autopilotRequestOf(action, configuration), () => {}, Number.POSITIVE_INFINITY);
      result = { outcome: "done" };
      log.info(fields, `autopilot: completed the change to ${description}`);
    } catch (error) {
      const { reason = "", outcome = "unknown", message } = error as Partial<OperationError>;
      log.warn({ ...fields, reason }, `autopilot: failed to ${description}: ${message}`);
      // If the outcome is unknown, it is derived from the configuration later.
      if (outcome === "unknown") result = { outcome: "running" };
      else if (!raceReasons.has(reason)) result = { outcome: "failed", error: message?.slice(0, 500) };
    }
    this.#isChanging = false;
    if (result?.outcome === "running") return;
    if (result !== undefined) {
      const counter = `${action.cause} ${result.outcome}` as const;
      this.changes.set(counter, (this.changes.get(counter) ?? 0) + 1);
    }
    // If this write fails, any voter derives the outcome from the configuration.
    const deadline = clock.now() + requestTimeoutMs;
    await updateState(this.#node, deadline, (state) => state && withOutcome(state, id, result)).catch(
      this.#node.ignoreOperationError,
    );
  }
}
