import {
  type FunctionValue,
  type Thread,
  type Value,
  callFunction,
  cloneThread,
  copyValue,
  describeValue,
  getFunction,
  globalOf,
  isFunctionValue,
  reject,
  resume,
} from "../language/index.ts";
import { tryCopyData } from "./data.ts";
import { type Draft, failProgram, commitDraft, globalsOf, impossibleResult, functionNameOf } from "./draft.ts";
import { createOperationRecorder } from "./operations.ts";
import { requestNameOf } from "./message-names.ts";
import type { ActionResult, General, Message, PendingRequest, CompiledScenario } from "./types.ts";

/** Sends a request to acceptors and suspends the client until a quorum agrees, none can, or it times out. */
export function broadcastRequest(draft: Draft, thread: Thread, args: readonly Value[]): void {
  const { world, general, compiled } = draft;
  const [names, handler, request, isQuorum] = args;
  const problem = validateAskArguments(compiled, args);
  if (problem !== undefined) return throwInProgram(draft, thread, problem);
  const body = tryCopyData(request);
  if (body.kind === "problem")
    return throwInProgram(draft, thread, `invalid request passed to \`ask\`: ${body.message}`);
  const attempt = general.attempts + 1;
  const recipients = names as readonly string[];
  const handlerName = functionNameOf(compiled.program, handler as FunctionValue);
  const messages = recipients.map(
    (to, offset): Message => ({
      id: world.nextMessage + offset,
      kind: "request",
      handler: handlerName,
      from: general.name,
      to,
      body: body.value,
      ballot: numericField(request, "ballot"),
      about: describeRequest(handlerName, request),
      attempt,
      copyOf: undefined,
    }),
  );
  const pendingRequest: PendingRequest = { attempt, handler: handlerName, recipients, isQuorum, answers: [] };
  draft.world = {
    ...world,
    network: [...world.network, ...messages],
    nextMessage: world.nextMessage + messages.length,
  };
  draft.general = { ...general, phase: "waiting", thread, pendingRequest, attempts: attempt };
  for (const message of messages) draft.events.push({ kind: "sent", message });
  checkQuorum(draft);
}

/** Throws a catchable error in the program. */
function throwInProgram(draft: Draft, thread: Thread, message: string): void {
  const result = reject(draft.compiled.program, thread, message, createOperationRecorder(draft));
  if (result.kind === "failed") failProgram(draft, result);
}

function numericField(request: Value, name: string): number | undefined {
  if (typeof request !== "object" || request === null) return undefined;
  const value = (request as Readonly<Record<string, Value>>)[name];
  return typeof value === "number" ? value : undefined;
}

function describeRequest(handler: string, request: Value): string {
  const requestName = requestNameOf(handler);
  const ballot = numericField(request, "ballot");
  if (ballot !== undefined) return `${requestName} ${ballot}`;
  const epoch = numericField(request, "epoch");
  return epoch === undefined ? requestName : `${requestName} epoch ${epoch}`;
}

function validateAskArguments(
  { acceptors, program }: CompiledScenario,
  [names, handler, , isQuorum]: readonly Value[],
): string | undefined {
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
  // Acceptors share the source, but cannot access the requesting client's variables.
  if (getFunction(program, functionNameOf(program, handler))?.code !== handler.code)
    return "the second argument of `ask` must be a top-level function, such as `promise`";
  if (!isFunctionValue(isQuorum))
    return "the last argument of `ask` must be a function that tests whether a list of names is a quorum";
  return undefined;
}

/** Resumes a client if its request has reached a quorum or can no longer reach one. */
function checkQuorum(draft: Draft): void {
  const { general, compiled } = draft;
  const { pendingRequest, thread } = general;
  if (pendingRequest === undefined || thread === undefined) return;
  const agreed = pendingRequest.answers.filter(({ isRefusal }) => !isRefusal).map(({ from }) => from);
  const refused = pendingRequest.answers.filter(({ isRefusal }) => isRefusal).map(({ from }) => from);
  const hasQuorum = (names: readonly string[]): boolean | undefined => {
    // Run on a copy that includes the captured variables, so that side effects cannot modify the previous state.
    const copy = cloneThread({ ...thread, stack: [...thread.stack, pendingRequest.isQuorum] });
    const isQuorum = copy.stack.at(-1) as FunctionValue;
    const ended = callFunction(compiled.program, isQuorum, [[...names]], globalsOf(compiled, copy));
    if (ended.kind === "returned") return Boolean(ended.value);
    failProgram(draft, ended);
    return undefined;
  };
  const isWon = hasQuorum(agreed);
  if (isWon === undefined) return;
  if (isWon) return resumeWithResponses(draft, agreed, "quorum");
  const isPossible = hasQuorum(pendingRequest.recipients.filter((name) => !refused.includes(name)));
  if (isPossible === false) resumeWithResponses(draft, refused, "refused");
}

/** Resumes a waiting client with the responses received so far. */
function resumeWithResponses(draft: Draft, names: readonly string[], as: "quorum" | "refused" | "gave-up"): void {
  const { general, index, compiled } = draft;
  const { pendingRequest, thread } = general as General & {
    readonly pendingRequest: PendingRequest;
    readonly thread: Thread;
  };
  const refusals = pendingRequest.answers.filter(({ isRefusal }) => isRefusal);
  const value: Value = {
    won: as === "quorum",
    answers: pendingRequest.answers
      .filter(({ isRefusal }) => !isRefusal)
      .map(({ from, body }) => ({ ...(copyValue(body) as Record<string, Value>), from })),
    refused: Math.max(0, ...refusals.map(({ body }) => (body as { readonly refused: number }).refused)),
    refusals: refusals.map(({ from, body }) => ({ ...(copyValue(body) as Record<string, Value>), from })),
  };
  const resumed = cloneThread(thread);
  resume(compiled.program, resumed, value);
  draft.general = {
    ...general,
    phase: "ready",
    thread: resumed,
    memory: globalOf(compiled.program, resumed, "self"),
    pendingRequest: undefined,
  };
  draft.events.push({ kind: "decided", general: index, handler: pendingRequest.handler, names, as });
}

/** Times out a waiting client, which continues with the responses that it has. */
export function timeOutRequest(draft: Draft): ActionResult {
  const { name, pendingRequest } = draft.general;
  if (pendingRequest === undefined) return impossibleResult(`${name} has no pending request`);
  resumeWithResponses(
    draft,
    pendingRequest.answers.map(({ from }) => from),
    "gave-up",
  );
  return commitDraft(draft);
}

/** Delivers a response to a client. It counts once per acceptor, and only if it belongs to the current request. */
export function deliverResponse(draft: Draft, message: Message): ActionResult {
  const { pendingRequest } = draft.general;
  const counted =
    pendingRequest !== undefined &&
    pendingRequest.attempt === message.attempt &&
    pendingRequest.answers.every(({ from }) => from !== message.from);
  draft.events.push({ kind: "delivered", message, counted });
  if (counted) {
    const { from, body } = message;
    // Keep request order, so that the program cannot observe which acceptor responded first.
    const known = [...pendingRequest.answers, { from, body, isRefusal: isRejectionBody(body) }];
    const answers = pendingRequest.recipients.flatMap((name) => known.filter((each) => each.from === name));
    draft.general = { ...draft.general, pendingRequest: { ...pendingRequest, answers } };
    checkQuorum(draft);
  }
  return commitDraft(draft);
}

/** Whether a response is a rejection, which names the conflicting ballot. */
export function isRejectionBody(body: Value): boolean {
  return typeof body === "object" && body !== null && typeof (body as { refused?: unknown }).refused === "number";
}
