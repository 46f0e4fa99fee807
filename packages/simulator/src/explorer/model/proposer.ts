import type { ConfigurationHistory } from "@quorate/membership";
import {
  type Change,
  type InDoubtState,
  type Envelope,
  decodeEnvelope,
  encodeEnvelope,
} from "@quorate/replica/internal";
import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
import {
  type AgentStep,
  type AgentState,
  type Counters,
  type LastCounter,
  type View,
  withRequest,
  remainingCounters,
  currentConfiguration,
  isStale,
  stepsToSend,
  roundEndingAdoptionSteps,
  successfulAccepts,
  successfulPrepares,
  noCounter,
} from "./agent.ts";
import { dataKey } from "./request.ts";
import { ballotLabel, keyOfHistory } from "./text.ts";

/** A client operation. Its name is unique within a model. */
export interface OperationPlan {
  readonly name: string;
  readonly change: Change<unknown>;
}

/** The parameters of a model proposer. */
export interface ProposerPlan {
  readonly name: string;
  readonly counters: Counters;
  readonly operations: readonly OperationPlan[];
  /** Whether the proposer's accept requests may piggyback the prepare for its next round. */
  readonly piggybacks: boolean;
  /** Whether a minimal quorum processes each prepare in the step that sends it. */
  readonly preparesAtOnce: boolean;
  /** How many times its process may crash and restart, with a new ID and its counters reset. */
  readonly restarts: number;
}

type Phase =
  | { readonly kind: "idle" }
  | { readonly kind: "preparing"; readonly ballot: Ballot; readonly stale: boolean; readonly requestId: number }
  | {
      readonly kind: "accepting";
      readonly ballot: Ballot;
      readonly next: Ballot | undefined;
      readonly envelope: Envelope;
      readonly requestId: number;
    };

/** A promise confirmed by a quorum, for the one-round-trip path. */
interface Cached {
  readonly configuration: string;
  readonly ballot: Ballot;
  readonly envelope: Envelope;
  readonly ground: Ballot;
}

/** The state of one node's proposer for the data register. */
export interface Proposer extends AgentState {
  readonly kind: "proposer";
  readonly plan: ProposerPlan;
  readonly incarnation: number;
  readonly phase: Phase;
  readonly cached: Cached | undefined;
  /** The current operation's attempts whose outcome is unknown (R17). */
  readonly inDoubt: InDoubtState;
  /** The index of the current operation, or of the next one if the proposer is idle. */
  readonly operation: number;
  readonly lastNumber: number;
  readonly lastCounter: LastCounter;
}

/** Creates a proposer that has not started a round. */
export function createProposer(plan: ProposerPlan, history: ConfigurationHistory): Proposer {
  return { kind: "proposer", plan, incarnation: 0, history, ...initialVolatileState, operation: 0, sent: [] };
}

/** Returns a key that identifies a proposer's state. */
export function keyOfProposer(agent: Proposer): string {
  const { phase, cached, inDoubt, lastCounter } = agent;
  const phaseKey = phase.kind === "idle" ? "" : `${phase.kind} ${phase.requestId} ${ballotLabel(phase.ballot)}`;
  const stale = phase.kind === "preparing" && phase.stale;
  const promise = cached && `${cached.configuration} ${ballotLabel(cached.ballot)} ${ballotLabel(cached.ground)}`;
  const inDoubtKey =
    inDoubt &&
    `${inDoubt.number} ${ballotLabel(inDoubt.lowerBound)} ${inDoubt.attempts.map((each) => ballotLabel(each.ballot)).join()}`;
  const { incarnation, operation, lastNumber, history, sent, open } = agent;
  const numbers = [incarnation, operation, lastNumber, lastCounter.epoch, lastCounter.counter].join();
  return `${numbers}|${keyOfHistory(history)}|${phaseKey}${stale}|${promise}|${inDoubtKey}|${sent.join()}|${open.join()}`;
}

/** Every step the proposer may take next. */
export function stepsOfProposer(agent: Proposer, view: View): readonly AgentStep<Proposer>[] {
  return [
    ...startRoundSteps(agent, view),
    ...quorumResponseSteps(agent, view),
    ...roundEndingAdoptionSteps(agent, view),
    ...restartSteps(agent),
  ];
}

const initialVolatileState = {
  phase: { kind: "idle" },
  cached: undefined,
  inDoubt: undefined,
  lastNumber: 0,
  lastCounter: noCounter,
  open: [],
} as const;

/** Starts a round, abandoning the current one as after a conflict or timeout (R15). */
function startRoundSteps(agent: Proposer, view: View): readonly AgentStep<Proposer>[] {
  const { plan, cached, phase } = agent;
  if (agent.operation >= plan.operations.length) return [];
  const configuration = currentConfiguration(agent.history);
  if (phase.kind === "idle" && cached?.configuration === configuration.id) {
    const { ballot, envelope, ground } = cached;
    const round = { ballot, stale: isStale(view, ballot), floor: zeroBallot, envelope, ground };
    return propose({ ...agent, cached: undefined }, view, round);
  }
  const quorum = view.core.dataQuorum(configuration);
  return nextBallots(agent, view).flatMap(({ advanced, ballot }): readonly AgentStep<Proposer>[] => {
    const requestId = view.internRequest(plan.name, agent.history, { kind: "prepare", key: dataKey, ballot });
    const preparing = { kind: "preparing", ballot, stale: isStale(view, ballot), requestId } as const;
    const after = { ...advanced, phase: preparing, cached: undefined, open: [] };
    const label = `${plan.name} sends prepare ${ballotLabel(ballot)}`;
    return stepsToSend(after, { requestId, quorum, atOnce: plan.preparesAtOnce }, label, view);
  });
}

