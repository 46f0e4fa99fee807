import { readFileSync } from "node:fs";

/** Byte order marks, longest first. */
const byteOrderMarks: readonly (readonly [encoding: string, mark: readonly number[]])[] = [
  ["utf-8", [0xef, 0xbb, 0xbf]],
  ["utf-16le", [0xff, 0xfe]],
  ["utf-16be", [0xfe, 0xff]],
];

/** Reads UTF-8 or UTF-16 text, with or without a byte order mark. Throws for any other encoding (R28). */
export function readTextFile(file: string): string {
  const bytes = readFileSync(file);
  const encoding =
    byteOrderMarks.find(([, mark]) => mark.every((byte, index) => bytes[index] === byte))?.[0] ?? guessEncoding(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new Error(`is not UTF-8${describeInvalidPosition(bytes, encoding)}; save it as UTF-8`, { cause });
  }
}

/** Detects UTF-16 without a byte order mark by the zero byte of its first character, which is ASCII in these files. */
function guessEncoding([first, second]: Uint8Array): string {
  if (first === 0 && second !== 0) return "utf-16be";
  return second === 0 && first !== 0 ? "utf-16le" : "utf-8";
}

function describeInvalidPosition(bytes: Buffer, encoding: string): string {
  if (encoding !== "utf-8") return "";
  // The decoder replaces each invalid sequence with U+FFFD.
  const [before = ""] = bytes.toString("utf8").split("\ufffd", 1);
  const lines = before.split("\n");
  return ` (line ${lines.length}, after ${JSON.stringify(lines.at(-1)?.trim().slice(-20))})`;
}
