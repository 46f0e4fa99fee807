import {
  type ChangeEvent,
  type ChangeState,
  type ConfigurationIds,
  type Effect,
  type ConfigurationEntry,
  extendConfigurationHistory,
  membersOf,
  stepName,
} from "@quorate/membership";
import { storesIn } from "@quorate/membership/internal";
import {
  type Ballot,
  type Register,
  type StoreId,
  type Quorum,
  type ProposerId,
  compareBallots,
  quorumOf,
  zeroBallot,
} from "@quorate/synod";
import { type AgentStep, type AgentState, type Counters, type LastCounter, type View, withRequest } from "./agent.ts";
import { ballotLabel, keyOfBytes, keyOfHistory } from "./text.ts";
import type { ModelRequestBody } from "./request.ts";

/** The parameters of a membership change coordinator. */
export interface CoordinatorPlan {
  readonly name: string;
  /** The new members, one letter each. Undefined for a coordinator that only takes over a joint phase. */
  readonly target: string | undefined;
  /** If set, the coordinator runs a failover to this voter instead of a membership change. */
  readonly survivor?: string;
  /** The coordinator starts once a store has adopted this epoch. By default, it starts in the initial state. */
  readonly startEpoch?: number;
  /** The quorum that chooses, installs and first adopts its stable configurations, one letter each. Default: any. */
  readonly deciders?: string;
  /** The ballot counters for rounds on the configuration register. */
  readonly registerCounters: Counters;
  /** The ballot counters for the identity rounds of the catch-up. */
  readonly dataCounters: Counters;
  /**
   * Whether to catch up by identity rounds (the reference path), or by copying, with rounds only for rejected copies
   * (R6, R7).
   */
  readonly catchUp: "rounds" | "copies";
  /**
   * Which requests a minimal quorum processes in the step that sends them: none, all except adoption, or all. The other
   * stores never process them, except that they may adopt later.
   */
  readonly atOnce: "nothing" | "all but adoption" | "everything";
  /** How many times the coordinator may crash and later resume the joint phase. */
  readonly crashes: number;
  /** Whether the coordinator may abort its own change, or take over another change in order to abort it. */
  readonly aborts: boolean;
}

/** The state of a round on the configuration register or of the catch-up. */
export type CoordinatorRound =
  | { readonly kind: "none" }
  | { readonly kind: "due" }
  | { readonly kind: "preparing" | "accepting"; readonly ballot: Ballot; readonly requestId: number }
  | { readonly kind: "copying"; readonly requestId: number };

/** The coordinator of a membership change, which wraps the production state machine. */
export interface Coordinator extends AgentState {
  readonly kind: "coordinator";
  readonly plan: CoordinatorPlan;
  readonly incarnation: number;
  /** The state of the membership change in progress, if any. */
  readonly change: ChangeState | undefined;
  readonly isDone: boolean;
  /** The coordinator's pending effect on the configuration register. */
  readonly wanted: Extract<Effect, { readonly kind: "consult" | "decide" }> | undefined;
  readonly register: CoordinatorRound;
  readonly copy: CoordinatorRound;
  /** The record with the highest ballot in the pages that it has received. */
  readonly record: Register | undefined;
  /** The broadcast requests whose responses are still awaited. */
  readonly broadcasts: { readonly adopt?: number; readonly list?: number; readonly install?: number };
  readonly lastRegisterCounter: LastCounter;
  readonly lastDataCounter: LastCounter;
}

/** The coordinator's own store. It is not a member, so the coordinator waits only for quorums. */
export const self: StoreId = "admin" as StoreId;

/** Timeouts never expire in the model. */
export const limits = {
  probeMs: 1,
  reachMs: 1,
  graceMs: 1,
  retryMs: 1,
  catchUp: "identity",
  copyKeysPerSecond: 1,
  copyBytesPerSecond: 1,
} as const;

/**
 * The model waits only for majorities. Waiting for more members (R31) would only remove executions, and safety must not
 * depend on it.
 */
export const allowDegraded = true;

/** The volatile state of a coordinator that is not running a change, as after a crash. */
export const idleState = {
  change: undefined,
  isDone: false,
  wanted: undefined,
  register: { kind: "none" },
  copy: { kind: "none" },
  record: undefined,
  broadcasts: {},
  open: [],
} as const;

/** Fresh ids for the configurations that this incarnation may propose. */
export function configurationIdsOf({ plan, incarnation }: Pick<Coordinator, "plan" | "incarnation">): ConfigurationIds {
  const name = `${plan.name}${"'".repeat(incarnation)}`;
  return { joint: `joint-${name}`, stable: `stable-${name}`, aborted: `aborted-${name}` } as ConfigurationIds;
}

