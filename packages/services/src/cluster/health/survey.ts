import { type Member, membersOf } from "@quorate/membership";
import type { Candidate, SurveyReport } from "@quorate/membership/internal";
import { withTimeout } from "@quorate/primitives";
import { defaultReplicaLimits } from "@quorate/replica";
import type { StoreId } from "@quorate/synod";
import { decodeJson, encodeJson, encodeTagged, peerProtocol } from "../../store/base/commands.ts";
import { type ConditionContext, type NodeCondition, conditionOf } from "./condition.ts";
import { type RequiredMachine, canRun } from "./required-machines.ts";

// A survey is one round of health probes: it asks every member to probe the members and some standbys. The probing
// members (observers) store nothing, so a witness can be one. A probe passes through the acceptor's queue, so a node
// whose disk hangs does not respond to it, but still serves the survey.

/** A member's report. It has a condition if the survey asked for one. */
export interface MemberReport extends SurveyReport {
  readonly condition?: NodeCondition | undefined;
  /** Whether a node with a blank store can run each of the request's machines. */
  readonly canRun?: readonly boolean[] | undefined;
  /** Set if the observer has no configuration yet, so that the members may still refuse its connections. */
  readonly isCandidate?: true;
}

export interface SurveyOptions {
  readonly timeoutMs: number;
  readonly standbys?: readonly Candidate[];
  /** Asks each member for its condition: as last measured, or after a new durable write. */
  readonly condition?: "latest" | "fresh";
  /**
   * Lets observers reuse responses up to this age, and probes in flight. Periodic surveys set it to half of their
   * interval.
   */
  readonly ageMsMax?: number;
}

/** What an observer is asked to check. */
export interface SurveyRequest extends Omit<SurveyOptions, "standbys"> {
  readonly targets: readonly {
    readonly store: StoreId;
    readonly address: string;
    readonly isStandby: boolean;
    /** Wait for the target even without a connection to it, because the observer may never have needed one. */
    readonly isAwaited?: boolean;
  }[];
  readonly machines?: readonly RequiredMachine[];
}

/** Null if the observer stalled, because its probes may then have timed out through no fault of the targets. */
type SurveyResponse = (Omit<MemberReport, "observer" | "reached"> & { readonly reached: readonly boolean[] }) | null;

/** Serves a survey request from a member. */
export async function serveSurvey(node: ConditionContext, request: Uint8Array): Promise<Uint8Array> {
  return encodeJson(await probeAll(node, decodeJson<SurveyRequest>(request.subarray(1))));
}

/** The longest timeout of the probes that assess a membership change. */
export const probeMsMax: number = 3 * defaultReplicaLimits.roundMs;

/** The largest member list that a request may name. */
const candidateTargetsMax = 64;

/**
 * Serves a survey on a node with a blank store. The sender may be anyone, so it learns only of the links, the disk, and
 * the machines that it names.
 */
export async function serveCandidateSurvey(node: ConditionContext, encoded: Uint8Array): Promise<Uint8Array> {
  if (encoded[0] !== peerProtocol.survey) throw new Error("a node that is not a member serves only surveys");
  const request = decodeJson<SurveyRequest>(encoded.subarray(1));
  const [targets, timeoutMs] = [request.targets.slice(0, candidateTargetsMax), Math.min(request.timeoutMs, probeMsMax)];
  // Nothing else writes to a blank store.
  if (request.condition !== "fresh") void node.diskCheck.update(node.replica());
  const response = await probeAll(node, { ...request, targets, timeoutMs });
  const condition: NodeCondition = { disk: node.diskCheck.fault, machines: [], fingerprintMethod: "" };
  const code = { machines: node.code.loaded, deployment: node.deployment?.condition() };
  const results = request.machines?.map((machine) => canRun(code, machine));
  return encodeJson(response && { ...response, condition, canRun: results, isCandidate: true });
}

/** Runs this node's part of a survey. Resolves with undefined if the process stalled meanwhile. */
export async function makeOwnReport(node: ConditionContext, request: SurveyRequest): Promise<MemberReport | undefined> {
  return toReport(node.replica().status().store, request, await probeAll(node, request));
}

/** Asks a node, which need not be a member, for its part of a survey. Resolves with undefined after `waitMs`. */
export async function askForReport(
  node: ConditionContext,
  observer: Member,
  request: SurveyRequest,
  waitMs: number,
): Promise<MemberReport | "declined" | undefined> {
  const { relay } = node.replica();
  const response = await relay.askNode(observer, encodeTagged(peerProtocol.survey, request), node.clock.now() + waitMs);
  if (typeof response !== "object") return response;
  try {
    return toReport(observer.store, request, decodeJson<SurveyResponse>(response));
  } catch {
    // A program that uses the replica directly may have a protocol of its own on the peer channel.
    return "declined";
  }
}

