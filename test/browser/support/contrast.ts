/// <reference lib="dom" />
import type { Page } from "playwright-core";

/**
 * A sample of text in one pair of colours, with its WCAG 2 contrast ratio (from 1 for none to 21 for black on white).
 */
export interface Contrast {
  readonly text: string;
  readonly colours: string;
  readonly ratio: number;
}

/**
 * Returns the contrast of every pair of text and background colours on the page, with a sample text. Disabled controls
 * and large text are skipped.
 */
export async function measureContrasts(page: Page): Promise<readonly Contrast[]> {
  return await page.evaluate(() => {
    type Colour = readonly [red: number, green: number, blue: number, alpha: number];
    const canvas = document.createElement("canvas");
    const pen = canvas.getContext("2d", { willReadFrequently: true });
    const parseColour = (text: string): Colour => {
      if (pen === null) throw new Error("no canvas");
      pen.clearRect(0, 0, 1, 1);
      pen.fillStyle = text;
      pen.fillRect(0, 0, 1, 1);
      const [red = 0, green = 0, blue = 0, alpha = 0] = pen.getImageData(0, 0, 1, 1).data;
      return [red, green, blue, alpha / 255];
    };
    const blend = (top: Colour, under: Colour): Colour => {
      const blendChannel = (index: 0 | 1 | 2) => top[index] * top[3] + under[index] * (1 - top[3]);
      return [blendChannel(0), blendChannel(1), blendChannel(2), 1];
    };
    const luminance = ([red, green, blue]: Colour): number => {
      const linearize = (part: number) => (part <= 10.31475 ? part / 3294.6 : ((part / 255 + 0.055) / 1.055) ** 2.4);
      return 0.2126 * linearize(red) + 0.7152 * linearize(green) + 0.0722 * linearize(blue);
    };
    const backgroundOf = (element: Element | null): Colour => {
      if (element === null) return [255, 255, 255, 1];
      const own = parseColour(getComputedStyle(element).backgroundColor);
      return own[3] === 1 ? own : blend(own, backgroundOf(element.parentElement));
    };
    const opacityOf = (element: Element | null): number =>
      element === null ? 1 : Number(getComputedStyle(element).opacity) * opacityOf(element.parentElement);
    const found = new Map<string, Contrast>();
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
      const element = node.parentElement;
      const text = node.textContent?.trim() ?? "";
      if (
        element === null ||
        text === "" ||
        element instanceof SVGElement ||
        element.closest("option, [aria-disabled=true], .visually-hidden") !== null
      )
        continue;
      if (!element.checkVisibility({ opacityProperty: true, visibilityProperty: true })) continue;
      const style = getComputedStyle(element);
      if (Number.parseFloat(style.fontSize) >= 24) continue;
      const behind = backgroundOf(element);
      const [red, green, blue, alpha] = parseColour(style.color);
      const opacity = opacityOf(element);
      const front = blend([red, green, blue, alpha * opacity], behind);
      const [low = 0, high = 0] = [luminance(front), luminance(behind)].toSorted((a, b) => a - b);
      const colours = `${style.color} at opacity ${opacity} on ${behind.slice(0, 3).map(Math.round).join(" ")}`;
      found.set(colours, {
        text: text.slice(0, 40),
        colours,
        ratio: Math.round(((high + 0.05) / (low + 0.05)) * 100) / 100,
      });
    }
    return [...found.values()];
  });
}
