import { abbreviate } from "../format.ts";

/** The value of a key. */
export interface Value {
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Undefined unless the bytes are UTF-8. */
  readonly text: string | undefined;
}

export type ValueFormat = "json" | "text" | "hex";

const previewLengthMax = 160;
const previewBytesMax = 16;
/** Deeper levels are not indented further, because the output would grow with the square of the depth. */
const depthMax = 16;
const jsonTokens = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g;

/** The formats in which a value can be shown, the most fitting one first. */
export function formatsOf({ text }: Value): readonly [ValueFormat, ...ValueFormat[]] {
  if (text === undefined) return ["hex"];
  if (isBinary(text)) return ["hex", "text"];
  return isJsonDocument(text) ? ["json", "text", "hex"] : ["text", "hex"];
}

/** The whole value in one of its formats. */
export function formatValue({ bytes, text = "" }: Value, format: ValueFormat): string {
  if (format === "hex") return formatHexDump(bytes);
  return format === "json" ? indentJson(text) : text;
}

/** The start of a value on one line. */
export function previewValue({ bytes, text }: Value): { readonly isBinary: boolean; readonly preview: string } {
  if (text !== undefined && !isBinary(text)) {
    return { isBinary: false, preview: revealControls(abbreviate(text, previewLengthMax).replaceAll(/\s+/g, " ")) };
  }
  const preview = formatHex(bytes.subarray(0, previewBytesMax));
  return { isBinary: true, preview: bytes.length > previewBytesMax ? `${preview} …` : preview };
}

/** Escapes the characters that are invisible or reorder their neighbors, so that different names look different. */
export function revealControls(text: string): string {
  return text.replaceAll(
    /[\p{Cc}\p{Bidi_Control}\u200b\ufeff]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** Binary encodings of small numbers are often valid UTF-8. */
function isBinary(text: string): boolean {
  return /[^\P{Cc}\t\n\r]/u.test(text);
}

function isJsonDocument(text: string): boolean {
  try {
    const parsed: unknown = JSON.parse(text);
    return typeof parsed === "object" && parsed !== null;
  } catch {
    return false;
  }
}

/** Changes only white space. Parsing would round large numbers, reorder fields and drop repeated ones. */
function indentJson(json: string): string {
  let depth = 0;
  const newLine = (change: number): string => `\n${"  ".repeat(Math.min((depth += change), depthMax))}`;
  const indent = (token: string): string => {
    if (token === "{" || token === "[") return token + newLine(1);
    if (token === "}" || token === "]") return newLine(-1) + token;
    return token === "," ? token + newLine(0) : token === ":" ? ": " : token;
  };
  return (json.match(jsonTokens) ?? []).map(indent).join("");
}

/** Offsets, bytes and their ASCII characters, as in `hexdump -C`. */
function formatHexDump(bytes: Uint8Array): string {
  const width = 16;
  return Array.from({ length: Math.ceil(bytes.length / width) }, (_, line) => {
    const row = bytes.subarray(line * width, (line + 1) * width);
    const characters = String.fromCharCode(...row).replaceAll(/[^ -~]/g, ".");
    return `${(line * width).toString(16).padStart(6, "0")}  ${formatHex(row).padEnd(3 * width)} ${characters}`;
  }).join("\n");
}

function formatHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
}
