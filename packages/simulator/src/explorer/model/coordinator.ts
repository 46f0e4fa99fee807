import {
  type ChangeEvent,
  type ConfigurationHistory,
  type NodeId,
  beginChange,
  dataQuorum,
  failOver,
  levelOf,
  membersOf,
  registerQuorum,
  resumeChange,
  roleIn,
  stepChange,
  stepName,
} from "@quorate/membership";
import { canFailOver, majorityOfVoters, votersIn } from "@quorate/membership/internal";
import { type StoreId, quorumOf } from "@quorate/synod";
import { type AgentStep, type View, adoptionSteps, noCounter, possibleResponseSets, stepsToSend } from "./agent.ts";
import { dataCopySteps } from "./coordinator-copy.ts";
import { configurationRoundSteps } from "./coordinator-register.ts";
import {
  type Coordinator,
  type CoordinatorPlan,
  allowDegraded,
  applyEffects,
  applyEvents,
  configurationIdsOf,
  higherRecord,
  idleState,
  isProcessedImmediately,
  limits,
  restrictToDeciders,
  self,
  withAdditionalRequest,
} from "./coordinator-state.ts";
import { membersNamed } from "./build.ts";
import type { ModelResponse } from "./request.ts";
import { cluster } from "./store.ts";
import { describeConfiguration } from "./text.ts";

/** Creates a coordinator. Unless its plan has a `startEpoch`, it is about to propose the joint configuration. */
export function createCoordinator(plan: CoordinatorPlan, history: ConfigurationHistory): Coordinator {
  const counters = { lastRegisterCounter: noCounter, lastDataCounter: noCounter };
  const idle: Coordinator = { kind: "coordinator", plan, incarnation: 0, history, ...idleState, ...counters, sent: [] };
  return plan.startEpoch === undefined ? startPlannedChange(idle) : idle;
}

/** Starts the plan's change from the coordinator's current configuration, and answers its probes. */
function startPlannedChange(idle: Coordinator): Coordinator {
  const { plan, history } = idle;
  const current = history.at(-1);
  if (plan.target === undefined || current === undefined) return idle;
  const wanted = membersNamed(plan.target);
  const target = wanted.map(({ node, address, role }) => ({ node, address, role }));
  const level = levelOf(current.configuration);
  const request = { target, replace: [] as readonly NodeId[], dryRun: false, expectedEpoch: undefined, allowDegraded };
  let step = beginChange({
    current,
    request,
    cluster,
    version: 1,
    self,
    ids: configurationIdsOf(idle),
    limits,
    now: 0,
  });
  const events: readonly ChangeEvent[] = [
    ...wanted.map(({ node, store, address }): ChangeEvent => {
      const answer = { node, store, stage: "blank", cluster: undefined, version: 1, level } as const;
      return { kind: "probed", address, answer };
    }),
    ...[...membersOf(current.configuration), ...wanted].map(({ store }): ChangeEvent => ({ kind: "reached", store })),
  ];
  for (const event of events) {
    if (stepName(step.state) === "reconfig-probe") step = stepChange(step.state, event, 0);
  }
  const decide = step.effects.find((effect) => effect.kind === "decide");
  return { ...idle, change: step.state, wanted: decide, register: { kind: "due" } };
}

/** Every step the coordinator may take next. */
export function stepsOfCoordinator(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  if (awaitsStartEpoch(agent)) return startSteps(agent, view);
  if (agent.isDone && agent.plan.startEpoch !== undefined) return [];
  return [
    ...configurationRoundSteps(agent, view),
    ...dataCopySteps(agent, view),
    ...immediateBroadcastSteps(agent, view),
    ...receiveResponseSteps(agent, view),
    ...adoptConfigurationSteps(agent, view),
    ...abortSteps(agent, view),
    ...crashSteps(agent),
    ...takeOverSteps(agent, view),
  ];
}

/** Whether the coordinator waits for the epoch from which it starts. */
function awaitsStartEpoch({ plan, change, wanted, isDone, incarnation }: Coordinator): boolean {
  return plan.startEpoch !== undefined && change === undefined && wanted === undefined && !isDone && incarnation === 0;
}

/**
 * Starts the plan's change, or a failover to its survivor if the configuration of the plan's epoch allows one (W3, W8).
 * The model has no failure detector, so a failover can happen at any time, also while the other voter is serving.
 */
function startSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { name, target, survivor, startEpoch } = agent.plan;
  const history = view.histories.find((each) => each.at(-1)?.configuration.epoch === startEpoch) ?? [];
  const from = history.at(-1)?.configuration;
  if (from?.kind !== "stable") return [];
  const steps: AgentStep<Coordinator>[] = [];
  if (target !== undefined)
    steps.push({ agent: startPlannedChange({ ...agent, history }), label: `${name} starts a change to ${target}` });
  if (survivor !== undefined && canFailOver(from.members) && roleIn(from, survivor as StoreId) === "voter") {
    const to = failOver(from, survivor as StoreId, configurationIdsOf(agent).stable);
    const wanted = { kind: "decide", from: from.id, to } as const;
    const label = `${name} starts a failover to ${survivor}`;
    steps.push({ agent: { ...agent, history, wanted, register: { kind: "due" } }, label });
  }
  return steps;
}

