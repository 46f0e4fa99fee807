/// <reference lib="dom" />
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { useBrowser } from "./support/browser-fixture.ts";
import { findCoveredLabels } from "./support/covered-labels.ts";

// Checks the diagram after every action of every lesson.

const browserFixture = useBrowser();

it.each([
  { width: 360, height: 640 },
  { width: 390, height: 664 },
  { width: 820, height: 1180 },
  { width: 1280, height: 600 },
  { width: 1280, height: 800 },
])("no label covers another at any step of any lesson in a $width x $height window", async (viewport) => {
  const page = await browserFixture.visit("#lessons", { viewport });
  const problems: string[] = [];
  for await (const step of everyStep(page))
    problems.push(...(await findCoveredLabels(page)).map((problem) => `${step}: ${problem}`));
  expect(problems).toEqual([]);
});

it("a value is marked as chosen only after a majority has accepted it at one ballot", async () => {
  const page = await browserFixture.visit("#lessons");
  const holders = new Map<string, Set<number>>();
  const [right, wrong] = [new Set<string>(), new Set<string>()];
  for await (const step of everyStep(page)) {
    const lesson = step.split("/")[0];
    const { slots, majority, announced } = await readDisks(page);
    const nameOf = ({ ballot, value }: (typeof slots)[number]) => `${lesson} ${ballot} ${value}`;
    for (const slot of slots) holders.set(nameOf(slot), (holders.get(nameOf(slot)) ?? new Set()).add(slot.acceptor));
    for (const slot of slots.filter(({ isMarked }) => isMarked))
      ((holders.get(nameOf(slot))?.size ?? 0) >= majority ? right : wrong).add(`${step}: A${slot.acceptor}`);
    for (const value of announced) {
      const isChosen = holders
        .entries()
        .some(([name, { size }]) => name.startsWith(`${lesson} `) && name.endsWith(` ${value}`) && size >= majority);
      (isChosen ? right : wrong).add(`${step}: ${value}`);
    }
  }
  expect([...wrong]).toEqual([]);
  expect(right.size).toBeGreaterThan(100);
});

/** Opens each lesson of the list, and yields a name such as `conflict/19` at its start and after each action. */
async function* everyStep(page: Page): AsyncGenerator<string> {
  const links = page.getByRole("list", { name: "Advanced lessons" }).getByRole("link");
  await links.first().waitFor();
  for (const hash of await links.evaluateAll((all) => all.map((link) => link.getAttribute("href") ?? ""))) {
    await page.goto(`${browserFixture.baseUrl()}#lessons`);
    await links.first().waitFor();
    await page.goto(browserFixture.baseUrl() + hash);
    await page.locator(".diagram-drawing, svg.stage").waitFor();
    for (let position = 0, hasMore = true; hasMore; position++) {
      await page.waitForFunction(isSettled);
      yield `${hash.replace("#lesson=", "")}/${position}`;
      hasMore = await page.evaluate(pressNext);
    }
  }
}

/** Whether no search or step is running, and the drawing has the size of its frame. Runs in the page. */
function isSettled(): boolean {
  const main = document.querySelector(".lesson-main")?.textContent ?? "";
  if (/^(Cancel|Skip)/.test(main)) return false;
  const drawing = document.querySelector<SVGSVGElement>(".diagram-drawing");
  if (drawing === null) return true;
  const [{ width, height }, box] = [drawing.getBoundingClientRect(), drawing.viewBox.baseVal];
  return Math.abs(width / height - box.width / box.height) < 0.01;
}

/** Performs the next action, and resolves with false at the end of the lesson. Runs in the page. */
async function pressNext(): Promise<boolean> {
  if (document.querySelector(".lesson.is-reached") !== null) return false;
  const buttons = [...document.querySelectorAll<HTMLElement>(".lesson-actions button")];
  const next = buttons.find(({ textContent }) => textContent === "Next action") ?? buttons[0];
  if (next === undefined || next.ariaDisabled === "true") throw new Error(`${location.hash} has no next action`);
  next.click();
  await new Promise((resolve) => setTimeout(resolve));
  return true;
}

function readDisks(page: Page) {
  return page.evaluate(() => {
    const acceptors = [...document.querySelectorAll(".diagram-acceptor")];
    const slots = acceptors.flatMap((element, acceptor) =>
      [...element.querySelectorAll(".diagram-value")].map((value) => ({
        acceptor,
        ballot: value.parentElement?.querySelectorAll(".diagram-ballots b")[1]?.textContent,
        value: value.textContent.replace("✓ ", ""),
        isMarked: value.classList.contains("is-chosen"),
      })),
    );
    // The smallest set of members in any lesson has three.
    const voters = document.querySelector(".ring-set") === null ? acceptors.length : 3;
    const announced = [...document.querySelectorAll(".stage-chosen p")].flatMap(
      ({ textContent }) => /“(.*)”$/.exec(textContent)?.[1] ?? [],
    );
    return { slots, majority: Math.floor(voters / 2) + 1, announced };
  });
}
