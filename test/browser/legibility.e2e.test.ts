/// <reference lib="dom" />
import { eventually } from "@quorate/harness/wait";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { useBrowser } from "./support/browser-fixture.ts";

const browserFixture = useBrowser();
const labelPxMin = 10;

it.each([
  { width: 1280, height: 600 },
  { width: 390, height: 664 },
])("the labels in the diagrams of all lessons can be read in a $width x $height window", async (viewport) => {
  const page = await browserFixture.visit("#lessons", { viewport });
  const links = page.getByRole("list", { name: "Advanced lessons" }).getByRole("link");
  await links.first().waitFor();
  const lessons = await links.evaluateAll((all) => all.map((link) => link.getAttribute("href") ?? ""));
  for (const hash of [...lessons.map((lesson) => `${lesson}/14`), "#lesson=joint/41", "#cluster"]) {
    await page.goto(`${browserFixture.baseUrl()}#trace`);
    await page.goto(browserFixture.baseUrl() + hash);
    await page.locator(".diagram-drawing, svg.stage").waitFor();
    await eventually(async () => expect([hash, await findProblems(page)]).toEqual([hash, []]));
  }
});

function findProblems(page: Page): Promise<readonly string[]> {
  return page.evaluate((min) => {
    const drawing = document.querySelector<SVGSVGElement>(".diagram-drawing, svg.stage");
    const scale = drawing?.getScreenCTM()?.a ?? 0;
    const small = [...(drawing?.querySelectorAll("*") ?? [])]
      .filter((each) => each.checkVisibility() && [...each.childNodes].some((child) => child instanceof Text))
      .map((each) => ({ text: each.textContent, px: Number.parseFloat(getComputedStyle(each).fontSize) * scale }))
      .filter(({ px }) => px < min)
      .map(({ text, px }) => `${text} has ${px} px`);
    const pills = [...document.querySelectorAll(".diagram-pill")].map((each) => each.getBoundingClientRect());
    const isCovered = (pill: DOMRect, index: number) =>
      pills
        .slice(index + 1)
        .some(({ x, y }) => Math.abs(x - pill.x) < pill.width / 2 && Math.abs(y - pill.y) < pill.height / 2);
    const covered = pills.filter(isCovered).map(() => "a message is covered");
    const isClipped = (each: Element) => each.scrollHeight > each.clientHeight + 1;
    const clipped = [...document.querySelectorAll(".diagram-disk")].filter(isClipped).map(() => "a disk is cut off");
    return [
      ...small,
      ...covered,
      ...clipped,
      ...(document.documentElement.scrollWidth > innerWidth ? ["the page is too wide"] : []),
    ];
  }, labelPxMin);
}
