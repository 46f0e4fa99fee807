import { expect, it } from "vitest";
import { summaryOf } from "./summary.ts";

it.each([
  [{ signed: ["Lee"], launched: false }, "signed: Lee"],
  [{ signed: ["Lee", "Ross"], launched: true }, "signed: Lee, Ross · launched"],
  [{ thing: "apple", heldBy: "", count: 0 }, "thing: apple · count: 0"],
  [["gather", "march"], "gather, march"],
  ["report to Lee", "report to Lee"],
  [{ launched: false }, "{ launched: false }"],
  [[], "[]"],
])("summaryOf formats the value %j as %s", (value, summary) => {
  expect(summaryOf(value)).toBe(summary);
});
