import { type FrameView, type Position, framesOf, positionOf } from "../language/index.ts";
import { responseNameOf } from "./message-names.ts";
import { isRejectionBody } from "./requests.ts";
import type { General, Message, CompiledScenario } from "./types.ts";

/** Returns the stack of a client's program, innermost frame first. It is empty if no program is running. */
export function framesOfGeneral({ program }: CompiledScenario, { thread }: General): readonly FrameView[] {
  return thread === undefined ? [] : framesOf(program, thread);
}

/** The statement that a client runs next, or at which it waits or failed. */
export function positionOfGeneral({ program }: CompiledScenario, { failure, thread }: General): Position | undefined {
  return failure?.position ?? (thread && positionOf(program, thread));
}

/** Describes a message without its sender and recipient: `prepare 101`, `promise 101`, `refusal of accept 101`. */
export function summarizeMessage({ kind, about, body }: Pick<Message, "kind" | "about" | "body">): string {
  if (kind === "request") return about;
  return isRejectionBody(body) ? `refusal of ${about}` : responseNameOf(about);
}

/** A message title, unique among in-flight messages except for duplicates: `prepare 101 · Lee → A0`. */
export function messageTitle(message: Message): string {
  return `${summarizeMessage(message)} · ${message.from} → ${message.to}`;
}
