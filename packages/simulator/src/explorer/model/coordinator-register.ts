import { configurationKey, decodeConfiguration, encodeConfiguration } from "@quorate/replica/internal";
import { type Quorum, isQuorum } from "@quorate/synod";
import {
  type AgentStep,
  type View,
  remainingCounters,
  currentConfiguration,
  stepsToSend,
  storesAt,
  successfulAccepts,
  successfulPrepares,
} from "./agent.ts";
import { type Coordinator, restrictToDeciders, applyEvents, processOf, withoutRound } from "./coordinator-state.ts";
import { describeConfiguration, ballotLabel } from "./text.ts";
import type { ModelRequestBody } from "./request.ts";

/**
 * Returns the steps of the rounds on the configuration register that the membership state machine requests (R9, R10).
 */
export function configurationRoundSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  return [...startRoundSteps(agent, view), ...quorumResponseSteps(agent, view)];
}

function startRoundSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { wanted, plan, history } = agent;
  if (wanted === undefined) return [];
  const epoch = wanted.kind === "consult" ? wanted.epoch : wanted.to.epoch - 1;
  const known = history.find(({ configuration }) => configuration.epoch === epoch + 1);
  if (known !== undefined) {
    const after = applyEvents(agent, [{ kind: "decided", link: known }], view);
    return [{ agent: after, label: `${plan.name} knows what was decided` }];
  }
  const configuration = currentConfiguration(history);
  if (configuration.epoch !== epoch) return [];
  if (!canAbandonRound(agent, view)) return [];
  return remainingCounters(plan.registerCounters, agent.lastRegisterCounter, epoch).flatMap((counter) => {
    const ballot = { epoch, counter, proposer: processOf(agent) };
    const requestId = createRequest(agent, view, { kind: "prepare", key: configurationKey, ballot });
    const register = { kind: "preparing", ballot, requestId } as const;
    const label = `${plan.name} sends prepare configuration ${ballotLabel(ballot)}`;
    const after = { ...closeRound(agent), register, lastRegisterCounter: { epoch, counter } };
    return sendToDeciders(after, requestId, label, view);
  });
}

function quorumResponseSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { register, wanted, plan } = agent;
  if (wanted === undefined || !("ballot" in register)) return [];
  const { ballot } = register;
  if (register.kind === "accepting") {
    const { body } = view.request(register.requestId);
    if (body.kind !== "accept") return [];
    return successfulAccepts(view, register.requestId, registerQuorum(agent, view)).map(() => {
      const link = { configuration: decodeConfiguration(body.value), ballot };
      const label = `${plan.name} is told that ${link.configuration.id} is chosen`;
      return { agent: applyEvents(closeRound(agent), [{ kind: "decided", link }], view), label };
    });
  }
  return successfulPrepares(view, register.requestId, registerQuorum(agent, view)).flatMap(({ value }) => {
    if (value === undefined)
      return [{ agent: closeRound(agent), label: "", broken: "the configuration register is empty" }];
    const found = decodeConfiguration(value);
    const chosen = wanted.kind === "decide" && found.id === wanted.from ? wanted.to : found;
    const body = { key: configurationKey, ballot, value: encodeConfiguration(chosen), next: undefined };
    const requestId = createRequest(agent, view, { kind: "accept", ...body });
    const after = { ...closeRound(agent), register: { kind: "accepting", ballot, requestId } as const };
    const label = `${plan.name} finds ${found.id} and sends accept configuration ${ballotLabel(ballot)} of ${describeConfiguration(chosen)} ${chosen.id}`;
    return sendToDeciders(after, requestId, label, view);
  });
}

/** A round that a majority processed in one step always continues. Any other may be abandoned for a later one. */
function canAbandonRound(agent: Coordinator, view: View): boolean {
  if (agent.plan.atOnce === "nothing" || !("requestId" in agent.register)) return true;
  const responders = view.responsesTo(agent.register.requestId).map(({ storeIndex }) => storeIndex);
  return !isQuorum(registerQuorum(agent, view), storesAt(view, responders));
}

/** Sends a request, to be processed at any later time or by any majority in the same step. */
function sendToDeciders(
  agent: Coordinator,
  requestId: number,
  label: string,
  view: View,
): readonly AgentStep<Coordinator>[] {
  const options = { requestId, quorum: registerQuorum(agent, view), atOnce: agent.plan.atOnce !== "nothing" };
  return restrictToDeciders(stepsToSend(agent, options, label, view), view);
}

/** Ends the current round on the configuration register. */
function closeRound(agent: Coordinator): Coordinator {
  return "requestId" in agent.register ? { ...withoutRound(agent, agent.register), register: { kind: "due" } } : agent;
}

function createRequest(agent: Coordinator, view: View, body: ModelRequestBody): number {
  return view.internRequest(processOf(agent), agent.history, body, { to: registerQuorum(agent, view) });
}

function registerQuorum({ history }: Coordinator, { core }: View): Quorum {
  return core.registerQuorum(currentConfiguration(history));
}