/** Receives a set of responses, if it is sufficient to make progress. */
function receiveResponseSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { broadcasts, change, plan } = agent;
  if (change === undefined) return [];
  const step = stepName(change);
  const steps: AgentStep<Coordinator>[] = [];
  const addStep = (events: readonly ChangeEvent[], record = agent.record): void => {
    const after = applyEvents({ ...agent, record }, events, view);
    if (after.change !== undefined && stepName(after.change) === step) return;
    const heardFrom = events.map((event) => ("store" in event ? event.store : "")).join(", ");
    const label = `${plan.name} hears ${events[0]?.kind} from ${heardFrom}`;
    steps.push({ agent: after, label });
  };
  const responseSets = <Kind extends ModelResponse["kind"]>(requestId: number | undefined, kind: Kind) =>
    requestId === undefined ? [] : possibleResponseSets(view, requestId, kind);
  for (const responses of responseSets(broadcasts.adopt, "adopted"))
    addStep(responses.map(({ from, reply }) => ({ kind: "adopted", store: from, epoch: reply.epoch })));
  for (const responses of responseSets(broadcasts.list, "page")) {
    const record = responses.map(({ reply }) => reply.record).reduce(higherRecord, undefined);
    addStep(
      responses.map(({ from, reply: { page } }) => ({ kind: "paged", store: from, after: undefined, page })),
      record,
    );
  }
  for (const responses of responseSets(broadcasts.install, "installed"))
    addStep(responses.map(({ from }) => ({ kind: "installed", store: from })));
  return steps;
}

/** Requests that are not delivered one by one are processed by a minimal quorum in the same step. */
function immediateBroadcastSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { broadcasts, change, plan } = agent;
  const stage = change?.stage;
  if (stage?.kind !== "joint" && stage?.kind !== "leaving") return [];
  const joint = stage.kind === "joint" ? stage.link.configuration : stage.joint;
  const { configuration } = stage.link;
  const adopting = configuration.kind === "stable" ? registerQuorum(configuration) : dataQuorum(configuration);
  const parts = [
    { part: "list", quorum: majorityOfVoters(votersIn(joint.old)), what: "lists" },
    { part: "install", quorum: quorumOf(joint.new.map(({ store }) => store)), what: "installs what was decided" },
    { part: "adopt", quorum: adopting, what: `sends adopt ${describeConfiguration(stage.link.configuration)}` },
  ] as const;
  return parts.flatMap(({ part, quorum, what }): readonly AgentStep<Coordinator>[] => {
    const requestId = broadcasts[part];
    if (requestId === undefined || !isProcessedImmediately(plan, part) || view.responsesTo(requestId).length > 0)
      return [];
    const waiting = { ...agent, open: agent.open.filter((each) => each !== requestId) };
    const all = stepsToSend(waiting, { requestId, quorum, atOnce: true }, `${plan.name} ${what}`, view);
    const steps = stage.kind === "leaving" ? restrictToDeciders(all, view) : all;
    // The other stores may adopt the configuration at any later time.
    return part === "adopt"
      ? steps.map((step) => ({ ...step, agent: withAdditionalRequest(waiting, requestId) }))
      : steps;
  });
}

/** The coordinator's node adopts a longer configuration history and notifies the state machine. */
function adoptConfigurationSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  return adoptionSteps(agent, view, (history) => {
    const events = history.slice(agent.history.length).map((link): ChangeEvent => ({ kind: "decided", link }));
    const isOver = agent.register.kind === "preparing" || agent.register.kind === "accepting";
    const register = isOver ? ({ kind: "due" } as const) : agent.register;
    const copy = agent.copy.kind === "none" ? agent.copy : ({ kind: "due" } as const);
    return applyEvents({ ...agent, history, register, copy }, events, view);
  });
}

function abortSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  if (!agent.plan.aborts || agent.change === undefined) return [];
  return [{ agent: applyEvents(agent, [{ kind: "abort" }], view), label: `${agent.plan.name} is told to abort` }];
}

function crashSteps(agent: Coordinator): readonly AgentStep<Coordinator>[] {
  const { plan, incarnation, change } = agent;
  if (change === undefined || incarnation >= plan.crashes) return [];
  return [{ agent: { ...agent, ...idleState, incarnation: incarnation + 1 }, label: `${plan.name} dies` }];
}

/** Takes over a joint phase that some store has adopted (R9). */
function takeOverSteps(agent: Coordinator, view: View): readonly AgentStep<Coordinator>[] {
  const { plan, change, isDone } = agent;
  if (change !== undefined || isDone) return [];
  return view.histories.flatMap((history) => {
    const joint = history.at(-1);
    if (joint?.configuration.kind !== "joint" || history.length < agent.history.length) return [];
    return (plan.aborts ? [false, true] : [false]).map((abort): AgentStep<Coordinator> => {
      const step = resumeChange({ joint, self, ids: configurationIdsOf(agent), limits, now: 0, abort, allowDegraded });
      const after = applyEffects({ ...agent, history, change: step.state }, step.effects, view);
      return { agent: after, label: `${plan.name} takes over ${abort ? "to abort" : "the change"}` };
    });
  });
}
