import { messageOf } from "@quorate/primitives";

// Every JavaScript host has these classes, but this package compiles without the types of any host.
declare class TextEncoder {
  encode(text: string): Uint8Array;
}
declare class TextDecoder {
  constructor(label: "utf-8", options: { readonly fatal: boolean });
  decode(bytes: Uint8Array): string;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true });

const messageLengthMax = 1000;

/** Encodes a string as UTF-8. */
export function encodeText(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Decodes UTF-8, and throws if it is invalid. */
export function decodeText(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Truncates a message from user code so that it fits in a response. */
export function truncateMessage(message: string): string {
  if (message.length <= messageLengthMax) return message;
  // Do not split a surrogate pair.
  return `${message.slice(0, messageLengthMax).replace(/[\ud800-\udbff]$/, "")}…`;
}

/** Returns the message of any thrown value. Never throws. */
export function describeThrown(thrown: unknown): string {
  try {
    const message: unknown = messageOf(thrown);
    const text = String(message);
    return truncateMessage(text === "" ? "an error without a message" : text);
  } catch {
    return "a thrown value that cannot be converted to a string";
  }
}
