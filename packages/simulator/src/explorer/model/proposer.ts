import type { ConfigurationHistory } from "@quorate/membership";
import { type Change, type InDoubtState, type Envelope, decodeEnvelope, encodeEnvelope } from "@quorate/replica/steps";
import { type Ballot, type ProposerId, zeroBallot } from "@quorate/synod";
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
  isStale,
  storeIndexesOf,
  sendSteps,
} from "./agent.ts";
import { dataKey } from "./request.ts";
import { ballotLabel, keyOfHistory, describeConfiguration } from "./text.ts";

/** A client operation. Its name is unique within a model. */
export interface OperationPlan {
  readonly name: string;
  readonly change: Change<unknown>;
}

/** The parameters of a model proposer. */
export interface ProposerPlan {
  readonly kind: "proposer";
  readonly name: string;
  readonly counters: Counters;
  readonly operations: readonly OperationPlan[];
  /** Whether its accepts may carry the ballot of the next round. */
  readonly piggybacks: boolean;
  /** Whether a minimal quorum processes each prepare in the step that sends it. */
  readonly preparesAtOnce: boolean;
  /** How many times its process may crash and restart, with a new ID and its counters reset. */
  readonly restarts: number;
}

type Phase =
  | { readonly kind: "idle" }
  | { readonly kind: "preparing"; readonly ballot: Ballot; readonly stale: boolean; readonly question: number }
  | {
      readonly kind: "accepting";
      readonly ballot: Ballot;
      readonly next: Ballot | undefined;
      readonly envelope: Envelope;
      readonly question: number;
    };

/** A promise confirmed by a quorum, for the one-round-trip path. */
interface Cached {
  readonly configuration: string;
  readonly ballot: Ballot;
  readonly envelope: Envelope;
  readonly ground: Ballot;
}

/** The state of one node's proposer for the data register. */
export interface Proposer extends RequestState {
  readonly kind: "proposer";
  readonly plan: ProposerPlan;
  readonly incarnation: number;
  readonly chain: ConfigurationHistory;
  readonly phase: Phase;
  readonly cached: Cached | undefined;
  /** The current operation's attempts whose outcome is unknown (R17). */
  readonly doubt: InDoubtState;
  /** The index of the current operation, or of the next one if the proposer is idle. */
  readonly operation: number;
  readonly lastNumber: number;
  readonly drawn: LastCounter;
}

/** Creates a proposer that has not started a round. */
export function createProposer(plan: ProposerPlan, chain: ConfigurationHistory): Proposer {
  return { kind: "proposer", plan, incarnation: 0, chain, ...initialVolatileState, operation: 0, sent: [] };
}

/** Returns a key that identifies a proposer's state. */
export function keyOfProposer(agent: Proposer): string {
  const { phase, cached, doubt, drawn } = agent;
  const asked = phase.kind === "idle" ? "" : `${phase.kind} ${phase.question} ${ballotLabel(phase.ballot)}`;
  const stale = phase.kind === "preparing" && phase.stale;
  const promise = cached && `${cached.configuration} ${ballotLabel(cached.ballot)} ${ballotLabel(cached.ground)}`;
  const doubted =
    doubt &&
    `${doubt.number} ${ballotLabel(doubt.lowerBound)} ${doubt.attempts.map((each) => ballotLabel(each.ballot)).join()}`;
  const { incarnation, operation, lastNumber, chain, sent, open } = agent;
  const numbers = [incarnation, operation, lastNumber, drawn.epoch, drawn.counter].join();
  return `${numbers}|${keyOfHistory(chain)}|${asked}${stale}|${promise}|${doubted}|${sent.join()}|${open.join()}`;
}

/** Every step the proposer may take next. */
export function stepsOfProposer(agent: Proposer, view: View): readonly AgentStep<Proposer>[] {
  return [
    ...startRoundSteps(agent, view),
    ...quorumResponseSteps(agent, view),
    ...adoptConfigurationSteps(agent, view),
    ...restartSteps(agent),
  ];
}

const initialVolatileState = {
  phase: { kind: "idle" },
  cached: undefined,
  doubt: undefined,
  lastNumber: 0,
  drawn: { epoch: 0, counter: 0 },
  open: [],
} as const;

/** Starts a round, abandoning the current one as after a conflict or timeout (R15). */
function startRoundSteps(agent: Proposer, view: View): readonly AgentStep<Proposer>[] {
  const { plan, cached, phase } = agent;
  if (agent.operation >= plan.operations.length) return [];
  const configuration = currentConfiguration(agent.chain);
  if (phase.kind === "idle" && cached?.configuration === configuration.id) {
    const { ballot, envelope, ground } = cached;
    const round = { ballot, stale: isStale(view, ballot), floor: zeroBallot, envelope, ground };
    return propose({ ...agent, cached: undefined }, view, round);
  }
  const quorum = view.core.dataQuorum(configuration);
  return nextBallots(agent, view).flatMap(({ drawer, ballot }): readonly AgentStep<Proposer>[] => {
    const question = view.internRequest({
      attempt: plan.name,
      configuration,
      places: storeIndexesOf(view, quorum),
      body: { kind: "prepare", key: dataKey, ballot },
      round: undefined,
    });
    const preparing = { kind: "preparing", ballot, stale: isStale(view, ballot), question } as const;
    const after = { ...drawer, phase: preparing, cached: undefined, open: [] };
    const label = `${plan.name} sends prepare ${ballotLabel(ballot)}`;
    return sendSteps(after, { question, quorum, atOnce: plan.preparesAtOnce }, label, view);
  });
}

