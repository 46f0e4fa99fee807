/// <reference lib="dom" />
import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { waitForRepaint, panelText } from "./page-actions.ts";

/** A line in one of the two code editors, numbered from 1. */
export interface SourcePosition {
  readonly text: "Engine" | "Machine";
  readonly number: number;
}

/** A highlighted line and its text. */
export interface Highlight extends SourcePosition {
  readonly line: string;
}

/**
 * Waits until the line that is highlighted for a proposer, and marked with its initial, is the line that the proposer's
 * card names, and returns it. Both editors must be fully visible.
 */
export async function readHighlight(page: Page, general: string): Promise<Highlight> {
  // Right after a step, both the card and the highlight may still show the previous line.
  await waitForRepaint(page);
  const wanted = parseSourcePosition(await panelText(page, general));
  return await eventually(`the highlight of ${general}`, async () => {
    const all = await findHighlights(page, general.slice(0, 1));
    if (wanted === undefined) return all[0];
    return all.find(({ text, number }) => text === wanted.text && number === wanted.number);
  });
}

/** Parses the source position in a card's text. Returns undefined if it names none, as for a waiting proposer. */
function parseSourcePosition(cardText: string): SourcePosition | undefined {
  const [, text, number] = /at (engine|machine) line (\d+)/.exec(cardText) ?? [];
  return text === undefined ? undefined : { text: text === "engine" ? "Engine" : "Machine", number: Number(number) };
}

async function findHighlights(page: Page, letter: string): Promise<readonly Highlight[]> {
  return await page.evaluate((letter) => {
    const rowOf = (element: Element) => {
      const { top, bottom } = element.getBoundingClientRect();
      return { top, bottom, middle: (top + bottom) / 2 };
    };
    return (["Engine", "Machine"] as const).flatMap((text) => {
      const panel = document.querySelector(`section[aria-label="${text}"]`);
      const content = panel?.querySelector("[role=textbox]");
      const lines = [...(content?.children ?? [])];
      const letters = [...(panel?.querySelectorAll("span") ?? [])].filter(
        (each) => each.childElementCount === 0 && each.textContent === letter && !content?.contains(each),
      );
      return letters.flatMap((each) => {
        const { middle } = rowOf(each);
        const index = lines.findIndex((line) => rowOf(line).top <= middle && middle < rowOf(line).bottom);
        const line = lines[index];
        const isTinted = line !== undefined && !/^rgba\(.*, 0\)$/.test(getComputedStyle(line).backgroundColor);
        return isTinted ? [{ text, number: index + 1, line: line.textContent.trim() }] : [];
      });
    });
  }, letter);
}
