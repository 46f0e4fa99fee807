import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { dropdown, press, region, panelText } from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";
import { typeAfter } from "./support/editors.ts";

const browserFixture = useBrowser();

it("the search finds and replays a lost update if a ballot comparison is missing, and none after the fix", async () => {
  const page = await browserFixture.visit();
  await dropdown(page, "Example").selectOption("Broken: a missing comparison");
  await expectText(page, "Engine", "1 line differs");
  await page.getByRole("button", { name: "Find a violation", exact: true }).click();
  await expectText(page, "Verdict", /A violation was found after [\d,]+ states/);
  await expectText(page, "Timeline", /\b0 of \d\d/);
  expect(await conflictingOperations(page)).toEqual([]);

  await press(page, "Timeline", "To the end");
  await expectText(page, "Verdict", "VIOLATION");
  await expectText(page, "Verdict", /acknowledged sign is lost/);
  const pair = await conflictingOperations(page);
  expect(pair).toHaveLength(2);
  expect(pair.map((row) => /^(Lee|Ross): sign\(/.test(row))).toEqual([true, true]);

  await typeAfter(
    page,
    "Engine",
    "const slot = disk[key] ?? blank;",
    "if (ballot <= slot.promised) return { refused: slot.promised };",
  );
  await eventually(async () => expect(await panelText(page, "Engine")).not.toContain("differs"));
  await eventually(async () => expect(await panelText(page, "Verdict")).not.toContain("VIOLATION"));
  await page.getByRole("button", { name: "Find a violation", exact: true }).click();
  await expectText(page, "Verdict", /states, depth \d+/);
  await expectText(page, "Verdict", /2 generals and 3 acceptors; each general starts once/);
  const verdict = await panelText(page, "Verdict");
  expect(verdict).toMatch(/none|no violation/i);
  expect(verdict).not.toContain("VIOLATION");
});

it("a search can be cancelled, and a counterexample can be played step by step", async () => {
  const page = await browserFixture.visit();
  await press(page, "Verdict", "Find a violation");
  await press(page, "Verdict", "Cancel");
  await expectText(page, "Verdict", "The search was cancelled.");

  await dropdown(page, "Example").selectOption("Broken: a quorum of one");
  await press(page, "Verdict", "Find a violation");
  await expectText(page, "Verdict", "A violation was found");
  await dropdown(page, "Speed").selectOption("60 / s");
  await press(page, "Timeline", "Play");
  await expectText(page, "Verdict", "VIOLATION");
  expect(await conflictingOperations(page)).toHaveLength(2);
  await press(page, "Timeline", "To the start");
  await expectText(page, "Verdict", "no completed operations yet");
});

/** Returns the operations that are marked as having conflicting results. */
async function conflictingOperations(page: Page): Promise<readonly string[]> {
  const rows = region(page, "Operations").getByRole("listitem").filter({ hasText: "conflicting result" });
  return await rows.allInnerTexts();
}
