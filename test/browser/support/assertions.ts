import type { Page } from "playwright-core";
import { expect } from "vitest";
import { panelText } from "./page-actions.ts";

/** Returns an expectation that polls until it holds, for 30 s by default. */
export function expectEventually<Value>(
  poll: () => Value | Promise<Value>,
  timeoutMs = 30_000,
): ReturnType<typeof expect.poll<Value>> {
  return expect.poll(poll, { timeout: timeoutMs, interval: 30 });
}

/** Waits until a panel shows the text. */
export async function expectText(page: Page, panel: string, text: string | RegExp, timeoutMs?: number): Promise<void> {
  const wanted = expectEventually(() => panelText(page, panel), timeoutMs);
  if (typeof text === "string") await wanted.toContain(text);
  else await wanted.toMatch(text);
}
