import type { ConfigurationHistory } from "@quorate/membership";
import { suspendedIn } from "@quorate/membership/internal";
import { decodeEnvelope, encodeEnvelope, isAgreedByAll, isTombstone } from "@quorate/replica/internal";
import type { Ballot, ProposerId, Quorum } from "@quorate/synod";
import {
  type AgentStep,
  type AgentState,
  type Counters,
  type LastCounter,
  type View,
  withRequest,
  remainingCounters,
  currentConfiguration,
  stepsToSend,
  roundEndingAdoptionSteps,
  possibleResponseSets,
  successfulAccepts,
  successfulPrepares,
  noCounter,
} from "./agent.ts";
import { dataKey } from "./request.ts";
import { ballotLabel, keyOfHistory } from "./text.ts";

/**
 * The parameters of a member that garbage-collects a deleted key (R14). It prepares and accepts on all members, and
 * then asks each to remove the key. If all report the same tombstone, it may skip the accept.
 */
export interface CollectorPlan {
  readonly name: string;
  readonly counters: Counters;
  /** Whether all members process each prepare in the step that sends it. */
  readonly preparesAtOnce: boolean;
}

type Phase =
  | { readonly kind: "idle" }
  | { readonly kind: "preparing" | "accepting"; readonly ballot: Ballot; readonly requestId: number };

/** The state of one member's garbage collection of the data key. */
export interface Collector extends AgentState {
  readonly kind: "collector";
  readonly plan: CollectorPlan;
  readonly phase: Phase;
  readonly lastCounter: LastCounter;
}

/** Creates a collector that has not started a round. */
export function createCollector(plan: CollectorPlan, history: ConfigurationHistory): Collector {
  return { kind: "collector", plan, history, phase: { kind: "idle" }, lastCounter: noCounter, sent: [], open: [] };
}

/** Returns a key that identifies a collector's state. */
export function keyOfCollector({ history, phase, lastCounter, sent, open }: Collector): string {
  const phaseKey = phase.kind === "idle" ? "" : `${phase.kind} ${phase.requestId}`;
  return `${keyOfHistory(history)}|${phaseKey}|${lastCounter.epoch} ${lastCounter.counter}|${sent.join()}|${open.join()}`;
}

/** Every step the collector may take next. */
export function stepsOfCollector(agent: Collector, view: View): readonly AgentStep<Collector>[] {
  return [
    ...startRoundSteps(agent, view),
    ...quorumResponseSteps(agent, view),
    ...roundEndingAdoptionSteps(agent, view),
  ];
}

function startRoundSteps(agent: Collector, view: View): readonly AgentStep<Collector>[] {
  const { plan, history, lastCounter } = agent;
  const configuration = currentConfiguration(history);
  if (configuration.kind !== "stable" || suspendedIn(configuration) !== undefined) return [];
  const { epoch } = configuration;
  const quorum = collectionQuorum(agent, view);
  return remainingCounters(plan.counters, lastCounter, epoch).flatMap((counter) => {
    const ballot = { epoch: view.core.ballotEpoch(epoch), counter, proposer: plan.name as ProposerId };
    const requestId = view.internRequest(plan.name, history, { kind: "prepare", key: dataKey, ballot });
    const phase = { kind: "preparing", ballot, requestId } as const;
    const after: Collector = { ...agent, phase, lastCounter: { epoch, counter }, open: [] };
    const label = `${plan.name} sends prepare ${ballotLabel(ballot)} to all`;
    return stepsToSend(after, { requestId, quorum, atOnce: plan.preparesAtOnce }, label, view);
  });
}

function quorumResponseSteps(agent: Collector, view: View): readonly AgentStep<Collector>[] {
  const { phase, plan, history } = agent;
  if (phase.kind === "idle") return [];
  const { ballot } = phase;
  const quorum = collectionQuorum(agent, view);
  const removalStep = (reason: string): AgentStep<Collector> => {
    const removal = view.internRequest(plan.name, history, { kind: "collect", key: dataKey, ballot });
    const label = `${plan.name} knows that all ${reason} and sends collect`;
    return { agent: { ...withRequest({ ...agent, phase: { kind: "idle" } }, removal), open: [] }, label };
  };
  if (phase.kind === "accepting") {
    const verdicts = successfulAccepts(view, phase.requestId, quorum);
    return verdicts.map(() => removalStep(`accepted the tombstone of ${ballotLabel(ballot)}`));
  }
  const shortcuts = possibleResponseSets(view, phase.requestId, "promised").flatMap((responses) => {
    const verdict = view.core.prepareVerdict(quorum, responses);
    if (verdict.kind !== "won" || verdict.found.value === undefined || !isTombstone(verdict.found.value)) return [];
    const reports = responses.map(({ reply }) => reply);
    const reason = `have the tombstone of ${ballotLabel(verdict.found.accepted)}`;
    return isAgreedByAll(reports, ballot.epoch) ? [removalStep(reason)] : [];
  });
  const accepts = successfulPrepares(view, phase.requestId, quorum).flatMap(({ value: found, accepted: ground }) => {
    if (found === undefined || !isTombstone(found)) return [];
    const value = encodeEnvelope(decodeEnvelope(found));
    const body = { kind: "accept", key: dataKey, ballot, value, next: undefined } as const;
    // This round rewrites the tombstone unchanged, so it applies no operation.
    const round = { ground, stale: false, applied: [], deletes: true };
    const requestId = view.internRequest(plan.name, history, body, { round });
    const after: Collector = { ...agent, phase: { kind: "accepting", ballot, requestId } };
    const label = `${plan.name} finds the tombstone of ${ballotLabel(ground)} and sends accept ${ballotLabel(ballot)} of it`;
    return [{ agent: withRequest(after, requestId), label }];
  });
  return [...accepts, ...shortcuts];
}

function collectionQuorum({ history }: Collector, { core }: View): Quorum {
  return core.collectQuorum(core.dataQuorum(currentConfiguration(history)).groups.flat());
}
