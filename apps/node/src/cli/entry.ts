import { escapeControls } from "./output.ts";
import type { Sink } from "./shell.ts";

const lineFeed = 0x0a;

/** Prints a key and its value on separate lines, or only the value. */
export function writeEntry(sink: Sink, key: string, value: Uint8Array, valueOnly: boolean): void {
  if (!valueOnly) writeKey(sink, key);
  sink.write(value);
  // A redirected value must be exact, so it gets no newline. A terminal gets one to keep the prompt on its own line.
  if (!valueOnly || (sink.isTTY === true && value.at(-1) !== lineFeed)) sink.write("\n");
}

/** Prints a key on a line of its own. Like a value, it is exact if the output is redirected. */
export function writeKey(sink: Sink, key: string): void {
  sink.write(sink.isTTY === true ? `${escapeControls(key)}\n` : Buffer.from(`${key}\n`));
}
