import { configurationKey, decodeConfiguration, encodeConfiguration } from "@quorate/replica/steps";
import { type Ballot, type ProposerId, type StoreId, isQuorum } from "@quorate/synod";
import {
  type AgentStep,
  type View,
  remainingCounters,
  possibleResponseSets,
  currentConfiguration,
  storeIndexesOf,
  sendSteps,
} from "./agent.ts";
import { type Coordinator, restrictToDeciders, applyEvents } from "./coordinator-state.ts";
import { describeConfiguration, ballotLabel } from "./text.ts";

/**
 * Returns the steps of the rounds on the configuration register that the membership state machine requests (R9, R10).
 */
export function registerSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  return [...startRoundSteps(agent, view), ...quorumResponseSteps(agent, view)];
}

function startRoundSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { wanted, plan, chain } = agent;
  if (wanted === undefined) return [];
  const epoch = wanted.kind === "consult" ? wanted.epoch : wanted.to.epoch - 1;
  const known = chain.find(({ configuration }) => configuration.epoch === epoch + 1);
  if (known !== undefined) {
    const after = applyEvents(agent, [{ kind: "decided", link: known }], view);
    return [{ agent: after, label: `${plan.name} knows what was decided` }];
  }
  const configuration = currentConfiguration(chain);
  if (configuration.epoch !== epoch) return [];
  if (!canAbandonRound(agent, view)) return [];
  return remainingCounters(plan.registerCounters, agent.drawnRegister, epoch).flatMap((counter) => {
    const ballot: Ballot = { epoch, counter, proposer: `${plan.name}${agent.incarnation}` as ProposerId };
    const question = createRequest(agent, view, { kind: "prepare", key: configurationKey, ballot });
    const register = { kind: "preparing", ballot, question } as const;
    const label = `${plan.name} sends prepare configuration ${ballotLabel(ballot)}`;
    return sendToDeciders({ ...closeRound(agent), register, drawnRegister: { epoch, counter } }, question, label, view);
  });
}

function quorumResponseSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { register, wanted, plan } = agent;
  const quorum = view.core.registerQuorum(currentConfiguration(agent.chain));
  if (wanted === undefined) return [];
  if (register.kind === "preparing") {
    return possibleResponseSets(view, register.question, "promised").flatMap(
      (answers): readonly AgentStep<Coordinator>[] => {
        const verdict = view.core.prepareVerdict(quorum, answers);
        if (verdict.kind !== "won") return [];
        const { value: bytes } = verdict.found;
        if (bytes === undefined)
          return [{ agent: closeRound(agent), label: "", broken: "the configuration register is empty" }];
        const found = decodeConfiguration(bytes);
        const isOurs = wanted.kind === "decide" && found.id === wanted.from;
        const chosen = isOurs ? wanted.to : found;
        const value = encodeConfiguration(chosen);
        const { ballot } = register;
        const question = createRequest(agent, view, {
          kind: "accept",
          key: configurationKey,
          ballot,
          value,
          next: undefined,
        });
        const after = { ...closeRound(agent), register: { kind: "accepting", ballot, question } as const };
        const label = `${plan.name} finds ${found.id} and sends accept configuration ${ballotLabel(ballot)} of ${describeConfiguration(chosen)} ${chosen.id}`;
        return sendToDeciders(after, question, label, view);
      },
    );
  }
  if (register.kind !== "accepting") return [];
  return possibleResponseSets(view, register.question, "accepted").flatMap((answers): AgentStep<Coordinator>[] => {
    if (view.core.acceptVerdict(quorum, answers).kind !== "won") return [];
    const { body } = view.question(register.question);
    if (body.kind !== "accept") return [];
    const configuration = decodeConfiguration(body.value);
    const link = { configuration, ballot: register.ballot };
    const label = `${plan.name} is told that ${configuration.id} is chosen`;
    return [{ agent: applyEvents(closeRound(agent), [{ kind: "decided", link }], view), label }];
  });
}

/** A round that a majority processed in one step always continues. Any other may be abandoned for a later one. */
function canAbandonRound({ plan, register, chain }: Coordinator, view: View): boolean {
  if (plan.atOnce === "nothing" || !("question" in register)) return true;
  const stores = view.responsesTo(register.question).map(({ place }) => view.stores[place] ?? ("" as StoreId));
  return !isQuorum(view.core.registerQuorum(currentConfiguration(chain)), stores);
}

/** Sends a request, to be processed at any later time or by any majority in the same step. */
function sendToDeciders(
  agent: Coordinator,
  question: number,
  label: string,
  view: View,
): readonly AgentStep<Coordinator>[] {
  const quorum = view.core.registerQuorum(currentConfiguration(agent.chain));
  return restrictToDeciders(
    sendSteps(agent, { question, quorum, atOnce: agent.plan.atOnce !== "nothing" }, label, view),
    view,
  );
}

/** Ends the current round on the configuration register. */
function closeRound(agent: Coordinator): Coordinator {
  const { register } = agent;
  if (!("question" in register)) return agent;
  return { ...agent, register: { kind: "due" }, open: agent.open.filter((each) => each !== register.question) };
}

function createRequest(agent: Coordinator, view: View, body: Parameters<View["internRequest"]>[0]["body"]): number {
  const configuration = currentConfiguration(agent.chain);
  const places = storeIndexesOf(view, view.core.registerQuorum(configuration));
  return view.internRequest({
    attempt: `${agent.plan.name}${agent.incarnation}`,
    configuration,
    places,
    body,
    round: undefined,
  });
}
