import type { Locator, Page } from "playwright-core";
import { region, panelText } from "./page-actions.ts";

/** The button that plays the current step of the lesson. */
export function mainButton(page: Page): Locator {
  return region(page, "Lesson").locator(".lesson-main").getByRole("button");
}

/** Whether the Lesson panel reports that the goal is reached. */
export async function isGoalReached(page: Page): Promise<boolean> {
  await region(page, "Lesson").waitFor();
  return (await panelText(page, "Lesson")).includes("Goal reached");
}
