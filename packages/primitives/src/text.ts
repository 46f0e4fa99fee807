// Every runtime has `TextDecoder`, but this package's `lib` setting does not declare it.
declare class TextDecoder {
  constructor(label: string, options: { readonly fatal: boolean });
  decode(bytes: Uint8Array, options: { readonly stream: boolean }): string;
}

const notText = "it is not UTF-8 text; save it as UTF-8";

/**
 * Returns a function that decodes the consecutive chunks of a user's text file, which must be UTF-8, with or without a
 * byte order mark (R28). The function throws an error that names the encoding to save in.
 */
export function createTextDecoder(): (bytes: Uint8Array, isLast: boolean) => string {
  const decoder = new TextDecoder("utf-8", { fatal: true });
  return (bytes, isLast) => {
    // NUL is valid UTF-8, but no text file has one.
    if (bytes.includes(0)) throw new Error(notText);
    try {
      return decoder.decode(bytes, { stream: !isLast });
    } catch (cause) {
      throw new Error(notText, { cause });
    }
  };
}

/** Decodes a whole text file. See {@link createTextDecoder}. */
export function decodeText(bytes: Uint8Array): string {
  return createTextDecoder()(bytes, true);
}
