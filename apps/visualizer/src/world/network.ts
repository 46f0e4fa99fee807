import { type CallResult, type Value, callFunction, copyValue, valueKey } from "../language/index.ts";
import { type Data, tryCopyData } from "./data.ts";
import { appliedResult, impossibleResult, updateClient } from "./draft.ts";
import { deliverResponse } from "./requests.ts";
import { newAcceptor } from "./stage.ts";
import type { Acceptor, ActionResult, Failure, WorldEvent, Message, CompiledScenario, World } from "./types.ts";

/** Delivers an in-flight message. An acceptor serves it immediately, and a crashed process drops it. */
export function deliver(compiled: CompiledScenario, world: World, id: number): ActionResult {
  const message = world.network.find((each) => each.id === id);
  if (message === undefined) return impossibleResult(`message ${id} is not in flight`);
  const rest = { ...world, network: world.network.filter((each) => each !== message) };
  const acceptor = rest.acceptors.findIndex(({ name }) => name === message.to);
  if (acceptor >= 0) return serveRequest(compiled, rest, acceptor, message);
  const general = rest.generals.findIndex(({ name }) => name === message.to);
  if (rest.generals[general]?.phase === "crashed") return loseMessage(rest, message, "down");
  return updateClient(compiled, rest, general, (draft) => deliverResponse(draft, message));
}

function loseMessage(world: World, message: Message, why: "chosen" | "down"): ActionResult {
  return appliedResult(world, [{ kind: "lost", message, why }]);
}

function serveRequest(compiled: CompiledScenario, world: World, index: number, message: Message): ActionResult {
  const acceptor = world.acceptors[index] as Acceptor;
  if (!acceptor.isUp) return loseMessage(world, message, "down");
  const disk = copyValue(acceptor.disk);
  const globals = { self: { name: acceptor.name }, acceptors: compiled.acceptors };
  const ended = callFunction(compiled.program, message.handler, [disk, copyValue(message.body)], globals);
  const { lines: ran } = ended;
  const events: WorldEvent[] = [{ kind: "delivered", message, counted: true }];
  const written = tryCopyData(disk);
  const body = tryCopyData(ended.kind === "returned" ? ended.value : undefined);
  if (ended.kind === "failed" || written.kind === "problem" || body.kind === "problem") {
    const failure = toHandlerFailure(message.handler, ended, written, body);
    events.push({ kind: "failed", process: acceptor.name, message: failure.message });
    return withAcceptor(world, index, { ...acceptor, ran, failure }, [], events);
  }
  const reply: Message = {
    ...message,
    id: world.nextMessage,
    kind: "answer",
    from: acceptor.name,
    to: message.from,
    body: body.value,
    copyOf: undefined,
  };
  events.push(...diskWriteEventsOf(acceptor, written.value), { kind: "sent", message: reply });
  const served = { ...acceptor, disk: written.value, ran, failure: undefined };
  return withAcceptor(world, index, served, [reply], events);
}

/** Why a handler failed: it threw, or it stored or returned something other than plain data. */
function toHandlerFailure(handler: string, ended: CallResult, written: Data, body: Data): Failure {
  if (ended.kind === "failed") return { message: ended.message, position: ended.position };
  const [what, why] =
    written.kind === "problem" ? ["wrote an invalid value to disk", written] : ["returned an invalid response", body];
  return { message: `\`${handler}\` ${what}: ${why.kind === "problem" ? why.message : ""}`, position: undefined };
}

function withAcceptor(
  world: World,
  index: number,
  acceptor: Acceptor,
  sent: readonly Message[],
  events: readonly WorldEvent[],
): ActionResult {
  const next: World = {
    ...world,
    acceptors: world.acceptors.with(index, acceptor),
    network: [...world.network, ...sent],
    nextMessage: world.nextMessage + sent.length,
  };
  return appliedResult(next, events);
}

/** The slots that a handler changed. */
function diskWriteEventsOf({ name, disk: before }: Acceptor, after: Value): readonly WorldEvent[] {
  const slotsBefore = slotsOf(before);
  return Object.entries(slotsOf(after))
    .filter(([key, slot]) => !(key in slotsBefore) || valueKey(slotsBefore[key]) !== valueKey(slot))
    .map(([key, slot]) => ({ kind: "wrote", process: name, key, slot }));
}

/** The slots on an acceptor's disk, by key. */
export function slotsOf(disk: Value): Readonly<Record<string, Value>> {
  return disk as Readonly<Record<string, Value>>;
}

/** Drops a message permanently. */
export function dropMessage(world: World, id: number): ActionResult {
  const message = world.network.find((each) => each.id === id);
  if (message === undefined) return impossibleResult(`message ${id} is not in flight`);
  return loseMessage({ ...world, network: world.network.filter((each) => each !== message) }, message, "chosen");
}

/** Inserts a copy of a message directly after it. */
export function duplicateMessage(world: World, id: number): ActionResult {
  const index = world.network.findIndex((each) => each.id === id);
  const message = world.network[index];
  if (message === undefined) return impossibleResult(`message ${id} is not in flight`);
  const copy: Message = { ...message, id: world.nextMessage, copyOf: message.copyOf ?? message.id };
  const network = world.network.toSpliced(index + 1, 0, copy);
  return appliedResult({ ...world, network, nextMessage: copy.id + 1 }, [{ kind: "duplicated", message, copy }]);
}

/** Moves a message right before another one, or to the end. */
export function moveMessage(world: World, id: number, before: number | undefined): ActionResult {
  const message = world.network.find((each) => each.id === id);
  if (message === undefined) return impossibleResult(`message ${id} is not in flight`);
  const rest = world.network.filter((each) => each !== message);
  const index = before === undefined ? rest.length : rest.findIndex((each) => each.id === before);
  if (index < 0) return impossibleResult(`message ${String(before)} must be a different message in flight`);
  const network = rest.toSpliced(index, 0, message);
  return appliedResult({ ...world, network }, []);
}

/** Crashes an acceptor's process. Its disk is preserved. */
export function crashAcceptor(world: World, index: number): ActionResult {
  const acceptor = world.acceptors[index];
  if (acceptor === undefined) return impossibleResult(`there is no acceptor ${index}`);
  if (!acceptor.isUp) return impossibleResult(`${acceptor.name} has already crashed`);
  const crashed = { ...acceptor, isUp: false, ran: [], failure: undefined };
  return withAcceptor(world, index, crashed, [], [{ kind: "crashed", process: acceptor.name }]);
}

/** Restarts an acceptor with its existing disk or an empty one. */
export function restartAcceptor(world: World, index: number, disk: "kept" | "wiped"): ActionResult {
  const acceptor = world.acceptors[index];
  if (acceptor === undefined) return impossibleResult(`there is no acceptor ${index}`);
  if (acceptor.isUp) return impossibleResult(`${acceptor.name} is up; crash it first`);
  const { name } = acceptor;
  const restarted = disk === "kept" ? { ...acceptor, isUp: true } : newAcceptor(name);
  return withAcceptor(world, index, restarted, [], [{ kind: "restarted", process: name, disk }]);
}