/** Continues once a quorum has responded. */
function quorumResponseSteps(agent: Proposer, view: View): readonly AgentStep<Proposer>[] {
  const { phase, plan } = agent;
  const quorum = view.core.dataQuorum(currentConfiguration(agent.chain));
  switch (phase.kind) {
    case "idle":
      return [];
    case "preparing":
      return possibleResponseSets(view, phase.question, "promised").flatMap((answers) => {
        const verdict = view.core.prepareVerdict(quorum, answers);
        if (verdict.kind !== "won") return [];
        const { value, floor, accepted: ground } = verdict.found;
        const envelope = value === undefined ? undefined : decodeEnvelope(value);
        return propose(agent, view, { ballot: phase.ballot, stale: phase.stale, floor, envelope, ground });
      });
    case "accepting":
      return possibleResponseSets(view, phase.question, "accepted").flatMap((answers) => {
        const verdict = view.core.acceptVerdict(quorum, answers);
        if (verdict.kind !== "won") return [];
        const { next, envelope, ballot: ground } = phase;
        const configuration = currentConfiguration(agent.chain).id;
        const cached =
          verdict.nextPromised && next !== undefined ? { configuration, ballot: next, envelope, ground } : undefined;
        const label = `${plan.name} is told that ${ballotLabel(ground)} is chosen${cached ? `, and ${ballotLabel(next)} promised` : ""}`;
        return [{ agent: { ...finishOperation(agent), cached }, label }];
      });
  }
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
  const { plan, doubt, lastNumber } = agent;
  const operation = plan.operations[agent.operation];
  if (operation === undefined) return [];
  const { ballot, stale, floor, envelope, ground } = found;
  const input = { envelope, floor, ballot, origin: ballot.proposer, lastNumber };
  const result = view.core.applyChain([{ change: operation.change, doubt }], input);
  const [step] = result.steps;
  const at = `${plan.name} finds ${ballotLabel(ground)}`;
  // The key is absent and the operation writes nothing, so no accept is needed.
  if (envelope === undefined && !result.changed && doubt === undefined) {
    return [{ agent: finishOperation(agent), label: `${at} and has nothing to write` }];
  }
  if (step === undefined || step.kind === "unknown") {
    return [{ agent: finishOperation(agent), label: `${at} and cannot tell whether ${operation.name} was applied` }];
  }
  const value = encodeEnvelope(result.envelope);
  const configuration = currentConfiguration(agent.chain);
  const nexts = plan.piggybacks ? nextBallots(agent, view, ballot) : [];
  return [{ drawer: agent, ballot: undefined }, ...nexts].map(({ drawer, ballot: next }): AgentStep<Proposer> => {
    const question = view.internRequest({
      attempt: plan.name,
      configuration,
      places: storeIndexesOf(view, view.core.dataQuorum(configuration)),
      body: { kind: "accept", key: dataKey, ballot, value, next },
      round: {
        ground,
        stale,
        applied: result.changed ? [operation.name] : [],
        deletes: result.envelope.payload === undefined,
      },
    });
    const phase = { kind: "accepting", ballot, next, envelope: result.envelope, question } as const;
    const after = { ...drawer, phase, doubt: step.doubt, lastNumber: result.lastNumber };
    const what = result.changed ? `with ${operation.name}` : "changing nothing";
    const label = `${at} and sends accept ${ballotLabel(ballot)} ${what}${next ? `, next ${ballotLabel(next)}` : ""}`;
    return { agent: withRequest(after, question), label };
  });
}

/** Returns each ballot that the proposer may use next, higher than `above` if given. */
function nextBallots(
  agent: Proposer,
  { core }: View,
  above?: Ballot,
): readonly { readonly drawer: Proposer; readonly ballot: Ballot }[] {
  const { plan, incarnation, chain } = agent;
  const { epoch } = currentConfiguration(chain);
  return remainingCounters(plan.counters, agent.drawn, epoch)
    .filter((counter) => above === undefined || counter > above.counter)
    .map((counter) => {
      const proposer = `${plan.name}${"'".repeat(incarnation)}` as ProposerId;
      const ballot = { epoch: core.ballotEpoch(epoch), counter, proposer };
      return { drawer: { ...agent, drawn: { epoch, counter } }, ballot };
    });
}

/** Ends the current operation, so that the next can begin. */
function finishOperation(agent: Proposer): Proposer {
  return { ...agent, phase: initialVolatileState.phase, doubt: undefined, operation: agent.operation + 1, open: [] };
}

/** Adopts a longer configuration history. The current round ends with an unknown outcome. */
function adoptConfigurationSteps(agent: Proposer, { histories }: View): readonly AgentStep<Proposer>[] {
  return histories
    .filter(
      (chain) =>
        chain.length > agent.chain.length && hasCountersFrom(agent.plan.counters, currentConfiguration(chain).epoch),
    )
    .map((chain) => ({
      agent: { ...agent, chain, phase: initialVolatileState.phase, open: [] },
      label: `${agent.plan.name} adopts ${describeConfiguration(currentConfiguration(chain))}`,
    }));
}

/** Crashes and restarts, losing the current operation and all volatile state. */
function restartSteps(agent: Proposer): readonly AgentStep<Proposer>[] {
  const { plan, incarnation, operation, phase } = agent;
  if (incarnation >= plan.restarts || operation >= plan.operations.length) return [];
  const isBusy = phase.kind !== "idle" || agent.doubt !== undefined;
  const after = {
    ...agent,
    ...initialVolatileState,
    incarnation: incarnation + 1,
    operation: isBusy ? operation + 1 : operation,
  };
  return [{ agent: after, label: `${plan.name} dies and starts again as ${plan.name}${"'".repeat(incarnation + 1)}` }];
}
