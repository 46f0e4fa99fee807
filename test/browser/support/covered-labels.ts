/// <reference lib="dom" />
import type { Page } from "playwright-core";

/** Describes the labels of a lesson's diagram that cover each other, or are cut off. */
export function findCoveredLabels(page: Page): Promise<readonly string[]> {
  return page.evaluate(() => {
    /** Text boxes include the space between lines. */
    const slackPx = 1.5;
    const drawing = document.querySelector(".diagram-drawing, svg.stage");
    if (drawing === null) throw new Error("the page has no diagram");
    const selectors = [
      ".diagram-message .diagram-halo, .diagram-message:not(.is-target) .diagram-pill",
      "circle.diagram-moving, .diagram-node, .diagram-disk, .diagram-caption > *",
      ":is(.diagram-headings, .diagram-legend, .ring-set) text",
      ".node-body, .node-record, .frame-body",
    ];
    const labels = [...drawing.querySelectorAll(selectors.join())]
      .map((element) => {
        const text = element.textContent || (element.parentElement?.textContent ?? "");
        return { name: `“${text.slice(0, 40)}”`, element, box: element.getBoundingClientRect() };
      })
      .filter(({ box }) => box.width > 0);
    const overlap = (a: DOMRect, b: DOMRect) =>
      Math.min(a.right, b.right) - Math.max(a.left, b.left) > slackPx &&
      Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > slackPx;
    const distance = (a: DOMRect, b: DOMRect) =>
      Math.hypot(a.left + a.right - b.left - b.right, a.top + a.bottom - b.top - b.bottom) / 2;
    const isInside = (a: DOMRect, b: DOMRect) =>
      Math.max(b.left - a.left, a.right - b.right, b.top - a.top, a.bottom - b.bottom) <= slackPx;
    return labels.flatMap(({ name, element, box }, index) => {
      const frame = (element.closest("foreignObject") ?? drawing).getBoundingClientRect();
      const isClipped = element.matches(".diagram-disk") && element.scrollHeight > element.clientHeight + 1;
      const isWhole = !isClipped && isInside(box, frame) && isInside(box, drawing.getBoundingClientRect());
      const covered = labels
        .slice(index + 1)
        .filter((other) =>
          element.matches("circle") && other.element.matches("circle")
            ? distance(box, other.box) < (box.width + other.box.width) / 2 - slackPx
            : overlap(box, other.box),
        );
      return [
        ...covered.map((other) => `${name} and ${other.name} overlap`),
        ...(isWhole ? [] : [`${name} is cut off`]),
      ];
    });
  });
}
