import { type FunctionValue, callFunction, describeValue, fieldsOf } from "../language/index.ts";
import {
  type General,
  type WorldEvent,
  type Message,
  type Operation,
  type CompiledScenario,
  type World,
  agreementVerb,
  requestNameOf,
  describeSlot,
  messageTitle,
} from "../world/index.ts";
import { nextActionOf } from "./next-actions.ts";
import { labels } from "./labels.ts";

/** Whether a message is a response that rejects its request. */
export function isRejection({ kind, body }: Pick<Message, "kind" | "body">): boolean {
  return kind === "answer" && typeof fieldsOf(body)["refused"] === "number";
}

/** A name for a message that is unique among those in flight. */
export function messageName(message: Message, network: readonly Message[]): string {
  const title = messageTitle(message);
  const copy = message.copyOf === undefined ? "" : ` (${labels.copyOf(message.copyOf)})`;
  const hasSameTitle = network.some(
    (other) => other !== message && other.copyOf === message.copyOf && messageTitle(other) === title,
  );
  return `${title}${copy}${hasSameTitle ? ` #${message.id}` : ""}`;
}

/** The index of the client process (general) whose proposer owns a ballot; undefined if there is none. */
export function ballotOwner(ballot: number, owners: readonly number[]): number | undefined {
  return owners[ballot % 100];
}

/**
 * Maps each proposer id to the index of its client process. The initial ids follow the process order, and each restart
 * takes the next id.
 */
export function proposerOwners(generals: number, restarts: readonly number[]): readonly number[] {
  return [...Array.from({ length: generals }, (_, index) => index), ...restarts];
}

/** The number of further positive responses needed for a quorum; undefined if no quorum is possible. */
function countMissingResponses(compiled: CompiledScenario, general: General): number | undefined {
  const request = general.pendingRequest;
  if (request === undefined) return undefined;
  const agreed = request.answers.filter((answer) => !answer.isRefusal).map(({ from }) => from);
  const unanswered = request.recipients.filter((name) => !request.answers.some(({ from }) => from === name));
  for (let more = 1; more <= unanswered.length; more++) {
    const names = [...agreed, ...unanswered.slice(0, more)];
    const globals = { self: general.memory, acceptors: compiled.acceptors };
    const ended = callFunction(compiled.program, request.isQuorum as FunctionValue, [names], globals);
    if (ended.kind === "returned" && Boolean(ended.value)) return more;
  }
  return undefined;
}

/** The latest operation call or quorum decision of a client process. */
export function lastCallOrDecision(history: readonly WorldEvent[], general: number): WorldEvent | undefined {
  return history.findLast((each) => (each.kind === "decided" || each.kind === "called") && each.general === general);
}

/** Describes the status of a general (a client with its own proposer). `last` is its latest call or quorum decision. */
export function describePhase(
  compiled: CompiledScenario,
  world: World,
  general: General,
  last: WorldEvent | undefined,
): string {
  switch (general.phase) {
    case "idle":
      return labels.phases.idle;
    case "ready":
      return last?.kind === "decided" ? describeDecision(general.name, last) : labels.phases.ready;
    case "waiting": {
      const request = general.pendingRequest;
      if (request === undefined) return labels.phases.waiting;
      const missing = countMissingResponses(compiled, general);
      const waits = missing === undefined ? labels.phases.waiting : describeWait(missing, request.handler);
      const canProgress = nextActionOf(world, world.generals.indexOf(general)) !== undefined;
      return canProgress ? waits : `${waits}. ${labels.phases.stuck}`;
    }
    case "ended":
      return labels.phases.ended(describeValue(general.result));
    case "failed":
      return labels.phases.failed(general.failure?.message ?? "");
    case "crashed":
      return labels.phases.crashed;
  }
}

/** Like `describePhase`, but short enough for a caption in the lesson diagram. */
export function describePhaseBriefly(
  compiled: CompiledScenario,
  world: World,
  general: General,
  last: WorldEvent | undefined,
): string {
  if (general.phase === "crashed") return labels.isDown;
  if (general.phase === "ready" && last?.kind === "decided") return labels.brief[last.as];
  const missing = countMissingResponses(compiled, general);
  return missing === undefined ? describePhase(compiled, world, general, last) : labels.brief.waiting(missing);
}

function describeWait(count: number, handler: string): string {
  const { waitingFor: sentences } = labels.phases;
  return (sentences[handler as keyof typeof sentences] ?? sentences.other)(count, requestNameOf(handler));
}

/** Describes the outcome of a request (quorum, rejection or timeout) from the proposer's point of view. */
function describeDecision(name: string, { handler, names, as }: WorldEvent & { readonly kind: "decided" }): string {
  const who = labels.list(names);
  const { meanings } = labels;
  if (as === "gave-up") return meanings.gaveUp(name);
  if (as === "refused") return meanings.refused(who, name);
  if (handler === "promise") return meanings.promised(who, name);
  return handler === "accept" ? meanings.accepted(who, name) : meanings.other(who, handler);
}

/** Describes a ballot. `owners` maps proposer ids to generals. */
export function describeBallot(ballot: number, owners: readonly number[], { generals }: World): string {
  const hasEpochs = generals.some(({ memory }) => fieldsOf(memory)["members"] !== undefined);
  const epoch = hasEpochs ? Math.floor(ballot / 10_000) : 0;
  const [counter, proposer] = [Math.floor((ballot - 10_000 * epoch) / 100), ballot % 100];
  const owner = ballotOwner(ballot, owners);
  const name = (owner === undefined ? undefined : generals[owner])?.name;
  return labels.ballot(counter, proposer, name, epoch);
}

/** The title of an operation: its caller and request. */
export function operationTitle(operation: Operation, generals: World["generals"]): string {
  const name = generals[operation.general]?.name ?? "?";
  return labels.operation(name, operation.action, describeValue(operation.message), operation.key);
}

/** Describes an event in one sentence; undefined for an event that only accompanies another. */
export function describeEvent(event: WorldEvent, world: World): string | undefined {
  const nameOf = (general: number) => world.generals[general]?.name ?? "?";
  const templates = labels.happened;
  switch (event.kind) {
    case "sent":
      return templates.sent(messageTitle(event.message));
    case "delivered":
      return (event.counted ? templates.delivered : templates.ignored)(messageTitle(event.message));
    case "lost":
      return (event.why === "down" ? templates.lostAtDead : templates.lost)(messageTitle(event.message));
    case "duplicated":
      return templates.duplicated(messageTitle(event.message), event.copy.id);
    case "called":
    case "returned": {
      const operation = world.operations[event.operation];
      if (operation === undefined) return undefined;
      const title = operationTitle(operation, world.generals);
      return event.kind === "called"
        ? templates.called(title)
        : templates.returned(title, describeValue(operation.result));
    }
    case "decided":
      return templates.decided[event.as](
        nameOf(event.general),
        event.as === "quorum" ? agreementVerb(event.handler) : requestNameOf(event.handler),
        labels.list(event.names),
      );
    case "wrote":
      return templates.wrote(event.process, event.key, describeSlot(event.slot, 400));
    case "crashed":
      return templates.crashed(event.process);
    case "restarted":
      return templates.restarted(event.process, event.disk);
    case "started":
      return templates.started(nameOf(event.general));
    case "ended":
      return templates.ended(nameOf(event.general), describeValue(world.generals[event.general]?.result));
    case "failed":
      return templates.failed(event.process, event.message);
  }
}
