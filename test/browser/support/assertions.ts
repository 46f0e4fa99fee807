import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { panelText } from "./page-actions.ts";

/** Waits until a panel shows the text. */
export async function expectText(page: Page, panel: string, text: string | RegExp): Promise<void> {
  await eventually(async () => expect(await panelText(page, panel)).toMatch(text));
}
