import { escapeControls } from "@quorate/primitives";
import { encodeValueForJson } from "../base/json-value.ts";
import type { WriteOut } from "./arguments.ts";
import type { Sink } from "./shell.ts";

export { escapeControls };

/** A table: its column names, and one cell per column in each row. */
export interface Rows {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/**
 * Encodes a value for JSON output: as text if the bytes are valid UTF-8, and otherwise as base64. `encoding` says
 * which.
 */
export function valueAsJson(value: Uint8Array): { readonly value: string; readonly encoding: "utf8" | "base64" } {
  const shown = encodeValueForJson(value);
  return "value" in shown ? { ...shown, encoding: "utf8" } : { value: shown.valueBase64, encoding: "base64" };
}

/** Writes one JSON document on a line of its own. */
export function writeJson(sink: Sink, document: unknown): void {
  sink.write(`${JSON.stringify(document)}\n`);
}

/** Prints the document for JSON output, and the text for any other format. */
export function writeReport(sink: Sink, writeOut: WriteOut | undefined, document: unknown, text: string): void {
  if (writeOut === "json") writeJson(sink, document);
  else sink.write(text);
}

/** Prints rows in the given format. The default is a table on a terminal, and comma-separated lines otherwise. */
export function writeRows(sink: Sink, writeOut: WriteOut | undefined, rows: Rows, document?: unknown): void {
  const chosen = writeOut ?? (sink.isTTY === true ? "table" : "simple");
  switch (chosen) {
    case "json":
      return writeJson(sink, document);
    case "table":
      return void sink.write(drawTable(rows));
    case "simple":
      return void sink.write(rows.rows.map((row) => `${row.map(escapeControls).join(", ")}\n`).join(""));
  }
}

/** Draws a table with a frame of ASCII characters, ending in a newline. */
export function drawTable({ columns, rows: given }: Rows): string {
  const rows = given.map((row) => row.map(escapeControls));
  const widths = columns.map((name, index) => Math.max(name.length, ...rows.map((row) => (row[index] ?? "").length)));
  const rule = `+${widths.map((width) => "-".repeat(width + 2)).join("+")}+\n`;
  const formatRow = (cells: readonly string[]): string =>
    `|${widths.map((width, index) => ` ${(cells[index] ?? "").padEnd(width)} `).join("|")}|\n`;
  return `${rule}${formatRow(columns)}${rule}${rows.map(formatRow).join("")}${rule}`;
}

/** Writes a single count: as a bare number by default, and otherwise under `name`. */
export function writeCount(sink: Sink, writeOut: WriteOut | undefined, name: string, count: number): void {
  writeRows(sink, writeOut ?? "simple", { columns: [name.toUpperCase()], rows: [[String(count)]] }, { [name]: count });
}

const lineFeed = 0x0a;
/** As bytes, because a sink would escape and encode a string for every entry of a list. */
const newline = Buffer.of(lineFeed);

/** Prints a key and its value on separate lines, or only the value. */
export function writeEntry(sink: Sink, key: string, value: Uint8Array, valueOnly: boolean): void {
  if (!valueOnly) writeKey(sink, key);
  sink.write(value);
  // A redirected value must be exact, so it gets no newline. A terminal gets one to keep the prompt on its own line.
  if (!valueOnly || (sink.isTTY === true && value.at(-1) !== lineFeed)) sink.write(newline);
}

/** Prints a key on a line of its own. Like a value, it is exact if the output is redirected. */
export function writeKey(sink: Sink, key: string): void {
  sink.write(sink.isTTY === true ? `${escapeControls(key)}\n` : Buffer.from(`${key}\n`));
}
