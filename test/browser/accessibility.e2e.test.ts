/// <reference lib="dom" />
import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { press, region } from "./support/page-actions.ts";
import { useBrowser } from "./support/browser-fixture.ts";
import { type Contrast, measureContrasts } from "./support/contrast.ts";
import { expectText } from "./support/assertions.ts";
import { editor, editorText } from "./support/editors.ts";

const browserFixture = useBrowser();
const CONTRAST_MIN = 4.5;
const phone = { width: 390, height: 844 };
const desktop = { width: 1280, height: 800 };
/** Each page, with the panel whose presence shows that it has loaded. */
const pages = [
  ["#code", "Network"],
  ["#course=majorities/5", "Diagram"],
  ["#course=highest-ballot/2", "Diagram"],
  ["#course=highest-ballot/4", "Diagram"],
  ["#course=switch/4", "Diagram"],
  ["#lessons", undefined],
  ["#lesson=joint", "Lesson"],
  ["#lesson=witness", "Cluster diagram"],
  ["#lesson=transactions", "Cluster diagram"],
  ["#cluster", "Membership"],
  ["#trace", undefined],
] as const;

describe.each(pages)("accessibility of the page %s", (hash, panel) => {
  it("labels every control, has enough contrast in both themes, and fits a phone and a desktop", async () => {
    const page = await openPage(hash, panel);
    expect(await findUnlabelledControls(page)).toEqual([]);
    if (panel === "Network") await populatePanels(page);
    if (panel === "Lesson") for (let step = 0; step < 2; step++) await press(page, "Lesson", "Play step");
    for (const viewport of [desktop, phone]) {
      await page.setViewportSize(viewport);
      await waitForRepaint(page);
      for (const colorScheme of ["light", "dark"] as const) {
        await page.emulateMedia({ colorScheme });
        expect((await measureContrasts(page)).length).toBeGreaterThan(3);
        await eventually(async () => expect(await findLowContrastTexts(page)).toEqual([]));
      }
      expect(await findOverflowingElements(page), `${viewport.width} px`).toEqual([]);
    }
  });
});

it("the Network panel's buttons can be reached with Tab and activated with Enter", async () => {
  const page = await openPage("#code", "Network");
  await press(page, "Lee", "Start");
  await press(page, "Lee", "To next message");
  const first = region(page, "Network").getByRole("button", { name: "Deliver prepare 100 · Lee → A0" });
  for (let count = 0; !(await first.evaluate((button) => button === document.activeElement)); count++) {
    expect(count).toBeLessThan(60);
    await page.keyboard.press("Tab");
  }
  const ring = await first.evaluate((button) => getComputedStyle(button).outlineStyle);
  expect(ring).not.toBe("none");
  await page.keyboard.press("Enter");
  await expectText(page, "Acceptors", "A0 launch");
});

it("Tab moves the focus out of a code editor without changing its text", async () => {
  const page = await openPage("#code", "Network");
  const before = await editorText(page, "Engine");
  await editor(page, "Engine").focus();
  await page.keyboard.press("Tab");
  expect(await editor(page, "Engine").evaluate((text) => text.contains(document.activeElement))).toBe(false);
  expect(await editorText(page, "Engine")).toBe(before);
});

it("the visualizer shows its panels in tabs and its controls in a bottom bar on a phone", async () => {
  const page = await browserFixture.visit("#code", { viewport: phone, hasTouch: true, isMobile: true });
  const bar = region(page, "Selected general");
  await bar.getByRole("button", { name: "Start", exact: true }).tap();
  await bar.getByRole("button", { name: "To next message", exact: true }).tap();
  await page.getByRole("tab", { name: "Network", exact: true }).tap();
  const deliver = region(page, "Network").getByRole("button", { name: "Deliver prepare 100 · Lee → A0" });
  await deliver.tap();
  const box = await deliver
    .or(region(page, "Network").getByRole("button", { name: /^Deliver / }))
    .first()
    .boundingBox();
  expect(box?.height).toBeGreaterThanOrEqual(40);
  await page.getByRole("tab", { name: "State", exact: true }).tap();
  await expectText(page, "Acceptors", "A0 launch 100");
  await bar.getByRole("button", { name: "Back", exact: true }).tap();
  await expectText(page, "Acceptors", "A0 empty disk");
  expect(await findOverflowingElements(page)).toEqual([]);
});

