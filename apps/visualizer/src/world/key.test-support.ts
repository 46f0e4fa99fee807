import { graphKey, threadKey, valueKey } from "../language/index.ts";
import type { Acceptor, General, Message, Operation, World } from "./types.ts";

// Successive states share most of their parts, so most keys are already cached.
const generalKeys = new WeakMap<General, string>();
const acceptorKeys = new WeakMap<Acceptor, string>();
const messageKeys = new WeakMap<Message, string>();

function cachedKey<Part extends object>(keys: WeakMap<Part, string>, part: Part, make: (part: Part) => string) {
  let key = keys.get(part);
  if (key === undefined) keys.set(part, (key = make(part)));
  return key;
}

/**
 * A key that is equal for simulation states with the same possible futures and history, regardless of the order of the
 * message list.
 */
export function keyOfWorld(world: World): string {
  return [
    ...world.generals.map((general) => cachedKey(generalKeys, general, keyOfGeneral)),
    ...world.acceptors.map((acceptor) => cachedKey(acceptorKeys, acceptor, keyOfAcceptor)),
    // The order of the list does not affect what can happen.
    ...world.network.map((message) => cachedKey(messageKeys, message, keyOfMessage)).toSorted(),
    keyOfHistory(world.operations),
  ].join("\n");
}

function keyOfGeneral({ phase, proposer, memory, thread, pendingRequest, attempts }: General): string {
  const responses = pendingRequest?.answers.map(({ from, body }) => `${from}${valueKey(body)}`) ?? [];
  return `${phase} ${proposer} ${attempts} ${thread ? threadKey(thread) : valueKey(memory)} ${responses.join()}`;
}

function keyOfAcceptor({ isUp, disk }: Acceptor): string {
  return `${isUp ? "up" : "down"} ${valueKey(disk)}`;
}

function keyOfMessage({ kind, handler, from, to, body, attempt }: Message): string {
  return `${kind} ${handler} ${from} ${to} ${attempt} ${valueKey(body)}`;
}

/** Serializes calls and returns in their relative order, without their timestamps. */
export function keyOfHistory(operations: readonly Operation[]): string {
  return operations
    .flatMap(({ general, key, actionValue, message, called, returned, result }, index) => [
      { at: called, text: `${index} ${general} ${key} ${graphKey(actionValue)} ${valueKey(message)}` },
      ...(returned === undefined ? [] : [{ at: returned, text: `${index} ${valueKey(result)}` }]),
    ])
    .toSorted((a, b) => a.at - b.at)
    .map(({ text }) => text)
    .join(";");
}
