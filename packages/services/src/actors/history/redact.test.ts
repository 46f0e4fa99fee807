import { expect, it } from "vitest";
import { parseBackupTag } from "../instances/backup-tag.ts";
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

it("restores work that has the maximum number of values both as strings and inside nested JSON", () => {
  const cards = Array.from({ length: valuesMax }, (_, index) => `a "card" ${1_000 + index}`);
  const input = JSON.stringify({ cards, body: JSON.stringify(cards) });
  const alarm = markWork({ at: 1, transition: "pay", input }, withValues({ redact: ["cards"] }, [], [input]).values);
  expect(parseBackupTag(JSON.stringify({ alarms: { alarm } })).alarms).toEqual({ alarm });
});
