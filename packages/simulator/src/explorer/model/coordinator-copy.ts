import { storesIn, votersIn } from "@quorate/membership";
import { decodeEnvelope, encodeEnvelope } from "@quorate/replica/steps";
import { type Ballot, type ProposerId, type StoreId, isQuorum, quorumOf } from "@quorate/synod";
import {
  type AgentStep,
  type View,
  remainingCounters,
  possibleResponseSets,
  currentConfiguration,
  storeIndexesOf,
  sendSteps,
} from "./agent.ts";
import { type Coordinator, withAdditionalRequest, applyEvents } from "./coordinator-state.ts";
import { type ModelRequest, dataKey } from "./request.ts";
import { ballotLabel } from "./text.ts";

/**
 * Returns the steps of the catch-up of the data key: an identity round under the joint quorum, or a copy to a majority
 * of the new members.
 */
export function copySteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  if (agent.copy.kind === "none") return [];
  return [...directCopySteps(agent, view), ...startRoundSteps(agent, view), ...quorumResponseSteps(agent, view)];
}

/**
 * The fast path: sends the listed record to the new members, and waits for a majority of them to acknowledge it (R6).
 */
function directCopySteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { copy: round, record, plan } = agent;
  const joint = currentConfiguration(agent.chain);
  if (plan.catchUp === "rounds" || joint.kind !== "joint" || record?.value === undefined) return [];
  const joining = storesIn(votersIn(joint.new));
  if (round.kind === "due") {
    const copies = { keys: [dataKey], ballots: [record.accepted], values: [record.value] };
    const body = { kind: "fill", copies } as const;
    const question = createRequest(agent, view, body, undefined, joining);
    const label = `${plan.name} sends a copy of ${ballotLabel(record.accepted)} to the new members`;
    return [{ agent: { ...withAdditionalRequest(agent, question), copy: { kind: "copying", question } }, label }];
  }
  if (round.kind !== "copying") return [];
  return possibleResponseSets(view, round.question, "filled").flatMap((answers): AgentStep<Coordinator>[] => {
    const stores = answers.map(({ from }) => from);
    if (!isQuorum(quorumOf(joining), stores)) return [];
    return [
      { agent: finishCopy(agent, view), label: `${plan.name} knows that a majority of the new members has the copy` },
    ];
  });
}

/** Starts an identity round, which is the reference path and the fallback for a rejected copy. */
function startRoundSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { plan, copy: round } = agent;
  const configuration = currentConfiguration(agent.chain);
  if (plan.catchUp === "copies" && round.kind === "due") return [];
  const { epoch } = configuration;
  return remainingCounters(plan.dataCounters, agent.drawnData, epoch).flatMap((counter) => {
    const ballot: Ballot = {
      epoch: view.core.ballotEpoch(epoch),
      counter,
      proposer: `${plan.name}${agent.incarnation}` as ProposerId,
    };
    const question = createRequest(agent, view, { kind: "prepare", key: dataKey, ballot });
    const quorum = view.core.dataQuorum(configuration);
    const copy = { kind: "preparing", ballot, question } as const;
    const after = { ...closeRound(agent), drawnData: { epoch, counter }, copy };
    const label = `${plan.name} sends prepare ${ballotLabel(ballot)} to catch up`;
    return sendSteps(after, { question, quorum, atOnce: plan.atOnce !== "nothing" }, label, view);
  });
}

function quorumResponseSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { copy: round, plan } = agent;
  const quorum = view.core.dataQuorum(currentConfiguration(agent.chain));
  if (round.kind === "preparing") {
    return possibleResponseSets(view, round.question, "promised").flatMap((answers): AgentStep<Coordinator>[] => {
      const verdict = view.core.prepareVerdict(quorum, answers);
      if (verdict.kind !== "won") return [];
      const { value: found, accepted: ground } = verdict.found;
      // There is nothing to write only if every response reports the key as absent.
      if (found === undefined)
        return [{ agent: finishCopy(agent, view), label: `${plan.name} finds nothing to catch up with` }];
      const envelope = decodeEnvelope(found);
      const value = encodeEnvelope(envelope);
      const { ballot } = round;
      const facts = { ground, stale: false, applied: [], deletes: envelope.payload === undefined };
      const question = createRequest(
        agent,
        view,
        { kind: "accept", key: dataKey, ballot, value, next: undefined },
        facts,
      );
      const after = {
        ...withAdditionalRequest(closeRound(agent), question),
        copy: { kind: "accepting", ballot, question } as const,
      };
      const label = `${plan.name} finds ${ballotLabel(ground)} and sends accept ${ballotLabel(ballot)} changing nothing`;
      return [{ agent: after, label }];
    });
  }
  if (round.kind !== "accepting") return [];
  return possibleResponseSets(view, round.question, "accepted").flatMap((answers): AgentStep<Coordinator>[] =>
    view.core.acceptVerdict(quorum, answers).kind === "won"
      ? [{ agent: finishCopy(agent, view), label: `${plan.name} is told that ${ballotLabel(round.ballot)} is chosen` }]
      : [],
  );
}

function finishCopy(agent: Coordinator, view: View): Coordinator {
  return applyEvents({ ...closeRound(agent), copy: { kind: "none" } }, [{ kind: "copied", key: dataKey }], view);
}

/** Ends the current catch-up round. */
function closeRound(agent: Coordinator): Coordinator {
  const { copy: round } = agent;
  return "question" in round ? { ...agent, open: agent.open.filter((each) => each !== round.question) } : agent;
}

function createRequest(
  agent: Coordinator,
  view: View,
  body: ModelRequest["body"],
  round?: ModelRequest["round"],
  recipients: readonly StoreId[] = view.core.dataQuorum(currentConfiguration(agent.chain)).groups.flat(),
): number {
  const places = storeIndexesOf(view, { groups: [recipients] });
  const attempt = `${agent.plan.name}${agent.incarnation}`;
  return view.internRequest({ attempt, configuration: currentConfiguration(agent.chain), places, body, round });
}
