import { storesIn, votersIn } from "@quorate/membership/internal";
import { decodeEnvelope, encodeEnvelope } from "@quorate/replica/internal";
import { isQuorum, quorumOf } from "@quorate/synod";
import {
  type AgentStep,
  type View,
  remainingCounters,
  possibleResponseSets,
  currentConfiguration,
  stepsToSend,
  successfulAccepts,
  successfulPrepares,
} from "./agent.ts";
import { type Coordinator, withAdditionalRequest, applyEvents, processOf, withoutRound } from "./coordinator-state.ts";
import { dataKey } from "./request.ts";
import { ballotLabel } from "./text.ts";

/**
 * Returns the steps that transfer the data key to the new members: an identity round (which rewrites the current value)
 * under the joint quorum, or a copy to a majority of the new members.
 */
export function dataCopySteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  if (agent.copy.kind === "none") return [];
  return [...directCopySteps(agent, view), ...startRoundSteps(agent, view), ...quorumResponseSteps(agent, view)];
}

/**
 * The fast path: sends the listed record to the new members, and waits for a majority of them to acknowledge it (R6).
 */
function directCopySteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { copy: round, record, plan } = agent;
  const joint = currentConfiguration(agent.history);
  if (plan.catchUp === "rounds" || joint.kind !== "joint" || record?.value === undefined) return [];
  const joining = quorumOf(storesIn(votersIn(joint.new)));
  if (round.kind === "due") {
    const copies = { keys: [dataKey], ballots: [record.accepted], values: [record.value] };
    const requestId = view.internRequest(processOf(agent), agent.history, { kind: "fill", copies }, { to: joining });
    const label = `${plan.name} sends a copy of ${ballotLabel(record.accepted)} to the new members`;
    return [{ agent: { ...withAdditionalRequest(agent, requestId), copy: { kind: "copying", requestId } }, label }];
  }
  if (round.kind !== "copying") return [];
  return possibleResponseSets(view, round.requestId, "filled").flatMap((responses): AgentStep<Coordinator>[] => {
    const stores = responses.map(({ from }) => from);
    const label = `${plan.name} knows that a majority of the new members has the copy`;
    return isQuorum(joining, stores) ? [{ agent: finishCopy(agent, view), label }] : [];
  });
}

/**
 * Starts a Paxos round that rewrites the current value. This is the reference catch-up method, and the fallback for a
 * rejected copy.
 */
function startRoundSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { plan, copy: round } = agent;
  const configuration = currentConfiguration(agent.history);
  if (plan.catchUp === "copies" && round.kind === "due") return [];
  const { epoch } = configuration;
  return remainingCounters(plan.dataCounters, agent.lastDataCounter, epoch).flatMap((counter) => {
    const ballot = { epoch: view.core.ballotEpoch(epoch), counter, proposer: processOf(agent) };
    const requestId = view.internRequest(processOf(agent), agent.history, { kind: "prepare", key: dataKey, ballot });
    const quorum = view.core.dataQuorum(configuration);
    const copy = { kind: "preparing", ballot, requestId } as const;
    const after = { ...withoutRound(agent, round), lastDataCounter: { epoch, counter }, copy };
    const label = `${plan.name} sends prepare ${ballotLabel(ballot)} to catch up`;
    return stepsToSend(after, { requestId, quorum, atOnce: plan.atOnce !== "nothing" }, label, view);
  });
}

function quorumResponseSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { copy, plan, history } = agent;
  if (!("ballot" in copy)) return [];
  const { ballot } = copy;
  const quorum = view.core.dataQuorum(currentConfiguration(history));
  if (copy.kind === "accepting") {
    const label = `${plan.name} is told that ${ballotLabel(ballot)} is chosen`;
    return successfulAccepts(view, copy.requestId, quorum).map(() => ({ agent: finishCopy(agent, view), label }));
  }
  return successfulPrepares(view, copy.requestId, quorum).map(({ value, accepted: ground }) => {
    // There is nothing to write only if every response reports the key as absent.
    if (value === undefined)
      return { agent: finishCopy(agent, view), label: `${plan.name} finds nothing to catch up with` };
    const envelope = decodeEnvelope(value);
    const body = { kind: "accept", key: dataKey, ballot, value: encodeEnvelope(envelope), next: undefined } as const;
    const round = { ground, stale: false, applied: [], deletes: envelope.payload === undefined };
    const requestId = view.internRequest(processOf(agent), history, body, { round });
    const after = withAdditionalRequest(withoutRound(agent, copy), requestId);
    const label = `${plan.name} finds ${ballotLabel(ground)} and sends accept ${ballotLabel(ballot)} changing nothing`;
    return { agent: { ...after, copy: { kind: "accepting", ballot, requestId } }, label };
  });
}

function finishCopy(agent: Coordinator, view: View): Coordinator {
  const after: Coordinator = { ...withoutRound(agent, agent.copy), copy: { kind: "none" } };
  return applyEvents(after, [{ kind: "copied", key: dataKey }], view);
}
