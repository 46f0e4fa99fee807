import { type ConfigurationHistory, suspendedIn } from "@quorate/membership";
import { decodeEnvelope, encodeEnvelope, isTombstone } from "@quorate/replica/steps";
import type { Ballot, ProposerId, Quorum } from "@quorate/synod";
import {
  type AgentStep,
  type RequestState,
  type Counters,
  type LastCounter,
  type View,
  withRequest,
  remainingCounters,
  hasCountersFrom,
  possibleResponseSets,
  currentConfiguration,
  storeIndexesOf,
  sendSteps,
} from "./agent.ts";
import { dataKey } from "./request.ts";
import { describeConfiguration, ballotLabel, keyOfHistory } from "./text.ts";

/**
 * The parameters of a member that garbage-collects a deleted key (R14). It prepares and accepts on all members, and
 * then asks each to remove the key.
 */
export interface CollectorPlan {
  readonly kind: "collector";
  readonly name: string;
  readonly counters: Counters;
  /** Whether all members process each prepare in the step that sends it. */
  readonly preparesAtOnce: boolean;
}

type Phase =
  | { readonly kind: "idle" }
  | { readonly kind: "preparing" | "accepting"; readonly ballot: Ballot; readonly question: number };

/** The state of one member's garbage collection of the data key. */
export interface Collector extends RequestState {
  readonly kind: "collector";
  readonly plan: CollectorPlan;
  readonly chain: ConfigurationHistory;
  readonly phase: Phase;
  readonly drawn: LastCounter;
}

/** Creates a collector that has not started a round. */
export function createCollector(plan: CollectorPlan, chain: ConfigurationHistory): Collector {
  return {
    kind: "collector",
    plan,
    chain,
    phase: { kind: "idle" },
    drawn: { epoch: 0, counter: 0 },
    sent: [],
    open: [],
  };
}

/** Returns a key that identifies a collector's state. */
export function keyOfCollector({ chain, phase, drawn, sent, open }: Collector): string {
  const asked = phase.kind === "idle" ? "" : `${phase.kind} ${phase.question}`;
  return `${keyOfHistory(chain)}|${asked}|${drawn.epoch} ${drawn.counter}|${sent.join()}|${open.join()}`;
}

/** Every step the collector may take next. */
export function stepsOfCollector(agent: Collector, view: View): readonly AgentStep<Collector>[] {
  return [
    ...startRoundSteps(agent, view),
    ...quorumResponseSteps(agent, view),
    ...adoptConfigurationSteps(agent, view),
  ];
}

function startRoundSteps(agent: Collector, view: View): readonly AgentStep<Collector>[] {
  const { plan, chain, drawn } = agent;
  const configuration = currentConfiguration(chain);
  if (configuration.kind !== "stable" || suspendedIn(configuration) !== undefined) return [];
  const { epoch } = configuration;
  return remainingCounters(plan.counters, drawn, epoch).flatMap((counter) => {
    const ballot = { epoch: view.core.ballotEpoch(epoch), counter, proposer: plan.name as ProposerId };
    const question = createRequest(agent, view, { kind: "prepare", key: dataKey, ballot });
    const phase = { kind: "preparing", ballot, question } as const;
    const after: Collector = { ...agent, phase, drawn: { epoch, counter }, open: [] };
    const label = `${plan.name} sends prepare ${ballotLabel(ballot)} to all`;
    return sendSteps(
      after,
      { question, quorum: collectionQuorum(agent, view), atOnce: plan.preparesAtOnce },
      label,
      view,
    );
  });
}

function quorumResponseSteps(agent: Collector, view: View): readonly AgentStep<Collector>[] {
  const { phase, plan } = agent;
  if (phase.kind === "idle") return [];
  const { ballot, question } = phase;
  if (phase.kind === "accepting") {
    return possibleResponseSets(view, question, "accepted").flatMap((answers) => {
      if (view.core.acceptVerdict(collectionQuorum(agent, view), answers).kind !== "won") return [];
      const removal = createRequest(agent, view, { kind: "collect", key: dataKey, ballot });
      const label = `${plan.name} knows that all accepted the tombstone of ${ballotLabel(ballot)} and sends collect`;
      return [{ agent: { ...withRequest({ ...agent, phase: { kind: "idle" } }, removal), open: [] }, label }];
    });
  }
  return possibleResponseSets(view, question, "promised").flatMap((answers): AgentStep<Collector>[] => {
    const verdict = view.core.prepareVerdict(collectionQuorum(agent, view), answers);
    if (verdict.kind !== "won") return [];
    const { value: found, accepted: ground } = verdict.found;
    if (found === undefined || !isTombstone(found)) return [];
    const value = encodeEnvelope(decodeEnvelope(found));
    const body = { kind: "accept", key: dataKey, ballot, value, next: undefined } as const;
    // This is an identity round on the tombstone, so it applies no operation.
    const accept = createRequest(agent, view, body, { ground, stale: false, applied: [], deletes: true });
    const label = `${plan.name} finds the tombstone of ${ballotLabel(ground)} and sends accept ${ballotLabel(ballot)} of it`;
    return [
      { agent: withRequest({ ...agent, phase: { kind: "accepting", ballot, question: accept } }, accept), label },
    ];
  });
}

function adoptConfigurationSteps(agent: Collector, { histories }: View): readonly AgentStep<Collector>[] {
  return histories
    .filter(
      (chain) =>
        chain.length > agent.chain.length && hasCountersFrom(agent.plan.counters, currentConfiguration(chain).epoch),
    )
    .map((chain) => ({
      agent: { ...agent, chain, phase: { kind: "idle" }, open: [] },
      label: `${agent.plan.name} adopts ${describeConfiguration(currentConfiguration(chain))}`,
    }));
}

function collectionQuorum({ chain }: Collector, { core }: View): Quorum {
  return core.collectQuorum(core.dataQuorum(currentConfiguration(chain)).groups.flat());
}

function createRequest(
  { plan, chain }: Collector,
  view: View,
  body: Parameters<View["internRequest"]>[0]["body"],
  round?: Parameters<View["internRequest"]>[0]["round"],
): number {
  const configuration = currentConfiguration(chain);
  const places = storeIndexesOf(view, view.core.dataQuorum(configuration));
  return view.internRequest({ attempt: plan.name, configuration, places, body, round });
}
