import { messageOf } from "@quorate/primitives";
import type { Frame } from "@quorate/replica";
import { encodeFrame } from "./encode.ts";

/**
 * Encodes a frame, splitting it into several that fit the size limit and keep the order of its messages. A message that
 * is too large by itself or cannot be encoded is dropped and reported.
 */
export function encodeWithinLimit(frame: Frame, bytesMax: number, onLost: (reason: string) => void): readonly Buffer[] {
  let bytes: Buffer;
  try {
    bytes = encodeFrame(frame);
  } catch (error) {
    onLost(messageOf(error));
    return [];
  }
  if (bytes.length <= bytesMax) return [bytes];
  const { messages } = frame;
  if (messages.length <= 1) {
    onLost(`a message of ${bytes.length} bytes exceeds the frame limit of ${bytesMax} bytes`);
    return [];
  }
  const half = Math.ceil(messages.length / 2);
  return [messages.slice(0, half), messages.slice(half)].flatMap((part) =>
    encodeWithinLimit({ ...frame, messages: part }, bytesMax, onLost),
  );
}
