/** Keeping a byte order mark makes the text stand for exactly these bytes. */
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** A value in JSON: text where the bytes are UTF-8, and under another name base64 where they are not. */
export function valueInJson(value: Uint8Array): { readonly value: string } | { readonly valueBase64: string } {
  try {
    return { value: utf8.decode(value) };
  } catch {
    return { valueBase64: Buffer.from(value).toString("base64") };
  }
}
