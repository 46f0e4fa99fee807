import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { measureContrasts } from "./contrast.ts";
import { panelText } from "./page-actions.ts";

/** Waits until a panel shows the text. */
export async function expectText(page: Page, panel: string, text: string | RegExp): Promise<void> {
  await eventually(async () => expect(await panelText(page, panel)).toMatch(text));
}

/** Checks the contrast in both themes, and that the page fits a phone and a desktop. */
export async function expectReadable(page: Page): Promise<void> {
  for (const [colorScheme, width] of [
    ["dark", 360],
    ["light", 1280],
  ] as const) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    expect((await measureContrasts(page)).filter(({ ratio }) => ratio < 4.5)).toEqual([]);
    expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
  }
}
