import { labels } from "./labels.ts";

/** Packed text is invalid or too large. The message refers to the link that contains it. */
export class PackingError extends Error {
  override readonly name = "PackingError";
}

/** The maximum packed length in characters, and the maximum unpacked size in bytes. */
export const packedMax = 200_000;
export const unpackedMax = 1_000_000;

/** Encodes text as a URL-safe string: UTF-8, deflate, base64url. */
export async function pack(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream("deflate-raw"));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  return bytes.toBase64({ alphabet: "base64url", omitPadding: true });
}

/** Decodes packed text. Throws a PackingError if it is invalid or too large. */
export async function unpack(text: string): Promise<string> {
  if (text.length > packedMax) throw new PackingError(labels.link.tooLong(text.length));
  if (!/^[\w-]+$/.test(text)) throw new PackingError(text === "" ? labels.link.empty : labels.link.damaged);
  try {
    const bytes = Uint8Array.fromBase64(text, { alphabet: "base64url" });
    return await inflate(new Blob([bytes]));
  } catch (cause) {
    if (cause instanceof PackingError) throw cause;
    throw new PackingError(labels.link.damaged, { cause });
  }
}

async function inflate(deflated: Blob): Promise<string> {
  const decoder = new TextDecoder("utf-8", { fatal: true });
  const reader = deflated.stream().pipeThrough(new DecompressionStream("deflate-raw")).getReader();
  let text = "";
  let size = 0;
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    size += part.value.length;
    if (size > unpackedMax) {
      await reader.cancel();
      throw new PackingError(labels.link.tooLarge);
    }
    text += decoder.decode(part.value, { stream: true });
  }
  return text + decoder.decode();
}
