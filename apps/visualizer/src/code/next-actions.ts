import { depthOf } from "../language/index.ts";
import { type Action, type CompiledScenario, type World, apply, possibleActions } from "../world/index.ts";

/** The maximum length of an action sequence. */
const actionsMax = 2000;

/**
 * The actions of a debugger "step over": they run the client until it returns to its initial call depth, waits or ends.
 */
export function actionsForStepOver(compiled: CompiledScenario, world: World, general: number): readonly Action[] {
  const depth = callDepthOf(world, general);
  return stepsUntil(compiled, world, general, (after) => callDepthOf(after, general) <= depth);
}

/** The actions that run a client until it waits for messages or ends. */
export function actionsUntilNextMessage(compiled: CompiledScenario, world: World, general: number): readonly Action[] {
  return stepsUntil(compiled, world, general, () => false);
}

/** The actions that complete a client's next `execute` call, including all of its messages. */
export function actionsUntilOperationReturns(
  compiled: CompiledScenario,
  world: World,
  general: number,
): readonly Action[] {
  const actions: Action[] = [];
  let current = world;
  let isAnswered = false;
  while (actions.length < actionsMax) {
    const action: Action | undefined = isAnswered
      ? lateDeliveryAction(current, general)
      : nextActionOf(current, general);
    if (action === undefined) break;
    const applied = apply(compiled, current, action);
    if (applied.kind === "impossible") break;
    actions.push(action);
    current = applied.world;
    isAnswered ||= applied.events.some(({ kind }) => kind === "returned" || kind === "ended" || kind === "failed");
  }
  return actions;
}

/** The action that delivers a remaining message to or from a client whose operation has returned. */
function lateDeliveryAction({ generals, network }: World, index: number): Action | undefined {
  const name = generals[index]?.name;
  const message = network.find(({ from, to }) => from === name || to === name);
  return message && { kind: "deliver", message: message.id };
}

function callDepthOf({ generals }: World, general: number): number {
  const thread = generals[general]?.thread;
  return thread === undefined ? 0 : depthOf(thread);
}

function stepsUntil(
  compiled: CompiledScenario,
  world: World,
  general: number,
  isDone: (world: World) => boolean,
): readonly Action[] {
  const actions: Action[] = [];
  let current = world;
  while (actions.length < actionsMax && current.generals[general]?.phase === "ready") {
    const action: Action = { kind: "step", general };
    const applied = apply(compiled, current, action);
    if (applied.kind === "impossible") break;
    actions.push(action);
    current = applied.world;
    if (isDone(current)) break;
  }
  return actions;
}

/**
 * The next action of a client that runs alone: a step, or the delivery of the first message that lets it progress.
 * Undefined if the client has ended or can only time out.
 */
export function nextActionOf({ generals, acceptors, network }: World, index: number): Action | undefined {
  const general = generals[index];
  if (general === undefined) return undefined;
  if (general.phase === "idle") return { kind: "start", general: index };
  if (general.phase === "ready") return { kind: "step", general: index };
  if (general.phase !== "waiting" || general.pendingRequest === undefined) return undefined;
  const { attempt } = general.pendingRequest;
  const isUp = (name: string) => acceptors.some((each) => each.name === name && each.isUp);
  const message = network.find(
    ({ from, to, kind, attempt: of }) =>
      of === attempt && (kind === "answer" ? to === general.name : from === general.name && isUp(to)),
  );
  return message && { kind: "deliver", message: message.id };
}

/** Deterministically hashes two numbers to a number below 2^32. */
export function hashPair(seed: number, count: number): number {
  let value = (Math.imul(seed ^ 0x9e3779b9, 0x85ebca6b) + Math.imul(count + 1, 0xc2b2ae35)) >>> 0;
  value = Math.imul(value ^ (value >>> 16), 0x7feb352d) >>> 0;
  value = Math.imul(value ^ (value >>> 15), 0x846ca68b) >>> 0;
  return (value ^ (value >>> 16)) >>> 0;
}

/** The largest accepted seed. */
export const seedMax = 999_999;

/** Parses a seed. Returns undefined unless the text is an integer from 0 to `seedMax`. */
export function parseSeed(text: string): number | undefined {
  const seed = text.trim() === "" ? Number.NaN : Number(text);
  return Number.isInteger(seed) && seed >= 0 && seed <= seedMax ? seed : undefined;
}

/** The relative probability of each action kind. Unlisted kinds are never chosen. */
const weights: Readonly<Record<string, number>> = { start: 6, step: 24, deliver: 8 };
const faultWeights: Readonly<Record<string, number>> = {
  lose: 1,
  duplicate: 0.6,
  "give-up": 0.3,
  "crash-general": 0.03,
  "restart-general": 2,
  "crash-acceptor": 0.05,
  "restart-acceptor": 2,
};

/**
 * Picks a random action, deterministically for a given seed and state. A client that has ended is not started again.
 * With `hasFaults`, messages are dropped and duplicated, and processes crash without losing their disks.
 */
export function pickRandomAction(world: World, seed: number, hasFaults: boolean): Action | undefined {
  const candidates = possibleActions(world).flatMap((action) => {
    const weight =
      weights[action.kind] ?? (hasFaults || isRequiredTimeout(world, action) ? faultWeights[action.kind] : 0) ?? 0;
    if (isExcludedFromRandomRun(world, action)) return [];
    return weight === 0 ? [] : [{ action, weight }];
  });
  const total = candidates.reduce((sum, { weight }) => sum + weight, 0);
  let left = (hashPair(seed, world.moment) / 2 ** 32) * total;
  for (const { action, weight } of candidates) {
    left -= weight;
    if (left < 0) return action;
  }
  return candidates.at(-1)?.action;
}

/** Whether random runs skip an action: disk wipes, and actions that would keep the run from terminating. */
function isExcludedFromRandomRun({ generals }: World, action: Action): boolean {
  if (action.kind === "start") return generals[action.general]?.phase !== "idle";
  if (action.kind === "restart-acceptor") return action.disk === "wiped";
  if (action.kind === "crash-general") return generals[action.general]?.phase === "ended";
  const isOver = generals.every(({ phase }) => phase === "ended" || phase === "failed");
  return isOver && action.kind !== "deliver";
}

/** Whether an action is a timeout while no message is in flight, without which the proposer would wait forever. */
function isRequiredTimeout({ network }: World, { kind }: Action): boolean {
  return kind === "give-up" && network.length === 0;
}
