import { checkExactFields, isRecord, shown } from "./fields.ts";
import { jsonText } from "./json.ts";
import { type AnyMachine, findTransition } from "./machine.ts";
import { checkName } from "./names.ts";

/** A call of a transition of an instance, as returned by {@link message}. */
export interface Message {
  /** The name of the receiver's machine. */
  readonly machine: string;
  /** The receiver's instance ID. */
  readonly id: string;
  /** The name of the transition to call. */
  readonly transition: string;
  /** The transition's input. It must be JSON, and is validated on delivery like any other input. */
  readonly input?: unknown;
}

/** The stored form of a message. */
export interface SentMessage extends Omit<Message, "input"> {
  /** The transition's input, encoded as JSON. */
  readonly input?: string;
}

/**
 * Creates a message for the `send` list of a transition's result. `machine` is a definition or a machine's name. Throws
 * a TypeError if the definition has no such transition.
 */
export function message(machine: AnyMachine | string, id: string, transition: string, input?: unknown): Message {
  const given = input === undefined ? {} : { input };
  if (typeof machine === "string") return { machine, id, transition, ...given };
  if (!isRecord(machine) || machine.kind !== "quorate-machine") {
    throw new TypeError(`the receiver of a message must be a machine definition or its name, got ${shown(machine)}`);
  }
  requireTransition(machine, transition);
  return { machine: machine.name, id, transition, ...given };
}

const messageFields = ["machine", "id", "transition", "input"];

/** Whether a value is meant as a message or a list of them, even if it is not a valid one. */
export function resemblesMessages(value: unknown): boolean {
  return Array.isArray(value) ? value.some(resemblesMessage) : resemblesMessage(value);
}

function resemblesMessage(value: unknown): boolean {
  return isRecord(value) && "machine" in value && ("transition" in value || "id" in value);
}

/** Validates and encodes the `send` list in a result of `sender`. Throws a TypeError if it is invalid. */
export function sentMessages(send: unknown, sender: AnyMachine): readonly SentMessage[] {
  if (!Array.isArray(send)) throw new TypeError("send must be an array of messages: send: [message(...)]");
  // Unlike map, Array.from visits the holes of a sparse array.
  return Array.from(send, (item: unknown, index) => sentMessage(item, `send[${index}]`, sender));
}

function sentMessage(item: unknown, where: string, sender: AnyMachine): SentMessage {
  if (!isRecord(item) || Array.isArray(item)) throw new TypeError(`${where} must be a message, got ${shown(item)}`);
  checkExactFields(item, messageFields, where);
  const { id, input } = item;
  const machine = checkName(`${where}.machine`, item["machine"]);
  const transition = checkName(`${where}.transition`, item["transition"]);
  if (typeof id !== "string" || id === "") {
    throw new TypeError(`${where}.id must be a non-empty string, got ${shown(id)}`);
  }
  if (machine === sender.name) requireTransition(sender, transition);
  return { machine, id, transition, ...(input === undefined ? {} : { input: jsonText(input, `${where}.input`) }) };
}

function requireTransition(receiver: AnyMachine, transition: string): void {
  if (findTransition(receiver, transition) !== undefined) return;
  throw new TypeError(`a message to ${receiver.name} must name one of its transitions, got ${shown(transition)}`);
}