/** Returns a key that identifies a coordinator's state. */
export function keyOfCoordinator(agent: Coordinator): string {
  const { incarnation, history, isDone, wanted, register, copy, record } = agent;
  const counters = [agent.lastRegisterCounter, agent.lastDataCounter].flatMap(({ epoch, counter }) => [epoch, counter]);
  const numbers = [incarnation, isDone, ...counters];
  const decision = wanted?.kind === "decide" ? `${wanted.from}>${wanted.to.id}` : wanted?.epoch;
  const rounds = [register, copy].map((round) => `${round.kind}${"requestId" in round ? round.requestId : ""}`);
  const held = record && `${ballotLabel(record.accepted)}${keyOfBytes(record.value)}`;
  const { adopt, list, install } = agent.broadcasts;
  const requestIds = [adopt, list, install, "sent", ...agent.sent, "open", ...agent.open].join();
  return `${numbers.join()}|${keyOfHistory(history)}|${keyOfChange(agent.change)}|${decision}|${rounds.join()}|${held}|${requestIds}`;
}

/** Returns the coordinator after it sends a request, keeping its other requests open. */
export function withAdditionalRequest(agent: Coordinator, requestId: number): Coordinator {
  return withRequest(agent, requestId, agent.open);
}

/** Returns the coordinator after it stops waiting for the responses to a round. */
export function withoutRound(agent: Coordinator, round: CoordinatorRound): Coordinator {
  return "requestId" in round ? { ...agent, open: agent.open.filter((each) => each !== round.requestId) } : agent;
}

/** Identifies this incarnation in ballots and requests. */
export function processOf({ plan, incarnation }: Coordinator): ProposerId {
  return `${plan.name}${incarnation}` as ProposerId;
}

/** Feeds events to the membership state machine, and sends the requests that its effects call for. */
export function applyEvents(agent: Coordinator, events: readonly ChangeEvent[], view: View): Coordinator {
  if (agent.plan.survivor !== undefined) return finishFailover(agent, events, view);
  let after = agent;
  for (const event of events) {
    if (after.change === undefined) return after;
    const { state, effects } = view.core.stepChange(after.change, event, 0);
    const isNext = stepName(state) !== stepName(after.change);
    const before = isNext ? closeRequests(after, state) : after;
    after = { ...before, change: state };
    for (const effect of effects) after = applyEffect(after, effect, view);
    if (isNext && after.wanted === undefined)
      after = { ...withoutRound(after, after.register), register: { kind: "none" } };
  }
  return finishAdoptedChange(after);
}

/** Ends a failover once the next configuration is chosen, whichever it is, and sends it to every member (W2, W4). */
function finishFailover(agent: Coordinator, events: readonly ChangeEvent[], view: View): Coordinator {
  const link = events.flatMap((event) => (event.kind === "decided" ? [event.link] : [])).at(0);
  if (link === undefined || agent.wanted === undefined || link.configuration.epoch === agent.plan.startEpoch)
    return agent;
  const { history } = extendHistory(agent, link);
  const to = quorumOf(storesIn(membersOf(link.configuration)));
  const requestId = view.internRequest(agent.plan.name, history, { kind: "adopt", links: history }, { to });
  return { ...withRequest({ ...agent, history }, requestId), ...idleState, isDone: true };
}

/** Returns the coordinator after it sends the requests that these effects call for. */
export function applyEffects(agent: Coordinator, effects: readonly Effect[], view: View): Coordinator {
  return finishAdoptedChange(effects.reduce<Coordinator>((each, effect) => applyEffect(each, effect, view), agent));
}

/** Appends a configuration entry to the coordinator's history. It is adopted once the state machine depends on it. */
function extendHistory(agent: Coordinator, link: ConfigurationEntry): Coordinator {
  const step = extendConfigurationHistory(agent.history, [link]);
  if (step.kind === "forked") throw new Error(`epoch ${step.epoch} has two configurations`);
  // The model has no forged entries.
  if (step.kind === "unfit") throw new Error(`what was chosen at epoch ${step.epoch} does not follow`);
  return step.kind === "extended" ? { ...agent, history: step.chain } : agent;
}

/**
 * Closes the requests of a finished step. Only the adoption of the joint configuration stays open. A round on the
 * configuration register continues, and the next one queues behind it.
 */
function closeRequests(agent: Coordinator, next: ChangeState): Coordinator {
  const { register, broadcasts } = agent;
  const isAdopting = next.stage.kind === "joint" && ["consult", "adopt", "abort"].includes(next.stage.task.kind);
  const kept = isAdopting && broadcasts.adopt !== undefined ? { adopt: broadcasts.adopt } : {};
  const still = [kept.adopt, "requestId" in register ? register.requestId : undefined];
  const open = agent.open.filter((requestId) => still.includes(requestId));
  return { ...agent, open, broadcasts: kept, wanted: undefined, copy: { kind: "none" } };
}

