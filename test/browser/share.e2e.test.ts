/// <reference lib="dom" />
import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import {
  dropdown,
  deliver,
  deliverRoundTrips,
  messagesInFlight,
  press,
  statePanels,
  panelTexts,
} from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { expectText } from "./support/assertions.ts";
import { editor, editorText, typeAfter } from "./support/editors.ts";

const browserFixture = useBrowser();
/** Tall enough to show both code editors in full. */
const tall = { viewport: { width: 1400, height: 1400 } };
const allPanels = [...statePanels, "Proposers", "Timeline", "Events"];

it("a shared link restores a run with edited code, crashes and two branches in another browser context", async () => {
  const page = await browserFixture.visit("#code", tall);
  await typeAfter(page, "Machine", "const nobody: State", "// Two are enough.");
  await eventually(async () =>
    expect(await dropdown(page, "Example").getByRole("option", { selected: true }).innerText()).toBe("custom code"),
  );
  await dropdown(page, "Acceptors").selectOption("4");
  await createBranchedRun(page);
  const url = await copyShareLink(page);

  const other = await browserFixture.open(url, tall);
  await eventually(async () => expect(await editorText(other, "Machine")).toContain("// Two are enough."));
  expect(await editorText(other, "Machine")).toBe(await editorText(page, "Machine"));
  expect(await editorText(other, "Engine")).toBe(await editorText(page, "Engine"));
  await expectSamePanels(page, other);
  for (const move of ["Back", "Forward", "To the end", "To the start", "Forward"]) {
    for (const each of [page, other]) await press(each, "Timeline", move);
    await expectSamePanels(page, other);
  }
  const branches = await branchOptions(other);
  expect(branches).toHaveLength(2);
  expect(await branchOptions(page)).toEqual(branches);
  for (const each of [page, other]) await dropdown(each, "Branch").selectOption({ index: 0 });
  await expectSamePanels(page, other);
  for (const each of [page, other]) await dropdown(each, "Branch").selectOption({ index: 1 });
  await expectSamePanels(page, other);
});

it("Share copies the URL in the address bar, and a reload restores the run or lesson", async () => {
  const page = await browserFixture.visit("#code", { permissions: ["clipboard-read", "clipboard-write"] });
  await press(page, "Lee", "Start");
  await press(page, "Lee", "To next message");
  const url = await copyShareLink(page);
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(url);
  const before = await panelTexts(page, allPanels);
  await page.reload();
  await eventually(async () => expect(await panelTexts(page, allPanels)).toEqual(before));

  const lesson = await browserFixture.visit("#lesson=conflict");
  await expectText(lesson, "Lesson", "Two proposers in conflict");
  await lesson.reload();
  await expectText(lesson, "Lesson", "Two proposers in conflict");
});

it("the page reports a truncated, mistyped or invalid link and stays usable", async () => {
  const page = await browserFixture.visit();
  await press(page, "Lee", "Start");
  await press(page, "Lee", "To next message");
  const [site = "", link = ""] = (await copyShareLink(page)).split("#r=");
  const mistyped = `${link.slice(0, 40)}${link[40] === "A" ? "B" : "A"}${link.slice(41)}`;
  for (const damaged of [link.slice(0, -12), mistyped, "nonsense"]) {
    const other = await browserFixture.open(`${site}#r=${damaged}`);
    const statusTexts = () => other.getByRole("status").allInnerTexts();
    await eventually(async () =>
      expect(await statusTexts()).toContainEqual(expect.stringContaining("Cannot open this link")),
    );
    await expectText(other, "Lee", "not started");
    await press(other, "Lee", "Start");
    await press(other, "Lee", "To next message");
    expect(await messagesInFlight(other)).toHaveLength(3);
  }
});

/** Creates a run with a dropped message, a duplicate, crashes of a proposer and an acceptor, and two branches. */
async function createBranchedRun(page: Page): Promise<void> {
  await press(page, "Lee", "Start");
  await press(page, "Lee", "To next message");
  await deliverRoundTrips(page, "prepare 100", "Lee", "A0", "A3");
  await press(page, "Network", "Drop", "prepare 100 · Lee → A1");
  await press(page, "Acceptors", "Crash", "A1");
  await press(page, "Ross", "Start");
  await press(page, "Ross", "Step");
  await press(page, "Timeline", "Back");
  await press(page, "Timeline", "Back");
  await press(page, "Acceptors", "Restart with an empty disk", "A1");
  await press(page, "Network", "Duplicate", "prepare 100 · Lee → A2");
  await deliver(page, "prepare 100 · Lee → A2");
  await press(page, "Lee", "Crash");
  await press(page, "Lee", "Restart");
  // Return to the older branch, before the fork. Forward must follow this branch although the other one is newer.
  await dropdown(page, "Branch").selectOption({ index: 0 });
  for (let count = 0; count < 3; count++) await press(page, "Timeline", "Back");
}

/** Presses Share and returns the page's URL, which is also the copied link. */
async function copyShareLink(page: Page): Promise<string> {
  await page.getByRole("button", { name: "Share", exact: true }).click();
  await eventually(() => expect(page.url()).toContain("#r="));
  await eventually(async () =>
    expect(await page.getByRole("status").allInnerTexts()).toContainEqual(expect.stringMatching(/link/i)),
  );
  return page.url();
}

async function expectSamePanels(page: Page, other: Page): Promise<void> {
  const wanted = await panelTexts(page, allPanels);
  await eventually(async () => expect(await panelTexts(other, allPanels)).toEqual(wanted));
  expect(await editor(other, "Engine").count()).toBe(1);
}

async function branchOptions(page: Page): Promise<readonly string[]> {
  return await dropdown(page, "Branch").getByRole("option").allInnerTexts();
}
