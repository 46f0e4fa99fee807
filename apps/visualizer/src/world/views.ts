import { type FrameView, type Position, framesOf, positionOf } from "../language/index.ts";
import { answerTo } from "./paper.ts";
import { isRefusal } from "./questions.ts";
import type { General, Message, Stage } from "./types.ts";

/** The stack of a general's program, innermost frame first; empty where none runs. */
export function framesOfGeneral({ program }: Stage, { thread }: General): readonly FrameView[] {
  return thread === undefined ? [] : framesOf(program, thread);
}

/** The statement that a general runs next, or at which it waits or failed. */
export function positionOfGeneral({ program }: Stage, { failure, thread }: General): Position | undefined {
  return failure?.position ?? (thread && positionOf(program, thread));
}

/** Describes a message without its sender and recipient: `prepare 101`, `promise 101`, `refusal of accept 101`. */
export function gistOf({ kind, about, body }: Pick<Message, "kind" | "about" | "body">): string {
  if (kind === "request") return about;
  return isRefusal(body) ? `refusal of ${about}` : answerTo(about);
}

/** A message title, unique among in-flight messages except for duplicates: `prepare 101 · Lee → A0`. */
export function titleOf(message: Message): string {
  return `${gistOf(message)} · ${message.from} → ${message.to}`;
}
