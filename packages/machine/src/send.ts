import { checkExactFields, isRecord, describeValue, isObject } from "./fields.ts";
import { encodeJsonOrThrow } from "./json.ts";
import { type MachineNames, checkName, checkTransitionName } from "./names.ts";

/** A message that calls a transition on a state machine instance. `message` creates one. */
export interface Message {
  /** The name of the receiver's machine. */
  readonly machine: string;
  /** The receiver's instance ID. */
  readonly id: string;
  /** The name of the transition to call. */
  readonly transition: string;
  /** The transition's input. It must be JSON, and is validated on delivery like any other input. */
  readonly input?: unknown;
  /**
   * The version of the receiver's machine that the input is written for. `message` takes it from the definition. Default:
   * the version that the sender's node has loaded.
   */
  readonly version?: number;
}

/** The stored form of a message. */
export interface SentMessage extends Omit<Message, "input"> {
  /** The transition's input, encoded as JSON. */
  readonly input?: string;
}

const messageFields = ["machine", "id", "transition", "input", "version"];

/** Whether a value is meant as a message or a list of them, even if it is not a valid one. */
export function resemblesMessages(value: unknown): boolean {
  return Array.isArray(value) ? value.flat().some(resemblesMessage) : resemblesMessage(value);
}

function resemblesMessage(value: unknown): boolean {
  return isRecord(value) && "machine" in value && ("transition" in value || "id" in value);
}

/** Validates and encodes the `send` list in a result of `sender`. Throws a TypeError if it is invalid. */
export function parseMessages(send: unknown, sender: MachineNames): readonly SentMessage[] {
  if (!Array.isArray(send)) throw new TypeError("send must be an array of messages: send: [message(...)]");
  // Unlike map, Array.from visits the holes of a sparse array.
  return Array.from(send, (item: unknown, index) => parseMessage(item, `send[${index}]`, sender));
}

function parseMessage(item: unknown, where: string, sender: MachineNames): SentMessage {
  if (!isObject(item)) throw new TypeError(`${where} must be a message, got ${describeValue(item)}`);
  checkExactFields(item, messageFields, where);
  const { id, input, version } = item;
  const machine = checkName(`${where}.machine`, item["machine"]);
  const transition = checkName(`${where}.transition`, item["transition"]);
  if (typeof id !== "string" || id === "") {
    throw new TypeError(`${where}.id must be a non-empty string, got ${describeValue(id)}`);
  }
  if (machine === sender.name) checkTransitionName(where, transition, sender);
  if (version !== undefined && !(Number.isSafeInteger(version) && Number(version) >= 1)) {
    throw new TypeError(`${where}.version must be a positive integer, got ${describeValue(version)}`);
  }
  const sent = {
    machine,
    id,
    transition,
    ...(input === undefined ? {} : { input: encodeJsonOrThrow(input, `${where}.input`) }),
  };
  // `version` is not enumerable, because users' tests compare messages field by field.
  return version === undefined ? sent : Object.defineProperty(sent, "version", { value: version });
}
