// Every runtime has `TextEncoder` and `TextDecoder`, but this package's `lib` setting does not declare them.
declare class TextEncoder {
  encode(text: string): Uint8Array;
}
declare class TextDecoder {
  constructor(label: "utf-8", options: { readonly fatal: boolean; readonly ignoreBOM: boolean });
  decode(bytes: Uint8Array): string;
}

const encoder = new TextEncoder();
// Keeps a leading U+FEFF instead of dropping it as a byte order mark.
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Encodes a string as UTF-8. */
export function encodeText(text: string): Uint8Array {
  return encoder.encode(text);
}

/** The length of a string in UTF-8. */
export function utf8Length(text: string): number {
  return /[\u0080-\uffff]/.test(text) ? encoder.encode(text).length : text.length;
}

/** Decodes UTF-8. Throws on invalid input. */
export function decodeText(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}
