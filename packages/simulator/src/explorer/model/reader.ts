import { type ConfigurationHistory, membersUnchangedSince } from "@quorate/membership";
import type { Ballot } from "@quorate/synod";
import {
  type AgentStep,
  type RequestState,
  type View,
  possibleResponseSets,
  currentConfiguration,
  storeIndexesOf,
  sendSteps,
} from "./agent.ts";
import { dataKey } from "./request.ts";
import { describeConfiguration, ballotLabel, keyOfHistory } from "./text.ts";

/**
 * The parameters of a node that performs quorum reads (R8). It does not fall back to a round if the responses are
 * inconclusive.
 */
export interface ReaderPlan {
  readonly kind: "reader";
  readonly name: string;
  readonly reads: number;
  /** Whether a minimal quorum processes each read in the step that sends it. */
  readonly readsAtOnce: boolean;
}

/** The state of a reader: how many reads it has begun, and the read in flight. */
export interface Reader extends RequestState {
  readonly kind: "reader";
  readonly plan: ReaderPlan;
  readonly chain: ConfigurationHistory;
  readonly begun: number;
  readonly reading: { readonly question: number; readonly since: Ballot | undefined } | undefined;
}

/** Creates a reader that has not started a read. */
export function createReader(plan: ReaderPlan, chain: ConfigurationHistory): Reader {
  return { kind: "reader", plan, chain, begun: 0, reading: undefined, sent: [], open: [] };
}

/** Returns a key that identifies a reader's state. */
export function keyOfReader({ chain, begun, reading, sent }: Reader): string {
  const under = reading && `${reading.question} ${ballotLabel(reading.since)}`;
  return `${keyOfHistory(chain)}|${begun}|${under}|${sent.join()}`;
}

/** Every step the reader may take next. */
export function stepsOfReader(agent: Reader, view: View): readonly AgentStep<Reader>[] {
  return [...startReadSteps(agent, view), ...quorumResponseSteps(agent, view), ...adoptConfigurationSteps(agent, view)];
}

function startReadSteps(agent: Reader, view: View): readonly AgentStep<Reader>[] {
  const { plan, chain, begun } = agent;
  if (begun >= plan.reads) return [];
  const configuration = currentConfiguration(chain);
  const quorum = view.core.dataQuorum(configuration);
  const question = view.internRequest({
    attempt: `${plan.name}${begun}`,
    configuration,
    places: storeIndexesOf(view, quorum),
    body: { kind: "read", key: dataKey },
    round: undefined,
  });
  const reading = { question, since: view.highest };
  // A duplicate of an old read has no effect, so only the current read stays in the network.
  const after = { ...endRead(agent), reading, begun: begun + 1 };
  return sendSteps(after, { question, quorum, atOnce: plan.readsAtOnce }, `${plan.name} sends a read`, view);
}

function quorumResponseSteps(agent: Reader, view: View): readonly AgentStep<Reader>[] {
  const { plan, chain, reading } = agent;
  if (reading === undefined) return [];
  const configuration = currentConfiguration(chain);
  const { core } = view;
  return possibleResponseSets(view, reading.question, "observed").flatMap((answers): AgentStep<Reader>[] => {
    const verdict = core.readVerdict(
      core.dataQuorum(configuration),
      core.ballotEpoch(membersUnchangedSince(chain)),
      answers,
    );
    if (verdict.kind !== "value" && verdict.kind !== "absent") return [];
    const accepted = verdict.kind === "value" ? verdict.accepted : undefined;
    const label = `${plan.name} returns ${accepted === undefined ? "absence" : `the value of ${ballotLabel(accepted)}`}`;
    return [{ agent: endRead(agent), label, read: { since: reading.since, accepted } }];
  });
}

function adoptConfigurationSteps(agent: Reader, { histories }: View): readonly AgentStep<Reader>[] {
  return histories
    .filter((chain) => chain.length > agent.chain.length)
    .map((chain) => ({
      agent: { ...endRead(agent), chain },
      label: `${agent.plan.name} adopts ${describeConfiguration(currentConfiguration(chain))}`,
    }));
}

function endRead(agent: Reader): Reader {
  return { ...agent, reading: undefined, sent: [], open: [] };
}
