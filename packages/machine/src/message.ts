import { isRecord, describeValue } from "./fields.ts";
import type { AnyMachine, DeclaredTransitionName, InputOf } from "./machine.ts";
import { checkTransitionName } from "./names.ts";
import type { Message } from "./send.ts";
import { versionOf } from "./transition.ts";

/** The input argument of {@link message}, which is optional if its type allows undefined. */
type MessageInput<Machine extends AnyMachine, Name extends DeclaredTransitionName<Machine>> =
  string extends DeclaredTransitionName<Machine>
    ? [input?: unknown]
    : undefined extends InputOf<Machine, Name>
      ? [input?: InputOf<Machine, Name>]
      : [input: InputOf<Machine, Name>];

/**
 * Creates a message for the `send` list of a transition's result. Throws a TypeError if the machine has no such
 * transition. If the machine is given by name, the transition and input are checked on delivery.
 *
 * TypeScript cannot infer the type of a machine that refers to itself, directly or through another machine. In that
 * case, call `message` in a function whose return type is declared as {@link Message}.
 */
export function message<Machine extends AnyMachine, Name extends keyof Machine["transitions"] & string>(
  machine: Machine | string,
  id: string,
  transition: Name,
  ...input: MessageInput<Machine, Name>
): Message;
export function message(machine: AnyMachine | string, id: string, transition: string, input?: unknown): Message {
  const given = input === undefined ? {} : { input };
  if (typeof machine === "string") return { machine, id, transition, ...given };
  if (!isRecord(machine) || machine.kind !== "quorate-machine") {
    throw new TypeError(
      `the receiver of a message must be a machine definition or its name, got ${describeValue(machine)}`,
    );
  }
  checkTransitionName("a message", transition, machine);
  // `version` is not enumerable, so that the message is deeply equal to one whose machine was given by name.
  return Object.defineProperty({ machine: machine.name, id, transition, ...given }, "version", {
    value: versionOf(machine),
  });
}
