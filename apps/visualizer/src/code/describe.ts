import { type FunctionValue, callFunction, describeValue, fieldsOf } from "../language/index.ts";
import {
  type General,
  type Happening,
  type Message,
  type Operation,
  type Question,
  type Stage,
  type World,
  agreed,
  questionOf,
  slotInWords,
  titleOf,
} from "../world/index.ts";
import { nextOfGeneral } from "./drive.ts";
import { words } from "./words.ts";

/** Whether a message is a response that rejects its request. */
export function isRefusal({ kind, body }: Pick<Message, "kind" | "body">): boolean {
  return kind === "answer" && typeof fieldsOf(body)["refused"] === "number";
}

/** A name for a message that is unique among those in flight. */
export function messageName(message: Message, network: readonly Message[]): string {
  const title = titleOf(message);
  const copy = message.copyOf === undefined ? "" : ` (${words.copyOf(message.copyOf)})`;
  const isTwin = network.some(
    (other) => other !== message && other.copyOf === message.copyOf && titleOf(other) === title,
  );
  return `${title}${copy}${isTwin ? ` #${message.id}` : ""}`;
}

/** The index of the general whose proposer owns a ballot; undefined if there is none. */
export function ownerOf(ballot: number, owners: readonly number[]): number | undefined {
  return owners[ballot % 100];
}

/**
 * Maps each proposer id of a run to its general. The initial ids follow the order of the generals, and each restart
 * takes the next id.
 */
export function ownersOf(generals: number, restarts: readonly number[]): readonly number[] {
  return [...Array.from({ length: generals }, (_, index) => index), ...restarts];
}

/** The number of further positive responses needed for a quorum; undefined if no quorum is possible. */
function answersMissing(stage: Stage, general: General, question: Question): number | undefined {
  const agreed = question.answers.filter((answer) => !answer.isRefusal).map(({ from }) => from);
  const silent = question.asked.filter((name) => !question.answers.some(({ from }) => from === name));
  for (let more = 1; more <= silent.length; more++) {
    const names = [...agreed, ...silent.slice(0, more)];
    const globals = { self: general.memory, acceptors: stage.acceptors };
    const ended = callFunction(stage.program, question.isQuorum as FunctionValue, [names], globals);
    if (ended.kind === "returned" && Boolean(ended.value)) return more;
  }
  return undefined;
}

/** Describes the status of a general (a client with its own proposer). `last` is its latest call or quorum decision. */
export function phaseWords(stage: Stage, world: World, general: General, last: Happening | undefined): string {
  switch (general.phase) {
    case "idle":
      return words.phases.idle;
    case "ready":
      return last?.kind === "decided" ? meaningOf(general, last) : words.phases.ready;
    case "waiting": {
      if (general.question === undefined) return words.phases.waiting;
      const missing = answersMissing(stage, general, general.question);
      const waits = missing === undefined ? words.phases.waiting : waitingFor(missing, general.question.handler);
      const canGoOn = nextOfGeneral(world, world.generals.indexOf(general)) !== undefined;
      return canGoOn ? waits : `${waits}. ${words.phases.stuck}`;
    }
    case "ended":
      return words.phases.ended(describeValue(general.result));
    case "failed":
      return words.phases.failed(general.failure?.message ?? "");
    case "crashed":
      return words.phases.crashed;
  }
}

/** Like `describePhase`, but short enough for a caption in the lesson diagram. */
export function briefPhaseWords(stage: Stage, world: World, general: General, last: Happening | undefined): string {
  if (general.phase === "crashed") return words.isDown;
  if (general.phase === "ready" && last?.kind === "decided") return words.brief[last.as];
  const missing = general.question && answersMissing(stage, general, general.question);
  return missing === undefined ? phaseWords(stage, world, general, last) : words.brief.waiting(missing);
}

function waitingFor(count: number, handler: string): string {
  const { waitingFor: sentences } = words.phases;
  return (sentences[handler as keyof typeof sentences] ?? sentences.other)(count, questionOf(handler));
}

/** Describes the outcome of a request (quorum, rejection or timeout) from the proposer's point of view. */
function meaningOf({ name }: General, { handler, names, as }: Happening & { readonly kind: "decided" }): string {
  const who = words.list(names);
  const { meanings } = words;
  if (as === "gave-up") return meanings.gaveUp(name);
  if (as === "refused") return meanings.refused(who, name);
  if (handler === "promise") return meanings.promised(who, name);
  return handler === "accept" ? meanings.accepted(who, name) : meanings.other(who, handler);
}

/** Describes a ballot. `owners` maps proposer ids to generals. */
export function ballotWords(ballot: number, owners: readonly number[], { generals }: World): string {
  const hasEpochs = generals.some(({ memory }) => fieldsOf(memory)["members"] !== undefined);
  const epoch = hasEpochs ? Math.floor(ballot / 10_000) : 0;
  const [counter, proposer] = [Math.floor((ballot - 10_000 * epoch) / 100), ballot % 100];
  const owner = ownerOf(ballot, owners);
  const name = (owner === undefined ? undefined : generals[owner])?.name;
  return words.ballot(counter, proposer, name, epoch);
}

/** The title of an operation: its caller and request. */
export function operationTitle(operation: Operation, generals: World["generals"]): string {
  const name = generals[operation.general]?.name ?? "?";
  return words.operation(name, operation.action, describeValue(operation.message), operation.key);
}

/** Describes an event in one sentence; undefined for an event that only accompanies another. */
export function happeningWords(happening: Happening, world: World): string | undefined {
  const nameOf = (general: number) => world.generals[general]?.name ?? "?";
  const said = words.happened;
  switch (happening.kind) {
    case "sent":
      return said.sent(titleOf(happening.message));
    case "delivered":
      return (happening.counted ? said.delivered : said.ignored)(titleOf(happening.message));
    case "lost":
      return (happening.why === "down" ? said.lostAtDead : said.lost)(titleOf(happening.message));
    case "duplicated":
      return said.duplicated(titleOf(happening.message), happening.copy.id);
    case "called":
    case "returned": {
      const operation = world.operations[happening.operation];
      if (operation === undefined) return undefined;
      const title = operationTitle(operation, world.generals);
      return happening.kind === "called" ? said.called(title) : said.returned(title, describeValue(operation.result));
    }
    case "decided":
      return said.decided[happening.as](
        nameOf(happening.general),
        happening.as === "quorum" ? agreed(happening.handler) : questionOf(happening.handler),
        words.list(happening.names),
      );
    case "wrote":
      return said.wrote(happening.process, happening.key, slotInWords(happening.slot, 400));
    case "crashed":
      return said.crashed(happening.process);
    case "restarted":
      return said.restarted(happening.process, happening.disk);
    case "started":
      return said.started(nameOf(happening.general));
    case "ended":
      return said.ended(nameOf(happening.general), describeValue(world.generals[happening.general]?.result));
    case "failed":
      return said.failed(happening.process, happening.message);
  }
}