/** Resolves with the standbys that report a slow or hung disk. */
export async function findSlowStandbys(
  node: ConditionContext,
  { standbys = [], timeoutMs }: SurveyOptions,
): Promise<readonly StoreId[]> {
  const request: SurveyRequest = { timeoutMs, targets: [], condition: "latest" };
  const reports = await Promise.all(standbys.map((standby) => askForReport(node, standby, request, timeoutMs)));
  return reports.flatMap((report) => (typeof report === "object" && report.condition?.disk ? [report.observer] : []));
}

/** Runs one survey, and resolves with the reports of the members that responded, including this one. */
export async function runSurvey(
  node: ConditionContext,
  { standbys = [], ...options }: SurveyOptions,
): Promise<readonly MemberReport[]> {
  const { store: self, configuration } = node.replica().status();
  const members = configuration === undefined ? [] : membersOf(configuration);
  const others = standbys.filter(({ store }) => !members.some((each) => each.store === store));
  const targets = [
    ...members.map(({ store, address }) => ({ store, address, isStandby: false })),
    // A standby that must not be promoted does not report its store as blank, so it is probed like a member.
    ...others.map(({ store, address, neverPromote }) => ({ store, address, isStandby: neverPromote !== true })),
  ];
  const request = { ...options, targets };
  const encoded = encodeTagged(peerProtocol.survey, request);
  const probedAt = node.clock.now() + options.timeoutMs;
  const deadline = probedAt + options.timeoutMs;
  const own = probeAll(node, request);
  const requestReport = async ({ store, address }: Member, index: number): Promise<SurveyResponse> => {
    if (store === self) return await own;
    const pending = node.replica().relay.ask(store, encoded, deadline);
    // Waiting for a member that failed this node's probe would double the duration. If its disk is the cause, its
    // condition arrives at about the same time.
    const mayExplain = options.condition !== undefined && !node.host.unreached().includes(address);
    // A shared probe can time out sooner than those of the member.
    const graceMs = () => options.timeoutMs / 4 + (options.ageMsMax ? Math.max(0, probedAt - node.clock.now()) : 0);
    const grace = () => (mayExplain ? withTimeout(node.clock, graceMs(), pending) : undefined);
    const response = await Promise.race([
      pending,
      own.then((ownReport) => (ownReport?.reached[index] ? pending : grace())),
    ]);
    return response === undefined ? null : decodeJson<SurveyResponse>(response);
  };
  const responses = await Promise.all(members.map(requestReport));
  return members.flatMap(({ store }, index) => toReport(store, request, responses[index] ?? null) ?? []);
}

function toReport(observer: StoreId, { targets }: SurveyRequest, response: SurveyResponse): MemberReport | undefined {
  if (response === null) return undefined;
  const reached = new Map(targets.map(({ store }, target) => [store, response.reached[target] === true]));
  return { ...response, observer, reached, full: response.full ?? [] };
}

async function probeAll(node: ConditionContext, request: SurveyRequest): Promise<SurveyResponse> {
  const { timeoutMs, targets, condition, ageMsMax = 0 } = request;
  const replica = node.replica();
  const { store: self, process = "", room = "ample" } = replica.status();
  const full = room === "ample" ? [] : [self];
  const deadline = node.clock.now() + timeoutMs;
  const disconnected = node.host.unreached();
  let hasStalled = false;
  const reached = await Promise.all(
    targets.map(async ({ store, address, isStandby, isAwaited }) => {
      if (store === self) {
        if (condition === "fresh") await node.diskCheck.verify(replica);
        // Without a health monitor, nothing else would notice that the disk has recovered.
        else if (condition === undefined && node.diskCheck.fault !== undefined) void node.diskCheck.update(replica);
        return node.diskCheck.fault === undefined;
      }
      // The caller of a health check should not wait for a member that is known to be down. The probe is sent in any
      // case, because it opens the connection.
      const isDown = disconnected.includes(address) && !node.probes.isUntried({ store, address });
      const isSkipped = condition !== undefined && !isAwaited && isDown;
      const response = await (isSkipped
        ? node.probes.probe(address, 0, 0)
        : node.probes.probe(address, timeoutMs, ageMsMax));
      hasStalled ||= response === "stalled";
      if (response === "stalled") return false;
      if (response?.store === store && response.isFull) full.push(store);
      // Only a node whose store is empty can be promoted (G4).
      return response?.store === store && (!isStandby || response.stage === "blank");
    }),
  );
  if (hasStalled || node.clock.now() > deadline + timeoutMs / 2) return null;
  return { process, reached, full, condition: condition && conditionOf(node) };
}
