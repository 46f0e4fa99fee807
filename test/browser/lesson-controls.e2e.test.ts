/// <reference lib="dom" />
import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { expectText } from "./support/assertions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { editorText, typeAfter } from "./support/editors.ts";
import { button, messagesInFlight, panelText, press, region } from "./support/page-actions.ts";

const browserFixture = useBrowser();
const tall = { viewport: { width: 1400, height: 2400 } };
const undo = "Undo: restore the previous run";

it("Undo restores the run and the code of a lesson after an edit", async () => {
  const page = await browserFixture.visit("#lesson=conflict/12", tall);
  const before = await lessonState(page);
  await editMachine(page);
  await expectText(page, "Lesson", "The code changed, so the run restarted.");
  await press(page, "Diagram", undo);
  await eventually(async () => expect(await lessonState(page)).toEqual(before));
  expect(await editorText(page, "Machine")).not.toContain("mine");
  expect(await button(page, "Diagram", undo).count()).toBe(0);
});

it("a lesson keeps an edit through Resume, Back and a reload, until Undo", async () => {
  const page = await browserFixture.visit("#lesson=conflict/12", tall);
  await editMachine(page);
  await press(page, "Lesson", "Resume the lesson");
  await button(page, "Lesson", "Play step").waitFor();
  await eventually(() => expect(page.url()).toContain("conflict/12"));
  await page.keyboard.press("End");
  await expectText(page, "Diagram", "signed: mine");
  await press(page, "Lesson", "Back");
  await page.keyboard.press("Home");
  await page.reload();
  await press(page, "Diagram", "Show code");
  await eventually(async () => expect(await editorText(page, "Machine")).toContain("mine"));
  await press(page, "Diagram", undo);
  await eventually(async () => expect(await editorText(page, "Machine")).not.toContain("mine"));
});

it.each(["conflict", "no-comparison", "witness"])("the keys of the course move through the lesson %s", async (id) => {
  const page = await browserFixture.visit(`#lesson=${id}`);
  await region(page, "Lesson").waitFor();
  const steps = await page.locator(".lesson-progress li").count();
  for (const [key, done] of [
    ["ArrowRight", 1],
    ["ArrowLeft", 0],
    ["End", steps],
    ["ArrowRight", steps],
    ["Home", 0],
  ] as const) {
    await page.keyboard.press(key);
    await eventually(async () => expect(await page.locator(".lesson-progress .is-done").count(), key).toBe(done));
  }
  await page.keyboard.press("?");
  await page.getByRole("dialog").getByText("Go to the first step").waitFor();
});

it("New cluster rejects an empty field", async () => {
  const page = await browserFixture.visit("#cluster");
  const form = region(page, "New cluster");
  for (const field of [form.getByLabel("Nodes"), form.getByLabel("Seed")]) {
    await field.fill("");
    await form.locator("[type=submit]").click();
    expect(await field.evaluate((input) => input.matches(":focus:invalid"))).toBe(true);
    await field.fill("2");
  }
  await form.locator("[type=submit]").click();
  await eventually(async () => expect(await page.locator(".node").count()).toBe(2));
  await page.reload();
  await eventually(async () => expect(await page.locator(".node").count()).toBe(2));
});

const returns = {
  "a reload": (page: Page) => page.reload(),
  async Back(page: Page) {
    await page.getByRole("link", { name: "Trace", exact: true }).click();
    await page.locator("input[type=file]").waitFor({ state: "attached" });
    await page.goBack();
  },
};

it.each(["a reload", "Back"] as const)("%s keeps an action that has not reached the URL", async (way) => {
  const code = await browserFixture.visit("#code");
  for (const name of ["Start", "To next message"]) await press(code, "Lee", name);
  await eventually(() => expect(code.url()).toContain("#r="));
  await holdDelayedTimers(code);
  await press(code, "Network", "Drop", "prepare 100 · Lee → A0");
  await returns[way](code);
  await eventually(async () => expect(await messagesInFlight(code)).toHaveLength(2));

  const cluster = await browserFixture.visit("#cluster");
  await region(cluster, "Request").waitFor();
  await holdDelayedTimers(cluster);
  await press(cluster, "Request", "Send");
  await cluster.locator(".operations li").waitFor();
  await returns[way](cluster);
  await cluster.locator(".operations li").waitFor();
});

/** Keeps the timers that update the URL from firing, however slow the test is. */
async function holdDelayedTimers(page: Page): Promise<void> {
  await page.evaluate(() => {
    const original = window.setTimeout.bind(window);
    Object.assign(window, { setTimeout: (task: () => void, ms = 0) => (ms < 300 ? original(task, ms) : 0) });
  });
}

async function editMachine(page: Page): Promise<void> {
  await press(page, "Diagram", "Show code");
  await typeAfter(page, "Machine", "if (state.launched ||", 'name = "mine";');
  await button(page, "Diagram", undo).waitFor();
}

async function lessonState(page: Page): Promise<readonly unknown[]> {
  return [await panelText(page, "Lesson"), await page.locator(".diagram-disk").allTextContents()];
}
