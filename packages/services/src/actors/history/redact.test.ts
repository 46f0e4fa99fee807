import { expect, it } from "vitest";
import { markWork, placeholder, valuesMax } from "./copies.ts";
import { redactJson, redactionOfWork, withValues } from "./redact.ts";

it.each(["card", 'a "card"'])("hides the copies of the maximum number of values such as %s", (name) => {
  const cards = Array.from({ length: valuesMax }, (_, index) => `${name} ${1_000 + index}`);
  const redaction = withValues({ redact: ["cards"] }, [], [JSON.stringify({ cards })]);
  const work = markWork({ input: JSON.stringify(cards) }, redaction.values);
  const hidden = JSON.stringify(cards.map(() => placeholder));
  expect(redactJson(work.input, redaction)).toBe(hidden);
  expect(redactJson(work.input, redactionOfWork(work, {}))).toBe(hidden);
});
