import { messageOf } from "@quorate/primitives";

/** Formats a count with its singular or plural noun. */
export function pluralize(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** Returns the type of a value for an error message, which must not show the value because it may be a secret. */
export function describeType(value: unknown): string {
  return value === null ? "null" : Array.isArray(value) ? "array" : typeof value;
}

/** Returns the first line of an error message, without the advice that may follow it. */
export function firstLineOf(error: unknown): string {
  return messageOf(error).split("\n", 1)[0] ?? "";
}
