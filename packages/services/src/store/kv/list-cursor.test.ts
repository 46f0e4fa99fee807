import { expect, it } from "vitest";
import { formatCursor, parseCursor } from "./list-cursor.ts";

const cursor = formatCursor({ after: "a", mark: "0.1.2" });

it.each(["", "a~b", "a\n~~00000000", cursor])("a cursor after the key %j is parsed as it was formatted", (after) => {
  for (const mark of ["", "7"]) expect(parseCursor(formatCursor({ after, mark }))).toEqual({ after, mark });
});

it("a cursor that the previous release has padded continues its list", () => {
  expect(parseCursor(cursor.padEnd(2_000, "-"))).toEqual(parseCursor(cursor));
});

it("a cursor without a snapshot is its key, and any text with a wrong checksum is a key", () => {
  expect(formatCursor({ after: "a~b", mark: "" })).toBe("a~b");
  expect(parseCursor(`b${cursor}`)).toEqual({ after: `b${cursor}`, mark: "" });
});
