import {
  type FunctionValue,
  type Thread,
  type Value,
  callFunction,
  cloneThread,
  copyValue,
  describeValue,
  functionValue,
  globalOf,
  isFunctionValue,
  reject,
  resume,
} from "../language/index.ts";
import { dataOf } from "./data.ts";
import { type Draft, draftOf, fail, finished, globalsOf, impossible, nameOf } from "./draft.ts";
import { watchOf } from "./operations.ts";
import { questionOf } from "./paper.ts";
import type { Applied, General, Message, Question, Stage, World } from "./types.ts";

/** Sends a request to acceptors and makes the general wait. */
export function ask(draft: Draft, thread: Thread, args: readonly Value[]): void {
  const { world, general, stage } = draft;
  const [names, handler, request, isQuorum] = args;
  const problem = askProblem(stage, args);
  if (problem !== undefined) return refuse(draft, thread, problem);
  const body = dataOf(request);
  if (body.kind === "problem") return refuse(draft, thread, `invalid request passed to \`ask\`: ${body.message}`);
  const attempt = general.attempts + 1;
  const asked = names as readonly string[];
  const handlerName = nameOf(stage.program, handler as FunctionValue);
  const messages = asked.map(
    (to, offset): Message => ({
      id: world.nextMessage + offset,
      kind: "request",
      handler: handlerName,
      from: general.name,
      to,
      body: body.value,
      ballot: numberIn(request, "ballot"),
      about: aboutOf(handlerName, request),
      attempt,
      copyOf: undefined,
    }),
  );
  const question: Question = { attempt, handler: handlerName, asked, isQuorum, answers: [] };
  draft.world = {
    ...world,
    network: [...world.network, ...messages],
    nextMessage: world.nextMessage + messages.length,
  };
  draft.general = { ...general, phase: "waiting", thread, question, attempts: attempt };
  for (const message of messages) draft.happenings.push({ kind: "sent", message });
  settle(draft);
}

/** Throws a catchable error in the program. */
function refuse(draft: Draft, thread: Thread, message: string): void {
  const result = reject(draft.stage.program, thread, message, watchOf(draft));
  if (result.kind === "failed") fail(draft, result);
}

function numberIn(request: Value, name: string): number | undefined {
  if (typeof request !== "object" || request === null) return undefined;
  const value = (request as Readonly<Record<string, Value>>)[name];
  return typeof value === "number" ? value : undefined;
}

function aboutOf(handler: string, request: Value): string {
  const question = questionOf(handler);
  const ballot = numberIn(request, "ballot");
  if (ballot !== undefined) return `${question} ${ballot}`;
  const epoch = numberIn(request, "epoch");
  return epoch === undefined ? question : `${question} epoch ${epoch}`;
}

function askProblem({ acceptors, program }: Stage, [names, handler, , isQuorum]: readonly Value[]): string | undefined {
  if (!Array.isArray(names)) return "the first argument of `ask` must be an array of acceptor names";
  const unknown = names.findIndex((name) => typeof name !== "string" || !acceptors.includes(name));
  if (unknown >= 0) {
    const name: Value = names[unknown] as Value;
    const text = typeof name === "string" ? name : describeValue(name, 60);
    return `unknown acceptor ${text}; the acceptors are ${acceptors.join(", ")}`;
  }
  if (new Set(names).size < names.length) return "the acceptor names passed to `ask` must be unique";
  if (!isFunctionValue(handler))
    return "the second argument of `ask` must be the function that acceptors run, such as `promise`";
  // Acceptors share the source, but cannot access the requesting general's variables.
  if (functionValue(program, nameOf(program, handler))?.code !== handler.code)
    return "the second argument of `ask` must be a top-level function, such as `promise`";
  if (!isFunctionValue(isQuorum))
    return "the last argument of `ask` must be a function that tests whether a list of names is a quorum";
  return undefined;
}