/** Keeps the steps in which only the plan's deciders process a request. */
export function restrictToDeciders(
  steps: readonly AgentStep<Coordinator>[],
  { stores }: View,
): readonly AgentStep<Coordinator>[] {
  return steps.filter(({ agent: { plan }, taken }) =>
    (taken?.places ?? []).every((storeIndex) => plan.deciders?.includes(stores[storeIndex] ?? "") ?? true),
  );
}

/** Whether a broadcast request is processed in the step that sends it. */
export function isProcessedImmediately({ atOnce }: CoordinatorPlan, part: keyof Coordinator["broadcasts"]): boolean {
  return atOnce === "everything" || (atOnce === "all but adoption" && part !== "adopt");
}

function applyEffect(agent: Coordinator, effect: Effect, view: View): Coordinator {
  const broadcast = (part: keyof Coordinator["broadcasts"], body: ModelRequestBody, members: MemberSet) => {
    const requestId = view.internRequest(processOf(agent), agent.history, body, { to: recipientsOf(agent, members) });
    // A retry is the same request, which stays in the network forever.
    if (agent.sent.includes(requestId)) return agent;
    const isSent = !isProcessedImmediately(agent.plan, part);
    const after = isSent ? withAdditionalRequest(agent, requestId) : { ...agent, open: [...agent.open, requestId] };
    return { ...after, broadcasts: { ...agent.broadcasts, [part]: requestId } };
  };
  switch (effect.kind) {
    case "consult":
    case "decide":
      return { ...agent, wanted: effect, register: "requestId" in agent.register ? agent.register : { kind: "due" } };
    case "adopt":
      return broadcast("adopt", { kind: "adopt", links: extendHistory(agent, effect.link).history }, "all");
    case "list": {
      // The state machine lists keys only after the joint configuration is adopted, including by this node.
      const joined = agent.change?.stage.kind === "joint" ? extendHistory(agent, agent.change.stage.link) : agent;
      return joined.history === agent.history
        ? broadcast("list", { kind: "list", after: effect.after }, "old")
        : applyEffect(joined, effect, view);
    }
    case "install":
      return broadcast("install", { kind: "install", link: effect.link }, "new");
    case "copy":
      return { ...agent, copy: { kind: "due" } };
    case "finish":
      return { ...agent, ...idleState, isDone: true };
    // A model has only one key, whose copy is handled in coordinator-copy.ts.
    case "scan":
    case "fill":
    case "wake":
    case "probe":
    case "announce":
    case "note":
    case "progress":
      return agent;
  }
}

type MemberSet = "all" | "old" | "new";

/** Returns the stores of the old members, the new members or all members of the change. */
function recipientsOf({ change }: Coordinator, members: MemberSet): Quorum {
  const stage = change?.stage;
  const joint =
    stage?.kind === "joint" ? stage.link.configuration : stage?.kind === "leaving" ? stage.joint : undefined;
  if (joint === undefined) return { groups: [] };
  return quorumOf(storesIn(members === "all" ? membersOf(joint) : joint[members]));
}

/** Once a majority has adopted the successor, nothing is left to decide and only timeouts remain. */
function finishAdoptedChange(agent: Coordinator): Coordinator {
  const stage = agent.change?.stage;
  if (stage?.kind !== "leaving" || stage.step === "install" || stage.sinceMs === undefined) return agent;
  return { ...extendHistory(agent, stage.link), ...idleState, isDone: true };
}

/** Returns a key for the state that determines a change's future. Responses from earlier steps are omitted. */
function keyOfChange(change: ChangeState | undefined): string {
  if (change === undefined) return "none";
  const { stage } = change;
  const step = stepName(change);
  switch (stage.kind) {
    case "entering":
      return `${step} ${stage.joint.id} ${stage.aborting}`;
    case "joint": {
      const abort = stage.task.kind === "consult" ? stage.task.abort : undefined;
      return `${step} ${stage.link.configuration.id} ${ballotLabel(stage.link.ballot)} ${JSON.stringify(abort)}`;
    }
    case "leaving":
      return `${step} ${stage.link.configuration.id} ${ballotLabel(stage.link.ballot)}`;
    case "probing":
    case "upgrading":
    case "finished":
      return step;
  }
}

/** Returns the record with the higher accepted ballot. */
export function higherRecord(a: Register | undefined, b: Register | undefined): Register | undefined {
  return compareBallots(a?.accepted ?? zeroBallot, b?.accepted ?? zeroBallot) >= 0 ? a : b;
}
