/// <reference lib="dom" />
import type { Page } from "playwright-core";

/** How the viewport is divided. Shares are fractions of its area, from 0 to 1. */
export interface Layout {
  /** The fraction of the viewport that the diagram covers, excluding the empty margins in its panel. */
  readonly diagram: number;
  readonly code: number;
  /** Names of the controls inside the viewport, including those of the site header. */
  readonly controls: readonly string[];
}

/** Measures the page as it is currently scrolled. */
export async function measureLayout(page: Page): Promise<Layout> {
  return await page.evaluate(() => {
    const viewportFraction = ({ left, top, right, bottom }: DOMRect): number =>
      (Math.max(0, Math.min(right, innerWidth) - Math.max(left, 0)) *
        Math.max(0, Math.min(bottom, innerHeight) - Math.max(top, 0))) /
      (innerWidth * innerHeight);
    const drawing = document.querySelector<SVGSVGElement>(".diagram-drawing, .stage-drawing");
    const matrix = drawing?.checkVisibility() === true ? drawing.getScreenCTM() : null;
    const { width = 0, height = 0 } = drawing?.viewBox.baseVal ?? {};
    const code = document.querySelector(".code-column");
    const controls = [...document.querySelectorAll("a[href], button, input, select, [contenteditable=true]")];
    return {
      diagram:
        matrix === null ? 0 : viewportFraction(new DOMRect(matrix.e, matrix.f, width * matrix.a, height * matrix.d)),
      code: code === null ? 0 : viewportFraction(code.getBoundingClientRect()),
      controls: controls
        .filter((control) => viewportFraction(control.getBoundingClientRect()) > 0)
        .map((control) => control.getAttribute("aria-label") ?? control.textContent),
    };
  });
}