/** Resumes a general if its request has reached a quorum or can no longer reach one. */
function settle(draft: Draft): void {
  const { general, stage } = draft;
  const { question, thread } = general;
  if (question === undefined || thread === undefined) return;
  const agreed = question.answers.filter(({ isRefusal }) => !isRefusal).map(({ from }) => from);
  const refused = question.answers.filter(({ isRefusal }) => isRefusal).map(({ from }) => from);
  const hasQuorum = (names: readonly string[]): boolean | undefined => {
    // Run on a copy that includes the captured variables, so that side effects cannot modify the previous state.
    const copy = cloneThread({ ...thread, stack: [...thread.stack, question.isQuorum] });
    const isQuorum = copy.stack.at(-1) as FunctionValue;
    const ended = callFunction(stage.program, isQuorum, [[...names]], globalsOf(stage, copy));
    if (ended.kind === "returned") return Boolean(ended.value);
    fail(draft, ended);
    return undefined;
  };
  const isWon = hasQuorum(agreed);
  if (isWon === undefined) return;
  if (isWon) return goOn(draft, agreed, "quorum");
  const isPossible = hasQuorum(question.asked.filter((name) => !refused.includes(name)));
  if (isPossible === false) goOn(draft, refused, "refused");
}

/** Resumes a waiting general with the responses received so far. */
function goOn(draft: Draft, names: readonly string[], as: "quorum" | "refused" | "gave-up"): void {
  const { general, index, stage } = draft;
  const { question, thread } = general as General & { readonly question: Question; readonly thread: Thread };
  const refusals = question.answers.filter(({ isRefusal }) => isRefusal);
  const value: Value = {
    won: as === "quorum",
    answers: question.answers
      .filter(({ isRefusal }) => !isRefusal)
      .map(({ from, body }) => ({ ...(copyValue(body) as Record<string, Value>), from })),
    refused: Math.max(0, ...refusals.map(({ body }) => (body as { readonly refused: number }).refused)),
    refusals: refusals.map(({ from, body }) => ({ ...(copyValue(body) as Record<string, Value>), from })),
  };
  const resumed = cloneThread(thread);
  resume(stage.program, resumed, value);
  draft.general = {
    ...general,
    phase: "ready",
    thread: resumed,
    memory: globalOf(stage.program, resumed, "self"),
    question: undefined,
  };
  draft.happenings.push({ kind: "decided", general: index, handler: question.handler, names, as });
}

/** Times out a waiting general, which continues with the responses that it has. */
export function giveUp(stage: Stage, world: World, index: number): Applied {
  const draft = draftOf(stage, world, index);
  if (draft === undefined) return impossible(`there is no general ${index}`);
  const { name, question } = draft.general;
  if (question === undefined) return impossible(`${name} has no pending request`);
  goOn(
    draft,
    question.answers.map(({ from }) => from),
    "gave-up",
  );
  return finished(draft);
}

/** Delivers a response to a general. It counts once per acceptor, and only if it belongs to the current request. */
export function answer(stage: Stage, world: World, index: number, message: Message): Applied {
  const draft = draftOf(stage, world, index);
  if (draft === undefined) return impossible(`there is no general ${index}`);
  const { question } = draft.general;
  const counted =
    question !== undefined &&
    question.attempt === message.attempt &&
    question.answers.every(({ from }) => from !== message.from);
  draft.happenings.push({ kind: "delivered", message, counted });
  if (counted) {
    const { from, body } = message;
    // Keep request order, so that the program cannot observe which acceptor responded first.
    const known = [...question.answers, { from, body, isRefusal: isRefusal(body) }];
    const answers = question.asked.flatMap((name) => known.filter((each) => each.from === name));
    draft.general = { ...draft.general, question: { ...question, answers } };
    settle(draft);
  }
  return finished(draft);
}

/** Whether a response is a rejection, which names the conflicting ballot. */
export function isRefusal(body: Value): boolean {
  return typeof body === "object" && body !== null && typeof (body as { refused?: unknown }).refused === "number";
}
