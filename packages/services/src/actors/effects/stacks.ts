import { stackLengthMax } from "@quorate/primitives";
import { cutText } from "@quorate/protos/codecs";
import type { PendingEffect, Tag } from "../transitions/tag.ts";

// Pure functions for the stack traces of an instance's retrying effects.

/** The total size of an instance's stacks. The most recent ones are kept. */
const stacksBytesMax = 16 * 1024;
const causeLengthMax = 500;

/** The error with which an attempt has ended. */
export interface Thrown {
  readonly message: string;
  readonly stack: string | undefined;
}

/** Replaces the stack of an effect. It includes the whole message, of which the effect itself keeps only the start. */
export function withStack(
  stacks: Tag["stacks"],
  { id, error }: PendingEffect,
  { message, stack = "" }: Thrown,
): Tag["stacks"] {
  const others = Object.entries(stacks ?? {}).filter(([key]) => key !== id);
  const text = message === error || stack.includes(message) ? stack : `${message}\n${stack}`.trimEnd();
  const all = text === "" ? others : [[id, cutText(text, stackLengthMax).toWellFormed()] as const, ...others];
  let bytes = 0;
  return Object.fromEntries(all.filter((each) => (bytes += Buffer.byteLength(JSON.stringify(each))) <= stacksBytesMax));
}

export function stackOf({ stacks = {} }: Tag, { id }: PendingEffect): string | undefined {
  return Object.hasOwn(stacks, id) ? stacks[id] : undefined;
}

/** The first line of the last error in a chain of causes. */
export function rootCauseOf(stack: string | undefined): string | undefined {
  const cause = [...(stack ?? "").matchAll(/^Caused by: (.+)/gm)].at(-1)?.[1];
  return cause && cutText(cause, causeLengthMax);
}
