import { describeValue } from "./fields.ts";

const nameLengthMax = 128;

/** Returns `name` if it is a valid name for a machine, transition or effect type, and throws a TypeError otherwise. */
export function checkName(what: string, name: unknown): string {
  if (typeof name !== "string" || name === "") throw new TypeError(`${what} must be a non-empty string`);
  const quoted = JSON.stringify(name.slice(0, nameLengthMax));
  if (name.length > nameLengthMax)
    throw new TypeError(`${what} must be at most ${nameLengthMax} characters long, got ${quoted}…`);
  if (/[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u.test(name) || name.trim() !== name) {
    throw new TypeError(`${what} must be printable and must not start or end with a space, got ${quoted}`);
  }
  if (name.includes("/")) throw new TypeError(`${what} must not contain "/", got ${quoted}`);
  return name;
}

/** The names in a machine definition. */
export interface MachineNames {
  readonly name: string;
  readonly transitions: object;
}

/** Returns `name` if it is a transition of the machine, and throws a TypeError otherwise. */
export function checkTransitionName(what: string, name: unknown, machine: MachineNames): string {
  if (typeof name === "string" && Object.hasOwn(machine.transitions, name)) return name;
  throw new TypeError(`${what} must name a transition of ${machine.name}, got ${describeValue(name)}`);
}