it("the visualizer runs no animation if the user prefers reduced motion, even during a search", async () => {
  const page = await openPage("#code", "Network");
  await press(page, "Verdict", "Find a violation");
  await expectText(page, "Verdict", "states/s");
  expect(await findRunningAnimations(page)).toEqual([]);
  await press(page, "Verdict", "Cancel");
});

it("the visualizer remembers the selected theme after a reload", async () => {
  const page = await browserFixture.visit("#code", { colorScheme: "light" });
  const readBackground = () => page.evaluate(() => getComputedStyle(document.documentElement).backgroundColor);
  const light = await readBackground();
  await page.getByRole("combobox", { name: "Theme" }).selectOption("Dark");
  await eventually(async () => expect(await readBackground()).not.toBe(light));
  const dark = await readBackground();
  await page.reload();
  await eventually(async () => expect(await readBackground()).toBe(dark));
});

/** Advances the run so that the panels show messages, state and operations. */
async function populatePanels(page: Page): Promise<void> {
  for (const key of ["s", "n", "d", "d", "d", "d", "d", "d", "n", "2", "s", "n"]) await page.keyboard.press(key);
  await expectText(page, "Ross", /waiting for \d more/);
}

async function openPage(hash: string, panel: string | undefined): Promise<Page> {
  const page = await browserFixture.visit(hash);
  await (panel === undefined
    ? page.getByRole("main")
    : page.getByRole("region", { name: panel, exact: true, includeHidden: true })
  )
    .first()
    .waitFor({ state: "attached" });
  await page.waitForLoadState("networkidle");
  return page;
}

/** Returns the texts whose contrast is too low. */
async function findLowContrastTexts(page: Page): Promise<readonly Contrast[]> {
  return (await measureContrasts(page)).filter(({ ratio }) => ratio < CONTRAST_MIN);
}

/** Waits for the next repaint, because the layout follows a resize one frame later. */
async function waitForRepaint(page: Page): Promise<void> {
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
}

/** Returns the controls and panels that have no accessible name. */
async function findUnlabelledControls(page: Page): Promise<readonly string[]> {
  const snapshot = await page.locator("body").ariaSnapshot();
  const lines = snapshot.split("\n").map((line) => line.trim());
  return lines.filter((line) =>
    /^- (button|link|textbox|combobox|checkbox|slider|region|dialog|table|img)(:| \[|$)/.test(line),
  );
}

/** Returns the elements that overflow the right edge of the window. */
async function findOverflowingElements(page: Page): Promise<readonly string[]> {
  return await page.evaluate(() => {
    const { scrollWidth = 0 } = document.scrollingElement ?? {};
    if (scrollWidth <= innerWidth) return [];
    const wide = [...document.querySelectorAll("body *")].filter(
      (each) => each.getBoundingClientRect().right > innerWidth + 1,
    );
    return [
      `${scrollWidth} px`,
      ...wide.slice(0, 5).map((each) => `${each.tagName} ${each.className} ${each.textContent.slice(0, 40)}`),
    ];
  });
}

/** Returns the running animations. There should be none if the user prefers reduced motion. */
async function findRunningAnimations(page: Page): Promise<readonly string[]> {
  return await page.evaluate(() =>
    document.getAnimations().flatMap(({ playState, effect }) => {
      const { duration } = effect?.getComputedTiming() ?? {};
      return playState === "running" && Number(duration) > 1
        ? [String((effect as KeyframeEffect).target?.className)]
        : [];
    }),
  );
}