/** Continues once a quorum has responded. */
function quorumResponseSteps(agent: Proposer, view: View): readonly AgentStep<Proposer>[] {
  const { phase, plan } = agent;
  if (phase.kind === "idle") return [];
  const configuration = currentConfiguration(agent.history);
  const quorum = view.core.dataQuorum(configuration);
  if (phase.kind === "preparing") {
    return successfulPrepares(view, phase.requestId, quorum).flatMap(({ value, floor, accepted: ground }) => {
      const envelope = value === undefined ? undefined : decodeEnvelope(value);
      return propose(agent, view, { ballot: phase.ballot, stale: phase.stale, floor, envelope, ground });
    });
  }
  const { next, envelope, ballot: ground } = phase;
  return successfulAccepts(view, phase.requestId, quorum).map(({ nextPromised }) => {
    const cached =
      nextPromised && next ? { configuration: configuration.id, ballot: next, envelope, ground } : undefined;
    const label = `${plan.name} is told that ${ballotLabel(ground)} is chosen${cached ? `, and ${ballotLabel(next)} promised` : ""}`;
    return { agent: { ...finishOperation(agent), cached }, label };
  });
}

interface BaseState {
  readonly ballot: Ballot;
  readonly stale: boolean;
  readonly floor: Ballot;
  readonly envelope: Envelope | undefined;
  readonly ground: Ballot;
}

/** Applies the operation to the value found by the prepare, and sends the accept. */
function propose(agent: Proposer, view: View, found: BaseState): readonly AgentStep<Proposer>[] {
  const { plan, inDoubt, lastNumber } = agent;
  const operation = plan.operations[agent.operation];
  if (operation === undefined) return [];
  const { ballot, stale, floor, envelope, ground } = found;
  const input = { envelope, floor, ballot, origin: ballot.proposer, lastNumber };
  const result = view.core.applyChain([{ change: operation.change, doubt: inDoubt }], input);
  const [step] = result.steps;
  const at = `${plan.name} finds ${ballotLabel(ground)}`;
  // The key is absent and the operation writes nothing, so no accept is needed.
  if (envelope === undefined && !result.changed && inDoubt === undefined) {
    return [{ agent: finishOperation(agent), label: `${at} and has nothing to write` }];
  }
  if (step === undefined || step.kind === "unknown") {
    return [{ agent: finishOperation(agent), label: `${at} and cannot tell whether ${operation.name} was applied` }];
  }
  const value = encodeEnvelope(result.envelope);
  const applied = result.changed ? [operation.name] : [];
  const round = { ground, stale, applied, deletes: result.envelope.payload === undefined };
  const nexts = plan.piggybacks ? nextBallots(agent, view, ballot) : [];
  return [{ advanced: agent, ballot: undefined }, ...nexts].map(({ advanced, ballot: next }): AgentStep<Proposer> => {
    const body = { kind: "accept", key: dataKey, ballot, value, next } as const;
    const requestId = view.internRequest(plan.name, agent.history, body, { round });
    const phase = { kind: "accepting", ballot, next, envelope: result.envelope, requestId } as const;
    const after = { ...advanced, phase, inDoubt: step.doubt, lastNumber: result.lastNumber };
    const what = result.changed ? `with ${operation.name}` : "changing nothing";
    const label = `${at} and sends accept ${ballotLabel(ballot)} ${what}${next ? `, next ${ballotLabel(next)}` : ""}`;
    return { agent: withRequest(after, requestId), label };
  });
}

/** Returns each ballot that the proposer may use next, higher than `above` if given. */
function nextBallots(
  agent: Proposer,
  { core }: View,
  above?: Ballot,
): readonly { readonly advanced: Proposer; readonly ballot: Ballot }[] {
  const { plan, incarnation, history } = agent;
  const { epoch } = currentConfiguration(history);
  return remainingCounters(plan.counters, agent.lastCounter, epoch)
    .filter((counter) => above === undefined || counter > above.counter)
    .map((counter) => {
      const proposer = `${plan.name}${"'".repeat(incarnation)}` as ProposerId;
      const ballot = { epoch: core.ballotEpoch(epoch), counter, proposer };
      return { advanced: { ...agent, lastCounter: { epoch, counter } }, ballot };
    });
}

/** Ends the current operation, so that the next can begin. */
function finishOperation(agent: Proposer): Proposer {
  return { ...agent, phase: initialVolatileState.phase, inDoubt: undefined, operation: agent.operation + 1, open: [] };
}

/** Crashes and restarts, losing the current operation and all volatile state. */
function restartSteps(agent: Proposer): readonly AgentStep<Proposer>[] {
  const { plan, incarnation, operation, phase } = agent;
  if (incarnation >= plan.restarts || operation >= plan.operations.length) return [];
  const isBusy = phase.kind !== "idle" || agent.inDoubt !== undefined;
  const after = {
    ...agent,
    ...initialVolatileState,
    incarnation: incarnation + 1,
    operation: isBusy ? operation + 1 : operation,
  };
  return [{ agent: after, label: `${plan.name} dies and starts again as ${plan.name}${"'".repeat(incarnation + 1)}` }];
}
