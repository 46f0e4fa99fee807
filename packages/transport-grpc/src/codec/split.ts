import { messageOf } from "@quorate/primitives";
import type { Frame } from "@quorate/replica";
import { type EncodedFrame, encodeInParts, lengthOf } from "./encode.ts";

/**
 * Encodes a frame, splitting it into several that fit the size limit and keep the order of its messages. A message that
 * is too large by itself or cannot be encoded is dropped and reported.
 */
export function encodeWithinLimit(
  frame: Frame,
  bytesMax: number,
  onLost: (reason: string) => void,
): readonly EncodedFrame[] {
  let encoded: EncodedFrame;
  try {
    encoded = encodeInParts(frame);
  } catch (error) {
    onLost(messageOf(error));
    return [];
  }
  if (lengthOf(encoded) <= bytesMax) return [encoded];
  const { messages } = frame;
  if (messages.length <= 1) {
    onLost(`a message of ${lengthOf(encoded)} bytes exceeds the frame limit of ${bytesMax} bytes`);
    return [];
  }
  const half = Math.ceil(messages.length / 2);
  return [messages.slice(0, half), messages.slice(half)].flatMap((part) =>
    encodeWithinLimit({ ...frame, messages: part }, bytesMax, onLost),
  );
}
