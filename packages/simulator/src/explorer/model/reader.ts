import type { ConfigurationHistory } from "@quorate/membership";
import { membersUnchangedSince } from "@quorate/membership/internal";
import type { Ballot } from "@quorate/synod";
import {
  type AgentStep,
  type AgentState,
  type View,
  possibleResponseSets,
  currentConfiguration,
  stepsToSend,
  adoptionSteps,
} from "./agent.ts";
import { dataKey } from "./request.ts";
import { ballotLabel, keyOfHistory } from "./text.ts";

/**
 * The parameters of a node that performs quorum reads (R8). It does not fall back to a round if the responses are
 * inconclusive.
 */
export interface ReaderPlan {
  readonly name: string;
  readonly reads: number;
  /** Whether a minimal quorum processes each read in the step that sends it. */
  readonly readsAtOnce: boolean;
}

/** The state of a reader: how many reads it has begun, and the read in flight. */
export interface Reader extends AgentState {
  readonly kind: "reader";
  readonly plan: ReaderPlan;
  readonly begun: number;
  readonly reading: { readonly requestId: number; readonly since: Ballot | undefined } | undefined;
}

/** Creates a reader that has not started a read. */
export function createReader(plan: ReaderPlan, history: ConfigurationHistory): Reader {
  return { kind: "reader", plan, history, begun: 0, reading: undefined, sent: [], open: [] };
}

/** Returns a key that identifies a reader's state. */
export function keyOfReader({ history, begun, reading, sent }: Reader): string {
  const under = reading && `${reading.requestId} ${ballotLabel(reading.since)}`;
  return `${keyOfHistory(history)}|${begun}|${under}|${sent.join()}`;
}

/** Every step the reader may take next. */
export function stepsOfReader(agent: Reader, view: View): readonly AgentStep<Reader>[] {
  const adoptions = adoptionSteps(agent, view, (history) => ({ ...endRead(agent), history }));
  return [...startReadSteps(agent, view), ...quorumResponseSteps(agent, view), ...adoptions];
}

function startReadSteps(agent: Reader, view: View): readonly AgentStep<Reader>[] {
  const { plan, history, begun } = agent;
  if (begun >= plan.reads) return [];
  const quorum = view.core.dataQuorum(currentConfiguration(history));
  const requestId = view.internRequest(`${plan.name}${begun}`, history, { kind: "read", key: dataKey });
  const reading = { requestId, since: view.highest };
  // A duplicate of an old read has no effect, so only the current read stays in the network.
  const after = { ...endRead(agent), reading, begun: begun + 1 };
  return stepsToSend(after, { requestId, quorum, atOnce: plan.readsAtOnce }, `${plan.name} sends a read`, view);
}

function quorumResponseSteps(agent: Reader, view: View): readonly AgentStep<Reader>[] {
  const { plan, history, reading } = agent;
  if (reading === undefined) return [];
  const quorum = view.core.dataQuorum(currentConfiguration(history));
  const sinceEpoch = view.core.ballotEpoch(membersUnchangedSince(history));
  return possibleResponseSets(view, reading.requestId, "observed").flatMap((responses): AgentStep<Reader>[] => {
    const verdict = view.core.readVerdict(quorum, sinceEpoch, responses);
    if (verdict.kind !== "value" && verdict.kind !== "absent") return [];
    const accepted = verdict.kind === "value" ? verdict.accepted : undefined;
    const label = `${plan.name} returns ${accepted === undefined ? "absence" : `the value of ${ballotLabel(accepted)}`}`;
    return [{ agent: endRead(agent), label, read: { since: reading.since, accepted } }];
  });
}

function endRead(agent: Reader): Reader {
  return { ...agent, reading: undefined, sent: [], open: [] };
}
