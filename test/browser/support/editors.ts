/// <reference lib="dom" />
import type { Locator, Page } from "playwright-core";
import { region } from "./page-actions.ts";

/** Locates one of the two code editors. */
export function editor(page: Page, name: "Engine" | "Machine"): Locator {
  return region(page, name).getByRole("textbox", { name, exact: true });
}

/** Returns the text of an editor. Lines that are off the screen may be missing. */
export async function editorText(page: Page, name: "Engine" | "Machine"): Promise<string> {
  const lines = await editor(page, name).evaluate((content) => [...content.children].map((line) => line.textContent));
  return lines.join("\n");
}

/** Types a new line after the first line that contains `after`, and leaves the editor. */
export async function typeAfter(page: Page, name: "Engine" | "Machine", after: string, line: string): Promise<void> {
  await editor(page, name).getByText(after, { exact: false }).first().click();
  await page.keyboard.press("End");
  await page.keyboard.press("Enter");
  await page.keyboard.type(line);
  await page.keyboard.press("Escape");
}
