import { describe, expect, it } from "vitest";
import { drawTable, valueAsJson } from "./output.ts";

describe("valueAsJson", () => {
  it("returns valid UTF-8 as text, and preserves a byte order mark", () => {
    expect(valueAsJson(new TextEncoder().encode("grüße"))).toEqual({ value: "grüße", encoding: "utf8" });
    const marked = Buffer.from([0xef, 0xbb, 0xbf, 0x61]);
    expect(Buffer.from(valueAsJson(marked).value)).toEqual(marked);
  });

  it("returns invalid UTF-8 as base64 and reports the encoding", () => {
    expect(valueAsJson(new Uint8Array([0xff, 0x00]))).toEqual({ value: "/wA=", encoding: "base64" });
  });
});

describe("drawTable", () => {
  it("makes each column as wide as its widest cell", () => {
    expect(drawTable({ columns: ["A", "LONG"], rows: [["wide cell", "x"], ["y"]] })).toBe(
      [
        "+-----------+------+",
        "| A         | LONG |",
        "+-----------+------+",
        "| wide cell | x    |",
        "| y         |      |",
        "+-----------+------+",
        "",
      ].join("\n"),
    );
  });

  it("escapes control characters so that each row stays on one line", () => {
    const table = drawTable({ columns: ["A"], rows: [["a\nb\t\u001b[31m\u007f"]] });
    expect(table.split("\n")[3]).toBe(String.raw`| a\nb\t\u001b[31m\u007f |`);
  });

  it("draws the header even if there are no rows", () => {
    expect(drawTable({ columns: ["A"], rows: [] })).toBe("+---+\n| A |\n+---+\n+---+\n");
  });
});
