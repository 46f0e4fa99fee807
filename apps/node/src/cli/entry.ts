import type { Sink } from "./shell.ts";

const lineFeed = 0x0a;

/** Prints a key and its value on separate lines, or only the value. */
export function writeEntry(sink: Sink, key: string, value: Uint8Array, valueOnly: boolean): void {
  if (!valueOnly) sink.write(`${key}\n`);
  sink.write(value);
  // A redirected value must be exact, so it gets no newline. A terminal gets one to keep the prompt on its own line.
  if (!valueOnly || (sink.isTTY === true && value.at(-1) !== lineFeed)) sink.write("\n");
}
