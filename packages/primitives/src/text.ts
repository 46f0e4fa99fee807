// Every runtime has `TextDecoder`, but this package's `lib` setting does not declare it.
declare class TextDecoder {
  constructor(label: string, options: { readonly fatal: boolean });
  decode(bytes: Uint8Array, options: { readonly stream: boolean }): string;
}

const notText = "it is not UTF-8 text; save it as UTF-8, or as UTF-16 with a byte order mark";

/**
 * Returns a function that decodes the consecutive chunks of a user's text file. A byte order mark selects UTF-16, and
 * all other text is UTF-8 (R28). The function throws an error that names the encodings to save in.
 */
export function createTextDecoder(): (bytes: Uint8Array, isLast: boolean) => string {
  let decoder: TextDecoder | undefined;
  return (bytes, isLast) => {
    const mark = `${bytes[0]} ${bytes[1]}`;
    decoder ??= new TextDecoder({ "255 254": "utf-16le", "254 255": "utf-16be" }[mark] ?? "utf-8", { fatal: true });
    let text: string;
    try {
      text = decoder.decode(bytes, { stream: !isLast });
    } catch (cause) {
      throw new Error(notText, { cause });
    }
    // UTF-16 without a mark, and UTF-32, would otherwise pass as text with NUL characters.
    if (text.includes("\0")) throw new Error(notText);
    return text;
  };
}

/** Decodes a whole text file. See {@link createTextDecoder}. */
export function decodeText(bytes: Uint8Array): string {
  return createTextDecoder()(bytes, true);
}
